# Permissions for the default roles of Kubernetes: view can read the kinds, edit and admin can also change them.
# In the components of a release, the value of these labels is the variable DROVER_AGGREGATE_ROLES (scripts/release.sh).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [bootstrap.cluster.x-k8s.io]
  resources: [rke2configs, rke2configtemplates]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [bootstrap.cluster.x-k8s.io]
  resources: [rke2configs, rke2configtemplates]
  verbs: [create, patch, update, delete, deletecollection]
