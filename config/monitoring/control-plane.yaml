apiVersion: v1
kind: ServiceAccount
metadata:
  name: drover-control-plane-metrics-reader
  namespace: rke2-control-plane-system
automountServiceAccountToken: false
---
# A PodMonitor takes its token from a Secret in its own namespace. Kubernetes fills this Secret.
apiVersion: v1
kind: Secret
metadata:
  name: drover-control-plane-metrics-reader
  namespace: rke2-control-plane-system
  annotations:
    kubernetes.io/service-account.name: drover-control-plane-metrics-reader
type: kubernetes.io/service-account-token
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: drover-control-plane
  namespace: rke2-control-plane-system
spec:
  selector:
    matchLabels:
      cluster.x-k8s.io/provider: control-plane-rke2
      control-plane: controller-manager
  podMetricsEndpoints:
  - port: metrics
    interval: 30s
    scheme: https
    tlsConfig:
      # The manager creates a self-signed certificate at each start.
      insecureSkipVerify: true
    authorization:
      credentials:
        name: drover-control-plane-metrics-reader
        key: token
    # Where a metric has the label namespace, the label names the namespace of a cluster.
    honorLabels: true
    relabelings:
    # The default contains the namespace. Alerts and dashboard need the same job in every installation.
    - action: replace
      targetLabel: job
      replacement: drover-control-plane
