# A cluster of bare metal hosts with Metal3. The address of the control plane is kept by kube-vip; servers and workers join
# through it. The image needs cloud-init. Use an RKE2 version, for example v1.36.3+rke2r1.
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
    kind: Metal3Cluster
    name: ${CLUSTER_NAME}
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: Metal3Cluster
metadata:
  name: ${CLUSTER_NAME}
  namespace: ${NAMESPACE}
spec:
  controlPlaneEndpoint:
    host: ${CONTROL_PLANE_ENDPOINT_IP}
    port: 6443
  # Nodes get their provider ID from the kubelet, below.
  cloudProviderEnabled: true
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
        kind: Metal3MachineTemplate
        name: ${CLUSTER_NAME}-servers
  manifestsConfigMapReference:
    name: ${CLUSTER_NAME}-manifests
    namespace: ${NAMESPACE}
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
kind: Metal3MachineTemplate
metadata:
  name: ${CLUSTER_NAME}-servers
  namespace: ${NAMESPACE}
spec:
  template:
    spec:
      image:
        url: ${IMAGE_URL}
        checksum: ${IMAGE_CHECKSUM}
        checksumType: ${IMAGE_CHECKSUM_TYPE:=sha256}
        diskFormat: ${IMAGE_FORMAT:=raw}
      dataTemplate:
        name: ${CLUSTER_NAME}-servers
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: Metal3DataTemplate
metadata:
  name: ${CLUSTER_NAME}-servers
  namespace: ${NAMESPACE}
spec:
  clusterName: ${CLUSTER_NAME}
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
  name: ${CLUSTER_NAME}-workers
  namespace: ${NAMESPACE}
spec:
  template:
    spec:
      image:
        url: ${IMAGE_URL}
        checksum: ${IMAGE_CHECKSUM}
        checksumType: ${IMAGE_CHECKSUM_TYPE:=sha256}
        diskFormat: ${IMAGE_FORMAT:=raw}
      dataTemplate:
        name: ${CLUSTER_NAME}-workers
---
apiVersion: infrastructure.cluster.x-k8s.io/v1beta2
kind: Metal3DataTemplate
metadata:
  name: ${CLUSTER_NAME}-workers
  namespace: ${NAMESPACE}
spec:
  clusterName: ${CLUSTER_NAME}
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
        kind: Metal3MachineTemplate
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
        # The name and the identity of the host come from its metadata (Metal3DataTemplate).
        nodeName: "{{ ds.meta_data.local_hostname }}"
        kubelet:
          extraArgs: ["provider-id=metal3://{{ ds.meta_data.providerid }}"]
