//go:build host

package host

import (
	"testing"

	"github.com/drover-project/drover/internal/render"
)

// The host has the data of a server that no Drover has marked.
func TestUsedHostIsRefused(t *testing.T) {
	const member, config = "/var/lib/rancher/rke2/server/db/etcd/member", "/etc/rancher/rke2/config.yaml"
	m := newMachine(t, render.FirstServer)
	m.Write(member+"/snap/db", []byte("keys"), 0o600)
	m.Write(config, []byte("token: former"), 0o600)
	m.bootstrap(`preRKE2Commands: [touch /root/pre]`)
	m.wantFailure("look for data of another Machine")
	m.want("grep -cxF "+member+" "+render.FailurePath, "1")
	m.want("cat "+member+"/snap/db "+config, "keystoken: former")
	m.wantNo("/root/pre", "/var/lib/rancher/rke2/server/tls")

	m.Run("rm -r /etc/rancher/rke2 /var/lib/rancher/rke2")
	m.Run("systemd-run --quiet --wait --pipe sh /etc/rancher/rke2-bootstrap/refused/bootstrap.sh")
	m.wantSuccess()
}

// The steps outlive cloud-init's service.
func TestLateStartStillJoins(t *testing.T) {
	m := newMachine(t, render.Worker)
	m.Write("/hold-start", nil, 0o644)
	m.seed(`postRKE2Commands: [touch /root/post]`)
	m.Boot()
	m.awaitHold()
	// The signal of the script's timer, without its five minutes.
	m.Run("kill -USR1 $(cat " + render.StateDir + "/.waiting)")
	// The boot itself ends only with the start of RKE2.
	m.Await("test -e /run/cloud-init/result.json")
	m.want("head -n 2 "+render.FailurePath, "step: start rke2-agent.service\nexit code: 124")
	m.want("cloud-init status", "status: error")

	m.Run("rm /hold-start")
	m.Await("test -e /root/post && test ! -e " + render.FailurePath)
	m.wantSuccess()
}
