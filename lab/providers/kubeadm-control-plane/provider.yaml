# Cluster API's control-plane provider for kubeadm, for `make bench`.
name: kubeadm-control-plane
processes:
- name: kubeadm-control-plane
  argv:
  - ${BIN}/kubeadm-control-plane
  - --kubeconfig=${KUBECONFIG}
  - --leader-elect=false
  - --webhook-port=9463
  - --webhook-cert-dir=${CERTDIR}
  - --health-addr=${ADDRESS}:9460
  - --diagnostics-address=${ADDRESS}:9461
  - --profiler-address=${ADDRESS}:9462
  - --insecure-diagnostics=true
  webhook:
    port: 9463
    admission: true
    conversionGroups:
    - controlplane.cluster.x-k8s.io
  readyURL: http://${ADDRESS}:9460/readyz
