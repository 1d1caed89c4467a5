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
    healthCheck:
      checks:
        # The default of 10 minutes would end a bootstrap that bootstrapTimeout still allows.
        nodeStartupTimeoutSeconds: 900
        unhealthyNodeConditions:
        - type: Ready
          status: "False"
          timeoutSeconds: 300
        - type: Ready
          status: Unknown
          timeoutSeconds: 300
  workers:
    machineDeployments:
    - class: workers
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
