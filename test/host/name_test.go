//go:build host

package host

import (
	"testing"

	"github.com/drover-project/drover/internal/render"
)

const namePin = "/etc/rancher/rke2/config.yaml.d/00-node-name.yaml"

func TestNodeNameOutlivesTheHostName(t *testing.T) {
	for name, role := range map[string]render.Role{"server": render.FirstServer, "worker": render.Worker} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t, role)
			m.bootstrap(`{}`)
			m.wantSuccess()
			unit, _ := m.units()
			m.Run("hostname node-a.example.com && systemctl restart " + unit)
			m.wantSetting("node-name", "node-a")

			m.Run("rm " + namePin + " && systemctl restart " + unit)
			m.wantSetting("node-name", "node-a.example.com")
		})
	}
}

// A key of the configuration would override the variable.
func TestNodeNameInAVariableIsNotOverridden(t *testing.T) {
	m := newMachine(t, render.Worker)
	m.bootstrap(`preRKE2Commands: [echo RKE2_NODE_NAME=own >/etc/default/rke2-agent]`)
	m.wantSuccess()
	m.wantNo(namePin)
}
