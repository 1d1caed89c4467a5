# bootstrap-components.yaml
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: rke2-bootstrap-system
namePrefix: rke2-bootstrap-
labels:
- includeSelectors: true
  pairs:
    cluster.x-k8s.io/provider: bootstrap-rke2
# Distinguishes Drover's objects from those of CAPRKE2. The selectors of existing Deployments can't change.
- pairs:
    app.kubernetes.io/part-of: drover
resources:
- namespace.yaml
- ../crd
- ../manager
- ../webhook/bootstrap
- role.yaml
- cluster_role.yaml
- cluster_role_binding.yaml
- user_roles.yaml
patches:
# In a kustomization with both providers, kustomize can't tell which Service converts a kind.
- target:
    kind: CustomResourceDefinition
    name: rke2config.*
  patch: |
    - {op: replace, path: /spec/conversion/webhook/clientConfig/service/name, value: rke2-bootstrap-webhook-service}
- path: arguments.yaml
  target:
    kind: Deployment
- target:
    kind: CustomResourceDefinition
    name: .*\.controlplane\.cluster\.x-k8s\.io
  patch: |
    $patch: delete
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      name: of the other provider
