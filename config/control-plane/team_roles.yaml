# Roles for people, to bind in the namespaces of a team (docs/multi-tenancy.md). Each role begins with the rules of the
# viewer. No rule writes "*", which would include the status.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: team-viewer
rules:
- apiGroups: [cluster.x-k8s.io]
  resources: [clusters, machines, machinedeployments, machinehealthchecks, machinepools, machinesets]
  verbs: [get, list, watch]
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes, rke2restores, rke2rotations, rke2snapshots]
  verbs: [get, list, watch]
- apiGroups: ["", events.k8s.io]
  resources: [events]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: team-operator
rules:
- apiGroups: [cluster.x-k8s.io]
  resources: [clusters, machines, machinedeployments, machinehealthchecks, machinepools, machinesets]
  verbs: [get, list, watch]
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes, rke2restores, rke2rotations, rke2snapshots]
  verbs: [get, list, watch]
- apiGroups: ["", events.k8s.io]
  resources: [events]
  verbs: [get, list, watch]
- apiGroups: [cluster.x-k8s.io]
  resources: [clusters, clusterclasses, machines, machinedeployments, machinedeployments/scale, machinedrainrules,
    machinehealthchecks, machinepools, machinepools/scale, machinesets]
  verbs: [get, list, watch, create, patch, update, delete]
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes, rke2controlplanes/scale, rke2controlplanetemplates, rke2snapshots]
  verbs: [get, list, watch, create, patch, update, delete]
- apiGroups: [bootstrap.cluster.x-k8s.io]
  resources: [rke2configs, rke2configtemplates]
  verbs: [get, list, watch, create, patch, update, delete]
# The plugin connects to workload clusters, renders bootstrap data, and exports clusters.
- apiGroups: [infrastructure.cluster.x-k8s.io]
  resources: ["*"]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [secrets, configmaps]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: team-restorer
rules:
- apiGroups: [cluster.x-k8s.io]
  resources: [clusters, machines, machinedeployments, machinehealthchecks, machinepools, machinesets]
  verbs: [get, list, watch]
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes, rke2restores, rke2rotations, rke2snapshots]
  verbs: [get, list, watch]
- apiGroups: ["", events.k8s.io]
  resources: [events]
  verbs: [get, list, watch]
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2restores, rke2rotations]
  verbs: [create, patch, update, delete]
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2snapshots]
  verbs: [create]
