{{- if (.Values.kubeconfigPolicy).enabled }}
{{ .Files.Get "manifests/kubeconfig-policy.yaml" }}
{{- end }}
