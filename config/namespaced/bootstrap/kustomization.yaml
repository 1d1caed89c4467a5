# The provider for a single namespace, which is named in role_binding.yaml. A release has it in namespaced-components.yaml.
# The permissions in the namespaces of clusters apply to that namespace only. The remaining cluster-wide permissions concern
# resources without a namespace. CustomResourceDefinitions and webhooks exist once per management cluster, so only one
# namespaced manager of each kind can be installed. Stored objects of other namespaces are not migrated (--namespace
# disables the migration).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../bootstrap
- role_binding.yaml
patches:
- path: arguments.yaml
  target:
    kind: Deployment
- target:
    kind: ClusterRoleBinding
    name: rke2-bootstrap-(manager|migration)
  patch: |
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata:
      name: for all namespaces
- target:
    kind: ClusterRole
    name: rke2-bootstrap-migration
  patch: |
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: for all namespaces
replacements:
- source:
    kind: RoleBinding
    name: rke2-bootstrap-manager-of-clusters
    fieldPath: metadata.namespace
  targets:
  - select:
      kind: Deployment
    fieldPaths: ["spec.template.spec.containers.[name=manager].env.[name=WATCHED_NAMESPACE].value"]
