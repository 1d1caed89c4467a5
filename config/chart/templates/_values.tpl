{{- /* These templates change an object in place, and print nothing. */}}

{{- /* (list OBJECT KEY MAP) merges MAP into a field. */}}
{{- define "drover.merge" }}
  {{- $object := index . 0 }}
  {{- $key := index . 1 }}
  {{- with index . 2 }}
    {{- $_ := set $object $key (mergeOverwrite (get $object $key | default dict) (deepCopy .)) }}
  {{- end }}
{{- end }}

{{- /* (list OBJECT KEY LIST) appends LIST to a field. */}}
{{- define "drover.append" }}
  {{- $object := index . 0 }}
  {{- $key := index . 1 }}
  {{- with index . 2 }}
    {{- $_ := set $object $key (concat (get $object $key | default list) .) }}
  {{- end }}
{{- end }}

{{- /* (list VALUES VALUES-OF-THE-MANAGER DEPLOYMENT) */}}
{{- define "drover.setDeployment" }}
  {{- $values := index . 0 }}
  {{- $manager := index . 1 }}
  {{- $spec := (index . 2).spec }}
  {{- $_ := set $spec "replicas" $manager.replicas }}

  {{- range $key, $_ := $values.podLabels }}
    {{- if hasKey $spec.selector.matchLabels $key }}
      {{- fail (printf "podLabels has the label %s, by which the Deployment selects its pods. Remove the label." $key) }}
    {{- end }}
  {{- end }}
  {{- include "drover.merge" (list $spec.template.metadata "labels" $values.podLabels) }}
  {{- include "drover.merge" (list $spec.template.metadata "annotations" $values.podAnnotations) }}

  {{- $pod := $spec.template.spec }}
  {{- include "drover.append" (list $pod "tolerations" $values.tolerations) }}
  {{- range $key := list "imagePullSecrets" "nodeSelector" "affinity" "priorityClassName" }}
    {{- with get $values $key }}
      {{- $_ := set $pod $key . }}
    {{- end }}
  {{- end }}

  {{- $container := first $pod.containers }}
  {{- include "drover.setImage" (list $values.image $container) }}
  {{- include "drover.setFlags" (list $values $manager $container) }}
  {{- include "drover.setEnv" (list $values.env $container) }}
  {{- include "drover.merge" (list $container "resources" $manager.resources) }}
{{- end }}

{{- /* (list VARIABLES CONTAINER). Server-side apply refuses two variables with one name. */}}
{{- define "drover.setEnv" }}
  {{- $container := index . 1 }}
  {{- range $variable := index . 0 }}
    {{- $others := list }}
    {{- range $container.env }}
      {{- if ne .name $variable.name }}{{ $others = append $others . }}{{ end }}
    {{- end }}
    {{- $_ := set $container "env" (append $others $variable) }}
  {{- end }}
{{- end }}

{{- /* (list VALUES-OF-THE-IMAGE CONTAINER) */}}
{{- define "drover.setImage" }}
  {{- $image := index . 0 }}
  {{- $container := index . 1 }}
  {{- $version := regexFind "(:[^:/@]+)?(@.+)?$" $container.image }}
  {{- $repository := $image.repository | default (trimSuffix $version $container.image) }}
  {{- if or $image.tag $image.digest }}
    {{- $version = "" }}
    {{- with $image.tag }}{{ $version = print ":" . }}{{ end }}
    {{- with $image.digest }}{{ $version = print $version "@" . }}{{ end }}
  {{- end }}
  {{- $_ := set $container "image" (print $repository $version) }}
  {{- with $image.pullPolicy }}
    {{- $_ := set $container "imagePullPolicy" . }}
  {{- end }}
{{- end }}

{{- /* (list VALUES VALUES-OF-THE-MANAGER CONTAINER). The manager uses the last of two flags with the same name. */}}
{{- define "drover.setFlags" }}
  {{- $values := index . 0 }}
  {{- $container := index . 2 }}
  {{- $flags := concat ($values.flags | default list) ((index . 1).flags | default list) }}
  {{- range $flags }}
    {{- if hasPrefix "--max-concurrent-rollouts" . }}
      {{- fail (printf "flags has %s. Set the value maxConcurrentRollouts instead." .) }}
    {{- else if hasPrefix "--wave-soak-time" . }}
      {{- fail (printf "flags has %s. Set the value waveSoakTime instead." .) }}
    {{- else if hasPrefix "--fleet-label" . }}
      {{- fail (printf "flags has %s. Set the value fleetLabel instead." .) }}
    {{- end }}
  {{- end }}
  {{- $args := list }}
  {{- range $arg := $container.args }}
    {{- if and (hasPrefix "--max-concurrent-rollouts=" $arg) (not (kindIs "invalid" $values.maxConcurrentRollouts)) }}
      {{- $arg = printf "--max-concurrent-rollouts=%d" (int64 $values.maxConcurrentRollouts) }}
    {{- else if and (hasPrefix "--wave-soak-time=" $arg) (not (kindIs "invalid" $values.waveSoakTime)) }}
      {{- $arg = printf "--wave-soak-time=%v" $values.waveSoakTime }}
    {{- else if and (hasPrefix "--fleet-label=" $arg) (not (kindIs "invalid" $values.fleetLabel)) }}
      {{- $arg = print "--fleet-label=" $values.fleetLabel }}
    {{- end }}
    {{- $args = append $args $arg }}
  {{- end }}
  {{- $_ := set $container "args" (concat $args $flags) }}
{{- end }}

{{- /* (list NAME-OF-THE-CONFIGMAP DEPLOYMENT) */}}
{{- define "drover.setClientCA" }}
  {{- $pod := (index . 1).spec.template.spec }}
  {{- $container := first $pod.containers }}
  {{- with index . 0 }}
    {{- include "drover.append" (list $pod "volumes" (list (dict "name" "client-ca" "configMap" (dict "name" .)))) }}
    {{- include "drover.append" (list $container "volumeMounts" (list (dict "name" "client-ca" "mountPath" "/client-ca" "readOnly" true))) }}
    {{- include "drover.append" (list $container "args" (list "--runtime-extension-client-ca-file=/client-ca/ca.crt")) }}
  {{- end }}
{{- end }}

{{- /* (list VALUE CLUSTERROLE). The labels stay, because Helm does not remove a label from an object that it adopts. */}}
{{- define "drover.setAggregation" }}
  {{- $value := index . 0 }}
  {{- $labels := (index . 1).metadata.labels }}
  {{- range keys $labels }}
    {{- if and (hasPrefix "rbac.authorization.k8s.io/aggregate-to-" .) (not (kindIs "invalid" $value)) }}
      {{- $_ := set $labels . (toString $value) }}
    {{- end }}
  {{- end }}
{{- end }}
