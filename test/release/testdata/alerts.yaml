# Cases for `promtool test rules`, with one sample per minute. alerts_test.go writes the spec of the PrometheusRule to
# rules.yaml, and compares each series with those that Prometheus gets from the managers. "stale" ends a series, as a
# failed scrape does. After a change of leader, the series come from pod b.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
- name: no manager is scraped
  interval: 1m
  input_series: []
  alert_rule_test:
  - {eval_time: 3m, alertname: DroverManagerMissing, exp_alerts: []}
  - eval_time: 6m
    alertname: DroverManagerMissing
    exp_alerts:
    - exp_labels: {severity: critical, job: drover-control-plane}
      exp_annotations:
        summary: Prometheus finds no pod of the manager drover-control-plane.
        description: Prometheus has found no pod of a manager for 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-is-missing
    - exp_labels: {severity: critical, job: drover-bootstrap}
      exp_annotations:
        summary: Prometheus finds no pod of the manager drover-bootstrap.
        description: Prometheus has found no pod of a manager for 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-is-missing

- name: the pod of one manager is deleted
  interval: 1m
  input_series:
  - series: up{namespace="rke2-control-plane-system", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x20
  - series: up{namespace="rke2-bootstrap-system", job="drover-bootstrap", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x5 stale
  alert_rule_test:
  - {eval_time: 9m, alertname: DroverManagerMissing, exp_alerts: []}
  - eval_time: 12m
    alertname: DroverManagerMissing
    exp_alerts:
    - exp_labels: {severity: critical, job: drover-bootstrap}
      exp_annotations:
        summary: Prometheus finds no pod of the manager drover-bootstrap.
        description: Prometheus has found no pod of a manager for 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-is-missing
  - {eval_time: 20m, alertname: DroverManagerDown, exp_alerts: []}

- name: one manager is down, and the other has one working replica
  interval: 1m
  input_series:
  - series: up{namespace="rke2-control-plane-system", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x5 0x20
  - series: up{namespace="rke2-bootstrap-system", job="drover-bootstrap", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: 0x25
  - series: up{namespace="rke2-bootstrap-system", job="drover-bootstrap", pod="c", instance="10.0.0.3:8443", container="manager", endpoint="metrics"}
    values: 1x25
  alert_rule_test:
  - {eval_time: 8m, alertname: DroverManagerDown, exp_alerts: []}
  - eval_time: 12m
    alertname: DroverManagerDown
    exp_alerts:
    - exp_labels: {severity: critical, job: drover-control-plane, namespace: rke2-control-plane-system}
      exp_annotations:
        summary: Prometheus fails to read the metrics of the manager drover-control-plane in namespace rke2-control-plane-system.
        description: Most scrapes of each pod of a manager have failed for about 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-is-down
  - {eval_time: 12m, alertname: DroverManagerMissing, exp_alerts: []}

- name: a manager responds only between crashes
  interval: 1m
  input_series:
  - series: up{namespace="rke2-bootstrap-system", job="drover-bootstrap", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x3 1 0x3 1 0x3 1
  alert_rule_test:
  - eval_time: 10m
    alertname: DroverManagerDown
    exp_alerts:
    - exp_labels: {severity: critical, job: drover-bootstrap, namespace: rke2-bootstrap-system}
      exp_annotations:
        summary: Prometheus fails to read the metrics of the manager drover-bootstrap in namespace rke2-bootstrap-system.
        description: Most scrapes of each pod of a manager have failed for about 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-is-down

- name: a manager restarts, and the other gets a new pod
  interval: 1m
  input_series:
  - series: up{namespace="rke2-control-plane-system", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x5 0 0 1x10
  - series: leader_election_master_status{namespace="rke2-control-plane-system", name="rke2-controlplane-manager-leader-election-capi", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x5 stale _ 0 1x9
  - series: up{namespace="rke2-bootstrap-system", job="drover-bootstrap", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: 1x5 stale
  - series: up{namespace="rke2-bootstrap-system", job="drover-bootstrap", pod="c", instance="10.0.0.3:8443", container="manager", endpoint="metrics"}
    values: _x8 1x10
  - series: leader_election_master_status{namespace="rke2-bootstrap-system", name="rke2-bootstrap-manager-leader-election-capi", job="drover-bootstrap", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: 1x5 stale
  - series: leader_election_master_status{namespace="rke2-bootstrap-system", name="rke2-bootstrap-manager-leader-election-capi", job="drover-bootstrap", pod="c", instance="10.0.0.3:8443", container="manager", endpoint="metrics"}
    values: _x8 0 1x9
  alert_rule_test:
  - {eval_time: 7m, alertname: DroverManagerMissing, exp_alerts: []}
  - {eval_time: 9m, alertname: DroverManagerMissing, exp_alerts: []}
  - {eval_time: 11m, alertname: DroverManagerMissing, exp_alerts: []}
  - {eval_time: 7m, alertname: DroverManagerDown, exp_alerts: []}
  - {eval_time: 9m, alertname: DroverManagerDown, exp_alerts: []}
  - {eval_time: 11m, alertname: DroverManagerDown, exp_alerts: []}
  - {eval_time: 7m, alertname: DroverManagerWithoutLeader, exp_alerts: []}
  - {eval_time: 9m, alertname: DroverManagerWithoutLeader, exp_alerts: []}
  - {eval_time: 11m, alertname: DroverManagerWithoutLeader, exp_alerts: []}

- name: one manager changes its leader, and the other has none
  interval: 1m
  input_series:
  - series: leader_election_master_status{namespace="rke2-control-plane-system", name="rke2-controlplane-manager-leader-election-capi", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x5 stale
  - series: leader_election_master_status{namespace="rke2-control-plane-system", name="rke2-controlplane-manager-leader-election-capi", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: 0x7 1x10
  - series: leader_election_master_status{namespace="rke2-bootstrap-system", name="rke2-bootstrap-manager-leader-election-capi", job="drover-bootstrap", pod="c", instance="10.0.0.3:8443", container="manager", endpoint="metrics"}
    values: 1x5 0x10
  alert_rule_test:
  - {eval_time: 9m, alertname: DroverManagerWithoutLeader, exp_alerts: []}
  - eval_time: 12m
    alertname: DroverManagerWithoutLeader
    exp_alerts:
    - exp_labels: {severity: critical, job: drover-bootstrap, namespace: rke2-bootstrap-system}
      exp_annotations:
        summary: No pod of the manager drover-bootstrap in namespace rke2-bootstrap-system is the leader.
        description: The pods of a manager respond, but have had no leader for 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-has-no-leader

- name: actions fail, and a restart resets the counter
  interval: 1m
  input_series:
  - series: drover_actions_total{namespace="rke2-control-plane-system", kind="CreateMachine", outcome="failed", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x10 2+1x4 1+1x5 6x15
  - series: drover_actions_total{namespace="rke2-control-plane-system", kind="CreateMachine", outcome="done", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0+10x40
  alert_rule_test:
  - {eval_time: 12m, alertname: DroverActionsFail, exp_alerts: []}
  - eval_time: 20m
    alertname: DroverActionsFail
    exp_alerts:
    - exp_labels: {severity: warning, kind: CreateMachine}
      exp_annotations:
        summary: Drover fails to carry out CreateMachine.
        description: More than 5 actions of one kind have failed in 10 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#actions-fail
  - {eval_time: 35m, alertname: DroverActionsFail, exp_alerts: []}

- name: a rollout is stuck across a change of leader
  interval: 1m
  input_series:
  - series: drover_needs_operator{namespace="shop", name="prod", rule="join_one_server_at_a_time", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x8 stale
  - series: drover_needs_operator{namespace="shop", name="prod", rule="join_one_server_at_a_time", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x11 1x200
  - series: drover_wait{namespace="shop", name="prod", rule="join_one_server_at_a_time", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x8 stale
  - series: drover_wait{namespace="shop", name="prod", rule="join_one_server_at_a_time", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x11 1x200
  - series: drover_settled{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x8 stale
  - series: drover_settled{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x11 0x200
  - series: drover_rollout_place_taken{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x8 stale
  - series: drover_rollout_place_taken{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x11 1x200
  alert_rule_test:
  - {eval_time: 14m, alertname: DroverControlPlaneNeedsOperator, exp_alerts: []}
  - eval_time: 15m
    alertname: DroverControlPlaneNeedsOperator
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod, rule: join_one_server_at_a_time}
      exp_annotations:
        summary: Control plane shop/prod needs an operator under rule join_one_server_at_a_time. Run kubectl drover explain.
        description: The verdict has been NeedsOperator under one rule for 15 minutes. A held rollout also counts. Unavailable workers have an alert of their own.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/README.md
  - {eval_time: 59m, alertname: DroverControlPlaneWaits, exp_alerts: []}
  - eval_time: 1h
    alertname: DroverControlPlaneWaits
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod, rule: join_one_server_at_a_time}
      exp_annotations:
        summary: Control plane shop/prod waits under rule join_one_server_at_a_time. Run kubectl drover explain.
        description: A control plane has waited under one rule for 1 hour. Waits for a maintenance window, a rollout slot or the upgrade of workers do not count.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/README.md
  - {eval_time: 119m, alertname: DroverControlPlaneNotSettled, exp_alerts: []}
  - eval_time: 2h
    alertname: DroverControlPlaneNotSettled
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: Control plane shop/prod has not matched its spec for 2 hours. Run kubectl drover explain.
        description: A control plane has not matched its spec for 2 hours. The time begins again after a wait for a maintenance window, a rollout slot or the upgrade of workers.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/rollouts.md#what-a-rollout-waits-for
  - {eval_time: 179m, alertname: DroverRolloutKeepsPlace, exp_alerts: []}
  - eval_time: 3h
    alertname: DroverRolloutKeepsPlace
    exp_alerts: &RolloutKeepsPlace
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: Control plane shop/prod has kept its rollout slot for 3 hours.
        description: A control plane has had a rollout slot for 3 hours. A healthy rollout has no slot while its window is closed.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-rollout-keeps-its-slot

- name: a rollout needs an operator for a moment, and ends
  interval: 1m
  input_series:
  - series: drover_needs_operator{namespace="shop", name="prod", rule="join_one_server_at_a_time", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x5 stale
  - series: drover_wait{namespace="shop", name="prod", rule="join_one_server_at_a_time", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x30 stale
  - series: drover_settled{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x60 1x130
  - series: drover_rollout_place_taken{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x60 0x130
  alert_rule_test:
  - {eval_time: 15m, alertname: DroverControlPlaneNeedsOperator, exp_alerts: []}
  - {eval_time: 1h, alertname: DroverControlPlaneWaits, exp_alerts: []}
  - {eval_time: 2h, alertname: DroverControlPlaneNotSettled, exp_alerts: []}
  - {eval_time: 3h, alertname: DroverRolloutKeepsPlace, exp_alerts: []}

- name: rollouts wait for a window and for a rollout slot, across a restart, and then begin
  interval: 1m
  input_series:
  - series: drover_wait{namespace="shop", name="nightly", rule="wait_for_maintenance_window", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x200 stale _ 1x97 stale
  - series: drover_verdict{namespace="shop", name="nightly", state="Waiting", cause="Window", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x200 stale _ 1x97 stale
  - series: drover_settled{namespace="shop", name="nightly", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x200 stale _ 0x150
  - series: drover_rollout_place_taken{namespace="shop", name="nightly", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x30 0x169 stale _ 0x97 1x50
  - series: drover_wait{namespace="shop", name="queued", rule="wait_for_rollout_place", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x200 stale _ 1x97 stale
  - series: drover_verdict{namespace="shop", name="queued", state="Waiting", cause="Queue", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x200 stale _ 1x97 stale
  - series: drover_settled{namespace="shop", name="queued", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x200 stale _ 0x150
  - series: drover_rollout_place_taken{namespace="shop", name="queued", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x200 stale _ 0x97 1x50
  alert_rule_test:
  - {eval_time: 202m, alertname: DroverControlPlaneWaits, exp_alerts: []}
  - {eval_time: 340m, alertname: DroverControlPlaneWaits, exp_alerts: []}
  - {eval_time: 202m, alertname: DroverControlPlaneNotSettled, exp_alerts: []}
  - {eval_time: 340m, alertname: DroverControlPlaneNotSettled, exp_alerts: []}
  - {eval_time: 202m, alertname: DroverRolloutKeepsPlace, exp_alerts: []}
  - {eval_time: 340m, alertname: DroverRolloutKeepsPlace, exp_alerts: []}

- name: a rollout whose new server has failed keeps its rollout slot while the window is closed
  interval: 1m
  input_series:
  - series: drover_wait{namespace="shop", name="prod", rule="wait_for_maintenance_window", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x190
  - series: drover_verdict{namespace="shop", name="prod", state="Waiting", cause="Window", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x190
  - series: drover_rollout_place_taken{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x190
  alert_rule_test:
  - {eval_time: 3h, alertname: DroverRolloutKeepsPlace, exp_alerts: *RolloutKeepsPlace}

- name: the workers of one cluster are unavailable, and those of another are upgraded for hours
  interval: 1m
  input_series:
  - series: drover_needs_operator{namespace="shop", name="prod", rule="require_available_workers", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x200
  - series: drover_wait{namespace="shop", name="large", rule="upgrade_workers_after_servers", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x200
  - series: drover_verdict{namespace="shop", name="prod", state="NeedsOperator", cause="WorkersUnavailable", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x200
  - series: drover_workers_upgrading{namespace="shop", name="large", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x200
  - series: drover_settled{namespace="shop", name="large", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x200
  alert_rule_test:
  - {eval_time: 4m, alertname: DroverWorkersUnavailable, exp_alerts: []}
  - eval_time: 6m
    alertname: DroverWorkersUnavailable
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: Workers of control plane shop/prod are unavailable. Run kubectl drover explain.
        description: The verdict has asked for an operator because of unavailable workers for 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/workers-unavailable.md
  - {eval_time: 190m, alertname: DroverControlPlaneNeedsOperator, exp_alerts: []}
  - {eval_time: 190m, alertname: DroverControlPlaneWaits, exp_alerts: []}
  - {eval_time: 190m, alertname: DroverControlPlaneNotSettled, exp_alerts: []}

- name: upkeep fails across a restart
  interval: 1m
  input_series:
  - series: drover_upkeep_failing{namespace="shop", name="prod", step="update the kubeconfig", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x30 stale _x3 1x40
  - series: drover_upkeep_failing{namespace="shop", name="mended", step="update the kubeconfig", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x30 stale
  alert_rule_test:
  - {eval_time: 59m, alertname: DroverUpkeepFails, exp_alerts: []}
  - eval_time: 1h
    alertname: DroverUpkeepFails
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod, step: update the kubeconfig}
      exp_annotations:
        summary: Drover fails to update the kubeconfig for control plane shop/prod.
        description: A step of the upkeep has failed for 1 hour.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#upkeep-fails

- name: a drain overrides a PDB, and the leader changes
  interval: 1m
  input_series:
  - series: drover_pdb_override_timestamp_seconds{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x9 600x5 stale
  - series: drover_pdb_override_timestamp_seconds{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x20 600x60
  - series: drover_pdb_override_timestamp_seconds{namespace="shop", name="calm", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x80
  alert_rule_test:
  - {eval_time: 9m, alertname: DroverPDBOverridden, exp_alerts: []}
  - eval_time: 18m
    alertname: DroverPDBOverridden
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: A drain of control plane shop/prod has overridden a PDB. kubectl drover status names the pods.
        description: A drain of a server has ended in the last hour while a PodDisruptionBudget protected pods on its Node.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/stuck-drain.md#limit-the-time
  - {eval_time: 71m, alertname: DroverPDBOverridden, exp_alerts: []}

- name: certificates expire in 6 and in 8 days
  interval: 1m
  input_series:
  - series: drover_certificates_expiry_timestamp_seconds{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 518400x60 stale
  - series: drover_certificates_expiry_timestamp_seconds{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x63 518400x130
  - series: drover_certificates_expiry_timestamp_seconds{namespace="shop", name="later", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 691200x190
  - series: drover_certificates_expiry_timestamp_seconds{namespace="shop", name="renewed", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 518400x60 31536000x130
  - series: drover_worker_certificates_expiry_timestamp_seconds{namespace="shop", name="prod", machine="worker-a", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 31536000x190
  alert_rule_test:
  - {eval_time: 179m, alertname: DroverCertificatesExpire, exp_alerts: []}
  - eval_time: 3h
    alertname: DroverCertificatesExpire
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: A certificate of a server or worker of control plane shop/prod expires in less than 7 days, or has expired.
        description: The certificate of an API server or of a worker has had less than 7 days left for 3 hours.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/certificates.md#certificates-on-servers-expire-soon

- name: the certificates of two workers expire in 5 days, and one worker is renewed
  interval: 1m
  input_series:
  - series: drover_certificates_expiry_timestamp_seconds{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 432000x190
  - series: drover_worker_certificates_expiry_timestamp_seconds{namespace="shop", name="prod", machine="worker-b", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 432000x100 stale
  - series: drover_worker_certificates_expiry_timestamp_seconds{namespace="shop", name="prod", machine="worker-a", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: _x101 432000x90
  alert_rule_test:
  - eval_time: 3h
    alertname: DroverCertificatesExpire
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: A certificate of a server or worker of control plane shop/prod expires in less than 7 days, or has expired. The first affected worker is Machine worker-a.
        description: The certificate of an API server or of a worker has had less than 7 days left for 3 hours.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/certificates.md#certificates-on-servers-expire-soon

- name: one worker is never read, and a new worker is read after some minutes
  interval: 1m
  input_series:
  - series: drover_worker_certificates_unknown{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x370
  - series: drover_worker_certificates_unknown{namespace="shop", name="growing", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x5 0x365
  alert_rule_test:
  - {eval_time: 359m, alertname: DroverWorkerCertificatesUnknown, exp_alerts: []}
  - eval_time: 6h
    alertname: DroverWorkerCertificatesUnknown
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: Drover can't read when the certificates of some workers of control plane shop/prod expire.
        description: The expiry of at least one worker's certificates has been unknown for 6 hours.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/certificates.md#the-expiry-of-a-worker-is-unknown

- name: quorum is lost, and returns under another leader
  interval: 1m
  input_series:
  - series: drover_etcd_failure_tolerance{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x4 -1x5 stale
  - series: drover_etcd_failure_tolerance{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x13 -1 1x5
  - series: drover_etcd_quorum_confirmed{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x4 0x6 stale
  - series: drover_etcd_quorum_confirmed{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x13 0 1x5
  alert_rule_test:
  - {eval_time: 5m, alertname: DroverEtcdQuorumLost, exp_alerts: []}
  - eval_time: 6m
    alertname: DroverEtcdQuorumLost
    exp_alerts: &EtcdQuorumLost
    - exp_labels: {severity: critical, namespace: shop, name: prod}
      exp_annotations:
        summary: etcd of control plane shop/prod has lost quorum.
        description: etcd has been without quorum for 1 minute.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/quorum-lost.md
  - {eval_time: 12m, alertname: DroverEtcdQuorumLost, exp_alerts: *EtcdQuorumLost}
  - {eval_time: 13m, alertname: DroverEtcdQuorumLost, exp_alerts: *EtcdQuorumLost}
  - {eval_time: 14m, alertname: DroverEtcdQuorumLost, exp_alerts: []}
  - {eval_time: 8m, alertname: DroverEtcdQuorumUnconfirmed, exp_alerts: []}
  - eval_time: 12m
    alertname: DroverEtcdQuorumUnconfirmed
    exp_alerts: &EtcdQuorumUnconfirmed
    - exp_labels: {severity: critical, namespace: shop, name: prod}
      exp_annotations:
        summary: etcd of control plane shop/prod is unreachable or has lost quorum.
        description: Quorum has been lost or unknown for 5 minutes. Drover can't always distinguish a lost quorum from a failed network.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/quorum-lost.md#how-drover-reports-quorum
  - {eval_time: 13m, alertname: DroverEtcdQuorumUnconfirmed, exp_alerts: *EtcdQuorumUnconfirmed}
  - {eval_time: 14m, alertname: DroverEtcdQuorumUnconfirmed, exp_alerts: []}

- name: quorum is lost while the leader changes
  interval: 1m
  input_series:
  - series: drover_etcd_failure_tolerance{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x4 stale
  - series: drover_etcd_failure_tolerance{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x6 -1x5
  alert_rule_test:
  - {eval_time: 7m, alertname: DroverEtcdQuorumLost, exp_alerts: *EtcdQuorumLost}

- name: etcd holds an election
  interval: 1m
  input_series:
  - series: drover_etcd_failure_tolerance{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x4 -1 1x5
  - series: drover_etcd_quorum_confirmed{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x4 0 1x5
  alert_rule_test:
  - {eval_time: 5m, alertname: DroverEtcdQuorumLost, exp_alerts: []}
  - {eval_time: 6m, alertname: DroverEtcdQuorumLost, exp_alerts: []}
  - {eval_time: 9m, alertname: DroverEtcdQuorumUnconfirmed, exp_alerts: []}

- name: etcd has an alarm across a change of leader
  interval: 1m
  input_series:
  - series: drover_etcd_alarm{namespace="shop", name="prod", alarm="NOSPACE", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: _x2 1x5 stale
  - series: drover_etcd_alarm{namespace="shop", name="prod", alarm="NOSPACE", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x10 1x5 stale
  alert_rule_test:
  - {eval_time: 1m, alertname: DroverEtcdAlarm, exp_alerts: []}
  - eval_time: 2m
    alertname: DroverEtcdAlarm
    exp_alerts: &EtcdAlarm
    - exp_labels: {severity: critical, namespace: shop, name: prod, alarm: NOSPACE}
      exp_annotations:
        summary: etcd of control plane shop/prod rejects writes because of the alarm NOSPACE.
        description: etcd has an alarm, such as NOSPACE.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/quorum-lost.md#etcd-has-an-alarm
  - {eval_time: 9m, alertname: DroverEtcdAlarm, exp_alerts: *EtcdAlarm}
  - {eval_time: 11m, alertname: DroverEtcdAlarm, exp_alerts: *EtcdAlarm}
  - {eval_time: 21m, alertname: DroverEtcdAlarm, exp_alerts: []}

- name: etcd grows across a change of leader, until its quota is raised
  interval: 1m
  input_series:
  - series: drover_etcd_database_size_bytes{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 790x4 800x5 stale
  - series: drover_etcd_database_quota_bytes{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1000x10 stale
  - series: drover_etcd_database_size_bytes{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x13 810x20
  - series: drover_etcd_database_quota_bytes{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x13 1000x7 2000x12
  - series: drover_etcd_database_size_bytes{namespace="shop", name="no-quota", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 9000x30
  alert_rule_test:
  - {eval_time: 14m, alertname: DroverEtcdAlmostFull, exp_alerts: []}
  - eval_time: 16m
    alertname: DroverEtcdAlmostFull
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: etcd of control plane shop/prod fills 80% of its quota. Raise quota-backend-bytes while etcd accepts writes.
        description: The database of an etcd member has filled 80% of its quota for 10 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/quorum-lost.md#etcd-has-an-alarm
  - {eval_time: 23m, alertname: DroverEtcdAlmostFull, exp_alerts: []}

- name: one of three members is unreachable, and two members never have tolerance
  interval: 1m
  input_series:
  - series: drover_etcd_failure_tolerance{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x5 stale
  - series: drover_etcd_failure_tolerance{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x8 0x20
  - series: drover_etcd_members{namespace="shop", name="prod", state="healthy", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 2x5 stale
  - series: drover_etcd_members{namespace="shop", name="prod", state="healthy", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x8 2x20
  - series: drover_etcd_members{namespace="shop", name="prod", state="unreachable", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x5 stale
  - series: drover_etcd_members{namespace="shop", name="prod", state="unreachable", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x8 1x20
  - series: drover_etcd_failure_tolerance{namespace="shop", name="pair", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x5 stale
  - series: drover_etcd_failure_tolerance{namespace="shop", name="pair", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x6 0x20
  - series: drover_etcd_members{namespace="shop", name="pair", state="healthy", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 2x5 stale
  - series: drover_etcd_members{namespace="shop", name="pair", state="healthy", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x6 2x20
  - series: drover_etcd_members{namespace="shop", name="pair", state="joining", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x30
  alert_rule_test:
  - {eval_time: 14m, alertname: DroverEtcdWithoutTolerance, exp_alerts: []}
  - eval_time: 15m
    alertname: DroverEtcdWithoutTolerance
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: etcd of control plane shop/prod loses quorum with the next failure.
        description: etcd with three or more voters has had no failure tolerance for 15 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/unhealthy-servers.md

- name: snapshots are overdue across a change of leader
  interval: 1m
  input_series:
  - series: drover_snapshot_recent{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x10 stale
  - series: drover_snapshot_recent{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x13 0x30
  - series: drover_snapshot_recent{namespace="shop", name="late", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x10 1x30
  alert_rule_test:
  - {eval_time: 29m, alertname: DroverSnapshotsMissing, exp_alerts: []}
  - eval_time: 30m
    alertname: DroverSnapshotsMissing
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: No recent snapshot of control plane shop/prod is known. Read the condition SnapshotRecent.
        description: A scheduled etcd backup has been overdue, or the bucket unreadable, for 30 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/snapshots-missing.md

- name: the newest snapshot becomes 2 days old after 10 minutes
  interval: 1m
  input_series:
  - series: drover_snapshot_newest_timestamp_seconds{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: -172200x20 stale
  - series: drover_snapshot_newest_timestamp_seconds{namespace="shop", name="prod", job="drover-control-plane", pod="b", instance="10.0.0.2:8443", container="manager", endpoint="metrics"}
    values: _x23 -172200x30
  - series: drover_paused{namespace="shop", name="prod", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 0x50
  - series: drover_snapshot_newest_timestamp_seconds{namespace="shop", name="late", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: -172200x20 1200x30
  - series: drover_snapshot_newest_timestamp_seconds{namespace="shop", name="paused", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: -172200x50
  - series: drover_paused{namespace="shop", name="paused", job="drover-control-plane", pod="a", instance="10.0.0.1:8443", container="manager", endpoint="metrics"}
    values: 1x50
  alert_rule_test:
  - {eval_time: 39m, alertname: DroverSnapshotOld, exp_alerts: []}
  - eval_time: 41m
    alertname: DroverSnapshotOld
    exp_alerts:
    - exp_labels: {severity: warning, namespace: shop, name: prod}
      exp_annotations:
        summary: The newest snapshot of control plane shop/prod is older than 2 days.
        description: The newest etcd backup in the bucket has been older than 2 days for 30 minutes, with any schedule. Paused control planes do not count.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/snapshots-missing.md
