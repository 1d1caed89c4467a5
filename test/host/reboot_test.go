//go:build host

package host

import (
	"testing"

	"github.com/drover-project/drover/internal/render"
)

// interrupted returns a joining server that has booted again after an interruption at a file /hold-*.
func interrupted(t *testing.T, hold string, turnOff func(*Host)) *machine {
	t.Helper()
	m := newMachine(t, render.JoiningServer)
	m.Write(hold, nil, 0o644)
	m.seed(`
agentConfig:
  additionalUserData: {config: "bootcmd: ['[ ! -e /booted ] || rm -f /hold-*', touch /booted]"}
postRKE2Commands: [echo post >>/root/commands]
`)
	m.Boot()
	m.awaitHold()
	m.wantNo(render.SentinelPath)
	turnOff(m.Host)
	m.Boot()
	m.awaitBoot()
	return m
}

// wantJoined checks that the steps after the start have run, and only once.
func (m *machine) wantJoined() {
	m.t.Helper()
	m.wantSuccess()
	m.want("cat /root/commands", "post")
	m.want(memberName, "node-a-"+memberEnd)
	m.Run("systemctl restart rke2-server")
	m.wantSetting("server", "https://"+LoadBalancer+":9345")
}

func TestRebootDuringInstallation(t *testing.T) {
	interrupted(t, "/hold-install", (*Host).PowerOff).wantJoined()
}

func TestRebootDuringStart(t *testing.T) {
	interrupted(t, "/hold-start", (*Host).Shutdown).wantJoined()
}

// cloud-init has created the directory of the hook, and has then been turned off.
func TestRebootDuringStartWithoutCloudInit(t *testing.T) {
	m := newMachine(t, render.JoiningServer)
	m.Write("/hold-start", nil, 0o644)
	m.seed(`preRKE2Commands: [rm /run/cloud-init/enabled, touch /etc/cloud/cloud-init.disabled]`)
	m.Boot()
	m.awaitHold()
	m.Run("sync")
	m.PowerOff()
	m.Boot()
	m.Run("rm /hold-start")
	m.awaitRKE2()
}

func TestScriptRunsByHandAfterReboot(t *testing.T) {
	m := interrupted(t, "/hold-install", (*Host).PowerOff)
	m.Run("test -e /run/installer.env") // the half installation did not count
	m.runScriptAgain()
	m.wantSuccess()
}
