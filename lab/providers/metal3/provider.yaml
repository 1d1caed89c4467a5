# Metal3's provider for Cluster API, unmodified, with the permissions of its release.
name: metal3
processes:
- name: capm3
  serviceAccount: {namespace: capm3-system, name: capm3-manager}
  argv:
  - ${BIN}/capm3
  - --kubeconfig=${KUBECONFIG}
  - --webhook-port=9483
  - --webhook-cert-dir=${CERTDIR}
  - --health-addr=${ADDRESS}:9480
  - --diagnostics-address=${ADDRESS}:9481
  - --insecure-diagnostics=true
  webhook:
    port: 9483
    admission: true
    conversionGroups:
    - infrastructure.cluster.x-k8s.io
  readyURL: http://${ADDRESS}:9480/readyz
