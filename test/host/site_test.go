//go:build host

package host

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// lateUnit is a service that does its work when a test allows it. Nothing waits for the service.
func lateUnit(n *node, name, command string) {
	n.Write("/etc/systemd/system/"+name+".service", []byte("[Service]\nExecStart=/bin/sh -c 'while [ -e /late ]; do sleep 0.2; done; "+command+"'\n"), 0o644)
	n.Link("/etc/systemd/system/multi-user.target.wants/"+name+".service", "../"+name+".service")
}

// interruptRestore cuts the power when the present data are aside, and boots while the file /late exists.
func interruptRestore(n *node) {
	n.t.Helper()
	n.wantResult(restoreOnHost.prepare(n, "one"), nodetask.Succeeded)
	n.hold("phase.restart phase.check")
	n.Run("touch /late; sync")
	n.start(nodetask.Task{ID: "one", Verb: nodetask.Switch})
	n.cutPower()
}

func wantRestored(n *node) {
	n.t.Helper()
	n.Run("rm /late")
	n.Await("[ -e " + stateDir + "/tasks/one/switch.result ]")
	n.do(nodetask.Read, "one", nodetask.Succeeded)
	restoreOnHost.wantOutcome(n)
}

const awaitsOrEnds = "journalctl --boot --unit drover-task | grep -E 'waiting|switch: '"

func TestARestoreWaitsForALateNetwork(t *testing.T) {
	t.Parallel()
	n := restoreOnHost.newNode(t, oneDisk, func(n *node) { lateUnit(n, "router", "ip route add default dev lo") })
	n.Await("ip route | grep default")
	n.Run("touch /uplink")
	interruptRestore(n)
	n.Await(awaitsOrEnds)
	wantRestored(n)
}

func TestARestoreWaitsForALateDisk(t *testing.T) {
	t.Parallel()
	const db = dataDir + "/server/db"
	n := restoreOnHost.newNode(t, oneDisk, func(n *node) {
		oneDisk.build(n.Host, Disk{"etcd", Ext4})
		lateUnit(n, "disk", "mkdir -p "+db+"; mount --bind /mnt/etcd "+db)
		n.Write("/etc/systemd/system/rke2-server.service.d/disk.conf", []byte("[Service]\nExecStartPre=/bin/sh -c 'until mountpoint "+db+"; do sleep 0.2; done'\n"), 0o644)
	})
	interruptRestore(n)
	n.Await(awaitsOrEnds)
	wantRestored(n)
}

// A service mounts the disk with the state of the task, and RKE2 waits for that service.
func TestATaskWaitsForAllThatRKE2WaitsFor(t *testing.T) {
	t.Parallel()
	n := restoreOnHost.newNode(t, oneDisk, func(n *node) {
		oneDisk.build(n.Host, Disk{"data", Ext4})
		lateUnit(n, "unlock", "mkdir -p /var/lib/rancher; mount --bind /mnt/data /var/lib/rancher")
		n.Write("/etc/systemd/system/unlock.service.d/first.conf", []byte("[Unit]\nBefore=rke2-server.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\n"), 0o644)
		n.Write("/etc/systemd/system/surroundings.service.d/disk.conf", []byte("[Service]\nExecStartPre=/bin/sh -c '[ -e /late ] || systemctl start unlock'\n"), 0o644)
	})
	interruptRestore(n)
	n.Await("systemctl is-active surroundings")
	wantRestored(n)
}

func TestAResetHasTheVariablesOfRKE2(t *testing.T) {
	t.Parallel()
	n := rollback.newNode(t, oneDisk, func(n *node) {
		n.Write("/needs-proxy", nil, 0o644)
		n.Write("/etc/systemd/system/rke2-server.service.d/proxy.conf", []byte("[Service]\nEnvironment=\"HTTPS_PROXY=http://me:"+secret+"@proxy\"\n"), 0o600)
	})
	rollback.carryOut(n, "one")
	rollback.wantOutcome(n)
}

func TestAnUpgradeRunsNoProgramFromADiskWithNoexec(t *testing.T) {
	const elsewhere = "/srv/rke2"
	n := newNode(t, render.FirstServer, "/usr/local", func(n *node) {
		n.Write(configPath+".d/mine.yaml", []byte("data-dir: "+elsewhere+"\n"), 0o600)
	})
	n.Run("mkdir -p /var/lib/rancher; mount --bind -o noexec /var/lib/rancher /var/lib/rancher")
	c := upgrade(patch, func(c *hostchange.Change) { c.DataDir = elsewhere })(n)
	n.prepare("one", c, nodetask.Succeeded)
	n.do(nodetask.Switch, "one", nodetask.Succeeded)
	n.want("rke2 --version | head -n 1", "rke2 version "+patch+" (stand-in)")
}

func TestNothingOfATaskOutlivesAnUninstallation(t *testing.T) {
	t.Parallel()
	n := restoreOnHost.newNode(t, oneDisk, func(n *node) { n.Write(uninstaller, file(t, "rke2-uninstall.sh"), 0o755) })
	n.wantResult(restoreOnHost.prepare(n, "one"), nodetask.Succeeded)
	n.hold("phase.restart phase.check")
	n.start(nodetask.Task{ID: "one", Verb: nodetask.Switch})
	n.Await("[ -e /run/held ]")
	n.want("systemctl start rke2-server; systemctl is-active rke2-server", "inactive")

	n.Run("systemctl stop drover-task; " + uninstaller + "; rm -r " + stateDir + " /cluster")
	n.Run("INSTALL_RKE2_ARTIFACT_PATH=/srv/mirror/" + release + " sh /srv/mirror/install.sh; mkdir /etc/rancher/rke2; echo 'token: other' >" + configPath)
	n.want("systemctl start rke2-server; systemctl is-active rke2-server", "active")
}

// The disk of cloud-init's hook commits its journal, and that of the link that enables the service does not.
func TestAFirstBootWithTheHookOnAnotherDisk(t *testing.T) {
	m := newMachine(t, render.Worker)
	m.UseDisks(Disk{RootDisk, XFS}, Disk{"var", XFS})
	m.Link("/var/lib/cloud/scripts", "../../../mnt/var")
	m.seed("{}")
	lacksHook := func(Instant) bool {
		_, err := m.Try("systemctl is-enabled rke2-agent && [ ! -e " + hooks + " ]")
		return err == nil
	}
	cuts := cutsOf(m.Host, linkedDisk.commits, lacksHook, func() {
		m.Boot()
		m.awaitBoot()
	})
	if strings.HasPrefix(cuts[0].Name, theEnd) {
		t.Fatal("no instant follows the removal of the hook")
	}
	after := &machine{Host: After(t, cuts[0]), role: render.Worker}
	after.Boot()
	after.Await("[ -e /run/cloud-init/result.json ]")
	after.want("systemctl is-enabled rke2-agent", "enabled")
	after.awaitRKE2()
}

func TestACleanupStopsEtcdIfOnlyTheRuntimesAreLinked(t *testing.T) {
	m, own := newMachine(t, render.FirstServer), readSSHTemplate(t, "own")
	oneDisk.build(m.Host)
	m.Write("/srv/programs/data/.keep", nil, 0o644)
	m.Link(dataDir+"/data", "/srv/programs/data")
	m.Write(uninstaller, file(t, "rke2-uninstall.sh"), 0o755)
	m.owner, m.infrastructure = own.owner(), remoteMachine
	m.bootstrap(`{}`)
	m.Run("pgrep --full '/srv/programs/data/.*/containerd-shi[m]'")
	m.cleanUp(own)
	m.want("pgrep --full 'etcd --config-fil[e]'", "")
	m.want("cat /etc/rancher/rke2-bootstrap/used", "cleaned")
}

// After a boot in the first start, the script removes the runtimes. Nothing may still run from them.
func TestARepeatedFirstStartStopsEtcdIfOnlyTheRuntimesAreLinked(t *testing.T) {
	m := newMachine(t, render.FirstServer)
	oneDisk.build(m.Host)
	m.Write("/srv/programs/data/.keep", nil, 0o644)
	m.Link(dataDir+"/data", "/srv/programs/data")
	m.bootstrap(`{}`)
	m.Run("pgrep --full 'etcd --config-fil[e]' >/root/before")
	m.Run("echo 'data/*' >" + render.ScriptPath + ".starting && rm /run/cluster-api/.starting " + render.SentinelPath)
	m.runScriptAgain()
	m.wantSuccess()
	m.want("pgrep --full 'etcd --config-fil[e]' | grep -cxFf /root/before", "0")
}
