//go:build host

package host

import (
	"testing"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

func TestReadChecksAFailedHostAgain(t *testing.T) {
	const task = stateDir + "/tasks/one"
	n := newNode(t, render.FirstServer, "/usr/local", nil)
	n.Run("mkdir /snapshots")
	c := withArgument(n.change(patch), "kube-scheduler-arg", "crash")
	c.Reversible = false
	n.prepare("one", c, nodetask.Succeeded)
	n.wantResult(n.startFailing("one", 4)(), nodetask.Failed)
	n.Await("! systemctl is-active drover-task")
	n.want("journalctl --unit drover-task | grep -c 'switch: Failed: .*snapshot before-one-1 .*RKE2 was not healthy'", "1")
	n.want("grep -r "+secret+" "+task+"/check", "")
	n.do(nodetask.Read, "one", nodetask.Failed, "snapshot before-one-1 ", "failed too: the kubelet or a static pod restarts repeatedly.")
	n.want("wc -l </starts", "2")

	// The operator goes back, and then forward without the argument.
	n.Run("sed -i /crash/d " + configPath + "; mv /usr/local/bin/rke2 /new; cp " + task + "/former/usr/local/bin/rke2 /usr/local/bin; systemctl restart rke2-server")
	n.do(nodetask.Read, "one", nodetask.Failed, "failed too: the host has RKE2 "+release+", not "+patch)
	n.Run("mv /new /usr/local/bin/rke2; systemctl restart rke2-server")
	n.do(nodetask.Switch, "one", nodetask.Failed)
	n.do(nodetask.Read, "one", nodetask.Succeeded, "snapshot before-one-1 ")
	n.want("wc -l </starts; ls "+task, "4\nbegun\nprepare.result\nswitch.result")
	n.Run("systemctl stop rke2-server")
	n.do(nodetask.Read, "one", nodetask.Succeeded)
	n.wantClean()
}

func TestAFailedRestoreStaysFailed(t *testing.T) {
	n := newNode(t, render.FirstServer, "/usr/local", nil)
	n.prepare("one", withArgument(n.change(release), "kube-scheduler-arg", "crash"), nodetask.Succeeded)
	n.Put("/usr/local/sbin/mv", []byte("#!/bin/sh\ncase $* in *old*/etc/changed) exit 1 ;; esac\nexec /usr/bin/mv \"$@\"\n"), 0o755)
	failed := n.startFailing("one", 4)()
	n.wantResult(failed, nodetask.Failed, "failed to restore")
	n.Run("systemctl restart rke2-server")
	if again := n.start(nodetask.Task{ID: "one", Verb: nodetask.Read})(); again != failed {
		t.Errorf("got %+v, want %+v", again, failed)
	}
}
