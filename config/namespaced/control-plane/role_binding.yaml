# The manager watches the namespace of this binding.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rke2-control-plane-manager-of-clusters
  namespace: default
  labels:
    app.kubernetes.io/part-of: drover
    cluster.x-k8s.io/provider: control-plane-rke2
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rke2-control-plane-aggregated-manager
subjects:
- kind: ServiceAccount
  name: rke2-control-plane-manager
  namespace: rke2-control-plane-system
