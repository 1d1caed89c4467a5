# Three servers in three failure domains, and one worker. Start it with
#   bin/lab up -f lab/manifests/three-servers.yaml
# and upgrade it with
#   bin/lab kubectl patch rke2controlplane demo --type=merge -p '{"spec":{"version":"v1.36.3+rke2r2"}}'
apiVersion: v1
kind: Namespace
metadata:
  name: default
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: demo
  namespace: default
spec:
  clusterNetwork:
    pods:
      cidrBlocks: [10.45.0.0/16]
    services:
      cidrBlocks: [10.46.0.0/16]
    serviceDomain: cluster.local
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: RKE2ControlPlane
    name: demo
  infrastructureRef:
    apiGroup: infrastructure.cluster.x-k8s.io
    kind: LabCluster
    name: demo
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: LabCluster
metadata:
  name: demo
  namespace: default
spec:
  failureDomains:
  - name: zone-a
    controlPlane: true
  - name: zone-b
    controlPlane: true
  - name: zone-c
    controlPlane: true
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlane
metadata:
  name: demo
  namespace: default
spec:
  replicas: 3
  version: v1.36.3+rke2r1
  rolloutStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
  registrationMethod: control-plane-endpoint
  agentConfig: {}
  serverConfig:
    # The lab has no network between pods and no cloud.
    cni: none
    disableComponents:
      kubernetesComponents: [cloudController]
  machineTemplate:
    spec:
      deletion:
        nodeDrainTimeoutSeconds: 300
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: LabMachineTemplate
        name: demo-servers
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: LabMachineTemplate
metadata:
  name: demo-servers
  namespace: default
spec:
  template:
    spec: {}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: demo-workers
  namespace: default
spec:
  clusterName: demo
  replicas: 1
  selector:
    matchLabels: {}
  template:
    spec:
      clusterName: demo
      version: v1.36.3+rke2r1
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: RKE2ConfigTemplate
          name: demo-workers
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: LabMachineTemplate
        name: demo-workers
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2ConfigTemplate
metadata:
  name: demo-workers
  namespace: default
spec:
  template:
    spec:
      agentConfig: {}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: LabMachineTemplate
metadata:
  name: demo-workers
  namespace: default
spec:
  template:
    spec: {}
