# A healthy control plane of a usual size. The test adds names, times and conditions.
metadata:
  generation: 1
spec:
  version: v1.36.3+rke2r1
  replicas: 3
  registrationMethod: control-plane-endpoint
  rolloutStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1}}
  rollout:
    windows: [{days: [Saturday, Sunday], start: "22:00", length: 4h, timeZone: Europe/Berlin}]
  machineTemplate:
    metadata:
      labels: {example.com/team: platform, example.com/cost-center: "4711"}
    spec:
      infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: VSphereMachineTemplate, name: servers-8cpu-32gb}
  preRKE2Commands:
    - sysctl --system
    - useradd --system --no-create-home --shell /sbin/nologin --user-group etcd
  files:
    - path: /etc/sysctl.d/90-kubelet.conf
      owner: root:root
      permissions: "0644"
      content: |
        vm.panic_on_oom=0
        vm.overcommit_memory=1
        kernel.panic=10
        kernel.panic_on_oops=1
    - path: /etc/rancher/rke2/audit-policy.yaml
      owner: root:root
      permissions: "0600"
      content: |
        apiVersion: audit.k8s.io/v1
        kind: Policy
        omitStages: [RequestReceived]
        rules:
          - {level: None, nonResourceURLs: [/healthz*, /livez*, /readyz*, /version]}
          - {level: Metadata, resources: [{group: "", resources: [secrets, configmaps]}]}
          - {level: RequestResponse, verbs: [create, update, patch, delete]}
  agentConfig:
    nodeLabels: [example.com/pool=servers]
    nodeTaints: ["node-role.kubernetes.io/control-plane=true:NoSchedule"]
    kubelet:
      extraArgs: [max-pods=110, "system-reserved=cpu=500m,memory=1Gi"]
  serverConfig:
    cni: cilium
    tlsSan: [api.example.com]
    kubeAPIServer:
      extraArgs: [audit-log-maxage=30, oidc-issuer-url=https://login.example.com, oidc-client-id=kubernetes]
    etcd:
      backupConfig:
        scheduleCron: 0 */6 * * *
        retention: "20"
        s3: {endpoint: s3.example.com, bucket: snapshots, folder: clusters, s3CredentialSecret: {name: s3}}
status:
  observedGeneration: 1
  initialization: {controlPlaneInitialized: true}
  selector: cluster.x-k8s.io/cluster-name=prod,cluster.x-k8s.io/control-plane
  replicas: 3
  readyReplicas: 3
  availableReplicas: 3
  upToDateReplicas: 3
  version: v1.36.3+rke2r1
  versions: [{version: v1.36.3+rke2r1, replicas: 3}]
  availableServerIPs: [192.0.2.1]
  newestSnapshot: {file: etcd-snapshot-prod-cp-7xk2p-1772431200}
  etcd:
    failureTolerance: 1
    members:
      - {name: prod-cp-7xk2p-0a1b2c3d, machine: prod-cp-7xk2p, role: Leader}
      - {name: prod-cp-9fh4s-4e5f6a7b, machine: prod-cp-9fh4s, role: Voter}
      - {name: prod-cp-bq8zw-8c9d0e1f, machine: prod-cp-bq8zw, role: Voter}
