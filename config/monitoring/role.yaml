# The port of the metrics also serves profiles and the log level. This role allows neither.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: drover-metrics-reader
rules:
- nonResourceURLs: [/metrics]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: drover-metrics-reader
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: drover-metrics-reader
subjects:
- kind: ServiceAccount
  name: drover-bootstrap-metrics-reader
  namespace: rke2-bootstrap-system
- kind: ServiceAccount
  name: drover-control-plane-metrics-reader
  namespace: rke2-control-plane-system
