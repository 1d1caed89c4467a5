# A class of clusters of Docker containers, with Cluster API's development provider. cluster-template-topology.yaml makes a
# cluster of it.
apiVersion: cluster.x-k8s.io/v1beta2
kind: ClusterClass
metadata:
  name: rke2-example
spec:
  infrastructure:
    templateRef:
      apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
      kind: DevClusterTemplate
      name: rke2-example
  controlPlane:
    templateRef:
      apiVersion: controlplane.cluster.x-k8s.io/v1beta2
      kind: RKE2ControlPlaneTemplate
      name: rke2-example-servers
    machineInfrastructure:
      templateRef:
        apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
        kind: DevMachineTemplate
        name: rke2-example-servers
    # The manual's commands name the control plane like its Cluster. The default name has a random end.
    naming:
      template: "{{ .cluster.name }}"
    deletion:
      # No limit: after a limit, pods would end with their host, even against their PodDisruptionBudget.
      nodeDrainTimeoutSeconds: 0
      # Counts from the deletion of the Machine. With the default of 10, the Node can stay behind.
      nodeDeletionTimeoutSeconds: 600
    healthCheck:
      checks:
        # Longer than the 20 minutes that Drover gives a new server.
        nodeStartupTimeoutSeconds: 1800
        # Longer than a reboot.
        unhealthyNodeConditions:
        - {type: Ready, status: "False", timeoutSeconds: 600}
        - {type: Ready, status: Unknown, timeoutSeconds: 600}
      remediation:
        triggerIf:
          # Several unhealthy Machines suggest a fault of the network, which new hosts do not repair.
          unhealthyLessThanOrEqualTo: 1
  workers:
    machineDeployments:
    - class: workers
      naming:
        template: "{{ .cluster.name }}-{{ .machineDeployment.topologyName }}"
      deletion:
        # No limit: after a limit, pods would end with their host, even against their PodDisruptionBudget.
        nodeDrainTimeoutSeconds: 0
        # Counts from the deletion of the Machine. With the default of 10, the Node can stay behind.
        nodeDeletionTimeoutSeconds: 600
      healthCheck:
        checks:
          # Longer than the 20 minutes that Drover gives a new server.
          nodeStartupTimeoutSeconds: 1800
          # Longer than a reboot.
          unhealthyNodeConditions:
          - {type: Ready, status: "False", timeoutSeconds: 600}
          - {type: Ready, status: Unknown, timeoutSeconds: 600}
        remediation:
          triggerIf:
            # Several unhealthy Machines suggest a fault of the network, which new hosts do not repair.
            unhealthyLessThanOrEqualTo: 1
      bootstrap:
        templateRef:
          apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
          kind: RKE2ConfigTemplate
          name: rke2-example-workers
      infrastructure:
        templateRef:
          apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
          kind: DevMachineTemplate
          name: rke2-example-workers
  variables:
  - name: image
    required: false
    schema:
      openAPIV3Schema:
        description: Container image that machines run. It needs systemd; its own Kubernetes is not used.
        type: string
        default: kindest/node:v1.36.1
  - name: cni
    required: false
    schema:
      openAPIV3Schema:
        description: Network between pods.
        type: string
        enum: [calico, canal, cilium]
        default: canal
  - name: etcd
    required: false
    schema:
      openAPIV3Schema:
        description: The field serverConfig.etcd of the control plane, with the settings of backups.
        type: object
        x-kubernetes-preserve-unknown-fields: true
        default: {}
  patches:
  - name: image
    description: All machines run the image.
    definitions:
    - selector:
        apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
        kind: DevMachineTemplate
        matchResources:
          controlPlane: true
          machineDeploymentClass:
            names: [workers]
      jsonPatches:
      - op: add
        path: /spec/template/spec/backend/docker/customImage
        valueFrom:
          variable: image
  - name: cni
    description: The servers set up the network.
    definitions:
    - selector:
        apiVersion: controlplane.cluster.x-k8s.io/v1beta2
        kind: RKE2ControlPlaneTemplate
        matchResources:
          controlPlane: true
      jsonPatches:
      - op: add
        path: /spec/template/spec/serverConfig/cni
        valueFrom:
          variable: cni
  - name: etcd
    description: The servers take the backups.
    definitions:
    - selector:
        apiVersion: controlplane.cluster.x-k8s.io/v1beta2
        kind: RKE2ControlPlaneTemplate
        matchResources:
          controlPlane: true
      jsonPatches:
      - op: add
        path: /spec/template/spec/serverConfig/etcd
        valueFrom:
          variable: etcd
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevClusterTemplate
metadata:
  name: rke2-example
spec:
  template:
    spec:
      backend:
        docker: {}
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlaneTemplate
metadata:
  name: rke2-example-servers
spec:
  template:
    spec:
      registrationMethod: internal-first
      rolloutStrategy:
        type: RollingUpdate
        rollingUpdate:
          maxSurge: 1
      serverConfig:
        disableComponents:
          kubernetesComponents: [cloudController]
        kubeAPIServer:
          # The load balancer asks for /healthz without credentials.
          extraArgs: [anonymous-auth=true]
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: rke2-example-servers
spec:
  template:
    spec:
      backend:
        docker:
          # RKE2 is installed from the network.
          bootstrapTimeout: 15m
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: DevMachineTemplate
metadata:
  name: rke2-example-workers
spec:
  template:
    spec:
      backend:
        docker:
          bootstrapTimeout: 15m
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2ConfigTemplate
metadata:
  name: rke2-example-workers
spec:
  template:
    spec:
      agentConfig: {}
