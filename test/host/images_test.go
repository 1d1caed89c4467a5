//go:build host

package host

import (
	"os"
	"testing"

	"github.com/drover-project/drover/internal/render"
)

const (
	kernelSettings = "sysctl -n vm.overcommit_memory vm.panic_on_oom kernel.panic kernel.panic_on_oops | xargs"
	hardened       = "1 0 10 1"
)

// airGapped returns a machine without a mirror, and the checksum for the artifacts of its image.
func airGapped(t *testing.T, role render.Role, version string) (*machine, string) {
	t.Helper()
	t.Parallel()
	m := &machine{Host: New(t), role: role}
	m.AddSurroundings()
	return m, m.AddAirGapArtifacts(version)
}

func TestCISLastsThroughReboot(t *testing.T) {
	m := newMachine(t, render.FirstServer)
	m.bootstrap(`
agentConfig: {cisProfile: cis}
preRKE2Commands: [echo pre >>/root/commands]
postRKE2Commands: [echo post >>/root/commands]
`)
	m.wantNode()
	m.wantSetting("profile", "cis")
	m.want("id -gn etcd", "etcd")
	m.want(kernelSettings, hardened)

	m.Shutdown()
	m.Boot()
	m.awaitBoot()
	m.wantRunning()
	m.want(kernelSettings, hardened)
	m.want("cat /root/commands", "pre\npost")
}

func TestCISWithExistingGroup(t *testing.T) {
	m := newMachine(t, render.JoiningServer)
	groups, err := os.ReadFile(m.image + "/etc/group")
	must(t, err)
	m.Write("/etc/group", append(groups, "etcd:x:777:\n"...), 0o644)
	m.bootstrap(`agentConfig: {cisProfile: cis}`)
	m.wantNode()
	m.want("id -g etcd", "777")
}

func TestAirGap(t *testing.T) {
	m, checksum := airGapped(t, render.Worker, release)
	m.bootstrap(`agentConfig: {airGapped: true, airGappedChecksum: "` + checksum + `"}`)
	m.wantNode()
	m.want("readlink /proc/$(systemctl show rke2-agent -P MainPID)/exe", "/usr/local/bin/rke2")
}

const belowPrefix = `
agentConfig: {airGapped: true, cisProfile: cis}
preRKE2Commands: [export INSTALL_RKE2_TAR_PREFIX=/data/rke2]
`

func TestAirGapBelowPrefix(t *testing.T) {
	m, _ := airGapped(t, render.FirstServer, release)
	m.bootstrap(belowPrefix)
	m.wantSuccess()
	m.want("cloud-init status", "status: done")
	m.want("readlink /proc/$(systemctl show rke2-server -P MainPID)/exe", "/data/rke2/bin/rke2")
	m.want(kernelSettings, hardened)
}

// Below a prefix, the units are files in /etc/systemd/system, which systemctl does not mask.
func TestOtherRoleIsOffBelowPrefix(t *testing.T) {
	m := newMachine(t, render.Worker)
	m.Link("/etc/systemd/system/multi-user.target.wants/rke2-server.service", "/etc/systemd/system/rke2-server.service")
	m.bootstrap(`preRKE2Commands: [export INSTALL_RKE2_TAR_PREFIX=/opt/rke2]`)
	m.wantSuccess()
	m.want("systemctl is-enabled rke2-server | sed s/masked/disabled/", "disabled")
}

func TestOtherRoleIsStopped(t *testing.T) {
	m := newMachine(t, render.FirstServer)
	m.Write("/etc/systemd/system/rke2-agent.service", []byte("[Service]\nExecStart=/bin/sleep infinity\n"), 0o644)
	m.bootstrap(`preRKE2Commands: [systemctl start rke2-agent]`)
	m.wantSuccess()
	m.want("systemctl is-active rke2-agent", "inactive")
}

func TestAirGapBelowPrefixWithOtherMinorRelease(t *testing.T) {
	m, _ := airGapped(t, render.FirstServer, "v1.33.5+rke2r1")
	m.bootstrap(belowPrefix)
	m.wantFailure("look for RKE2 " + release + " on the machine image")
	m.want("cat "+render.FaultsPath, "the machine image has RKE2 v1.33.5+rke2r1, not "+release)
}
