//go:build host

package host

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

const (
	dataDir  = "/var/lib/rancher/rke2"
	snapshot = dataDir + "/server/db/snapshots/earlier-1"
	newToken = secret + "-new"
	// ownFile is a file of the user that RKE2 can't write again.
	ownFile = dataDir + "/server/tls/mine.pem"
)

// layout is how an administrator has built the disks of a host.
type layout struct {
	name    string
	disks   []Disk
	commits Journals
}

var (
	oneDisk = layout{"ext4", []Disk{{RootDisk, Ext4}}, AllJournals}
	// linkedDisk has /var/lib/rancher on a disk of its own. Nothing commits the journal of the root disk.
	linkedDisk = layout{"xfs", []Disk{{RootDisk, XFS}, {"data", XFS}}, func(d Disk) bool { return d.Name != RootDisk }}
	layouts    = []layout{oneDisk, linkedDisk}
)

// build gives a host that has never booted its disks, and etcd if it is a server.
func (l layout) build(h *Host, more ...Disk) {
	h.UseDisks(append(l.disks[:len(l.disks):len(l.disks)], more...)...)
	h.Write("/cluster/served", nil, 0o644)
	if len(l.disks) > 1 {
		h.Link("/var/lib/rancher", "../../mnt/data")
	}
}

// maintenance is a task with its outcome.
type maintenance struct {
	name   string
	worker bool
	// ownSnapshots gives the server a disk for zipped snapshots.
	ownSnapshots bool
	// before runs once, and between after the preparation.
	before, between string
	change          func(*node) hostchange.Change
	// fails is true if the new state is unhealthy.
	fails  bool
	result nodetask.State
	parts  []string
	// release and data are what the host must run with at the end, and check prints nothing then.
	release, data, check string
	// cutsPreparation adds the instants before the first change. They are the same for most tasks.
	cutsPreparation bool
}

// upgrade changes the release and one setting.
func upgrade(to string, adjust func(*hostchange.Change)) func(*node) hostchange.Change {
	return func(n *node) hostchange.Change {
		c := n.change(to)
		c.Files, c.Reversible = nil, to != minor
		if adjust != nil {
			adjust(&c)
		}
		return c
	}
}

func withBadFlag(c *hostchange.Change) { *c = withArgument(*c, "kube-scheduler-arg", "bad-flag") }

func withRollback(c *hostchange.Change) {
	withBadFlag(c)
	c.RestoresOnFailure = true
}

func rotation(r hostchange.Rotation) func(*node) hostchange.Change {
	return upgrade(release, func(c *hostchange.Change) { c.Settings, c.Rotation = nil, r })
}

var restore = upgrade(release, func(c *hostchange.Change) {
	c.Settings, c.Reversible, c.Purpose, c.Snapshot = nil, false, model.ForRestore, snapshot
})

func takeSnapshot(value string) string {
	return "etcdctl value " + value + "; rke2 etcd-snapshot save --name=earlier; etcdctl value present"
}

const (
	rememberKey = "cp " + dataDir + "/agent/client-kube-proxy.key /former.key"
	hasNewKey   = "! cmp -s " + dataDir + "/agent/client-kube-proxy.key /former.key || echo the former key"
	// hasWayBack checks what the manual's way back from a minor version needs.
	hasWayBack = "cd " + stateDir + "/current/former; usr/local/bin/rke2 --version | grep -qF " + release + " || echo no binary; " +
		"grep -q a=1 ." + configPath + " || echo no settings; gzip -dc </mnt/snapshots/before-$(basename $(readlink " + stateDir + "/current))-1.zip | grep -qa present || echo no snapshot; " +
		"find /mnt/snapshots -name '*.zip' -empty"
)

var (
	patchUpgrade = maintenance{
		name: "patch", change: upgrade(patch, nil), result: nodetask.Succeeded, release: patch, data: "present v1.34", cutsPreparation: true,
	}
	rollback = maintenance{
		name: "rollback", change: upgrade(minor, withRollback), fails: true, release: release, data: "present v1.34",
		result: nodetask.Reverted, parts: []string{"snapshot from before the change, and RKE2 is healthy again", "All writes since", "RKE2 was not healthy"},
	}
	failedRollback = maintenance{
		name: "failed-rollback", before: "touch /reset-fails", change: upgrade(minor, withRollback), fails: true, release: minor, data: "present v1.35",
		result: nodetask.Failed, parts: []string{"The rollback has failed, so the host has started the new release with its data again"},
	}
	restoreOnHost = maintenance{
		name: "restore", before: takeSnapshot("earlier"), change: restore, result: nodetask.Succeeded, release: release, data: "earlier v1.34",
	}
	renewal = maintenance{
		name: "renewal", before: rememberKey, change: rotation(hostchange.Rotation{Certificates: true}),
		result: nodetask.Succeeded, release: release, data: "present v1.34", check: hasNewKey,
	}
	maintenances = []maintenance{
		patchUpgrade,
		{name: "minor", change: upgrade(minor, nil), result: nodetask.Succeeded, release: minor, data: "present v1.35"},
		{
			name: "revert", change: upgrade(patch, withBadFlag), fails: true, release: release, data: "present v1.34",
			result: nodetask.Reverted, parts: []string{"healthy again", "RKE2 was not healthy"},
		},
		{
			name: "failed-minor", ownSnapshots: true, change: upgrade(minor, withBadFlag), fails: true, release: minor, data: "present v1.35",
			result: nodetask.Failed, parts: []string{"The local snapshot before-"}, check: hasWayBack,
		},
		rollback,
		failedRollback,
		restoreOnHost,
		{
			name: "failed-restore", before: takeSnapshot("bad"), change: restore, fails: true, release: release, data: "present v1.34",
			result: nodetask.Reverted, parts: []string{"gone back to its data from before the restore, and RKE2 is healthy again"},
		},
		renewal,
		{
			name: "renewal-of-worker", worker: true, before: rememberKey, change: rotation(hostchange.Rotation{Certificates: true}),
			result: nodetask.Succeeded, release: release, check: hasNewKey,
		},
		{
			name: "token", between: "etcdctl token " + newToken, change: rotation(hostchange.Rotation{Token: newToken}), cutsPreparation: true,
			result: nodetask.Succeeded, release: release, data: "present v1.34", check: "grep -q " + newToken + " " + configPath + " || echo the former token",
		},
		{
			name: "encryption-keys", between: "etcdctl keys new", change: rotation(hostchange.Rotation{Keys: hostchange.KeysRestart}),
			result: nodetask.Succeeded, release: release, data: "present v1.34",
		},
	}
)

// newNode returns a node that is ready for the task. A server has the data "present".
func (m maintenance) newNode(t *testing.T, l layout, setUp func(*node)) *node {
	t.Helper()
	role := render.FirstServer
	if m.worker {
		role = render.Worker
	}
	n := newSerialNode(t, role, "/usr/local", func(n *node) {
		n.addArtifacts("/srv/mirror/"+minor, minor)
		if m.ownSnapshots {
			l.build(n.Host, Disk{"snapshots", l.disks[0].FileSystem})
			n.Write(configPath+".d/mine.yaml", []byte("etcd-snapshot-dir: /mnt/snapshots\netcd-snapshot-compress: true\n"), 0o600)
		} else {
			l.build(n.Host)
		}
		if setUp != nil {
			setUp(n)
		}
	})
	if !m.worker {
		n.Run("etcdctl value present; echo mine >" + ownFile)
	}
	n.Run(m.before + "\n: >/cluster/served; sync")
	return n
}

// prepare returns the result of a preparation, and does what comes before the switch.
func (m maintenance) prepare(n *node, id string) nodetask.Result {
	n.t.Helper()
	result := n.start(nodetask.Task{ID: id, Verb: nodetask.Prepare, Change: m.change(n), HealthTimeout: 3 * time.Minute})()
	if result.State != nodetask.Succeeded {
		return result
	}
	n.Run(m.between)
	if m.fails {
		n.failAfter(4)
	}
	return result
}

func (m maintenance) carryOut(n *node, id string) {
	n.t.Helper()
	n.wantResult(m.prepare(n, id), nodetask.Succeeded)
	n.do(nodetask.Switch, id, m.result, m.parts...)
}

// awaitRKE2 waits for what a pod needs.
func (m *machine) awaitRKE2() {
	m.t.Helper()
	own, _ := m.units()
	// Each start of RKE2 that fails adds a restart.
	m.Await(fmt.Sprintf("systemctl is-active %s || [ $(systemctl show %[1]s -P NRestarts) -gt 3 ]", own))
	m.Run("systemctl is-active " + own)
}

// wantOutcome also checks that no start has met an empty cluster, or data of a later release.
func (m maintenance) wantOutcome(n *node) {
	n.t.Helper()
	n.wantClean()
	n.awaitRKE2()
	n.want("rke2 --version | head -n 1", "rke2 version "+m.release+" (stand-in)")
	if !m.worker {
		n.want("etcdctl get; cat "+ownFile, m.data+"\nmine")
		n.want(`awk '$1 == "empty" || $2 > $3' /cluster/served`, "")
	}
	n.want(m.check, "")
	n.wantWholeFiles()
}

// wantWholeFiles checks the keys, the runtime, and each image that containerd has unpacked.
func (m *machine) wantWholeFiles() {
	m.t.Helper()
	m.want("cd "+dataDir+"; find data/ agent/*.* server/tls/ server/cred/ -type f -empty 2>/dev/null", "")
	m.want(strings.ReplaceAll(`mkdir -p /run/image; for image in $(CTR images check 2>/dev/null | awk '$NF == "true" { print $1 }'); do
		CTR images mount $image /run/image >/dev/null; [ -s /run/image/name ] || echo $image is damaged; CTR images unmount --rm /run/image >/dev/null
		done`, "CTR ", containerd), "")
}
