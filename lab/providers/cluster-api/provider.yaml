# Cluster API's core manager, unmodified, with the features that default installs have.
name: cluster-api
processes:
- name: capi-core
  argv:
  - ${BIN}/capi-core
  - --kubeconfig=${KUBECONFIG}
  - --leader-elect=false
  - --webhook-port=9443
  - --webhook-cert-dir=${CERTDIR}
  - --health-addr=${ADDRESS}:9440
  - --diagnostics-address=${ADDRESS}:9441
  - --insecure-diagnostics=true
  - --feature-gates=ClusterTopology=true,MachinePool=true
  inPlaceArgs:
  - --feature-gates=RuntimeSDK=true,InPlaceUpdates=true
  webhook:
    port: 9443
    admission: true
    conversionGroups:
    - cluster.x-k8s.io
    - addons.cluster.x-k8s.io
    - ipam.cluster.x-k8s.io
    - runtime.cluster.x-k8s.io
  readyURL: http://${ADDRESS}:9440/readyz
