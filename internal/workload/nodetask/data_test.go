package nodetask

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render/hostchange"
)

const (
	// snapshotFile is also what the imitated RKE2 names as the snapshot that it has saved.
	snapshotFile = "/data/server/db/snapshots/saved-1700000000"
	// dataFiles prints the folders with data, and the file that holds RKE2.
	dataFiles = "find data/server/db etc -name 'etcd*' -prune -o -name 'drover-*' -prune -print | sort | xargs; echo data/server/db/etcd*"
	onlyEtcd  = "data/server/db/etcd"
	// A start is noted as the data, the identity and the setting debug.
	presentStart = "present/present/false"
	// withoutPS leaves a host all other programs of the workstation.
	withoutPS = `mkdir path; (IFS=:; for d in $PATH; do ln -s "$d"/* path 2>/dev/null || true; done); rm -f path/ps
		echo 'unset -f ps; PATH=$ROOT/path' >>host.sh`
)

// snapshotOf returns a file with a checksum and the key of a token. Its head is that of an etcd without a compaction.
func snapshotOf(data, token string) string {
	key := sha256.Sum256([]byte(token))
	content := fmt.Sprintf("%s\ndata %s\n/bootstrap/%x\n", make([]byte, 64), data, key[:6])
	sum := sha256.Sum256([]byte(content))
	return content + string(sum[:])
}

// newDataHost returns a running server with the data "present" and a snapshot.
func newDataHost(t *testing.T, snapshot string) *fakeHost {
	t.Helper()
	h := newFakeHost(t, "server")
	h.write(snapshotFile, snapshot)
	h.write("/data/server/token", "K10abc::server:"+oldToken+"\n")
	h.write("/data/server/tls/identity", "present\n")
	h.write("/bin/rke2-killall.sh", "#!/bin/sh\nrm -rf \"${ROOT:?}/proc/9\"\n")
	h.run(`chmod +x bin/rke2-killall.sh; printf '\ndata present\n' >>"$DB/etcd/member/snap/db"; touch served; start`)
	return h
}

func (h *fakeHost) restore() hostchange.Change {
	c := h.change(hostchange.Rotation{})
	c.Purpose, c.Snapshot = model.ForRestore, h.root+snapshotFile
	return c
}

// failingUpgrade changes the data, and fails.
func (h *fakeHost) failingUpgrade() hostchange.Change {
	c := h.change(hostchange.Rotation{})
	c.RestoresOnFailure = true
	c.Settings = []hostchange.Setting{{Key: "debug", Plain: true, Old: []string{"false"}, New: []string{"true"}}}
	return c
}

func TestRestoreReplacesTheData(t *testing.T) {
	t.Parallel()
	h := newDataHost(t, snapshotOf("earlier", oldToken))
	h.run("mkdir data/server/db/etcd-old-1")
	h.prepare("a", h.restore(), Succeeded)
	h.want("cat served; test -e active", presentStart)
	h.doSwitch(Succeeded)
	h.want("xargs <served; test -e active", presentStart+" earlier/earlier/false")
	h.want("cat commands", "server --cluster-reset --server= --etcd-s3=false --cluster-reset-restore-path="+snapshotFile)
	h.want(dataFiles, onlyEtcd+" data/server/db/etcd-old-1")
}

func TestRestoreIsBlockedBeforeAnyChange(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ events, token, want string }{
		"a damaged file":     {events: "sed -i s/earlier/earliest/ ." + snapshotFile, want: "is damaged"},
		"no file":            {events: "rm ." + snapshotFile, want: "is missing"},
		"a rotated token":    {events: "echo " + newToken + " >data/server/token", want: "does not open the snapshot"},
		"a wrong token":      {events: ":", token: newToken, want: "does not open the snapshot"},
		"no way to end etcd": {events: "rm bin/rke2-killall.sh", want: "can't stop etcd"},
		"no ps":              {events: withoutPS, want: "The command ps is missing"},
		"another runtime":    {events: "echo 'container-runtime-endpoint: /run/crio.sock' >>etc/rancher/rke2/config.yaml", want: "can't stop etcd"},
		"a log elsewhere":    {events: "echo 'wal-dir: /wal' >data/server/db/etcd/config", want: "wal-dir"},
		"a link":             {events: "mv data/server/db/etcd disk; ln -s $ROOT/disk data/server/db/etcd", want: "a mount point or a link"},
		"a full disk":        {events: "echo 200000 >free", want: "the change needs 322 MiB"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newDataHost(t, snapshotOf("earlier", oldToken))
			h.run(c.events)
			change := h.restore()
			change.Rotation.Token = c.token
			h.prepare("a", change, Blocked, c.want)
			h.want("test -e active; test ! -e commands; "+dataFiles, onlyEtcd)
		})
	}
}

func TestSwitchChecksTheSnapshotAgain(t *testing.T) {
	t.Parallel()
	h := newDataHost(t, snapshotOf("earlier", oldToken))
	h.prepare("a", h.restore(), Succeeded)
	h.run("truncate -s -1 ." + snapshotFile)
	h.doSwitch(Canceled, "is damaged")
	h.want("cat served; test -e active", presentStart)
}

func TestFailedRestoreGoesBackToThePresentData(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ data, events, cause, starts string }{
		"unhealthy":      {"bad", ":", "RKE2 was not healthy within 8 seconds", "bad/bad/false " + presentStart},
		"a failed reset": {"earlier", "touch reset-fails", "RKE2 has failed to restore the snapshot. Log of RKE2:", presentStart},
	} {
		t.Run(name, func(t *testing.T) {
			h := newDataHost(t, snapshotOf(c.data, oldToken))
			h.prepare("a", h.restore(), Succeeded)
			h.run(": >served; " + c.events)
			h.doSwitch(Reverted, "gone back to its data from before the restore, and RKE2 is healthy again", c.cause)
			h.want("xargs <served; test -e active", c.starts)
			h.want(dataFiles, onlyEtcd)
		})
	}
}

func TestRollbackNamesTheLostWrites(t *testing.T) {
	t.Parallel()
	h := newDataHost(t, snapshotOf("saved", oldToken))
	// The time comes from the clock before the snapshot, and not from its name, which has 22:13:20.
	h.run(`echo 'date() { if [ "$1" = -u ]; then echo 2023-11-14T22:13:19Z; else command date "$@"; fi; }' >>host.sh`)
	h.prepare("a", h.failingUpgrade(), Succeeded)
	h.doSwitch(Reverted, "the previous release and the snapshot from before the change, and RKE2 is healthy again",
		"All writes since 2023-11-14T22:13:19Z are lost. Restart rke2-agent on each worker",
		"The data of the failed release are in /data/server/db/drover-kept-a.")
	h.want("xargs <served; test -e active", presentStart+" present/present/true saved/saved/false")
	h.want("grep -ac migrated data/server/db/drover-kept-a/etcd/member/snap/db", "1")
	h.want(dataFiles, "data/server/db/drover-kept-a\n"+onlyEtcd)

	h.write("/var/lib/rancher/drover/layers", "another boot\n")
	h.prepare("renewal", h.change(certificates), Succeeded)
	h.doSwitch(Succeeded)
	h.want(dataFiles+"; cat var/lib/rancher/drover/layers", "data/server/db/drover-kept-a\n"+onlyEtcd+"\nanother boot")

	h.run("rm var/lib/rancher/drover/layers")
	c := h.change(hostchange.Rotation{})
	c.Reversible, c.Settings = true, []hostchange.Setting{{Key: "node-label", List: true, New: []string{"a=1"}}}
	h.prepare("b", c, Succeeded)
	h.doSwitch(Succeeded)
	h.want(dataFiles, onlyEtcd)
}

func TestRollbackNeedsConsentAndAWholeSnapshot(t *testing.T) {
	t.Parallel()
	h := newDataHost(t, snapshotOf("saved", oldToken)+"damage")
	c := h.failingUpgrade()
	h.prepare("a", c, Succeeded)
	h.doSwitch(Canceled, "is damaged")
	h.want("cat served", presentStart)
	h.want(dataFiles, onlyEtcd)

	c.RestoresOnFailure = false
	h.prepare("b", c, Succeeded)
	h.doSwitch(Failed, "The host keeps the new state")
	h.want("grep -c cluster-reset commands || true", "0")
}

func TestAFailedRollbackStartsTheNewStateWithItsData(t *testing.T) {
	t.Parallel()
	for fault, c := range map[string]struct{ cause, attempts string }{
		"reset-fails": {"RKE2 has failed to restore the snapshot. Log of RKE2:", "2"},
		"reset-hangs": {"RKE2 has not restored the snapshot within 602 seconds.", "1"},
	} {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			h := newDataHost(t, snapshotOf("saved", oldToken))
			h.prepare("a", h.failingUpgrade(), Succeeded)
			h.run("touch " + fault)
			h.doSwitch(Failed, "The rollback has failed, so the host has started the new release with its data again: "+c.cause)
			h.want("wc -l <resets; xargs <served", c.attempts+"\n"+presentStart+" present/present/true migrated/present/true")
			h.want(dataFiles, onlyEtcd)
			h.want("grep debug var/lib/rancher/drover/tasks/a/former/$ROOT"+configFile, "debug: false")
		})
	}
}

func TestSpaceAndTimeFollowTheData(t *testing.T) {
	t.Parallel()
	renewal := func(h *fakeHost) hostchange.Change { return h.change(certificates) }
	withoutRollback := func(h *fakeHost) hostchange.Change {
		c := h.failingUpgrade()
		c.RestoresOnFailure = false
		return c
	}
	// The database has 1000 MiB, and its log 320. With the directories, that is 1321.
	for want, change := range map[string]func(*fakeHost) hostchange.Change{
		"less than 1385 MiB": renewal, "needs 2385 MiB": withoutRollback, "needs 4320 MiB": (*fakeHost).failingUpgrade,
		"needs 1385 MiB": (*fakeHost).restore,
	} {
		h := newDataHost(t, snapshotOf("saved", oldToken))
		h.run(`truncate -s 1000M "$DB/etcd/member/snap/db"; truncate -s 320M "$DB/etcd/member/wal"; echo 1024000 >free; echo x >"$DB/etcd/member/name"`)
		h.prepare("a", change(h), Blocked, want)
	}

	h := newDataHost(t, snapshotOf("earlier"+strings.Repeat(" ", 3<<20), oldToken))
	h.run("echo Environment=HTTPS_PROXY=http://proxy >>unit")
	h.prepare("a", h.restore(), Succeeded)
	h.doSwitch(Succeeded)
	h.want("cat resets", "608 http://proxy")
}

func TestKillallGetsTheDataDirectoryWithoutLinks(t *testing.T) {
	t.Parallel()
	h := newDataHost(t, snapshotOf("earlier", oldToken))
	h.write("/bin/rke2-killall.sh", "#!/bin/sh\n[ \"$RKE2_DATA_DIR\" != \"$(readlink -f \"$ROOT/disk\")\" ] || rm -rf \"${ROOT:?}/proc/9\"\n")
	h.run("mv data disk; ln -s disk data")
	h.prepare("a", h.restore(), Succeeded)
	h.doSwitch(Succeeded)
}

// After each power loss, the host starts RKE2 before the task continues. RKE2 must be held, or have data that fit.
func TestPowerLossAtEachStepLeavesWholeData(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		data   string
		fault  string
		change func(*fakeHost) hostchange.Change
		result State
		// starts are those that may happen. The last one is the end.
		starts []string
	}{
		{"earlier", "none", (*fakeHost).restore, Succeeded, []string{presentStart, "earlier/earlier/false"}},
		{"bad", "none", (*fakeHost).restore, Reverted, []string{"bad/bad/false", presentStart}},
		{"saved", "none", (*fakeHost).failingUpgrade, Reverted, []string{presentStart, "present/present/true", "migrated/present/true", "saved/saved/false"}},
		{"lost", "reset-fails", (*fakeHost).failingUpgrade, Failed, []string{presentStart, "present/present/true", "migrated/present/true"}},
	} {
		t.Run(c.data, func(t *testing.T) {
			t.Parallel()
			g, h := NewWithT(t), newDataHost(t, snapshotOf(c.data, oldToken))
			h.prepare("a", c.change(h), Succeeded)
			h.run("touch unsteady " + c.fault)
			h.doSwitch(c.result)
			h.want("test ! -e etc/systemd/system/*/drover-data.conf; tail -n 1 served", c.starts[len(c.starts)-1])
			h.want("ls active 2>/dev/null | wc -l", map[bool]string{true: "0", false: "1"}[c.result == Failed])
			g.Expect(strings.Fields(h.run("sort -u served unsteady"))).To(HaveEach(BeElementOf(c.starts)))
			g.Expect(len(h.run(`cat "$BOOT_ID"`))).To(BeNumerically(">", 10), "each boot adds a letter")
		})
	}
}
