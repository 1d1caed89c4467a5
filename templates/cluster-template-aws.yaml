# A cluster of EC2 instances behind a network load balancer. The image needs cloud-init and the AWS CLI, with which the
# instance reads its bootstrap data from Secrets Manager. Use an RKE2 version, for example v1.36.3+rke2r1.
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: ${CLUSTER_NAME}
  namespace: ${NAMESPACE}
spec:
  clusterNetwork:
    pods:
      cidrBlocks: ["${POD_CIDR:=10.45.0.0/16}"]
    services:
      cidrBlocks: ["${SERVICE_CIDR:=10.46.0.0/16}"]
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: RKE2ControlPlane
    name: ${CLUSTER_NAME}-servers
  infrastructureRef:
    apiGroup: infrastructure.cluster.x-k8s.io
    kind: AWSCluster
    name: ${CLUSTER_NAME}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: AWSCluster
metadata:
  name: ${CLUSTER_NAME}
  namespace: ${NAMESPACE}
spec:
  region: ${AWS_REGION}
  sshKeyName: "${AWS_SSH_KEY_NAME}"
  controlPlaneLoadBalancer:
    loadBalancerType: nlb
    # Servers and workers join here.
    additionalListeners:
    - port: 9345
      protocol: TCP
      # RKE2 opens port 9345 before the server has joined, and port 6443 afterwards.
      healthCheck:
        protocol: TCP
        port: "6443"
    # These rules replace the provider's default rule for the API.
    ingressRules:
    - description: Kubernetes API
      protocol: tcp
      fromPort: 6443
      toPort: 6443
      cidrBlocks: [0.0.0.0/0]
    - description: RKE2 supervisor
      protocol: tcp
      fromPort: 9345
      toPort: 9345
      # Nodes reach the public load balancer through the NAT gateways.
      natGatewaysIPsSource: true
  network:
    additionalControlPlaneIngressRules:
    - description: RKE2 supervisor
      protocol: tcp
      fromPort: 9345
      toPort: 9345
      sourceSecurityGroupRoles: [controlplane, node, apiserver-lb]
    - description: etcd
      protocol: tcp
      fromPort: 2379
      toPort: 2380
      sourceSecurityGroupRoles: [controlplane]
    cni:
      cniIngressRules:
      - description: Calico VXLAN
        protocol: udp
        fromPort: 4789
        toPort: 4789
      - description: Calico Typha
        protocol: tcp
        fromPort: 5473
        toPort: 5473
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlane
metadata:
  name: ${CLUSTER_NAME}-servers
  namespace: ${NAMESPACE}
spec:
  replicas: ${CONTROL_PLANE_MACHINE_COUNT}
  version: ${KUBERNETES_VERSION}
  registrationMethod: control-plane-endpoint
  rolloutStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
  machineTemplate:
    spec:
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: AWSMachineTemplate
        name: ${CLUSTER_NAME}-servers
  agentConfig:
    kubelet:
      # The identity of the instance comes from cloud-init, so that no cloud controller manager is needed for joining.
      extraArgs: ["provider-id=aws:///{{ v1.availability_zone }}/{{ v1.instance_id }}"]
  serverConfig:
    cni: calico
    disableComponents:
      kubernetesComponents: [cloudController]
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: AWSMachineTemplate
metadata:
  name: ${CLUSTER_NAME}-servers
  namespace: ${NAMESPACE}
spec:
  template:
    spec:
      ami:
        id: ${AWS_AMI_ID}
      instanceType: ${AWS_CONTROL_PLANE_MACHINE_TYPE}
      iamInstanceProfile: control-plane.cluster-api-provider-aws.sigs.k8s.io
      sshKeyName: "${AWS_SSH_KEY_NAME}"
      rootVolume:
        size: 50
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: AWSMachineTemplate
metadata:
  name: ${CLUSTER_NAME}-workers
  namespace: ${NAMESPACE}
spec:
  template:
    spec:
      ami:
        id: ${AWS_AMI_ID}
      instanceType: ${AWS_NODE_MACHINE_TYPE}
      iamInstanceProfile: nodes.cluster-api-provider-aws.sigs.k8s.io
      sshKeyName: "${AWS_SSH_KEY_NAME}"
      rootVolume:
        size: 50
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: ${CLUSTER_NAME}-workers
  namespace: ${NAMESPACE}
spec:
  clusterName: ${CLUSTER_NAME}
  replicas: ${WORKER_MACHINE_COUNT}
  selector:
    matchLabels: {}
  template:
    spec:
      clusterName: ${CLUSTER_NAME}
      version: ${KUBERNETES_VERSION}
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: RKE2ConfigTemplate
          name: ${CLUSTER_NAME}-workers
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: AWSMachineTemplate
        name: ${CLUSTER_NAME}-workers
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2ConfigTemplate
metadata:
  name: ${CLUSTER_NAME}-workers
  namespace: ${NAMESPACE}
spec:
  template:
    spec:
      agentConfig:
        kubelet:
          # The identity of the instance comes from cloud-init, so that no cloud controller manager is needed for joining.
          extraArgs: ["provider-id=aws:///{{ v1.availability_zone }}/{{ v1.instance_id }}"]
