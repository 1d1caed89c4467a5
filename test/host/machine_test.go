//go:build host

package host

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
)

const (
	release  = "v1.34.2+rke2r1"
	metaData = "{instance-id: i-1, local-hostname: node-a, local_ipv4: 192.0.2.7}"
	// secret is part of every token, key and password.
	secret    = "s3cret"
	memberEnd = "0a1b2c3d"
	hooks     = "/var/lib/cloud/scripts/per-boot/*"
)

// machine is a host with bootstrap data.
type machine struct {
	*Host
	role render.Role
	// owner names the Machine in the bootstrap data.
	owner string
	// infrastructure is the kind of the infrastructure machine, empty for any.
	infrastructure string
	// restore is the snapshot with which the bootstrap starts, empty for none.
	restore string
}

// newMachine returns a machine that is off, and can reach a mirror and other servers.
func newMachine(t *testing.T, role render.Role) *machine {
	t.Helper()
	t.Parallel()
	return newSerialMachine(t, role)
}

func newSerialMachine(t *testing.T, role render.Role) *machine {
	t.Helper()
	m := &machine{Host: New(t), role: role}
	m.AddSurroundings(release)
	return m
}

// seed renders the spec of an RKE2ControlPlane, or of an RKE2Config for a worker.
func (m *machine) seed(manifest string) {
	m.t.Helper()
	var spec controlplanev1.RKE2ControlPlaneSpec
	must(m.t, yaml.UnmarshalStrict([]byte(manifest), &spec))
	v, err := version.Parse(release)
	must(m.t, err)
	in := render.Input{
		Role: m.role, Owner: m.owner, Infrastructure: m.infrastructure, Version: v, Token: secret + "-token", Config: spec.RKE2ConfigSpec, Server: spec.ServerConfig,
		Cluster: render.Cluster{EndpointHost: LoadBalancer}, Restore: m.restore,
		Contents: render.Contents{Files: map[int][]byte{}},
	}
	for i, f := range in.Config.Files {
		if f.ContentFrom != nil {
			in.Contents.Files[i] = []byte(secret + "-password\n")
		}
	}
	if agent := &in.Config.AgentConfig; agent.Install == nil && !agent.AirGapped {
		agent.Install = &bootstrapv1.Install{ScriptURL: Mirror + "/install.sh", ArtifactURL: Mirror}
	}
	if m.role != render.Worker {
		in.MemberSuffix, in.AgentToken = memberEnd, secret+"-agent-token"
	}
	switch m.role {
	case render.FirstServer:
		pair := render.KeyPair{Cert: []byte("certificate\n"), Key: []byte(secret + "-key\n")}
		in.CAs = &render.CAs{Server: pair, Client: pair, EtcdServer: pair, EtcdPeer: pair}
	case render.JoiningServer:
		// The first address does not answer.
		in.JoinAddress, in.DirectAddresses = LoadBalancer, []string{"127.0.0.12", OtherServer}
	case render.Worker:
		in.JoinAddress = LoadBalancer
	}
	out, err := render.Bootstrap(in)
	must(m.t, err)
	m.Seed(metaData, out.Data)
}

// bootstrap boots the machine with a manifest, and waits for the end of cloud-init.
func (m *machine) bootstrap(manifest string) {
	m.t.Helper()
	m.seed(manifest)
	m.Boot()
	m.awaitBoot()
}

// awaitBoot waits until cloud-init and all other units have started or failed.
func (m *machine) awaitBoot() {
	m.t.Helper()
	// The script would try a failed start again for five minutes.
	const restarted = "systemctl show rke2-server rke2-agent -P NRestarts | grep -q '[1-9]'"
	m.Await("[ -e /run/cloud-init/result.json ] && systemctl is-system-running | grep -qE 'running|degraded' || " + restarted)
	if _, err := m.Try(restarted); err == nil {
		m.t.Fatal("RKE2 failed to start")
	}
}

// awaitHold waits until the bootstrap stops at a file /hold-*.
func (m *machine) awaitHold() {
	m.t.Helper()
	m.Await("[ -e /run/held ] || [ -e /run/cloud-init/result.json ]")
	m.Run("test -e /run/held")
}

// want compares the output of a command. The exit code does not count: systemctl uses it for states.
func (m *machine) want(command, want string) {
	m.t.Helper()
	if got, _ := m.Try(command); got != want {
		m.t.Errorf("%s\n got: %s\nwant: %s", command, got, want)
	}
}

func (m *machine) wantNo(paths ...string) {
	m.t.Helper()
	m.want("ls -d "+strings.Join(paths, " ")+" 2>/dev/null", "")
}

// wantSetting compares a setting with which RKE2 has started.
func (m *machine) wantSetting(key string, want any) {
	m.t.Helper()
	var settings map[string]any
	must(m.t, json.Unmarshal([]byte(m.Run("cat /run/rke2-settings.json")), &settings))
	if got := settings[key]; fmt.Sprint(got) != fmt.Sprint(want) {
		m.t.Errorf("RKE2 has %s: %v, want %v", key, got, want)
	}
}

func (m *machine) units() (own, other string) {
	if m.role == render.Worker {
		return "rke2-agent", "rke2-server"
	}
	return "rke2-server", "rke2-agent"
}

// wantRunning checks that RKE2 runs, now and after a reboot.
func (m *machine) wantRunning() {
	m.t.Helper()
	own, _ := m.units()
	m.want("systemctl show "+own+" -P ActiveState -P UnitFileState", "active\nenabled")
	m.want("ctr --address /run/k3s/containerd/containerd.sock --connect-timeout 1m version | grep Server:", "Server:")
}

// wantNode checks all that a successful bootstrap leaves behind.
func (m *machine) wantNode(faults ...string) {
	m.t.Helper()
	m.wantSuccess(faults...)
	_, other := m.units()
	m.want("systemctl is-enabled "+other, "masked")
	m.want("cloud-init status", "status: done")
	m.want("grep -F '[WARNING]' /var/log/cloud-init.log", "")
	m.want("systemctl --failed --no-legend", "")
}

// wantSuccess checks that the script has run to its end.
func (m *machine) wantSuccess(faults ...string) {
	m.t.Helper()
	m.Run("test -e " + render.SentinelPath)
	m.wantRunning()
	m.wantNo(render.FailurePath, hooks)
	m.want("cat "+render.FaultsPath+" 2>/dev/null", strings.Join(faults, "\n"))
	m.want("stat -c '%a %U' "+render.LogPath+" /etc/rancher/rke2/config.yaml "+render.ScriptPath, "600 root\n600 root\n700 root")
	m.wantNoSecretInLogs()
}

// wantFailure checks that the bootstrap has failed in a step before RKE2 started.
func (m *machine) wantFailure(step string) {
	m.t.Helper()
	own, _ := m.units()
	m.want("head -n 1 "+render.FailurePath, "step: "+step)
	m.want("stat -c '%a %U' "+render.FailurePath, "600 root")
	m.want("grep -cF 'bootstrap: failed in step: "+step+"' /var/log/cloud-init-output.log", "1")
	m.wantNo(render.SentinelPath, hooks)
	m.want("systemctl is-active "+own, "inactive")
	m.want("cloud-init status", "status: error")
	m.wantNoSecretInLogs()
}

func (m *machine) wantNoSecretInLogs() {
	m.t.Helper()
	m.want("grep -r "+secret+" /var/log/cloud-init.log /var/log/cloud-init-output.log "+render.StateDir, "")
	m.want("journalctl | grep "+secret, "")
}

// runScriptAgain does what the documentation tells a user to do after a failure.
func (m *machine) runScriptAgain() {
	m.t.Helper()
	m.Run("systemd-run --quiet --wait --pipe " + render.ScriptPath)
}
