{{- with .Values.networkPolicy }}
  {{- if .enabled }}
    {{- if not .apiServers }}
      {{- fail "networkPolicy.apiServers is empty, so no API server would reach the webhooks. Name the addresses or the pods that the calls come from." }}
    {{- end }}
    {{- $clusterAPI := dict
      "namespaceSelector" (dict "matchLabels" (dict "kubernetes.io/metadata.name" .clusterAPINamespace))
      "podSelector" (dict "matchLabels" (dict "cluster.x-k8s.io/provider" "cluster-api")) }}
    {{- range $provider, $callers := dict "bootstrap" .apiServers "control-plane" (append .apiServers $clusterAPI) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rke2-{{ $provider }}-controller-manager
  namespace: rke2-{{ $provider }}-system
  labels:
    app.kubernetes.io/part-of: drover
    cluster.x-k8s.io/provider: {{ $provider }}-rke2
spec:
  podSelector:
    matchLabels:
      cluster.x-k8s.io/provider: {{ $provider }}-rke2
      control-plane: controller-manager
  policyTypes: [Ingress]
  ingress:
  - ports: [{port: webhook}]
    from: {{ toJson $callers }}
  # The metrics need credentials, and the probes contain no data.
  - ports: [{port: metrics}, {port: healthz}]
    {{- end }}
  {{- end }}
{{- end }}
