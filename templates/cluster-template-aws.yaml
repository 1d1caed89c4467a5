# # AWS
#
# This template creates a VPC and EC2 instances with the provider `aws` v2.13.0. Nodes join at a network load balancer.
# Prepare the account with `clusterawsadm`, which creates the instance profiles that the template names.
#
# ## Host image
#
# Use an AMI of a Linux with systemd, such as Ubuntu 24.04. Besides [what every host needs](docs/templates.md#hosts), it
# needs cloud-init and the AWS CLI, because the bootstrap data passes through Secrets Manager. This avoids EC2's limit of
# 16 KiB. Each instance gets a disk of 50 GiB.
#
# ## Variables
#
# - `AWS_REGION`: Region, such as `eu-central-1`.
# - `AWS_AMI_ID`: ID of the host image in that region.
# - `AWS_CONTROL_PLANE_MACHINE_TYPE`: Instance type of servers, such as `m6i.xlarge`.
# - `AWS_NODE_MACHINE_TYPE`: Instance type of workers, such as `m6i.large`.
# - `AWS_SSH_KEY_NAME`: Name of a key pair in EC2. Set an empty value for instances without a key.
#
# clusterctl sets these from its arguments:
#
# - `CLUSTER_NAME`: Name of the Cluster and of its RKE2ControlPlane.
# - `NAMESPACE`: Namespace of all objects (`--target-namespace`).
# - `KUBERNETES_VERSION`: Release of RKE2, such as `v1.36.3+rke2r1` (`--kubernetes-version`).
# - `CONTROL_PLANE_MACHINE_COUNT`: Number of servers. Use 3 to survive the loss of one (`--control-plane-machine-count`).
# - `WORKER_MACHINE_COUNT`: Number of workers (`--worker-machine-count`).
#
# These networks must not overlap each other or the network of the hosts, and can't change later:
#
# - `POD_CIDR`: Addresses of pods.
# - `SERVICE_CIDR`: Addresses of Services.
#
# For [backups](docs/templates.md#backups), create the Secret `NAME-s3` first, and set these:
#
# - `S3_BUCKET`: Name of an existing bucket. The cluster uses the folder `NAMESPACE/NAME`.
# - `S3_ENDPOINT`: Host and port of the S3 service, without `https://`.
# - `S3_REGION`: Region of the bucket.
#
# ## Limits
#
# - The load balancer is public: port 6443 is open to everyone, and port 9345 only to the cluster's NAT gateways. Both
#   health checks connect to port 6443.
# - The servers have no public address. To let Drover [reach them](docs/support.md#from-the-management-cluster),
#   add a route and `additionalControlPlaneIngressRules`.
# - The security groups admit the ports of Calico. For [another network plugin](docs/settings.md#the-network-plugin),
#   change `cniIngressRules`.
# - The kubelet sets the provider ID, and no cloud controller is installed. `LoadBalancer` Services get no address until
#   you install one.
# - The provider takes a deleted server out of the load balancer at once. So if you delete the Machine of the only server,
#   [the endpoint is down](docs/operate/unreachable.md#the-endpoint-is-down) until its replacement has joined.
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  clusterNetwork:
    pods:
      cidrBlocks: ["${POD_CIDR:=10.45.0.0/16}"]
    services:
      cidrBlocks: ["${SERVICE_CIDR:=10.46.0.0/16}"]
  controlPlaneRef:
    apiGroup: controlplane.cluster.x-k8s.io
    kind: RKE2ControlPlane
    name: "${CLUSTER_NAME}"
  infrastructureRef:
    apiGroup: infrastructure.cluster.x-k8s.io
    kind: AWSCluster
    name: "${CLUSTER_NAME}"
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: AWSCluster
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  region: "${AWS_REGION}"
  sshKeyName: |-
    ${AWS_SSH_KEY_NAME}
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
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  replicas: ${CONTROL_PLANE_MACHINE_COUNT}
  version: "${KUBERNETES_VERSION}"
  registrationMethod: control-plane-endpoint
  rolloutStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
  machineTemplate:
    spec:
      deletion:
        # No limit: after a limit, pods would end with their host, even against their PodDisruptionBudget.
        nodeDrainTimeoutSeconds: 0
        # Counts from the deletion of the Machine. With the default of 10, the Node can stay behind.
        nodeDeletionTimeoutSeconds: 600
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: AWSMachineTemplate
        name: "${CLUSTER_NAME}-servers"
  agentConfig:
    kubelet:
      # The identity of the instance comes from cloud-init, so that no cloud controller manager is needed for joining.
      extraArgs: ["provider-id=aws:///{{ v1.availability_zone }}/{{ v1.instance_id }}"]
  serverConfig:
    cni: calico
    disableComponents:
      kubernetesComponents: [cloudController]
    # clusterctl has no conditions. So this block only defines the anchor "bucket", and the key below overrides it.
    <<:
      etcd: &bucket
        backupConfig:
          scheduleCron: "0 */6 * * *"
          # The bucket keeps this number for all servers together: three days with three servers.
          retention: "36"
          s3:
            bucket: "${S3_BUCKET:=(no bucket)}"
            endpoint: "${S3_ENDPOINT:=s3.amazonaws.com}"
            region: "${S3_REGION:=us-east-1}"
            folder: "${NAMESPACE}/${CLUSTER_NAME}"
            enforceSslVerify: true
            s3CredentialSecret:
              name: "${CLUSTER_NAME}-s3"
    etcd:
      # The list has the anchor if S3_BUCKET is set, and is empty otherwise.
      <<: [${S3_BUCKET/${S3_BUCKET:=-}/*bucket}]
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: AWSMachineTemplate
metadata:
  name: "${CLUSTER_NAME}-servers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      ami:
        id: "${AWS_AMI_ID}"
      instanceType: "${AWS_CONTROL_PLANE_MACHINE_TYPE}"
      iamInstanceProfile: control-plane.cluster-api-provider-aws.sigs.k8s.io
      sshKeyName: |-
        ${AWS_SSH_KEY_NAME}
      rootVolume:
        size: 50
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: AWSMachineTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      ami:
        id: "${AWS_AMI_ID}"
      instanceType: "${AWS_NODE_MACHINE_TYPE}"
      iamInstanceProfile: nodes.cluster-api-provider-aws.sigs.k8s.io
      sshKeyName: |-
        ${AWS_SSH_KEY_NAME}
      rootVolume:
        size: 50
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  clusterName: "${CLUSTER_NAME}"
  replicas: ${WORKER_MACHINE_COUNT}
  selector:
    matchLabels: {}
  template:
    spec:
      clusterName: "${CLUSTER_NAME}"
      version: "${KUBERNETES_VERSION}"
      deletion:
        # No limit: after a limit, pods would end with their host, even against their PodDisruptionBudget.
        nodeDrainTimeoutSeconds: 0
        # Counts from the deletion of the Machine. With the default of 10, the Node can stay behind.
        nodeDeletionTimeoutSeconds: 600
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: RKE2ConfigTemplate
          name: "${CLUSTER_NAME}-workers"
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: AWSMachineTemplate
        name: "${CLUSTER_NAME}-workers"
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2ConfigTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      agentConfig:
        kubelet:
          # The identity of the instance comes from cloud-init, so that no cloud controller manager is needed for joining.
          extraArgs: ["provider-id=aws:///{{ v1.availability_zone }}/{{ v1.instance_id }}"]
---
# Drover replaces a marked server only if etcd keeps its quorum, and never the only server.
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineHealthCheck
metadata:
  name: "${CLUSTER_NAME}-servers"
  namespace: "${NAMESPACE}"
spec:
  clusterName: "${CLUSTER_NAME}"
  selector:
    matchLabels:
      cluster.x-k8s.io/control-plane: ""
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
---
# With five or more workers, you can raise the limit at the end to "40%".
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineHealthCheck
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  clusterName: "${CLUSTER_NAME}"
  selector:
    matchLabels:
      cluster.x-k8s.io/deployment-name: "${CLUSTER_NAME}-workers"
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
