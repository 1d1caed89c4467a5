package bootstrapdata

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload/membership"
)

// Render returns the bootstrap data of a machine and what they were rendered from. Servers are the other Machines of the
// control plane, sorted by name. The error is a *Wait when the data cannot be rendered yet; any other error is a failed
// read.
func (r *Renderer) Render(ctx context.Context, t *Target, controlPlane *controlplanev1.RKE2ControlPlane,
	servers []clusterv1.Machine) (in render.Input, out render.Output, err error) {
	if in, err = r.input(ctx, t, controlPlane, servers); err != nil {
		return in, out, err
	}
	if out, err = render.Bootstrap(in); err != nil {
		return in, out, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%v", err)
	}
	return in, out, nil
}

// input collects everything that the bootstrap data depends on.
func (r *Renderer) input(ctx context.Context, t *Target, controlPlane *controlplanev1.RKE2ControlPlane,
	servers []clusterv1.Machine) (in render.Input, err error) {
	in.Config = t.Config.Spec
	_, fromTemplate := t.Config.Annotations[clusterv1.TemplateClonedFromNameAnnotation]
	in.Shared = t.Pool != nil || fromTemplate
	in.Owner = t.ownerOnHost()
	in.Infrastructure = t.MachineSpec().InfrastructureRef.Kind
	join := registration{Target: t, controlPlane: controlPlane, servers: servers}
	in.Cluster = clusterSettings(t, controlPlane, join.wanted())
	if in.Version, err = release(t, controlPlane); err != nil {
		return in, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%s: %v", versionField(t, controlPlane), err)
	}
	in.KubernetesVersion = kubernetesVersion(t)
	if in.Server, err = serverConfig(t, controlPlane); err != nil {
		return in, err
	}
	if t.IsServer() {
		previous := slices.DeleteFunc(desired.RecordedEndpoints(t.Machine), func(host string) bool { return host == desired.EndpointHost(t.Cluster) })
		in.Server.TLSSan = append(in.Server.TLSSan, previous...)
	}
	if in.Role, err = role(t, controlPlane, servers); err != nil {
		return in, err
	}
	if in.Role == render.JoiningServer && in.Server.ExternalDatastoreSecret != nil && !join.hasServer() {
		in.Role = render.FirstServer
		t.DataOutlived = true
		if encryption := in.Server.SecretsEncryption; encryption != nil {
			// RKE2 reads the encryption configuration from the datastore, and does not start if a newer file differs in
			// one byte. CAPRKE2 names the key differently, and the key may have been rotated.
			encryption.EncryptionKeySecret = nil
		}
	}
	if err = r.restore(ctx, t, &in); err != nil {
		return in, err
	}
	if in.Role != render.Worker {
		in.MemberSuffix = membership.Suffix(t.Machine.Name)
	}
	if in.Role == render.FirstServer {
		in.CAs, err = r.certificates(ctx, t, controlPlane)
	} else {
		in.JoinAddress, err = join.host()
		in.DirectAddresses = join.directAddresses()
	}
	if err != nil {
		return in, err
	}
	if err := r.tokens(ctx, t, controlPlane, &in); err != nil {
		return in, missing(err)
	}
	t.SecretsFound = true
	if err := checkToken(t, controlPlane, &in); err != nil {
		return in, err
	}
	if in.Limit, err = r.Limits.limit(t.Config, in.Infrastructure); err != nil {
		return in, err
	}
	resolver := resolver{reader: r.Reader, namespace: t.Config.Namespace, crossNamespace: r.CrossNamespaceReferences}
	in.Contents, err = resolver.contents(ctx, &in, controlPlane)
	return in, err
}

// release returns the RKE2 release of a machine. The version of an air-gapped worker can be a Kubernetes version, because
// the image contains the release: the release of the control plane applies.
func release(t *Target, controlPlane *controlplanev1.RKE2ControlPlane) (version.Version, error) {
	v, err := version.Parse(t.MachineSpec().Version)
	if err != nil && !t.IsServer() && t.Config.Spec.AgentConfig.AirGapped {
		return version.Parse(controlPlane.Spec.Version)
	}
	return v, err
}

// kubernetesVersion returns the version of a machine if the version is no RKE2 release, and otherwise an empty text.
func kubernetesVersion(t *Target) string {
	if _, err := version.Parse(t.MachineSpec().Version); err == nil {
		return ""
	}
	return t.MachineSpec().Version
}

// versionField names the object and the field that set the version.
func versionField(t *Target, controlPlane *controlplanev1.RKE2ControlPlane) string {
	switch {
	case t.Pool != nil:
		return fmt.Sprintf("MachinePool %s: spec.template.spec.version", t.Pool.Name)
	case t.IsServer():
		return fmt.Sprintf("RKE2ControlPlane %s: spec.version", controlPlane.Name)
	default:
		return fmt.Sprintf("Machine %s: spec.version", t.Machine.Name)
	}
}

// serverConfig returns the settings of the servers. The settings of a server are those in the record of its Machine,
// because Drover compares the Machine with this record later. The control plane may have changed since.
func serverConfig(t *Target, controlPlane *controlplanev1.RKE2ControlPlane) (controlplanev1.RKE2ServerConfig, error) {
	text, ok := t.Owner().GetAnnotations()[controlplanev1.ServerConfigurationAnnotation]
	if !t.IsServer() || !ok {
		return desired.ServerConfig(controlPlane, controlPlane.Spec.ServerConfig), nil
	}
	var config controlplanev1.RKE2ServerConfig
	if err := json.Unmarshal([]byte(text), &config); err != nil {
		return config, WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"Machine %s: the annotation %s is not the JSON of a serverConfig; delete the Machine to have it made anew",
			t.Machine.Name, controlplanev1.ServerConfigurationAnnotation)
	}
	return desired.ServerConfig(controlPlane, config), nil
}

// clusterSettings returns the settings of the Cluster that apply to all servers.
func clusterSettings(t *Target, controlPlane *controlplanev1.RKE2ControlPlane, wanted desired.Registration) render.Cluster {
	settings := networkSettings(t.Cluster)
	settings.RegistrationHost = wanted.Address
	// All servers must have the same domain. Servers of adopted clusters do not use the domain of the Cluster.
	if desired.Adopted(controlPlane) {
		settings.Domain = ""
	}
	if t.IsServer() {
		settings.SnapshotPrefix = cmp.Or(desired.SnapshotPrefix(controlPlane), desired.SnapshotPrefix(t.Machine))
	}
	return settings
}

// networkSettings returns the fields of the Cluster as a new cluster uses them.
func networkSettings(cluster *clusterv1.Cluster) render.Cluster {
	network := cluster.Spec.ClusterNetwork
	return render.Cluster{
		EndpointHost:  cluster.Spec.ControlPlaneEndpoint.Host,
		PodCIDRs:      network.Pods.CIDRBlocks,
		ServiceCIDRs:  network.Services.CIDRBlocks,
		Domain:        network.ServiceDomain,
		APIServerPort: int(network.APIServerPort),
	}
}

// role returns the role of the machine. The status of the Cluster does not prove that no server exists: the status is
// empty for a while after a move to another management cluster, and another first server would start a second cluster
// with the same name.
func role(t *Target, controlPlane *controlplanev1.RKE2ControlPlane, servers []clusterv1.Machine) (render.Role, error) {
	running := scope.ClusterInitialized(t.Cluster) || scope.Initialized(controlPlane)
	switch {
	case t.IsServer() && running:
		return render.JoiningServer, nil
	case t.IsServer():
		return render.FirstServer, noOtherServer(t, servers)
	case scope.ClusterInitialized(t.Cluster):
		return render.Worker, nil
	default:
		return 0, WaitFor(bootstrapv1.WaitingForControlPlaneInitializedReason,
			"waiting for the first server of Cluster %s to come up (ControlPlaneInitialized)", t.Cluster.Name)
	}
}

// noOtherServer returns a *Wait while another control-plane Machine has bootstrap data. A Machine that is being deleted
// also counts, because its server may still run.
func noOtherServer(t *Target, servers []clusterv1.Machine) error {
	for i := range servers {
		if ptr.Deref(servers[i].Spec.Bootstrap.DataSecretName, "") != "" {
			return WaitFor(bootstrapv1.WaitingForControlPlaneInitializedReason,
				"waiting for Cluster %s to be initialized: Machine %s has its bootstrap data already and may be its first server",
				t.Cluster.Name, servers[i].Name)
		}
	}
	return nil
}

// certificates reads the CAs for the first server. In a legacy cluster, RKE2 creates the missing CAs.
func (r *Renderer) certificates(ctx context.Context, t *Target, controlPlane *controlplanev1.RKE2ControlPlane) (*render.CAs, error) {
	var cas render.CAs
	pairs := map[secrets.Purpose]*render.KeyPair{
		secrets.ServerCA: &cas.Server, secrets.ClientCA: &cas.Client,
		secrets.EtcdCA: &cas.EtcdServer, secrets.EtcdPeerCA: &cas.EtcdPeer,
	}
	for _, purpose := range secrets.Purposes(controlPlane.IsLegacy()) {
		found, err := r.ca(ctx, t, purpose)
		if err != nil {
			return nil, missing(err)
		}
		*pairs[purpose] = render.KeyPair{Cert: found.Cert, Key: found.Key}
	}
	return &cas, nil
}

// missing converts an error about a Secret of the cluster to a *Wait. These Secrets are watched.
func missing(err error) error {
	var content *secrets.ContentError
	if !errors.As(err, &content) {
		return err
	}
	w := WaitFor(bootstrapv1.DataSecretNotAvailableReason, "waiting for the cluster's Secrets: %v", content)
	if !content.NotFound {
		w.Message = content.Error()
	}
	w.Certificates = true
	return w
}
