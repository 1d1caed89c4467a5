# The class of the flavor topology. Each template has one use, because ClusterClassChanges creates a copy for each use.
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: LabClusterTemplate
metadata: {name: lab}
spec:
  template:
    spec:
      failureDomains:
      - {name: zone-a, controlPlane: true}
      - {name: zone-b, controlPlane: true}
      - {name: zone-c, controlPlane: false}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlaneTemplate
metadata: {name: servers}
spec:
  template:
    spec:
      serverConfig:
        cni: none
        disableComponents: {kubernetesComponents: [cloudController]}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: LabMachineTemplate
metadata: {name: servers}
spec: {template: {spec: {}}}
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2ConfigTemplate
metadata: {name: workers}
spec: {template: {spec: {agentConfig: {}}}}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: LabMachineTemplate
metadata: {name: workers}
spec: {template: {spec: {}}}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: ClusterClass
metadata: {name: lab}
spec:
  infrastructure:
    templateRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1beta2, kind: LabClusterTemplate, name: lab}
  controlPlane:
    templateRef: {apiVersion: controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2ControlPlaneTemplate, name: servers}
    machineInfrastructure:
      templateRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1beta2, kind: LabMachineTemplate, name: servers}
  workers:
    machineDeployments:
    - class: workers
      bootstrap:
        templateRef: {apiVersion: bootstrap.cluster.x-k8s.io/v1beta2, kind: RKE2ConfigTemplate, name: workers}
      infrastructure:
        templateRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1beta2, kind: LabMachineTemplate, name: workers}
      # MachineDeploymentRemediation sets this condition on a Node.
      healthCheck:
        checks:
          unhealthyNodeConditions:
          - {type: Defective, status: "True", timeoutSeconds: 5}
