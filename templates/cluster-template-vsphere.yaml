# # vSphere
#
# This template creates virtual machines with the provider `vsphere` v1.16.1. kube-vip keeps the address of the control
# plane on one server, and nodes join there. RKE2 installs its vSphere charts: the cloud controller, which sets the
# provider IDs, and the storage driver.
#
# ## Host image
#
# Use a virtual machine template of a Linux with systemd, such as Ubuntu 24.04. It needs `open-vm-tools`, cloud-init with
# the VMware data source, and [what every host needs](docs/templates.md#hosts).
#
# Each machine gets 4 CPUs and 8 GiB of memory (`numCPUs`, `memoryMiB`). A linked clone can't enlarge its disk, so give
# the template's disk 50 GiB. Without a snapshot of the template, the provider makes full clones.
#
# ## Variables
#
# - `VSPHERE_SERVER`: Host name or address of vCenter, without `https://`.
# - `VSPHERE_TLS_THUMBPRINT`: SHA-1 fingerprint of vCenter's certificate, with colons. `govc about.cert -k -thumbprint`
#   prints it. The value must not be empty: without the field, the provider verifies no certificate.
# - `VSPHERE_USERNAME`: User of vCenter, for the provider and for both charts.
# - `VSPHERE_PASSWORD`: Password of that user. It is stored in the Secrets `NAME` and `NAME-vcenter`, and on the servers.
# - `VSPHERE_DATACENTER`: Name of the datacenter.
# - `VSPHERE_DATASTORE`: Datastore for the disks. etcd needs SSDs.
# - `VSPHERE_FOLDER`: Existing folder for the virtual machines.
# - `VSPHERE_RESOURCE_POOL`: Resource pool, such as `*/Resources`.
# - `VSPHERE_TEMPLATE`: Name or path of the host image.
# - `VSPHERE_NETWORK`: Port group of the machines. The network needs DHCP, and a server must keep its address.
# - `VSPHERE_SSH_AUTHORIZED_KEY`: Public SSH key of the user `rke2`, who may use sudo.
# - `CONTROL_PLANE_ENDPOINT_IP`: Free IPv4 address in the network of the machines, outside the range of DHCP.
# - `VIP_NETWORK_INTERFACE`: Interface that gets this address. The provider names the first one `eth0`.
# - `KUBE_VIP_IMAGE`: Image of kube-vip.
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
# - Leave the provider's feature gate `NodeAntiAffinity` off, or set `disableClusterModule: true` in the VSphereCluster.
#   The gate needs a KubeadmControlPlane. To keep servers on different ESXi hosts, use failure domains or rules of DRS.
# - RKE2's vSphere charts do not verify vCenter's certificate, unless you set their value `vCenter.insecureFlag`.
# - If the API server on the host with the address stops responding, another server takes the address after 5 seconds.
# - The Secret `NAME-vcenter` reaches a server when the server is created. After a change of the password,
#   [replace all servers](docs/operate/rollouts.md#replace-all-servers).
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
    kind: VSphereCluster
    name: "${CLUSTER_NAME}"
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: VSphereCluster
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
spec:
  server: "${VSPHERE_SERVER}"
  thumbprint: "${VSPHERE_TLS_THUMBPRINT}"
  identityRef:
    kind: Secret
    name: "${CLUSTER_NAME}"
  controlPlaneEndpoint:
    host: "${CONTROL_PLANE_ENDPOINT_IP}"
    port: 6443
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
        kind: VSphereMachineTemplate
        name: "${CLUSTER_NAME}-servers"
  manifestsConfigMapReference:
    name: "${CLUSTER_NAME}-manifests"
    namespace: "${NAMESPACE}"
  agentConfig:
    additionalUserData:
      config: |
        users:
        - name: rke2
          sudo: ALL=(ALL) NOPASSWD:ALL
          ssh_authorized_keys:
          - |-
            ${VSPHERE_SSH_AUTHORIZED_KEY}
  files:
  - path: /var/lib/rancher/rke2/server/manifests/vsphere-charts.yaml
    owner: root:root
    permissions: "0600"
    contentFrom:
      secret:
        name: "${CLUSTER_NAME}-vcenter"
        key: charts.yaml
  serverConfig:
    cni: calico
    cloudProviderName: rancher-vsphere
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
kind: Secret
metadata:
  name: "${CLUSTER_NAME}-vcenter"
  namespace: "${NAMESPACE}"
  labels:
    clusterctl.cluster.x-k8s.io/move: ""
stringData:
  # Settings of the charts that RKE2 brings for this cloud provider.
  charts.yaml: |
    apiVersion: helm.cattle.io/v1
    kind: HelmChartConfig
    metadata:
      name: rancher-vsphere-cpi
      namespace: kube-system
    spec:
      valuesContent: |-
        vCenter:
          host: "${VSPHERE_SERVER}"
          datacenters: |-
            ${VSPHERE_DATACENTER}
          username: |-
            ${VSPHERE_USERNAME}
          password: |2-
            ${VSPHERE_PASSWORD}
          credentialsSecret:
            generate: true
        # The address of the control plane moves between the servers, and must not become the address of a Node.
        nodesEnable: true
        nodes:
          excludeInternalNetworkSubnetCidr: "${CONTROL_PLANE_ENDPOINT_IP}/32"
          excludeExternalNetworkSubnetCidr: "${CONTROL_PLANE_ENDPOINT_IP}/32"
    ---
    apiVersion: helm.cattle.io/v1
    kind: HelmChartConfig
    metadata:
      name: rancher-vsphere-csi
      namespace: kube-system
    spec:
      valuesContent: |-
        vCenter:
          host: "${VSPHERE_SERVER}"
          clusterId: "${CLUSTER_NAME}"
          datacenters: |-
            ${VSPHERE_DATACENTER}
          username: |-
            ${VSPHERE_USERNAME}
          password: |2-
            ${VSPHERE_PASSWORD}
          configSecret:
            generate: true
---
apiVersion: v1
kind: Secret
metadata:
  name: "${CLUSTER_NAME}"
  namespace: "${NAMESPACE}"
stringData:
  username: |-
    ${VSPHERE_USERNAME}
  password: |2-
    ${VSPHERE_PASSWORD}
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
kind: VSphereMachineTemplate
metadata:
  name: "${CLUSTER_NAME}-servers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      server: "${VSPHERE_SERVER}"
      thumbprint: "${VSPHERE_TLS_THUMBPRINT}"
      datacenter: |-
        ${VSPHERE_DATACENTER}
      datastore: |-
        ${VSPHERE_DATASTORE}
      folder: |-
        ${VSPHERE_FOLDER}
      resourcePool: |-
        ${VSPHERE_RESOURCE_POOL}
      template: |-
        ${VSPHERE_TEMPLATE}
      cloneMode: linkedClone
      numCPUs: 4
      memoryMiB: 8192
      network:
        devices:
        - networkName: |-
            ${VSPHERE_NETWORK}
          dhcp4: true
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: VSphereMachineTemplate
metadata:
  name: "${CLUSTER_NAME}-workers"
  namespace: "${NAMESPACE}"
spec:
  template:
    spec:
      server: "${VSPHERE_SERVER}"
      thumbprint: "${VSPHERE_TLS_THUMBPRINT}"
      datacenter: |-
        ${VSPHERE_DATACENTER}
      datastore: |-
        ${VSPHERE_DATASTORE}
      folder: |-
        ${VSPHERE_FOLDER}
      resourcePool: |-
        ${VSPHERE_RESOURCE_POOL}
      template: |-
        ${VSPHERE_TEMPLATE}
      cloneMode: linkedClone
      numCPUs: 4
      memoryMiB: 8192
      network:
        devices:
        - networkName: |-
            ${VSPHERE_NETWORK}
          dhcp4: true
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
        kind: VSphereMachineTemplate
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
        additionalUserData:
          config: |
            users:
            - name: rke2
              sudo: ALL=(ALL) NOPASSWD:ALL
              ssh_authorized_keys:
              - |-
                ${VSPHERE_SSH_AUTHORIZED_KEY}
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
