# Permissions of infrastructure providers, because some providers read the control plane of a Machine's cluster.
# Providers with an aggregated ClusterRole receive the permissions by label. For other providers, bind the ClusterRole
# to their ServiceAccount. The first label belongs to Cluster API, the second to the vSphere provider (with this
# spelling), and the third is available for any aggregationRule.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: infrastructure-reader
  labels:
    cluster.x-k8s.io/aggregate-to-manager: "true"
    capv.infrastucture.cluster.x-k8s.io/aggregate-to-manager: "true"
    rke2.controlplane.cluster.x-k8s.io/aggregate-to-infrastructure: "true"
rules:
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes, rke2controlplanetemplates]
  verbs: [get, list, watch]
- apiGroups: [bootstrap.cluster.x-k8s.io]
  resources: [rke2configs, rke2configtemplates]
  verbs: [get, list, watch]
---
# When Metal3's provider deletes a server, it reads the control plane to find nodeReuse. Its own role covers only
# KubeadmControlPlanes, and aggregates no other role.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: metal3
rules:
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: metal3
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: metal3
subjects:
# A user and no ServiceAccount, because clusterctl replaces the namespace of every subject by Drover's.
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: system:serviceaccount:capm3-system:capm3-manager
