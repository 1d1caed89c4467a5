{{- if .Values.monitoring.enabled }}
  {{- range .Files.Get "manifests/drover-monitoring.yaml" | splitList "\n---\n" }}
    {{- $object := fromYaml . }}
    {{- include "drover.merge" (list $object.metadata "labels" $.Values.monitoring.labels) }}
---
{{ toYaml $object }}
  {{- end }}
{{- end }}
