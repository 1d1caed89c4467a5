# # OpenStack
#
# This template creates a network, an Octavia load balancer and virtual machines with the provider `openstack` v0.14.7.
#
# ## Host image
#
# Use a cloud image of a Linux with systemd, such as Ubuntu 24.04. It needs cloud-init and
# [what every host needs](docs/templates.md#hosts). The flavor sets the size: choose 4 CPUs, 8 GiB of memory and a disk
# of 50 GiB. For a flavor without a disk, add `rootVolume` to both OpenStackMachineTemplates.
#
# ## Variables
#
# - `OPENSTACK_CLOUD_YAML_B64`: Your `clouds.yaml` with the credentials, in base64 on one line (`base64 -w0`).
# - `OPENSTACK_CLOUD`: Name of the cloud in that file.
# - `OPENSTACK_CLOUD_CACERT_B64`: CA certificates of OpenStack's API, as PEM in base64 on one line. The provider trusts
#   only these. For a public CA, remove the key `cacert` from the Secret.
# - `OPENSTACK_EXTERNAL_NETWORK_ID`: ID of the network with the floating addresses (`openstack network list --external`).
# - `OPENSTACK_SUBNET_CIDR`: Addresses of the subnet that the provider creates for the machines.
# - `OPENSTACK_DNS_NAMESERVERS`: Address of one DNS server for that subnet.
# - `OPENSTACK_IMAGE_NAME`: Name of the host image in Glance.
# - `OPENSTACK_CONTROL_PLANE_MACHINE_FLAVOR`: Flavor of servers.
# - `OPENSTACK_NODE_MACHINE_FLAVOR`: Flavor of workers.
# - `OPENSTACK_SSH_KEY_NAME`: Name of a key pair in Nova.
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
# - The load balancer can't check port 6443 for port 9345, so [nodes join at a server](docs/operate/load-balancers.md#where-nodes-join).
# - Port 6443 of the load balancer is open to everyone, unless you set `apiServerLoadBalancer.allowedCIDRs`.
# - To let Drover [reach the servers](docs/support.md#from-the-management-cluster), add a route and
#   `controlPlaneNodesSecurityGroupRules`.
# - The template [limits the bootstrap data](docs/bootstrap.md#the-data-is-too-large) to 49,149 bytes, because Nova
#   accepts 65,535 bytes in base64. The first server needs the most.
# - The kubelet sets the provider ID, and no cloud controller is installed. For `LoadBalancer` Services, install
#   OpenStack's, for example with a ClusterResourceSet that selects the label `ccm=external`.
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
  labels:
    ccm: external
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
    kind: OpenStackCluster
    name: "${CLUSTER_NAME}"
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta1
kind: OpenStackCluster
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  identityRef:
    name: "${CLUSTER_NAME}-cloud-config"
    cloudName: |-
      ${OPENSTACK_CLOUD}
  externalNetwork:
    id: "${OPENSTACK_EXTERNAL_NETWORK_ID}"
  managedSubnets:
  - cidr: "${OPENSTACK_SUBNET_CIDR:=10.6.0.0/24}"
    dnsNameservers: ["${OPENSTACK_DNS_NAMESERVERS}"]
  apiServerLoadBalancer:
    enabled: true
  managedSecurityGroups:
    allowAllInClusterTraffic: true
---
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlane
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  replicas: ${CONTROL_PLANE_MACHINE_COUNT}
  version: "${KUBERNETES_VERSION}"
  # The provider's load balancer checks only the port that it forwards, and RKE2 opens port 9345 before the server has joined.
  registrationMethod: internal-first
  rolloutStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
  machineTemplate:
    metadata:
      annotations:
        # Nova accepts 65,535 bytes of user data in base64.
        rke2.bootstrap.cluster.x-k8s.io/data-limit: "49149"
    spec:
      deletion:
        # No limit: after a limit, pods would end with their host, even against their PodDisruptionBudget.
        nodeDrainTimeoutSeconds: 0
        # Counts from the deletion of the Machine. With the default of 10, the Node can stay behind.
        nodeDeletionTimeoutSeconds: 600
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: OpenStackMachineTemplate
        name: "${CLUSTER_NAME}-servers"
  agentConfig:
    kubelet:
      # The identity of the instance comes from cloud-init, so that no cloud controller manager is needed for joining.
      extraArgs: ["provider-id=openstack:///{{ v1.instance_id }}"]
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
apiVersion: v1
kind: Secret
metadata:
  name: "${CLUSTER_NAME}-cloud-config"
  namespace: "${NAMESPACE}"
  labels:
    clusterctl.cluster.x-k8s.io/move: ""
data:
  clouds.yaml: "${OPENSTACK_CLOUD_YAML_B64}"
  cacert: "${OPENSTACK_CLOUD_CACERT_B64}"
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta1
kind: OpenStackMachineTemplate
metadata:
  name: "${CLUSTER_NAME}-servers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      flavor: |-
        ${OPENSTACK_CONTROL_PLANE_MACHINE_FLAVOR}
      image:
        filter:
          name: |-
            ${OPENSTACK_IMAGE_NAME}
      sshKeyName: |-
        ${OPENSTACK_SSH_KEY_NAME}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta1
kind: OpenStackMachineTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      flavor: |-
        ${OPENSTACK_NODE_MACHINE_FLAVOR}
      image:
        filter:
          name: |-
            ${OPENSTACK_IMAGE_NAME}
      sshKeyName: |-
        ${OPENSTACK_SSH_KEY_NAME}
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
        kind: OpenStackMachineTemplate
        name: "${CLUSTER_NAME}-workers"
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2ConfigTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  template:
    metadata:
      annotations:
        rke2.bootstrap.cluster.x-k8s.io/data-limit: "49149"
    spec:
      agentConfig:
        kubelet:
          # The identity of the instance comes from cloud-init, so that no cloud controller manager is needed for joining.
          extraArgs: ["provider-id=openstack:///{{ v1.instance_id }}"]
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
