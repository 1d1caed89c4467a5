# The alerts of Drover. Each alert has cases in test/release/testdata/alerts.yaml, and a row in docs/operate/monitoring.md.
#
# Only the leader has the gauges of control planes. "max by" removes the labels of its pod, and "_over_time" bridges the
# time without a leader. Otherwise each restart and each change of leader would end an alert, and begin "for" from zero.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: drover
  namespace: rke2-control-plane-system
spec:
  groups:
  - name: drover-managers
    rules:
    - alert: DroverManagerMissing
      expr: absent(up{job="drover-control-plane"}) or absent(up{job="drover-bootstrap"})
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: Prometheus finds no pod of the manager {{ $labels.job }}.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-is-missing
    # The average also covers a pod that responds for a moment between crashes.
    - alert: DroverManagerDown
      expr: max by (job, namespace) (avg_over_time(up{job=~"drover-(bootstrap|control-plane)"}[5m])) < 0.5
      for: 3m
      labels:
        severity: critical
      annotations:
        summary: Prometheus fails to read the metrics of the manager {{ $labels.job }} in namespace {{ $labels.namespace }}.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-is-down
    - alert: DroverManagerWithoutLeader
      expr: max by (job, namespace) (max_over_time(leader_election_master_status{job=~"drover-(bootstrap|control-plane)"}[2m])) == 0
      for: 3m
      labels:
        severity: critical
      annotations:
        summary: No pod of the manager {{ $labels.job }} in namespace {{ $labels.namespace }} is the leader.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-has-no-leader
    - alert: DroverActionsFail
      expr: sum by (kind) (increase(drover_actions_total{outcome="failed"}[10m])) > 5
      labels:
        severity: warning
      annotations:
        summary: Drover fails to carry out {{ $labels.kind }}.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#actions-fail
  - name: drover-control-planes
    rules:
    # The time is longer than the range, so a short wait does not fire.
    - alert: DroverControlPlaneNeedsOperator
      expr: max by (namespace, name, rule) (max_over_time(drover_needs_operator[5m])) == 1
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Control plane {{ $labels.namespace }}/{{ $labels.name }} needs an operator under rule {{ $labels.rule }}. Run kubectl drover explain.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/README.md#operate-control-planes
    - alert: DroverControlPlaneWaits
      expr: |-
        max by (namespace, name, rule) (max_over_time(drover_wait[10m])) == 1
        unless on (namespace, name) max_over_time(drover_verdict{cause=~"Window|Queue"}[10m])
      for: 1h
      labels:
        severity: warning
      annotations:
        summary: Control plane {{ $labels.namespace }}/{{ $labels.name }} waits under rule {{ $labels.rule }}. Run kubectl drover explain.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/README.md#operate-control-planes
    # The time must be longer than a rollout of yours takes.
    - alert: DroverControlPlaneNotSettled
      expr: |-
        max by (namespace, name) (max_over_time(drover_settled[10m])) == 0
        unless on (namespace, name) max_over_time(drover_verdict{cause=~"Window|Queue"}[10m])
      for: 2h
      labels:
        severity: warning
      annotations:
        summary: Control plane {{ $labels.namespace }}/{{ $labels.name }} has not matched its spec for 2 hours. Run kubectl drover explain.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/rollouts.md#what-a-rollout-waits-for
    # A healthy rollout releases its place when its window closes, so a closed window is no excuse.
    - alert: DroverRolloutKeepsPlace
      expr: max by (namespace, name) (max_over_time(drover_rollout_place_taken[10m])) == 1
      for: 3h
      labels:
        severity: warning
      annotations:
        summary: Control plane {{ $labels.namespace }}/{{ $labels.name }} has kept its place among the concurrent rollouts for 3 hours.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-rollout-keeps-its-place
    - alert: DroverUpkeepFails
      expr: max by (namespace, name, step) (max_over_time(drover_upkeep_failing[10m])) == 1
      for: 1h
      labels:
        severity: warning
      annotations:
        summary: Drover fails to {{ $labels.step }} for control plane {{ $labels.namespace }}/{{ $labels.name }}.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/metrics.md#upkeep
    # Drover begins to replace a server 7 days before the expiry at the latest, if the spec asks for that.
    - alert: DroverCertificatesExpire
      expr: max by (namespace, name) (last_over_time(drover_certificates_expiry_timestamp_seconds[10m])) - time() < 7 * 86400
      for: 3h
      labels:
        severity: warning
      annotations:
        summary: A certificate of a server of control plane {{ $labels.namespace }}/{{ $labels.name }} expires in less than 7 days, or has expired.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/certificates.md#certificates-on-servers-expire-soon
  - name: drover-etcd
    rules:
    # The time is longer than an election. The last value counts only while there is no current value.
    - alert: DroverEtcdQuorumLost
      expr: |-
        (
          max by (namespace, name) (drover_etcd_failure_tolerance)
          or max by (namespace, name) (last_over_time(drover_etcd_failure_tolerance[5m]))
        ) < 0
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: etcd of control plane {{ $labels.namespace }}/{{ $labels.name }} has lost quorum.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/quorum-lost.md#etcd-has-lost-quorum
    - alert: DroverEtcdQuorumUnconfirmed
      expr: max by (namespace, name) (max_over_time(drover_etcd_quorum_confirmed[2m])) == 0
      for: 3m
      labels:
        severity: critical
      annotations:
        summary: etcd of control plane {{ $labels.namespace }}/{{ $labels.name }} is unreachable or has lost quorum.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/quorum-lost.md#how-drover-reports-quorum
    - alert: DroverEtcdAlarm
      expr: max by (namespace, name, alarm) (max_over_time(drover_etcd_alarm[5m])) == 1
      labels:
        severity: critical
      annotations:
        summary: etcd of control plane {{ $labels.namespace }}/{{ $labels.name }} rejects writes because of the alarm {{ $labels.alarm }}.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/quorum-lost.md#etcd-has-an-alarm
    - alert: DroverEtcdWithoutTolerance
      expr: |-
        max by (namespace, name) (last_over_time(drover_etcd_failure_tolerance[5m])) == 0
        and sum by (namespace, name) (max by (namespace, name, state) (last_over_time(drover_etcd_members{state!="joining"}[5m]))) >= 3
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: etcd of control plane {{ $labels.namespace }}/{{ $labels.name }} loses quorum with the next failure.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/unhealthy-servers.md#a-server-is-unhealthy
  - name: drover-snapshots
    rules:
    - alert: DroverSnapshotsMissing
      expr: max by (namespace, name) (max_over_time(drover_snapshot_recent[10m])) == 0
      for: 30m
      labels:
        severity: warning
      annotations:
        summary: No recent snapshot of control plane {{ $labels.namespace }}/{{ $labels.name }} is known. Read the condition SnapshotRecent.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/snapshots.md#check-that-snapshots-arrive
    # Drover does not list the snapshots of a paused control plane.
    - alert: DroverSnapshotOld
      expr: |-
        time() - max by (namespace, name) (max_over_time(drover_snapshot_newest_timestamp_seconds[10m])) > 2 * 86400
        unless on (namespace, name) max_over_time(drover_paused[10m]) == 1
      for: 30m
      labels:
        severity: warning
      annotations:
        summary: The newest snapshot of control plane {{ $labels.namespace }}/{{ $labels.name }} is older than 2 days.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/snapshots.md#check-that-snapshots-arrive
