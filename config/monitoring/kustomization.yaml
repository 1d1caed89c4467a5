# drover-monitoring.yaml, for the Prometheus Operator and Grafana. See docs/operate/monitoring.md.
# The objects have no label cluster.x-k8s.io/provider: they do not belong to the components that clusterctl manages.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
- pairs:
    app.kubernetes.io/part-of: drover
resources:
- role.yaml
- bootstrap.yaml
- control-plane.yaml
- rules.yaml
configMapGenerator:
- name: drover-dashboard
  namespace: rke2-control-plane-system
  files:
  - drover.json=dashboard.json
  options:
    disableNameSuffixHash: true
    labels:
      grafana_dashboard: "1"
