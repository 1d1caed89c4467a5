//go:build host

package host

import (
	"testing"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

const previousDir = "/var/lib/drover"

// withPreviousState returns a server with a prepared task "one", a guard and a failed task "failed", all in the
// directory of earlier releases.
func withPreviousState(t *testing.T, mount string) *node {
	t.Helper()
	n := newNode(t, render.FirstServer, "/usr/local", nil)
	c := n.change(release)
	c.Rotation = hostchange.Rotation{Token: secret + "-new"}
	n.prepare("one", c, nodetask.Succeeded)
	n.Await("! systemctl is-active drover-task")
	n.Run("mkdir " + previousDir + "; " + mount)
	n.Put("/run/previous-state.sh", file(t, "previous-state.sh"), 0o600)
	n.Run("sh /run/previous-state.sh")
	return n
}

func (n *node) wantMoved() {
	n.t.Helper()
	n.want("grep -rl "+previousDir+" /etc/systemd/system "+stateDir+"; find "+previousDir+" -mindepth 1", "")
}

func TestPreparedAndFinishedTasksMove(t *testing.T) {
	n := withPreviousState(t, "mount -t tmpfs none "+previousDir)
	// RKE2 is healthy, but nothing proves that the host has that change.
	n.do(nodetask.Read, "failed", nodetask.Failed, "are in "+stateDir+"/tasks/failed/former.")
	n.wantMoved()
	n.want("cat "+stateDir+"/tasks/failed/former/etc/changed", "older")

	// Only the guard starts RKE2 after this boot.
	n.Put("/datastore", []byte(secret+"-new"), 0o600)
	n.PowerOff()
	n.Boot()
	n.Await("systemctl is-active rke2-server")
	n.do(nodetask.Switch, "one", nodetask.Succeeded)
	n.want("cat /etc/changed; echo; ls "+stateDir, "new\ncurrent\ntasks")
	n.wantClean()
}

func TestABegunTaskEndsBeforeItMoves(t *testing.T) {
	n := withPreviousState(t, "")
	n.Run("touch /hold-start; cd " + previousDir + "/current; mv open begun; systemctl start drover-task")
	n.Await("[ -e /run/held ]")
	result := n.start(nodetask.Task{ID: "one", Verb: nodetask.Read})
	n.Await("! flock --nonblock " + previousDir + " true")
	n.Run("rm /hold-start")
	n.wantResult(result(), nodetask.Succeeded)
	n.wantMoved()
	n.want("wc -l </starts; readlink "+previousDir, "2\n"+stateDir)
	n.prepare("two", n.change(release), nodetask.Succeeded)
	n.do(nodetask.Read, "two", nodetask.Canceled)
	n.wantClean()
}

func TestAPreparedTaskGoesOnIfItCannotMove(t *testing.T) {
	n := withPreviousState(t, "")
	n.Run("mkdir " + stateDir + "; mount -t tmpfs -o size=16k tmpfs " + stateDir)
	n.prepare("two", n.change(release), nodetask.Blocked, "failed to move", "No space left")
	n.do(nodetask.Switch, "one", nodetask.Succeeded)
	n.Run("mount -o remount,size=20m " + stateDir)
	n.do(nodetask.Read, "one", nodetask.Succeeded)
	n.wantMoved()
	n.wantClean()
}
