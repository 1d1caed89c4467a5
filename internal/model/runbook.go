package model

import (
	"cmp"

	"github.com/drover-project/drover/internal/buildinfo/tag"
)

// Manual is the URL of the manual of this release, or of the main branch for any other build. Links are for people: no
// decision, digest or bootstrap data may depend on one. Released messages link to the pages, so no page or heading below
// is renamed.
var Manual = "https://github.com/drover-project/drover/blob/" + cmp.Or(tag.Name(), "main") + "/docs/"

// The runbooks, as full URLs.
var (
	RunbookIndex = Manual + "operate/README.md"

	RunbookStuckDrain        = Manual + "operate/stuck-drain.md"
	RunbookHostNotDeleted    = Manual + "operate/host-not-deleted.md"
	RunbookForeignHook       = Manual + "operate/host-not-deleted.md#a-foreign-hook-blocks"
	RunbookWorkerKeepsHost   = Manual + "operate/host-not-deleted.md#a-worker-waits-for-a-server"
	RunbookClusterNotDeleted = Manual + "operate/host-not-deleted.md#a-cluster-is-not-deleted"
	RunbookSeveralDeleted    = Manual + "operate/several-deleted.md"

	RunbookHostGone         = Manual + "operate/host-gone.md"
	RunbookUnmatchedMembers = Manual + "operate/host-gone.md#unmatched-members"
	RunbookNodeRemains      = Manual + "operate/host-gone.md#a-node-outlives-its-machine"
	RunbookUnhealthyServers = Manual + "operate/unhealthy-servers.md"
	RunbookSingleServer     = Manual + "operate/single-server.md#the-server-is-unhealthy"
	RunbookQuorumLost       = Manual + "operate/quorum-lost.md"
	RunbookAlarm            = Manual + "operate/quorum-lost.md#etcd-has-an-alarm"
	RunbookLegacyCluster    = Manual + "operate/external-datastore.md#clusters-of-the-legacy-kind"

	RunbookNoJoin         = Manual + "operate/server-does-not-join.md"
	RunbookNoHost         = Manual + "operate/server-does-not-join.md#the-machine-gets-no-host"
	RunbookBootstrapFails = Manual + "operate/server-does-not-join.md#the-bootstrap-fails"
	RunbookRegistration   = Manual + "operate/server-does-not-join.md#the-server-cant-register"

	RunbookChangeFails     = Manual + "operate/change-fails.md"
	RunbookNewServerFails  = Manual + "operate/change-fails.md#a-new-server-does-not-work"
	RunbookWrongObject     = Manual + "operate/change-fails.md#an-object-is-missing-or-wrong"
	RunbookActionFails     = Manual + "operate/change-fails.md#an-action-keeps-failing"
	RunbookUpgradedByOther = Manual + "operate/change-fails.md#another-tool-has-upgraded-the-servers"
	RunbookEtcdUpgrade     = Manual + "operate/etcd-upgrade.md#a-rollout-waits-for-etcd"

	RunbookReboot        = Manual + "operate/reboot.md#a-reboot-waits"
	RunbookWithoutBucket = Manual + "operate/without-bucket.md#the-restore-is-refused"
	RunbookInPlaceFails  = Manual + "operate/in-place-fails.md"
	RunbookChartNotReady = Manual + "operate/in-place-fails.md#a-chart-is-not-ready"
	RunbookWorkerWaits   = Manual + "operate/in-place-fails.md#a-worker-waits"

	RunbookStaleBackup   = Manual + "operate/management-backup.md#the-backup-is-older-than-the-cluster"
	RunbookUnknownServer = Manual + "operate/management-backup.md#a-server-has-no-machine"
	RunbookNoMachine     = Manual + "operate/management-backup.md#no-machine-exists"

	RunbookRestoreStuck     = Manual + "operate/restore-stuck.md"
	RunbookRotationStuck    = Manual + "operate/rotation-stuck.md"
	RunbookSnapshotsMissing = Manual + "operate/snapshots-missing.md"

	RunbookUnreachable        = Manual + "operate/unreachable.md"
	RunbookWorkersUnavailable = Manual + "operate/workers-unavailable.md"
	RunbookWorkerUpgrade      = Manual + "upgrade.md#the-workers-do-not-follow"
	RunbookWorkerStranded     = Manual + "operate/registration.md#a-worker-does-not-come-back"
	RunbookEndpointDown       = Manual + "operate/unreachable.md#the-endpoint-is-down"
	RunbookVirtualIP          = Manual + "operate/unreachable.md#kube-vip-does-not-move"

	RunbookHold         = Manual + "operate/pause.md#hold-a-rollout"
	RunbookPause        = Manual + "operate/pause.md#pause-a-cluster"
	RunbookRolloutWaits = Manual + "operate/rollouts.md#what-a-rollout-waits-for"
	RunbookCheckFails   = Manual + "operate/health-checks.md#a-check-fails"
	RunbookWindows      = Manual + "operate/maintenance-windows.md"
	RunbookRolloutSlots = Manual + "operate/concurrent-rollouts.md"
	RunbookWaveStopped  = Manual + "operate/waves.md#a-wave-is-stopped"
)

// SeeRunbook returns the end of a message that links to a runbook.
func SeeRunbook(url string) string { return " (runbook: " + url + ")" }
