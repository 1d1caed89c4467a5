{{- /* Checks of the installed managers. `helm template`, and with it Argo CD, sees no cluster and checks nothing. */}}

{{- /* (list ROOT OBJECT) prints "true" if an object of the cluster belongs to this release. */}}
{{- define "drover.owns" }}
  {{- $release := (index . 0).Release }}
  {{- $annotations := (index . 1).metadata.annotations | default dict }}
  {{- $sameName := eq (get $annotations "meta.helm.sh/release-name") $release.Name }}
  {{- $sameNamespace := eq (get $annotations "meta.helm.sh/release-namespace") $release.Namespace }}
  {{- if and $sameName $sameNamespace }}true{{ end }}
{{- end }}

{{- /* --take-ownership would accept the objects of CAPRKE2 and of clusterctl, which have the same names. */}}
{{- define "drover.refuseOtherInstallers" }}
  {{- if .Release.IsInstall }}
    {{- range (lookup "apps/v1" "Deployment" "" "").items }}
      {{- $labels := .metadata.labels | default dict }}
      {{- if has (get $labels "cluster.x-k8s.io/provider") (list "bootstrap-rke2" "control-plane-rke2") }}
        {{- $name := printf "Deployment %s/%s" .metadata.namespace .metadata.name }}
        {{- if not (regexMatch "\"--provider[=\"]" (toJson (first .spec.template.spec.containers).args)) }}
          {{- fail (printf "%s belongs to CAPRKE2. To replace CAPRKE2, follow docs/migrate-from-caprke2.md." $name) }}
        {{- else if hasKey $labels "clusterctl.cluster.x-k8s.io" }}
          {{- fail (printf "%s belongs to clusterctl or to the Cluster API Operator. Remove that installation first, and keep the CRDs: see docs/upgrade-drover.md." $name) }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* (list ROOT DEPLOYMENT). Without its limit, a manager starts all queued rollouts at once. */}}
{{- define "drover.refuseLostFlags" }}
  {{- $root := index . 0 }}
  {{- $desired := index . 1 }}
  {{- $args := (first $desired.spec.template.spec.containers).args }}
  {{- with $current := lookup "apps/v1" "Deployment" $desired.metadata.namespace $desired.metadata.name }}
    {{- range $flag := (first .spec.template.spec.containers).args }}
      {{- if has $flag $args }}
      {{- else if hasPrefix "--max-concurrent-rollouts=" $flag }}
        {{- $limit := trimPrefix "--max-concurrent-rollouts=" $flag }}
        {{- if and (ne $limit "0") (kindIs "invalid" $root.Values.maxConcurrentRollouts) }}
          {{- fail (printf "Drover runs with %s. Set the value maxConcurrentRollouts to %s to keep the limit, or to 0 to remove the limit." $flag $limit) }}
        {{- end }}
      {{- else if hasPrefix "--wave-soak-time=" $flag }}
        {{- $soak := trimPrefix "--wave-soak-time=" $flag }}
        {{- if and (ne $soak "0") (kindIs "invalid" $root.Values.waveSoakTime) }}
          {{- fail (printf "Drover runs with %s. Set the value waveSoakTime to %s to keep the waves, or to 0 to remove the waves." $flag $soak) }}
        {{- end }}
      {{- else if hasPrefix "--fleet-label=" $flag }}
        {{- $label := trimPrefix "--fleet-label=" $flag }}
        {{- if and $label (kindIs "invalid" $root.Values.fleetLabel) }}
          {{- fail (printf "Drover runs with %s. Set the value fleetLabel to %s to keep the fleets, or to \"\" for one fleet." $flag $label) }}
        {{- end }}
      {{- else if not (include "drover.owns" (list $root $current)) }}
        {{- fail (printf "Deployment %s has the flag %s, which the chart would remove. Add the flag to the values, or remove that installation first: see docs/upgrade-drover.md." $desired.metadata.name $flag) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Without the value, every user with the role edit would get Drover's kinds again. */}}
{{- define "drover.refuseLostAggregation" }}
  {{- if kindIs "invalid" .Values.aggregateRoles }}
    {{- with lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "rke2-control-plane-edit" }}
      {{- if eq (get (.metadata.labels | default dict) "rbac.authorization.k8s.io/aggregate-to-edit") "false" }}
        {{- fail "The roles view, edit and admin have no rights from Drover. Set the value aggregateRoles to false to keep that, or to true to add the rights." }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
