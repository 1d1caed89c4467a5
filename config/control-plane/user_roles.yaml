# Permissions for the default roles of Kubernetes: view can read the kinds, edit and admin can also change them.
# In the components of a release, the value of these labels is the variable DROVER_AGGREGATE_ROLES (scripts/release.sh).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes, rke2controlplanes/scale, rke2controlplanetemplates, rke2restores, rke2rotations, rke2snapshots]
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
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes, rke2controlplanes/scale, rke2controlplanetemplates, rke2restores, rke2rotations, rke2snapshots]
  verbs: [create, patch, update, delete, deletecollection]
---
# For users who lack the role above.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: restore
rules:
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2restores, rke2rotations]
  verbs: [create, patch, update, delete, deletecollection]
