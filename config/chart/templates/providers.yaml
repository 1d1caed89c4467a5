{{- /*
`make manifests` puts the manifests of the release into the folder manifests. They are read as data and written with
toYaml, so Helm interprets neither the braces in a description nor the text of a value.
The CRDs are not in a folder crds, because Helm never upgrades that folder.
*/ -}}
{{- include "drover.refuseOtherInstallers" . }}
{{- include "drover.refuseLostAggregation" . }}
{{- $managers := dict "bootstrap-rke2" .Values.bootstrap "control-plane-rke2" .Values.controlPlane }}
{{- range .Files.Get "manifests/drover.yaml" | splitList "\n---\n" }}
  {{- $object := fromYaml . }}
  {{- $provider := get $object.metadata.labels "cluster.x-k8s.io/provider" }}
  {{- $manager := get $managers $provider }}
  {{- $wanted := true }}

  {{- /* The deletion of a CRD deletes all clusters. A namespace can contain objects of the user. */}}
  {{- if has $object.kind (list "CustomResourceDefinition" "Namespace") }}
    {{- include "drover.merge" (list $object.metadata "annotations" (dict "helm.sh/resource-policy" "keep")) }}
  {{- end }}

  {{- if eq $object.kind "Namespace" }}
    {{- /* Helm fails on a namespace that another has created: the user for a pull Secret, or --create-namespace. */}}
    {{- $existing := lookup "v1" "Namespace" "" $object.metadata.name }}
    {{- $foreign := and $existing (not (include "drover.owns" (list $ $existing))) }}
    {{- $wanted = not (or $foreign (eq $object.metadata.name $.Release.Namespace)) }}
  {{- else if eq $object.kind "ServiceAccount" }}
    {{- include "drover.merge" (list $object.metadata "annotations" $manager.serviceAccountAnnotations) }}
  {{- else if eq $object.kind "ClusterRole" }}
    {{- include "drover.setAggregation" (list $.Values.aggregateRoles $object) }}
  {{- else if eq $object.kind "Deployment" }}
    {{- if eq $provider "control-plane-rke2" }}
      {{- include "drover.setClientCA" (list ($.Values.runtimeExtension).clientCAConfigMap $object) }}
    {{- end }}
    {{- include "drover.setDeployment" (list $.Values $manager $object) }}
    {{- include "drover.refuseLostFlags" (list $ $object) }}
  {{- end }}

  {{- if $wanted }}
---
{{ toYaml $object }}
  {{- end }}
{{- end }}
