//go:build host

package host

import (
	"testing"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

const (
	dependents     = `needs part bound second-hand 'back\x2dslash'`
	dependentsRun  = `[ "$(systemctl is-active ` + dependents + ` | sort -u)" = active ]`
	dependentState = "systemctl is-active " + dependents + " idle | xargs"
	allButIdle     = "active active active active active inactive" //nolint:dupword // one state for each unit
)

// addDependents writes units that stop with RKE2. None of the units is enabled.
func addDependents(n *node) {
	for name, relation := range map[string]string{
		"needs": "Requires=rke2-server.service\nAfter=rke2-server.service", "part": "PartOf=rke2-server.service", "bound": "BindsTo=needs.service\nAfter=needs.service",
		"idle": "PartOf=rke2-server.service", "second-hand": "PartOf=idle.service", `back\x2dslash`: "PartOf=rke2-server.service",
	} {
		n.Write("/etc/systemd/system/"+name+".service", []byte("[Unit]\n"+relation+"\n[Service]\nExecStart=/bin/sleep infinity\n"), 0o644)
	}
}

func TestUnitsThatDependOnRKE2StartAgain(t *testing.T) {
	n := newNode(t, render.FirstServer, "/usr/local", addDependents)
	n.Run("mkdir /snapshots; systemctl start " + dependents)
	c := n.change(release)
	n.prepare("reverted", withArgument(c, "kube-apiserver-arg", "bad-flag"), nodetask.Succeeded)
	n.wantResult(n.startFailing("reverted", 4)(), nodetask.Reverted)
	n.want(dependentState, allButIdle)

	n.prepare("succeeded", c, nodetask.Succeeded)
	n.do(nodetask.Switch, "succeeded", nodetask.Succeeded)
	n.want(dependentState, allButIdle)

	c.Reversible = false
	n.prepare("failed", withArgument(c, "kube-scheduler-arg", "crash"), nodetask.Succeeded)
	n.wantResult(n.startFailing("failed", 4)(), nodetask.Failed)
	n.Await(dependentsRun)
	n.want(dependentState, allButIdle)
}

// Elemental keeps /var in memory, except for /var/lib/rancher and some other directories.
func TestRevertAfterAPowerLossWithVarInMemory(t *testing.T) {
	n := newNode(t, render.FirstServer, "/opt/rke2", func(n *node) {
		addDependents(n)
		n.Write("/persistent/.keep", nil, 0o644)
		n.Write("/etc/fstab", []byte("tmpfs /var/lib tmpfs mode=755 0 0\n/persistent /var/lib/rancher none bind 0 0\n"), 0o644)
	})
	n.want("findmnt --noheadings --output FSTYPE /var/lib", "tmpfs")
	n.Run("systemctl start " + dependents)
	before := n.Run(state)
	n.prepare("one", withArgument(n.change(release), "kube-apiserver-arg", "bad-flag"), nodetask.Succeeded)
	n.hold("phase.check$")
	n.startFailing("one", 4)
	n.cutPower()
	n.Await("[ -e " + stateDir + "/tasks/one/switch.result ]")
	n.do(nodetask.Read, "one", nodetask.Reverted, "healthy again")
	n.want(state, before)
	n.want(dependentState, allButIdle)
	n.want("journalctl --unit drover-task | grep -c 'reverting: .*has not started'", "1")
}

func TestABlockedChangeDownloadsNothing(t *testing.T) {
	n := newNode(t, render.FirstServer, "/usr/local", func(n *node) {
		n.Write("/usr/local/sbin/curl", []byte("#!/bin/sh\ntouch /downloaded\nexec /usr/bin/curl \"$@\"\n"), 0o755)
		n.Write(configPath+".d/mine.yaml", []byte("token: mine\n"), 0o600)
	})
	n.Run("touch /no-registry; find " + dataDir + " -name '*.crt' -delete")
	for id, c := range map[string]struct {
		change func(*hostchange.Change)
		cause  string
	}{
		"owner":        {func(c *hostchange.Change) { c.Files[1].Owner = "missing" }, "lacks the owner"},
		"path":         {func(c *hostchange.Change) { c.Files[1].Path = "/etc/rancher" }, "not a regular file"},
		"key":          {func(c *hostchange.Change) { c.Settings[0] = hostchange.Setting{Key: "node-name", New: []string{"b"}} }, "the key node-name"},
		"image":        {func(c *hostchange.Change) { c.Settings[0] = hostchange.Setting{Key: "pause-image", New: []string{"b"}} }, "failed to pull the image b"},
		"token":        {func(c *hostchange.Change) { c.Rotation.Token = secret }, "overrides the token"},
		"certificates": {func(c *hostchange.Change) { c.Rotation.Certificates = true }, "has no certificates"},
	} {
		change := n.change(patch)
		c.change(&change)
		n.prepare(id, change, nodetask.Blocked, c.cause)
		n.want("rm /downloaded 2>/dev/null && echo "+id, "")
	}
	n.wantClean()
}

// The host has no SELinux, so the test sees only the calls.
func TestAReplacedFileKeepsItsLabel(t *testing.T) {
	n := newNode(t, render.FirstServer, "/usr/local", func(n *node) {
		n.Write("/usr/local/sbin/restorecon", []byte("#!/bin/sh\necho \"$1 policy\" >>/labels\n"), 0o755)
		n.Write("/usr/local/sbin/chcon", []byte("#!/bin/sh\n[ \"$2\" = /etc/changed ] && echo \"$2 $(cat \"${1#--reference=}\")\" >>/labels\n"), 0o755)
	})
	n.prepare("one", n.change(release), nodetask.Succeeded)
	n.do(nodetask.Switch, "one", nodetask.Succeeded)
	n.want("cat /labels", "/etc/added/sub/file policy\n/etc/changed old\n"+configPath+" policy")
}
