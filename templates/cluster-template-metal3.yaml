# # Metal³
#
# This template creates a cluster on bare metal with the provider `metal3` v1.13.2. kube-vip keeps the address of the
# control plane on one server. Install the provider, Metal³'s IPAM, the bare-metal operator and Ironic first.
#
# ## Hosts
#
# Register one BareMetalHost for each Machine in the cluster's namespace, and wait until its state is `available`.
# **Metal³ overwrites the disks of a host that it uses.** The template takes only hosts with the label `host-pool`:
#
# ```yaml
# apiVersion: metal3.io/v1alpha1
# kind: BareMetalHost
# metadata:
#   name: rack-1
#   labels:
#     host-pool: servers   # or workers
# spec:
#   online: false
#   bootMACAddress: "52:54:00:00:00:01"
#   bmc:
#     address: redfish://192.0.2.101/redfish/v1/Systems/1
#     credentialsName: rack-1-bmc   # a Secret with the keys username and password
# ```
#
# A server needs 4 CPUs, 8 GiB of memory and an SSD. Hosts use DHCP, and a server must keep its address. RKE2 uses the
# network card with the default route, which must not be on the provisioning network.
#
# A rollout creates a new server before it removes an old one, so it needs one spare host in the pool. Without a spare
# host, set `CONTROL_PLANE_MAX_SURGE=0`: an old server leaves first, and the new server gets its host. Three servers
# then survive no further failure until the host is back. A single server without a spare host can only be upgraded
# [in place](docs/operate/in-place.md).
#
# ## Host image
#
# Use a whole-disk image of a Linux with systemd, such as the cloud image of Ubuntu 24.04. It needs the drivers of your
# hardware, cloud-init with the data source ConfigDrive, and [what every host needs](docs/templates.md#hosts). The
# template adds no user. To log in, put a user into the image or into `agentConfig.additionalUserData`.
#
# ## Cleaning
#
# By default, Metal³ erases the partition tables of **all disks** when a Machine releases its host. The image overwrites
# only the root disk, so RKE2's data on another disk would otherwise reach the next Machine. Drover refuses to start on
# the data of another Machine. Cleaning is no secure erase: the cluster's keys can still be read from the disk.
#
# A MachineHealthCheck deletes a Machine whose host is off for long. Before maintenance, annotate the Machine with
# `cluster.x-k8s.io/skip-remediation`.
#
# To keep the disks of a storage system, set `AUTOMATED_CLEANING_MODE=disabled` and `NODE_REUSE=true`, and leave
# `/var/lib/rancher` on the root disk.
#
# ## Permission
#
# When the provider deletes a server, it reads the RKE2ControlPlane, which its own role does not allow. Without the
# permission, v1.13 ignores `NODE_REUSE` for servers, and v1.14.0-rc.0 never ends the deletion. Drover's manifests and
# chart therefore let the ServiceAccount `capm3-manager` in `capm3-system` get RKE2ControlPlanes. If you do not use
# Metal³ and your users can create namespaces, create `capm3-system` yourself, so that no user gets this permission.
#
# If the provider runs in another namespace, or Drover is installed for one namespace, name the provider's namespace here:
#
# ```sh
# kubectl create clusterrolebinding capm3-rke2 --clusterrole=rke2-control-plane-metal3 --serviceaccount=capm3-system:capm3-manager
# ```
#
# ## Variables
#
# - `IMAGE_URL`: URL of the host image. Ironic and the hosts on the provisioning network must reach this URL.
# - `IMAGE_CHECKSUM`: Checksum of the image, or the URL of a file with the checksum.
# - `IMAGE_CHECKSUM_TYPE`: `sha256`, `sha512` or `md5`.
# - `IMAGE_FORMAT`: `raw` or `qcow2`. A host must hold a `qcow2` image in its memory.
# - `CONTROL_PLANE_ENDPOINT_IP`: Free IPv4 address in the network of the servers, outside the range of DHCP.
# - `VIP_NETWORK_INTERFACE`: Interface that gets this address, with the same name on all servers. On most hardware, the
#   name is like `eno1`.
# - `KUBE_VIP_IMAGE`: Image of kube-vip.
# - `CONTROL_PLANE_HOST_POOL`: Value of the label `host-pool` on hosts for servers.
# - `WORKER_HOST_POOL`: Value of that label on hosts for workers. With the same value, both share the spare hosts.
# - `CONTROL_PLANE_MAX_SURGE`: 1 with a spare host, 0 without. 0 needs three or more servers.
# - `WORKER_MAX_SURGE`: Number of spare hosts that a rollout of workers uses.
# - `WORKER_MAX_UNAVAILABLE`: Number of workers that a rollout may remove first. Without a spare host, set 1.
# - `NODE_REUSE`: With `true`, a released host is reserved for the next Machine of the same control plane or
#   MachineDeployment. Use it with a surge of 0.
# - `AUTOMATED_CLEANING_MODE`: `metadata` or `disabled`. See [Cleaning](#cleaning).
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
# - The host of a remediated Machine returns to the pool, and can be chosen again. To keep a faulty host out, give the
#   BareMetalHost the annotation `capm3.metal3.io/unhealthy`.
# - The deletion of a Machine waits until Metal³ has released the host, which needs a working BMC.
# - If the API server on the host with the address stops responding, another server takes the address after 5 seconds.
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
    kind: Metal3Cluster
    name: "${CLUSTER_NAME}"
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: Metal3Cluster
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  controlPlaneEndpoint:
    host: "${CONTROL_PLANE_ENDPOINT_IP}"
    port: 6443
  # Nodes get their provider ID from the kubelet, below.
  cloudProviderEnabled: true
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
      maxSurge: ${CONTROL_PLANE_MAX_SURGE:=1}
  machineTemplate:
    spec:
      deletion:
        # No limit: after a limit, pods would end with their host, whatever their PodDisruptionBudget says.
        nodeDrainTimeoutSeconds: 0
        # Counts from the deletion of the Machine, and includes the cleaning. With the default of 10, the Node can stay behind.
        nodeDeletionTimeoutSeconds: 3600
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: Metal3MachineTemplate
        name: "${CLUSTER_NAME}-servers"
  manifestsConfigMapReference:
    name: "${CLUSTER_NAME}-manifests"
    namespace: "${NAMESPACE}"
  agentConfig:
    # The name and the identity of the host come from its metadata (Metal3DataTemplate).
    nodeName: "{{ ds.meta_data.local_hostname }}"
    kubelet:
      extraArgs: ["provider-id=metal3://{{ ds.meta_data.providerid }}"]
  serverConfig:
    cni: calico
    tlsSan: ["${CONTROL_PLANE_ENDPOINT_IP}"]
    disableComponents:
      # Hosts have their identity from the kubelet.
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
kind: Metal3MachineTemplate
metadata:
  name: "${CLUSTER_NAME}-servers"
  namespace: "${NAMESPACE}"
spec:
  nodeReuse: ${NODE_REUSE:=false}
  template:
    spec:
      hostSelector:
        matchLabels:
          host-pool: "${CONTROL_PLANE_HOST_POOL:=servers}"
      automatedCleaningMode: "${AUTOMATED_CLEANING_MODE:=metadata}"
      image:
        url: "${IMAGE_URL}"
        checksum: "${IMAGE_CHECKSUM}"
        checksumType: "${IMAGE_CHECKSUM_TYPE:=sha256}"
        diskFormat: "${IMAGE_FORMAT:=raw}"
      dataTemplate:
        name: "${CLUSTER_NAME}-servers"
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: Metal3DataTemplate
metadata:
  name: "${CLUSTER_NAME}-servers"
  namespace: "${NAMESPACE}"
spec:
  clusterName: "${CLUSTER_NAME}"
  # A Node is named like its Machine, so the next Machine on a host inherits no Node. Metal3 adds the key providerid.
  metaData:
    objectNames:
    - key: name
      object: machine
    - key: local-hostname
      object: machine
    - key: local_hostname
      object: machine
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: Metal3MachineTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  nodeReuse: ${NODE_REUSE:=false}
  template:
    spec:
      hostSelector:
        matchLabels:
          host-pool: "${WORKER_HOST_POOL:=workers}"
      automatedCleaningMode: "${AUTOMATED_CLEANING_MODE:=metadata}"
      image:
        url: "${IMAGE_URL}"
        checksum: "${IMAGE_CHECKSUM}"
        checksumType: "${IMAGE_CHECKSUM_TYPE:=sha256}"
        diskFormat: "${IMAGE_FORMAT:=raw}"
      dataTemplate:
        name: "${CLUSTER_NAME}-workers"
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: Metal3DataTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  clusterName: "${CLUSTER_NAME}"
  # A Node is named like its Machine, so the next Machine on a host inherits no Node. Metal3 adds the key providerid.
  metaData:
    objectNames:
    - key: name
      object: machine
    - key: local-hostname
      object: machine
    - key: local_hostname
      object: machine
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
  rollout:
    strategy:
      type: RollingUpdate
      rollingUpdate:
        maxSurge: ${WORKER_MAX_SURGE:=1}
        maxUnavailable: ${WORKER_MAX_UNAVAILABLE:=0}
  template:
    spec:
      clusterName: "${CLUSTER_NAME}"
      version: "${KUBERNETES_VERSION}"
      deletion:
        # No limit: after a limit, pods would end with their host, whatever their PodDisruptionBudget says.
        nodeDrainTimeoutSeconds: 0
        # Counts from the deletion of the Machine, and includes the cleaning. With the default of 10, the Node can stay behind.
        nodeDeletionTimeoutSeconds: 3600
      bootstrap:
        configRef:
          apiGroup: bootstrap.cluster.x-k8s.io
          kind: RKE2ConfigTemplate
          name: "${CLUSTER_NAME}-workers"
      infrastructureRef:
        apiGroup: infrastructure.cluster.x-k8s.io
        kind: Metal3MachineTemplate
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
        # The name and the identity of the host come from its metadata (Metal3DataTemplate).
        nodeName: "{{ ds.meta_data.local_hostname }}"
        kubelet:
          extraArgs: ["provider-id=metal3://{{ ds.meta_data.providerid }}"]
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
    # Includes the time in which Metal3 writes the image and restarts the host.
    nodeStartupTimeoutSeconds: 3600
    # Longer than the reboot of a physical host.
    unhealthyNodeConditions:
    - {type: Ready, status: "False", timeoutSeconds: 1200}
    - {type: Ready, status: Unknown, timeoutSeconds: 1200}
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
    # Includes the time in which Metal3 writes the image and restarts the host.
    nodeStartupTimeoutSeconds: 3600
    # Longer than the reboot of a physical host.
    unhealthyNodeConditions:
    - {type: Ready, status: "False", timeoutSeconds: 1200}
    - {type: Ready, status: Unknown, timeoutSeconds: 1200}
  remediation:
    triggerIf:
      # Several unhealthy Machines suggest a fault of the network, which new hosts do not repair.
      unhealthyLessThanOrEqualTo: 1
