- op: add
  path: /spec/template/spec/containers/0/args/0
  value: --provider=control-plane
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --scratch-dir=/scratch
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --webhook-cert-secret=rke2-control-plane-webhook-certificate
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --webhook-service=rke2-control-plane-webhook-service
# The hooks are always served, so that no upgrade leaves a registered extension without an answer.
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --runtime-extension
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --max-concurrent-rollouts=${DROVER_MAX_CONCURRENT_ROLLOUTS:=0}
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --wave-soak-time=${DROVER_WAVE_SOAK_TIME:=0}
# For clusterctl, an empty default is no default. YAML drops the space.
- op: add
  path: /spec/template/spec/containers/0/args/-
  value: --fleet-label=${DROVER_FLEET_LABEL:= }
