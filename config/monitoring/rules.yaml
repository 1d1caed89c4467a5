# The alerts of Drover. Each alert has cases in test/release/testdata/alerts.yaml.
# "make generate" copies each description to docs/operate/metrics.md.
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
        description: Prometheus has found no pod of a manager for 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-is-missing
    # The average also covers a pod that responds for a moment between crashes.
    - alert: DroverManagerDown
      expr: max by (job, namespace) (avg_over_time(up{job=~"drover-(bootstrap|control-plane)"}[5m])) < 0.5
      for: 3m
      labels:
        severity: critical
      annotations:
        summary: Prometheus fails to read the metrics of the manager {{ $labels.job }} in namespace {{ $labels.namespace }}.
        description: Most scrapes of each pod of a manager have failed for about 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-is-down
    - alert: DroverManagerWithoutLeader
      expr: max by (job, namespace) (max_over_time(leader_election_master_status{job=~"drover-(bootstrap|control-plane)"}[2m])) == 0
      for: 3m
      labels:
        severity: critical
      annotations:
        summary: No pod of the manager {{ $labels.job }} in namespace {{ $labels.namespace }} is the leader.
        description: The pods of a manager respond, but have had no leader for 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-manager-has-no-leader
    - alert: DroverActionsFail
      expr: sum by (kind) (increase(drover_actions_total{outcome="failed"}[10m])) > 5
      labels:
        severity: warning
      annotations:
        summary: Drover fails to carry out {{ $labels.kind }}.
        description: More than 5 actions of one kind have failed in 10 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#actions-fail
  - name: drover-control-planes
    rules:
    # The time is longer than the range, so a short wait does not fire.
    - alert: DroverControlPlaneNeedsOperator
      expr: |-
        max by (namespace, name, rule) (max_over_time(drover_needs_operator[5m])) == 1
        unless on (namespace, name) drover_verdict{cause="WorkersUnavailable"}
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Control plane {{ $labels.namespace }}/{{ $labels.name }} needs an operator under rule {{ $labels.rule }}. Run kubectl drover explain.
        description: The verdict has been NeedsOperator under one rule for 15 minutes. A held rollout also counts. Unavailable workers have an alert of their own.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/README.md
    - alert: DroverWorkersUnavailable
      expr: max by (namespace, name) (max_over_time(drover_verdict{state="NeedsOperator", cause="WorkersUnavailable"}[2m])) == 1
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: Workers of control plane {{ $labels.namespace }}/{{ $labels.name }} are unavailable. Run kubectl drover explain.
        description: The verdict has asked for an operator because of unavailable workers for 5 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/workers-unavailable.md
    - alert: DroverControlPlaneWaits
      expr: |-
        max by (namespace, name, rule) (max_over_time(drover_wait[10m])) == 1
        unless on (namespace, name) max_over_time(drover_verdict{cause=~"Window|Queue"}[10m])
        unless on (namespace, name) max_over_time(drover_workers_upgrading[10m]) == 1
      for: 1h
      labels:
        severity: warning
      annotations:
        summary: Control plane {{ $labels.namespace }}/{{ $labels.name }} waits under rule {{ $labels.rule }}. Run kubectl drover explain.
        description: A control plane has waited under one rule for 1 hour. Waits for a maintenance window, a rollout slot or the upgrade of workers do not count.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/README.md
    # The time must be longer than a rollout of yours takes.
    - alert: DroverControlPlaneNotSettled
      expr: |-
        max by (namespace, name) (max_over_time(drover_settled[10m])) == 0
        unless on (namespace, name) max_over_time(drover_verdict{cause=~"Window|Queue"}[10m])
        unless on (namespace, name) max_over_time(drover_workers_upgrading[10m]) == 1
      for: 2h
      labels:
        severity: warning
      annotations:
        summary: Control plane {{ $labels.namespace }}/{{ $labels.name }} has not matched its spec for 2 hours. Run kubectl drover explain.
        description: A control plane has not matched its spec for 2 hours. The time begins again after a wait for a maintenance window, a rollout slot or the upgrade of workers.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/rollouts.md#what-a-rollout-waits-for
    # A healthy rollout releases its slot when its window closes, so a closed window is no excuse.
    - alert: DroverRolloutKeepsPlace
      expr: max by (namespace, name) (max_over_time(drover_rollout_place_taken[10m])) == 1
      for: 3h
      labels:
        severity: warning
      annotations:
        summary: Control plane {{ $labels.namespace }}/{{ $labels.name }} has kept its rollout slot for 3 hours.
        description: A control plane has had a rollout slot for 3 hours. A healthy rollout has no slot while its window is closed.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#a-rollout-keeps-its-slot
    - alert: DroverPDBOverridden
      expr: time() - (max by (namespace, name) (max_over_time(drover_pdb_override_timestamp_seconds[10m])) > 0) < 3600
      labels:
        severity: warning
      annotations:
        summary: A drain of control plane {{ $labels.namespace }}/{{ $labels.name }} has overridden a PDB. kubectl drover status names the pods.
        description: A drain of a server has ended in the last hour while a PodDisruptionBudget protected pods on its Node.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/stuck-drain.md#limit-the-time
    - alert: DroverUpkeepFails
      expr: max by (namespace, name, step) (max_over_time(drover_upkeep_failing[10m])) == 1
      for: 1h
      labels:
        severity: warning
      annotations:
        summary: Drover fails to {{ $labels.step }} for control plane {{ $labels.namespace }}/{{ $labels.name }}.
        description: A step of the upkeep has failed for 1 hour.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/monitoring.md#upkeep-fails
    # Drover begins to replace a server 7 days before the expiry at the latest, if the spec asks for that.
    - alert: DroverCertificatesExpire
      expr: max by (namespace, name) (last_over_time(drover_certificates_expiry_timestamp_seconds[10m])) - time() < 7 * 86400
      for: 3h
      labels:
        severity: warning
      annotations:
        # As a label, the name of the worker would restart the alert after each renewed worker.
        summary: >-
          A certificate of a server or worker of control plane {{ $labels.namespace }}/{{ $labels.name }} expires in less than 7 days, or has expired.
          {{- with printf "bottomk(1, drover_worker_certificates_expiry_timestamp_seconds{namespace=%q, name=%q}) - time() < 7 * 86400" $labels.namespace $labels.name | query }}
          The first affected worker is Machine {{ . | first | label "machine" }}.{{ end }}
        description: The certificate of an API server or of a worker has had less than 7 days left for 3 hours.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/certificates.md#certificates-on-servers-expire-soon
    # Each new worker is unknown until its first read.
    - alert: DroverWorkerCertificatesUnknown
      expr: max by (namespace, name) (last_over_time(drover_worker_certificates_unknown[10m])) > 0
      for: 6h
      labels:
        severity: warning
      annotations:
        summary: Drover can't read when the certificates of some workers of control plane {{ $labels.namespace }}/{{ $labels.name }} expire.
        description: The expiry of at least one worker's certificates has been unknown for 6 hours.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/certificates.md#the-expiry-of-a-worker-is-unknown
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
        description: etcd has been without quorum for 1 minute.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/quorum-lost.md
    - alert: DroverEtcdQuorumUnconfirmed
      expr: max by (namespace, name) (max_over_time(drover_etcd_quorum_confirmed[2m])) == 0
      for: 3m
      labels:
        severity: critical
      annotations:
        summary: etcd of control plane {{ $labels.namespace }}/{{ $labels.name }} is unreachable or has lost quorum.
        description: Quorum has been lost or unknown for 5 minutes. Drover can't always distinguish a lost quorum from a failed network.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/quorum-lost.md#how-drover-reports-quorum
    - alert: DroverEtcdAlarm
      expr: max by (namespace, name, alarm) (max_over_time(drover_etcd_alarm[5m])) == 1
      labels:
        severity: critical
      annotations:
        summary: etcd of control plane {{ $labels.namespace }}/{{ $labels.name }} rejects writes because of the alarm {{ $labels.alarm }}.
        description: etcd has an alarm, such as NOSPACE.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/quorum-lost.md#etcd-has-an-alarm
    # The quota limits the file, also if the file has free pages.
    - alert: DroverEtcdAlmostFull
      expr: |-
        max by (namespace, name) (
          last_over_time(drover_etcd_database_size_bytes[5m]) / last_over_time(drover_etcd_database_quota_bytes[5m])
        ) >= 0.8
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: etcd of control plane {{ $labels.namespace }}/{{ $labels.name }} fills 80% of its quota. Raise quota-backend-bytes while etcd accepts writes.
        description: The database of an etcd member has filled 80% of its quota for 10 minutes.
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
        description: etcd with three or more voters has had no failure tolerance for 15 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/unhealthy-servers.md
  - name: drover-snapshots
    rules:
    - alert: DroverSnapshotsMissing
      expr: max by (namespace, name) (max_over_time(drover_snapshot_recent[10m])) == 0
      for: 30m
      labels:
        severity: warning
      annotations:
        summary: No recent snapshot of control plane {{ $labels.namespace }}/{{ $labels.name }} is known. Read the condition SnapshotRecent.
        description: A scheduled etcd backup has been overdue, or the bucket unreadable, for 30 minutes.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/snapshots-missing.md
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
        description: The newest etcd backup in the bucket has been older than 2 days for 30 minutes, with any schedule. Paused control planes do not count.
        runbook_url: https://github.com/drover-project/drover/blob/main/docs/operate/snapshots-missing.md
