//go:build host

package host

import (
	"testing"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

func TestAServerComesBackDuringTheRotationOfTheToken(t *testing.T) {
	const token = secret + "-new"
	n := newNode(t, render.FirstServer, "/usr/local", nil)
	c := n.change(release)
	c.Settings, c.Files, c.Rotation = nil, nil, hostchange.Rotation{Token: token}
	n.prepare("token", c, nodetask.Succeeded)

	// The host has no etcd that shows the new token, so the first start fails.
	n.Put("/datastore", []byte(token), 0o600)
	n.PowerOff()
	n.Boot()
	n.Await("systemctl is-active rke2-server")
	n.wantSetting("token", token)
	n.want("head -n 1 "+configPath+"; stat -c %a "+configPath+".d/*.yaml", "token: "+secret+"-token\n600")
	n.wantNo("/run/drover-token-guard")

	n.do(nodetask.Switch, "token", nodetask.Succeeded)
	n.want("head -n 1 "+configPath, "token: '"+token+"'")
	n.want("ls "+configPath+".d; systemctl show rke2-server | grep guard; journalctl --unit rke2-server | grep "+secret+" || true", "")
	n.wantClean()
}
