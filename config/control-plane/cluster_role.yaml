# Permissions of the control-plane manager in the namespaces of clusters: the aggregation of all ClusterRoles with the
# label below. An infrastructure provider with another API group than infrastructure.cluster.x-k8s.io needs a
# ClusterRole with this label, and the verbs of the infrastructure rule, for its own group.
# The role has no field rules: the field belongs to Kubernetes, and a second server-side apply would conflict.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: aggregated-manager
aggregationRule:
  clusterRoleSelectors:
  - matchLabels:
      rke2.controlplane.cluster.x-k8s.io/aggregate-to-manager: "true"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: manager
  labels:
    rke2.controlplane.cluster.x-k8s.io/aggregate-to-manager: "true"
rules:
# The reconciled kind. Users and Cluster API create and delete the objects.
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes]
  verbs: [get, list, watch, patch]
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes/status]
  verbs: [patch]
# Restores and rotations belong to their Cluster. With the admission plugin OwnerReferencesPermissionEnforcement, a
# change of owners needs the verb delete.
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2restores, rke2rotations]
  verbs: [get, list, watch, patch, delete]
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2restores/status, rke2rotations/status]
  verbs: [patch]
# Drover creates and deletes the objects of scheduled snapshots.
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2snapshots]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2snapshots/status]
  verbs: [patch]
# Machines, RKE2Configs and Secrets have their control plane as owner, with blockOwnerDeletion.
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes/finalizers]
  verbs: [update]
# The three objects of a server.
- apiGroups: [cluster.x-k8s.io]
  resources: [machines]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [cluster.x-k8s.io]
  resources: [machines/status]
  verbs: [patch]
- apiGroups: [bootstrap.cluster.x-k8s.io]
  resources: [rke2configs]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [infrastructure.cluster.x-k8s.io]
  resources: ["*"]
  verbs: [get, list, watch, create, patch, delete]
# Workers are deleted before the control plane.
- apiGroups: [cluster.x-k8s.io]
  resources: [clusters]
  verbs: [get, list, watch]
# The state of the workers. Drover sets the version of a group only with the annotation follow-servers.
- apiGroups: [cluster.x-k8s.io]
  resources: [machinedeployments, machinepools]
  verbs: [get, list, watch, patch]
# The rules for the drain before a minor upgrade in place.
- apiGroups: [cluster.x-k8s.io]
  resources: [machinedrainrules]
  verbs: [list]
# While a version waits, an annotation on MachineSets skips preflight checks. The annotation repeats the checks that the
# bootstrap template skips.
- apiGroups: [cluster.x-k8s.io]
  resources: [machinesets]
  verbs: [list, watch, patch]
- apiGroups: [bootstrap.cluster.x-k8s.io]
  resources: [rke2configtemplates]
  verbs: [get]
# While a rollout waits for a window, a failed worker is deleted only if its MachineHealthChecks still agree.
- apiGroups: [cluster.x-k8s.io]
  resources: [machinehealthchecks]
  verbs: [list]
# The token has its Cluster as owner, with blockOwnerDeletion.
- apiGroups: [cluster.x-k8s.io]
  resources: [clusters/finalizers]
  verbs: [update]
# Certificate authorities, the kubeconfig, and Secrets that specs reference. The manager lists and watches only Secrets
# with the label cluster.x-k8s.io/cluster-name, and reads other Secrets individually. RBAC does not support labels.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch, create, patch]
# ConfigMaps that specs reference, because the manager renders the bootstrap data of the next server before a healthy
# server is deleted.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
---
# Permissions for cluster-wide resources of the management cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cluster-scope
rules:
# Labels of CustomResourceDefinitions determine the version of an infrastructure kind. Only their metadata are cached.
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  verbs: [get, list, watch]
# For its own CustomResourceDefinitions, the manager sets the CA bundle of the webhooks, and updates the stored
# versions.
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions, customresourcedefinitions/status]
  resourceNames: [rke2controlplanes.controlplane.cluster.x-k8s.io, rke2controlplanetemplates.controlplane.cluster.x-k8s.io]
  verbs: [patch]
- apiGroups: [admissionregistration.k8s.io]
  resources: [mutatingwebhookconfigurations]
  resourceNames: [rke2-control-plane-mutating-webhook-configuration]
  verbs: [get, list, watch, patch]
- apiGroups: [admissionregistration.k8s.io]
  resources: [validatingwebhookconfigurations]
  resourceNames: [rke2-control-plane-validating-webhook-configuration]
  verbs: [get, list, watch, patch]
# The webhooks receive requests from all namespaces, and a request to the scale subresource does not contain the
# control plane.
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes]
  verbs: [get]
# A label of the Namespace names the fleet of a control plane (--fleet-label).
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get, list, watch]
# No request has this verb. The policy in config/kubeconfig-policy asks for it.
- apiGroups: [cluster.x-k8s.io]
  resources: [clusters]
  verbs: [write-kubeconfig]
# The API server authorizes requests to the diagnostics endpoint.
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
---
# The migration of stored objects to the new version concerns all namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: migration
rules:
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes, rke2controlplanetemplates]
  verbs: [get, list, patch]
- apiGroups: [controlplane.cluster.x-k8s.io]
  resources: [rke2controlplanes/status]
  verbs: [patch]
