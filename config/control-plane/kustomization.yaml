# control-plane-components.yaml
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: rke2-control-plane-system
namePrefix: rke2-control-plane-
labels:
- includeSelectors: true
  pairs:
    cluster.x-k8s.io/provider: control-plane-rke2
# Distinguishes Drover's objects from those of CAPRKE2. The selectors of existing Deployments can't change.
- pairs:
    app.kubernetes.io/part-of: drover
resources:
- namespace.yaml
- ../crd
- ../manager
- ../webhook/control-plane
- role.yaml
- cluster_role.yaml
- cluster_role_binding.yaml
- infrastructure_roles.yaml
- user_roles.yaml
- team_roles.yaml
patches:
# In a kustomization with both providers, kustomize can't tell which Service converts a kind.
- target:
    kind: CustomResourceDefinition
    name: rke2controlplane.*
  patch: |
    - {op: replace, path: /spec/conversion/webhook/clientConfig/service/name, value: rke2-control-plane-webhook-service}
- path: arguments.yaml
  target:
    kind: Deployment
- path: scratch.yaml
  target:
    kind: Deployment
- target:
    kind: CustomResourceDefinition
    name: .*\.bootstrap\.cluster\.x-k8s\.io
  patch: |
    $patch: delete
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      name: of the other provider
