# The manager watches the namespace of this binding.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rke2-bootstrap-manager-of-clusters
  namespace: default
  labels:
    app.kubernetes.io/part-of: drover
    cluster.x-k8s.io/provider: bootstrap-rke2
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rke2-bootstrap-manager
subjects:
- kind: ServiceAccount
  name: rke2-bootstrap-manager
  namespace: rke2-bootstrap-system
