# Registers the control-plane manager for Cluster API's in-place hooks. See docs/operate/in-place-workers.md.
# The components do not contain this object: Cluster API accepts the object only with the feature gate RuntimeSDK.
apiVersion: runtime.cluster.x-k8s.io/v1beta2
kind: ExtensionConfig
metadata:
  name: drover
  labels:
    app.kubernetes.io/part-of: drover
  annotations:
    runtime.cluster.x-k8s.io/inject-ca-from-secret: rke2-control-plane-system/rke2-control-plane-webhook-certificate
spec:
  clientConfig:
    service:
      name: rke2-control-plane-webhook-service
      namespace: rke2-control-plane-system
      port: 443
  # All namespaces. Cluster API allows only one extension with in-place hooks for each namespace.
  namespaceSelector: {}
