# A cluster of virtual machines in vSphere. The address of the control plane is kept by kube-vip; servers and workers join
# through it. The template has cloud-init and open-vm-tools. Use an RKE2 version, for example v1.36.3+rke2r1.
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
    kind: VSphereCluster
    name: ${CLUSTER_NAME}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: VSphereCluster
metadata:
  name: ${CLUSTER_NAME}
  namespace: ${NAMESPACE}
spec:
  server: ${VSPHERE_SERVER}
  thumbprint: ${VSPHERE_TLS_THUMBPRINT}
  identityRef:
    kind: Secret
    name: ${CLUSTER_NAME}
  controlPlaneEndpoint:
    host: ${CONTROL_PLANE_ENDPOINT_IP}
    port: 6443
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
        kind: VSphereMachineTemplate
        name: ${CLUSTER_NAME}-servers
  manifestsConfigMapReference:
    name: ${CLUSTER_NAME}-manifests
    namespace: ${NAMESPACE}
  agentConfig:
    additionalUserData:
      config: |
        users:
        - name: rke2
          sudo: ALL=(ALL) NOPASSWD:ALL
          ssh_authorized_keys: ["${VSPHERE_SSH_AUTHORIZED_KEY}"]
  files:
  - path: /var/lib/rancher/rke2/server/manifests/vsphere-charts.yaml
    owner: root:root
    permissions: "0600"
    contentFrom:
      secret:
        name: ${CLUSTER_NAME}-vcenter
        key: charts.yaml
  serverConfig:
    cni: calico
    cloudProviderName: rancher-vsphere
    tlsSan: ["${CONTROL_PLANE_ENDPOINT_IP}"]
---
apiVersion: v1
kind: Secret
metadata:
  name: ${CLUSTER_NAME}-vcenter
  namespace: ${NAMESPACE}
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
          host: ${VSPHERE_SERVER}
          datacenters: ${VSPHERE_DATACENTER}
          username: |-
            ${VSPHERE_USERNAME}
          password: |-
            ${VSPHERE_PASSWORD}
          credentialsSecret:
            generate: true
        # The address of the control plane moves between the servers, and must not become the address of a Node.
        nodesEnable: true
        nodes:
          excludeInternalNetworkSubnetCidr: ${CONTROL_PLANE_ENDPOINT_IP}/32
          excludeExternalNetworkSubnetCidr: ${CONTROL_PLANE_ENDPOINT_IP}/32
    ---
    apiVersion: helm.cattle.io/v1
    kind: HelmChartConfig
    metadata:
      name: rancher-vsphere-csi
      namespace: kube-system
    spec:
      valuesContent: |-
        vCenter:
          host: ${VSPHERE_SERVER}
          clusterId: ${CLUSTER_NAME}
          datacenters: ${VSPHERE_DATACENTER}
          username: |-
            ${VSPHERE_USERNAME}
          password: |-
            ${VSPHERE_PASSWORD}
          configSecret:
            generate: true
---
apiVersion: v1
kind: Secret
metadata:
  name: ${CLUSTER_NAME}
  namespace: ${NAMESPACE}
stringData:
  username: |-
    ${VSPHERE_USERNAME}
  password: |-
    ${VSPHERE_PASSWORD}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: ${CLUSTER_NAME}-manifests
  namespace: ${NAMESPACE}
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
            image: ${KUBE_VIP_IMAGE:=ghcr.io/kube-vip/kube-vip:v0.8.9}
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
              value: ${VIP_NETWORK_INTERFACE:=eth0}
            - name: address
              value: ${CONTROL_PLANE_ENDPOINT_IP}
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
  name: ${CLUSTER_NAME}-servers
  namespace: ${NAMESPACE}
spec:
  template:
    spec:
      server: ${VSPHERE_SERVER}
      thumbprint: ${VSPHERE_TLS_THUMBPRINT}
      datacenter: ${VSPHERE_DATACENTER}
      datastore: ${VSPHERE_DATASTORE}
      folder: ${VSPHERE_FOLDER}
      resourcePool: "${VSPHERE_RESOURCE_POOL}"
      template: ${VSPHERE_TEMPLATE}
      cloneMode: linkedClone
      numCPUs: 4
      memoryMiB: 8192
      network:
        devices:
        - networkName: ${VSPHERE_NETWORK}
          dhcp4: true
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: VSphereMachineTemplate
metadata:
  name: ${CLUSTER_NAME}-workers
  namespace: ${NAMESPACE}
spec:
  template:
    spec:
      server: ${VSPHERE_SERVER}
      thumbprint: ${VSPHERE_TLS_THUMBPRINT}
      datacenter: ${VSPHERE_DATACENTER}
      datastore: ${VSPHERE_DATASTORE}
      folder: ${VSPHERE_FOLDER}
      resourcePool: "${VSPHERE_RESOURCE_POOL}"
      template: ${VSPHERE_TEMPLATE}
      cloneMode: linkedClone
      numCPUs: 4
      memoryMiB: 8192
      network:
        devices:
        - networkName: ${VSPHERE_NETWORK}
          dhcp4: true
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
        kind: VSphereMachineTemplate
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
        additionalUserData:
          config: |
            users:
            - name: rke2
              sudo: ALL=(ALL) NOPASSWD:ALL
              ssh_authorized_keys: ["${VSPHERE_SSH_AUTHORIZED_KEY}"]
