//go:build host

package host

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// reboot returns a request that has been due for a time.
func (n *node) reboot(request string, age time.Duration) hostchange.Change {
	c := n.change(release)
	return hostchange.Change{Service: c.Service, DataDir: c.DataDir, From: release, To: release, Purpose: model.ForReboot, Request: request, Age: age}
}

func TestTheUnitRebootsOnce(t *testing.T) {
	for name, role := range map[string]render.Role{"server": render.FirstServer, "worker": render.Worker} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t, role, "/usr/local", nil)
			n.prepare("old", n.reboot("yesterday", 24*time.Hour), nodetask.Needless)
			n.prepare("one", n.reboot("now", 0), nodetask.Succeeded)
			n.start(nodetask.Task{ID: "one", Verb: nodetask.Switch})
			n.AwaitEnd()
			n.Boot()
			// The power fails while the unit waits for health.
			n.Await("systemctl is-active drover-task || [ -e " + stateDir + "/tasks/one/switch.result ]")
			n.PowerOff()
			n.Boot()
			n.do(nodetask.Read, "one", nodetask.Succeeded)
			n.wantClean()

			// By its age alone, the host would reboot again.
			n.prepare("two", n.reboot("now", 0), nodetask.Needless)
			n.wantClean()
		})
	}
}

func TestARefusedRebootIsLeftToTheOperator(t *testing.T) {
	n := newNode(t, render.Worker, "/usr/local", nil)
	n.Run("systemd-run --unit update systemd-inhibit --what=shutdown sleep infinity")
	n.Await("systemd-inhibit --list | grep -q infinity")
	n.prepare("locked", n.reboot("now", 0), nodetask.Blocked, "a program blocks the shutdown")
	n.Run("systemctl stop update")
	n.prepare("one", n.reboot("now", 0), nodetask.Succeeded)
	n.Run("systemctl mask --runtime reboot.target")
	n.do(nodetask.Switch, "one", nodetask.Failed, "failed to reboot")
	n.do(nodetask.Read, "one", nodetask.Failed, "has not rebooted")
	n.Shutdown()
	n.Boot()
	n.Await("systemctl is-active rke2-agent")
	n.do(nodetask.Read, "one", nodetask.Succeeded)
}
