package controlplane

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// agreement is a setting that must be equal on all servers. RKE2 rejects a
// server with another value ("critical configuration value mismatch").
type agreement struct {
	path *field.Path
	// key is the key in RKE2's configuration.
	key string
	// value is the effective value as text.
	value string
}

func (a agreement) changedFrom(was string) *field.Error {
	return field.Invalid(a.path, a.value, fmt.Sprintf("%s must be equal on all servers of a cluster, so a rollout can't change the value: "+
		"restore %q, or create a new cluster", a.key, was))
}

// agreements returns these settings. Settings from the Cluster (cluster-cidr,
// service-cidr), and agent-token, can't be changed here.
func agreements(cp *controlplanev1.RKE2ControlPlane) []agreement {
	s, path := &cp.Spec.ServerConfig, specPath.Child("serverConfig")
	disabled := func(c controlplanev1.DisabledKubernetesComponent) string {
		if slices.Contains(s.DisableComponents.KubernetesComponents, c) {
			return string(c) + " listed"
		}
		return string(c) + " not listed"
	}
	components := path.Child("disableComponents", "kubernetesComponents")
	provider, key := encryption(cp)
	return []agreement{
		{path.Child("clusterDNS"), "cluster-dns", s.ClusterDNS},
		{path.Child("clusterDomain"), "cluster-domain", s.ClusterDomain},
		{components, "disable-kube-proxy", disabled(controlplanev1.DisableKubeProxy)},
		{components, "disable-cloud-controller", disabled(controlplanev1.DisableCloudController)},
		{path.Child("embeddedRegistry"), "embedded-registry", fmt.Sprint(s.EmbeddedRegistry)},
		{path.Child("supervisorMetrics"), "supervisor-metrics", fmt.Sprint(s.SupervisorMetrics)},
		{path.Child("secretsEncryption", "provider"), "secrets-encryption-provider", provider},
		{path.Child("secretsEncryption", "encryptionKeySecret"), "the encryption key of Secrets", key},
		{path.Child("externalDatastoreSecret"), "the datastore", datastore(s)},
	}
}

func datastore(s *controlplanev1.RKE2ServerConfig) string {
	if s.ExternalDatastoreSecret == nil {
		return "embedded etcd"
	}
	return "an external datastore"
}

// encryption returns the encryption provider for Secrets, and the Secret with
// the key.
func encryption(cp *controlplanev1.RKE2ControlPlane) (provider, key string) {
	const rke2Default = "aescbc"
	encryption := cp.Spec.ServerConfig.SecretsEncryption
	if encryption == nil {
		return rke2Default, ""
	}
	provider = string(encryption.Provider)
	if provider == "" {
		provider = rke2Default
	}
	return provider, target(encryption.EncryptionKeySecret, cp.Namespace)
}

// target returns namespace and name of a referenced object.
func target(ref *corev1.ObjectReference, namespace string) string {
	if ref == nil {
		return ""
	}
	if ref.Namespace != "" {
		namespace = ref.Namespace
	}
	return namespace + "/" + ref.Name
}

// changeOfAgreement rejects changes that a rollout can't apply. Before the first
// server has started, all changes are possible.
func changeOfAgreement(l *finding.List, stored, object *controlplanev1.RKE2ControlPlane) {
	if !initialized(stored) {
		return
	}
	before := agreements(stored)
	for i, now := range agreements(object) {
		was := before[i].value
		if now.value == was {
			continue
		}
		l.Refuse(now.changedFrom(was))
	}
	changeOfExtraAgreement(l, stored, object)
	const cni = "cni"
	if now, was := object.Spec.ServerConfig.CNI, stored.Spec.ServerConfig.CNI; now != was {
		l.Warn(specPath.Child("serverConfig", cni), "RKE2 installs %q in addition to the running network plugin %q and does not migrate pods: "+
			"restore the previous value unless you migrate manually", now, was)
	}
	external := specPath.Child("serverConfig", "externalDatastoreSecret")
	now, was := object.Spec.ServerConfig.ExternalDatastoreSecret, stored.Spec.ServerConfig.ExternalDatastoreSecret
	if now != nil && was != nil && target(now, object.Namespace) != target(was, stored.Namespace) {
		l.Warn(external, "new servers use the datastore in Secret %s, which must be the same datastore as before", target(now, object.Namespace))
	}
}

// changeOfExtraAgreement rejects changes of the keys of extraConfig that must be equal on all servers. A key that moves
// from or to a file in config.yaml.d may keep its value, so this change gets a warning. RKE2 compares
// enable-servicelb as DisableServiceLB (k3s-io/k3s: pkg/daemons/config, CriticalControlArgs).
func changeOfExtraAgreement(l *finding.List, stored, object *controlplanev1.RKE2ControlPlane) {
	for _, c := range []struct{ key, rke2Default string }{{"egress-selector-mode", "agent"}, {"enable-servicelb", "false"}} {
		was, now := extraValue(stored, c.key), extraValue(object, c.key)
		change := agreement{specPath.Child("agentConfig", "extraConfig").Key(c.key), c.key, cmp.Or(now, c.rke2Default)}
		switch {
		case change.value == cmp.Or(was, c.rke2Default):
		case was == "" && mentions(stored, c.key) || now == "" && mentions(object, c.key):
			l.Warn(change.path, "must be equal on all servers of a cluster: use the same value as in files or commands, or new servers can't join")
		default:
			l.Refuse(change.changedFrom(cmp.Or(was, c.rke2Default)))
		}
	}
}

// extraValue returns the value of a key of extraConfig as text, empty if the key is not set or is no single value.
func extraValue(cp *controlplanev1.RKE2ControlPlane, key string) string {
	raw := cp.Spec.AgentConfig.ExtraConfig[key].Raw
	var text string
	if json.Unmarshal(raw, &text) != nil {
		text = string(raw)
	}
	text = strings.TrimSpace(strings.TrimPrefix(text, "\ufeff"))
	if flag, err := strconv.ParseBool(text); err == nil {
		return strconv.FormatBool(flag)
	}
	if strings.HasPrefix(text, "[") || strings.HasPrefix(text, "{") {
		return ""
	}
	return text
}

// mentions reports whether files, commands or user data may set a key.
func mentions(cp *controlplanev1.RKE2ControlPlane, key string) bool {
	texts := slices.Concat(cp.Spec.PreRKE2Commands, []string{cp.Spec.AgentConfig.AdditionalUserData.Config})
	for i := range cp.Spec.Files {
		texts = append(texts, cp.Spec.Files[i].Content)
	}
	return bootstrap.HasUnreadableDropIn(&cp.Spec.RKE2ConfigSpec) || strings.Contains(strings.Join(texts, "\n"), key)
}
