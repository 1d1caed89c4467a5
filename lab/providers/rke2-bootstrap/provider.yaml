# Drover's bootstrap provider, as a release installs the provider, for `make bench`.
name: rke2-bootstrap
processes:
- name: rke2-bootstrap
  argv:
  - ${BIN}/drover
  - --provider=bootstrap
  - --kubeconfig=${KUBECONFIG}
  - --leader-elect=false
  - --webhook-port=9453
  - --webhook-cert-dir=${CERTDIR}
  - --health-addr=${ADDRESS}:9450
  - --diagnostics-address=${ADDRESS}:9451
  - --profiler-address=${ADDRESS}:9452
  - --insecure-diagnostics=true
  webhook:
    port: 9453
    admission: true
    conversionGroups:
    - bootstrap.cluster.x-k8s.io
  readyURL: http://${ADDRESS}:9450/readyz
