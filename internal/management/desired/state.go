package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
)

// State is what a node is configured with. A State contains references, not the referenced values.
type State struct {
	Version string                     `json:"version"`
	Config  bootstrapv1.RKE2ConfigSpec `json:"config"`
	// Server is empty for a worker.
	Server controlplanev1.RKE2ServerConfig `json:"server,omitzero"`
	// Endpoint is a host that the change into this state adds to the certificates of a server, empty for none.
	Endpoint string `json:"endpoint,omitzero"`
	// Restart is what the restart into this state does.
	Restart Restart `json:"restart,omitzero"`
}

// Digest returns 16 hex digits. Defaults, empty values and the notation of addresses do not change the digest.
// Neither does a renewal of certificates in a rollout, which can become due while a change is in progress.
func (s State) Digest() string {
	parts := []any{s.Version, s.tree()}
	if s.Restart.isRequested() {
		parts = append(parts, s.Restart)
	}
	if s.Endpoint != "" {
		parts = append(parts, s.Endpoint)
	}
	sum := sha256.Sum256(mustJSON(parts))
	return hex.EncodeToString(sum[:8])
}

// Fields returns the normalized top-level fields as JSON, without the version and without empty fields.
func (s State) Fields() map[string][]byte { return s.tree() }

// tree returns the normalized top-level fields of the spec as JSON.
func (s State) tree() map[string][]byte {
	// enforceSslVerify stays as it is, because the default depends on the cluster.
	server := address.InServer(s.Server)
	if disabled := server.Etcd.BackupConfig.DisableAutomaticSnapshots; disabled != nil && !*disabled {
		server.Etcd.BackupConfig.DisableAutomaticSnapshots = nil
	}
	return fields(struct {
		bootstrapv1.RKE2ConfigSpec
		Server controlplanev1.RKE2ServerConfig `json:"serverConfig"`
	}{normalized(s.Config), server})
}

// ServerStates returns the current and the desired state of a server. If config is nil, or the Machine has no record of
// its server configuration, that part of both states is the part of the spec.
func ServerStates(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) (from, to State) {
	to = State{Version: cp.Spec.Version, Config: *cp.Spec.RKE2ConfigSpec.DeepCopy(), Server: *cp.Spec.ServerConfig.DeepCopy()}
	from = State{Version: m.Spec.Version, Config: *to.Config.DeepCopy(), Server: *to.Server.DeepCopy()}
	if config != nil {
		from.Config = *config.Spec.DeepCopy()
		to.Config = desiredConfig(cp, m, config)
	}
	if recorded, known := RecordedServerConfig(m); known {
		from.Server = recorded
	}
	return from, to
}

// turtlesFiles are the files that the webhook of Rancher Turtles adds to an RKE2Config.
var turtlesFiles = []string{"/etc/rancher/agent/connect-info-config.json", "/etc/rancher/agent/config.yaml", "/opt/system-agent-install.sh"}

// desiredConfig returns the config of the spec with those values of an existing server that are no difference.
func desiredConfig(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) bootstrapv1.RKE2ConfigSpec {
	was, want := config.Spec.DeepCopy(), *cp.Spec.RKE2ConfigSpec.DeepCopy()
	if _, injected := config.Annotations[bootstrapv1.TurtlesSystemAgentAnnotation]; injected {
		want.PreRKE2Commands = withAdditions(was.PreRKE2Commands, want.PreRKE2Commands)
		want.PostRKE2Commands = withAdditions(was.PostRKE2Commands, want.PostRKE2Commands)
		want.Files = withAdditions(was.Files, want.Files)
		for _, f := range was.Files {
			samePath := func(other bootstrapv1.File) bool { return other.Path == f.Path }
			if slices.Contains(turtlesFiles, f.Path) && !slices.ContainsFunc(want.Files, samePath) {
				want.Files = append(want.Files, f)
			}
		}
	}
	// Upkeep writes the current annotations to the Node of a server, and the bootstrap data do not contain them.
	want.AgentConfig.NodeAnnotations = was.AgentConfig.NodeAnnotations
	if IsAdopted(m) {
		// The other provider did not pass the name to the node, so a changed name is not a difference.
		want.AgentConfig.NodeName = was.AgentConfig.NodeName
	}
	return want
}
