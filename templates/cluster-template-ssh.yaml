# # Hosts with SSH
#
# This template makes three existing Linux hosts the servers of a cluster, with the provider `k0sproject-k0smotron` v2.1.0.
# The provider logs in with SSH, writes the files, and runs the bootstrap script. kube-vip keeps the address of the control
# plane on one server, and nodes join there. [Three hosts and SSH](docs/ssh-hosts.md) has all steps,
# including a role that the provider needs.
#
# No host is spare. So Drover changes servers in place where possible, and otherwise deletes a server before it creates the next.
#
# ## Host image
#
# You install the hosts yourself. Use a Linux with systemd, such as Ubuntu 24.04, with 4 CPUs, 8 GiB of memory and 50 GiB
# of SSD. Hosts need an SSH server on port 22, sudo, iproute2 and [what every host needs](docs/templates.md#hosts), but
# no cloud-init. Each host needs a fixed address, and a host name of its own, which becomes the name of its Node.
#
# ## Variables
#
# - `SSH_HOST_1_IP`: IP address of the first host. The provider finds a Node by this address, so use the address of the
#   interface with the default route, and no DNS name.
# - `SSH_HOST_2_IP`: IP address of the second host.
# - `SSH_HOST_3_IP`: IP address of the third host.
# - `SSH_USER`: User on the hosts, who may use sudo without a password. The user's private key is the key `value` of the
#   Secret `NAME-ssh`, which you create first.
# - `CONTROL_PLANE_ENDPOINT_IP`: Free IPv4 address in the network of the hosts, outside the range of DHCP.
# - `VIP_NETWORK_INTERFACE`: Interface that gets this address. It must have the same name on all servers.
# - `KUBE_VIP_IMAGE`: Image of kube-vip.
#
# clusterctl sets these from its arguments:
#
# - `CLUSTER_NAME`: Name of the Cluster and of its RKE2ControlPlane.
# - `NAMESPACE`: Namespace of all objects (`--target-namespace`).
# - `KUBERNETES_VERSION`: Release of RKE2, such as `v1.36.3+rke2r1` (`--kubernetes-version`).
# - `CONTROL_PLANE_MACHINE_COUNT`: Number of servers: 3, one for each host (`--control-plane-machine-count`).
# - `WORKER_MACHINE_COUNT`: Number of workers (`--worker-machine-count`). Use 0 until the pool `NAME-workers` has hosts.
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
# The guide has the [limits of the provider](docs/ssh-hosts.md#limits). These follow from the fixed hosts:
#
# - The health checks reinstall a host whose Node reports for 10 minutes that it is not ready. They leave a Node alone
#   that does not report at all: the provider could not clean its host, and the next Machine would get the same host.
#   Repair that host, or [replace it](docs/ssh-hosts.md#reinstall-a-server).
# - While a server is replaced, the other two must stay healthy, or etcd loses its quorum.
# - The cleanup runs only on a host that a cluster with this namespace, name and virtual address has bootstrapped.
#   **After the loss of the management cluster, do not create and delete the cluster again:** a Machine that has not
#   reached its host would uninstall the running server. Follow [disaster recovery](docs/operate/restore.md#disaster-recovery).
# - So that no cleanup loses a cluster, a server's etcd data, local snapshots, token and CAs move to
#   `/var/lib/rke2-previous.*`. Delete these directories yourself. With their token and a snapshot, RKE2 can
#   [restore the cluster](https://docs.rke2.io/datastore/backup_restore).
# - The cleanup looks for `rke2-uninstall.sh` in `PATH`, `/usr/local/bin` and `/opt/rke2/bin`. The provider only logs a failed
#   cleanup, and the next Machine is then refused.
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
    kind: RemoteCluster
    name: "${CLUSTER_NAME}"
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: RemoteCluster
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  controlPlaneEndpoint:
    host: "${CONTROL_PLANE_ENDPOINT_IP}"
    port: 6443
---
# The provider runs cleanUpCommands whenever a Machine is deleted. The script comes with the bootstrap data, and
# leaves a host alone that this cluster has not taken.
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: PooledRemoteMachine
metadata:
  name: "${CLUSTER_NAME}-1"
  namespace: "${NAMESPACE}"
spec:
  pool: "${CLUSTER_NAME}-servers"
  machine:
    address: "${SSH_HOST_1_IP}"
    port: 22
    user: |-
      ${SSH_USER}
    useSudo: true
    sshKeyRef:
      name: "${CLUSTER_NAME}-ssh"
    cleanUpCommands:
    - sh /etc/rancher/rke2-bootstrap/cleanup.sh '${NAMESPACE}/${CLUSTER_NAME}' '${CONTROL_PLANE_ENDPOINT_IP}' '${VIP_NETWORK_INTERFACE:=eth0}'
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: PooledRemoteMachine
metadata:
  name: "${CLUSTER_NAME}-2"
  namespace: "${NAMESPACE}"
spec:
  pool: "${CLUSTER_NAME}-servers"
  machine:
    address: "${SSH_HOST_2_IP}"
    port: 22
    user: |-
      ${SSH_USER}
    useSudo: true
    sshKeyRef:
      name: "${CLUSTER_NAME}-ssh"
    cleanUpCommands:
    - sh /etc/rancher/rke2-bootstrap/cleanup.sh '${NAMESPACE}/${CLUSTER_NAME}' '${CONTROL_PLANE_ENDPOINT_IP}' '${VIP_NETWORK_INTERFACE:=eth0}'
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: PooledRemoteMachine
metadata:
  name: "${CLUSTER_NAME}-3"
  namespace: "${NAMESPACE}"
spec:
  pool: "${CLUSTER_NAME}-servers"
  machine:
    address: "${SSH_HOST_3_IP}"
    port: 22
    user: |-
      ${SSH_USER}
    useSudo: true
    sshKeyRef:
      name: "${CLUSTER_NAME}-ssh"
    cleanUpCommands:
    - sh /etc/rancher/rke2-bootstrap/cleanup.sh '${NAMESPACE}/${CLUSTER_NAME}' '${CONTROL_PLANE_ENDPOINT_IP}' '${VIP_NETWORK_INTERFACE:=eth0}'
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
      maxSurge: 0
  rollout:
    inPlace:
      mode: Prefer
  machineTemplate:
    spec:
      deletion:
        # No limit: after a limit, pods would end with their host, even against their PodDisruptionBudget.
        nodeDrainTimeoutSeconds: 0
        # Counts from the deletion of the Machine. With the default of 10, the Node can stay behind.
        nodeDeletionTimeoutSeconds: 600
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: RemoteMachineTemplate
        name: "${CLUSTER_NAME}-servers"
  manifestsConfigMapReference:
    name: "${CLUSTER_NAME}-manifests"
    namespace: "${NAMESPACE}"
  serverConfig:
    cni: calico
    disableComponents:
      # The provider writes its ID into each Node. RKE2's cloud controller would set another ID first.
      kubernetesComponents: [cloudController]
    tlsSan: ["${CONTROL_PLANE_ENDPOINT_IP}"]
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
kind: ConfigMap
metadata:
  name: "${CLUSTER_NAME}-manifests"
  namespace: "${NAMESPACE}"
  labels:
    clusterctl.cluster.x-k8s.io/move: ""
data:
  # Keeps the address of the control plane on one of the servers.
  kube-vip.yaml: |
    apiVersion: v1
    kind: ServiceAccount
    metadata:
      name: kube-vip
      namespace: kube-system
    ---
    apiVersion: rbac.authorization.k8s.io/v1
    kind: Role
    metadata:
      name: kube-vip
      namespace: kube-system
    rules:
    - apiGroups: [coordination.k8s.io]
      resources: [leases]
      verbs: [get, list, watch, create, update]
    ---
    apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata:
      name: kube-vip
      namespace: kube-system
    roleRef:
      apiGroup: rbac.authorization.k8s.io
      kind: Role
      name: kube-vip
    subjects:
    - kind: ServiceAccount
      name: kube-vip
      namespace: kube-system
    ---
    apiVersion: apps/v1
    kind: DaemonSet
    metadata:
      name: kube-vip
      namespace: kube-system
    spec:
      selector:
        matchLabels:
          app.kubernetes.io/name: kube-vip
      template:
        metadata:
          labels:
            app.kubernetes.io/name: kube-vip
        spec:
          hostNetwork: true
          serviceAccountName: kube-vip
          nodeSelector:
            node-role.kubernetes.io/control-plane: "true"
          tolerations:
          - operator: Exists
          containers:
          - name: kube-vip
            image: "${KUBE_VIP_IMAGE:=ghcr.io/kube-vip/kube-vip:v0.8.9}"
            args: [manager]
            env:
            - name: cp_enable
              value: "true"
            - name: cp_namespace
              value: kube-system
            - name: vip_arp
              value: "true"
            - name: vip_leaderelection
              value: "true"
            - name: vip_interface
              value: "${VIP_NETWORK_INTERFACE:=eth0}"
            - name: address
              value: "${CONTROL_PLANE_ENDPOINT_IP}"
            - name: port
              value: "6443"
            # The Lease names the Node that has the address.
            - name: vip_nodename
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            # From v1.1, kube-vip's default is a Lease of 15 seconds.
            - name: vip_leaseduration
              value: "5"
            - name: vip_renewdeadline
              value: "3"
            - name: vip_retryperiod
              value: "1"
            # A server whose own API server does not respond can't renew the Lease, and loses the address.
            - name: KUBERNETES_SERVICE_HOST
              value: 127.0.0.1
            - name: KUBERNETES_SERVICE_PORT
              value: "6443"
            securityContext:
              capabilities:
                add: [NET_ADMIN, NET_RAW]
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: RemoteMachineTemplate
metadata:
  name: "${CLUSTER_NAME}-servers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      pool: "${CLUSTER_NAME}-servers"
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: RemoteMachineTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      pool: "${CLUSTER_NAME}-workers"
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: MachineDeployment
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  clusterName: "${CLUSTER_NAME}"
  replicas: ${WORKER_MACHINE_COUNT}
  rollout:
    strategy:
      type: RollingUpdate
      rollingUpdate:
        maxSurge: 0
        maxUnavailable: 1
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
        kind: RemoteMachineTemplate
        name: "${CLUSTER_NAME}-workers"
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2ConfigTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec: {}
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
    # No limit: the provider repeats a failed bootstrap, and the next Machine would get the same host.
    nodeStartupTimeoutSeconds: 0
    # Not the status Unknown: a host that is off can't be cleaned, and joins again by itself if its Machine stays.
    unhealthyNodeConditions:
    - {type: Ready, status: "False", timeoutSeconds: 600}
  remediation:
    triggerIf:
      # Several unhealthy Machines suggest a fault of the network, which a new installation does not repair.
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
    # No limit: the provider repeats a failed bootstrap, and the next Machine would get the same host.
    nodeStartupTimeoutSeconds: 0
    # Not the status Unknown: a host that is off can't be cleaned, and joins again by itself if its Machine stays.
    unhealthyNodeConditions:
    - {type: Ready, status: "False", timeoutSeconds: 600}
  remediation:
    triggerIf:
      # Several unhealthy Machines suggest a fault of the network, which a new installation does not repair.
      unhealthyLessThanOrEqualTo: 1
