# Drover's bootstrap and control-plane providers in one manager.
name: drover
processes:
- name: drover
  argv:
  - ${BIN}/drover
  - --kubeconfig=${KUBECONFIG}
  - --leader-elect=false
  - --webhook-port=9453
  - --webhook-cert-dir=${CERTDIR}
  - --health-addr=${ADDRESS}:9450
  - --diagnostics-address=${ADDRESS}:9451
  - --insecure-diagnostics=true
  - --decision-trace=${LOG}-decisions.ndjson
  inPlaceArgs:
  - --runtime-extension
  webhook:
    port: 9453
    admission: true
    runtimeExtension: true
    conversionGroups:
    - bootstrap.cluster.x-k8s.io
    - controlplane.cluster.x-k8s.io
  readyURL: http://${ADDRESS}:9450/readyz
