//go:build host

package host

import (
	"os"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cluster-api/cmd/clusterctl/client/yamlprocessor"
	utilyaml "sigs.k8s.io/cluster-api/util/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
)

const (
	virtualAddress = "192.0.2.10"
	remoteMachine  = "RemoteMachine"
	uninstaller    = "/usr/local/bin/rke2-uninstall.sh"
	// rke2State prints what another Machine must leave alone.
	rke2State = "systemctl show rke2-server -P MainPID; find /etc/rancher/rke2/config.yaml /var/lib/rancher/rke2/server -type f | sort | xargs sha256sum"
)

// sshCluster is what the template for SSH makes for the first host of a cluster.
type sshCluster struct {
	name string
	// host is the PooledRemoteMachine.
	host *unstructured.Unstructured
}

// owner returns what the bootstrap controller calls a Machine of the cluster.
func (c sshCluster) owner() string {
	return "Cluster " + metav1.NamespaceDefault + "/" + c.name + " at " + virtualAddress + ", Machine " + c.name
}

func readSSHTemplate(t *testing.T, name string) sshCluster {
	t.Helper()
	values := map[string]string{
		"CLUSTER_NAME": name, "NAMESPACE": metav1.NamespaceDefault, "KUBERNETES_VERSION": release,
		"CONTROL_PLANE_MACHINE_COUNT": "3", "WORKER_MACHINE_COUNT": "0", "CONTROL_PLANE_ENDPOINT_IP": virtualAddress, "VIP_NETWORK_INTERFACE": "lo",
		"SSH_USER": "admin", "SSH_HOST_1_IP": "127.0.0.1", "SSH_HOST_2_IP": "127.0.0.2", "SSH_HOST_3_IP": "127.0.0.3",
	}
	data, err := os.ReadFile("../../templates/cluster-template-ssh.yaml")
	must(t, err)
	data, err = yamlprocessor.NewSimpleProcessor().Process(data, func(variable string) (string, error) { return values[variable], nil })
	must(t, err)
	objects, err := utilyaml.ToUnstructured(data)
	must(t, err)
	first := slices.IndexFunc(objects, func(o unstructured.Unstructured) bool { return o.GetKind() == "PooledRemoteMachine" })
	return sshCluster{name: name, host: &objects[first]}
}

// firstServer returns the bootstrap data, with files that the provider does not write as cloud-init would.
func (c sshCluster) firstServer(t *testing.T) []byte {
	t.Helper()
	v, err := version.Parse(release)
	must(t, err)
	pair := render.KeyPair{Cert: []byte("certificate of " + c.name + "\n"), Key: []byte(secret + "-key\n")}
	out, err := render.Bootstrap(render.Input{
		Role: render.FirstServer, Version: v, Owner: c.owner(), Infrastructure: remoteMachine, MemberSuffix: memberEnd,
		Token: secret + "-token-" + c.name, AgentToken: secret + "-agent-token", Cluster: render.Cluster{EndpointHost: LoadBalancer},
		CAs: &render.CAs{Server: pair, Client: pair, EtcdServer: pair, EtcdPeer: pair},
		Config: bootstrapv1.RKE2ConfigSpec{
			GzipUserData: new(true),
			AgentConfig:  bootstrapv1.RKE2AgentConfig{Install: &bootstrapv1.Install{ScriptURL: Mirror + "/install.sh", ArtifactURL: Mirror}},
			Files:        []bootstrapv1.File{{Path: "/etc/app/word", Owner: "admin:admin", Permissions: "0600", Encoding: bootstrapv1.Base64, Content: "d29yZA=="}},
		},
	})
	must(t, err)
	return out.Data
}

// newSSHHost boots a host without cloud-init, with sshd and a user who may use sudo, and returns the user's private key.
func newSSHHost(t *testing.T) (m *machine, key []byte) {
	t.Helper()
	m = newMachine(t, render.FirstServer)
	m.Write("/etc/cloud/cloud-init.disabled", nil, 0o644)
	m.Write("/etc/sudoers.d/admin", []byte("admin ALL=(ALL) NOPASSWD: ALL\n"), 0o440)
	m.Write(uninstaller, file(t, "rke2-uninstall.sh"), 0o755)
	must(t, os.Remove(m.onDisk(sshUnit)))
	m.Boot()
	m.Await("systemctl is-system-running | grep -qE 'running|degraded'")
	m.Run("useradd --create-home --shell /bin/bash admin; ip address add " + virtualAddress + "/32 dev lo")
	return m, []byte(m.Run(`runuser -l admin -c "ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/key && cp .ssh/key.pub .ssh/authorized_keys && cat .ssh/key"`) + "\n")
}

// cleanUp runs the cleanup commands of a cluster, as the provider does.
func (m *machine) cleanUp(c sshCluster) {
	m.t.Helper()
	commands, _, err := unstructured.NestedStringSlice(c.host.Object, "spec", "machine", "cleanUpCommands")
	must(m.t, err)
	for _, command := range commands {
		m.Put("/run/cleanup", []byte(command), 0o600)
		m.Run("bash /run/cleanup || true") // the provider only logs a failure
	}
}

func (m *machine) wantCleaned() {
	m.t.Helper()
	m.wantNo("/etc/rancher/rke2", "/var/lib/rancher/rke2")
	m.want("systemctl is-active rke2-server", "inactive")
	m.want("ip -oneline address show to "+virtualAddress, "")
}

func TestK0smotronBootstrapsAndCleansAHost(t *testing.T) {
	provider := needK0smotron(t)
	m, key := newSSHHost(t)
	provider.start(m.Host)
	create := func(name, want string) *unstructured.Unstructured {
		t.Helper()
		c := readSSHTemplate(t, name)
		remote := provider.create(c, key, c.firstServer(t))
		if got := provider.result(remote); got != want {
			t.Fatalf("the bootstrap of %s has the status %v, want %s", name, got, want)
		}
		return remote
	}

	first := create("first", "True")
	m.wantNo("/run/cloud-init/result.json", render.FailurePath, render.FaultsPath)
	m.wantRunning()
	m.wantSetting("token", secret+"-token-first")
	m.want("runuser -u admin cat /etc/app/word", "word")
	m.want("stat -c '%a %U' /etc/app/word /etc/rancher/rke2/config.yaml", "600 admin\n600 root")
	m.want("journalctl | grep "+secret, "")
	provider.remove(first)
	m.wantCleaned()

	create("second", "True")
	m.wantSetting("token", secret+"-token-second")
	before := m.Run(rke2State)
	refused := create("third", "False")
	m.want("head -n 1 "+render.FailurePath, "step: look for data of another Machine")
	provider.remove(refused)
	m.want(rke2State, before)
	m.wantNo(render.StagingDir)
}

func TestCleanupOfTheSSHTemplateSparesOtherData(t *testing.T) {
	m := newMachine(t, render.FirstServer)
	own := readSSHTemplate(t, "own")
	m.Write(uninstaller, file(t, "rke2-uninstall.sh"), 0o755)
	m.owner, m.infrastructure = own.owner(), remoteMachine
	m.bootstrap(`{}`)
	m.Run("ip address add " + virtualAddress + "/32 dev lo")
	before := m.Run(rke2State)

	// The Machine of another cluster is deleted before the provider has reached the host.
	m.cleanUp(readSSHTemplate(t, "other"))
	m.want(rke2State, before)

	// A later Machine of the same cluster was refused.
	m.Run("mkdir /etc/rancher/rke2-bootstrap/refused")
	m.cleanUp(own)
	m.want(rke2State, before)

	// The cleanup of another cluster forgets its refusal. The own cleanup keeps the data of a server.
	m.cleanUp(readSSHTemplate(t, "other"))
	m.cleanUp(own)
	m.wantCleaned()
	m.want("cat /var/lib/rke2-previous.*/server/db/etcd/name", "node-a-"+memberEnd)
	m.want("stat -c %a /var/lib/rke2-previous.*", "700")
}

func TestCleanupOfTheSSHTemplateEndsAnUnfinishedBootstrap(t *testing.T) {
	m := newMachine(t, render.FirstServer)
	own := readSSHTemplate(t, "own")
	m.Write("/hold-install", nil, 0o644)
	m.owner, m.infrastructure = own.owner(), remoteMachine
	m.seed(`{}`)
	m.Boot()
	m.awaitHold()
	m.cleanUp(own)
	m.Run("rm /hold-install")
	m.awaitBoot()
	m.wantCleaned()
	m.wantNo(render.SentinelPath)
	m.want("grep -c '^== enable' "+render.LogPath, "0")
}
