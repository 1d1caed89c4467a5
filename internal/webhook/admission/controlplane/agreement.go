package controlplane

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/render"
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

// agreedKeys are the keys that RKE2 compares, with their defaults (k3s-io/k3s: pkg/daemons/config, CriticalControlArgs).
// An empty default depends on the Cluster.
var agreedKeys = []struct{ key, rke2Default string }{
	{"cluster-cidr", ""}, {"service-cidr", ""}, {"cluster-dns", ""}, {"cluster-domain", ""},
	{"disable-kube-proxy", "false"}, {"disable-cloud-controller", "false"}, {"embedded-registry", "false"},
	{"supervisor-metrics", "false"}, {"secrets-encryption-provider", "aescbc"}, {"egress-selector-mode", "agent"},
	{"enable-servicelb", "false"},
}

// agreements returns the settings that are no key of config.yaml.
func agreements(cp *controlplanev1.RKE2ControlPlane) []agreement {
	s, path := &cp.Spec.ServerConfig, specPath.Child("serverConfig")
	var key string
	if s.SecretsEncryption != nil {
		key = target(s.SecretsEncryption.EncryptionKeySecret, cp.Namespace)
	}
	return []agreement{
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

// target returns namespace and name of a referenced object.
func target(ref *corev1.ObjectReference, namespace string) string {
	if ref == nil {
		return ""
	}
	return cmp.Or(ref.Namespace, namespace) + "/" + ref.Name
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
	changeOfAgreedKeys(l, stored, object)
	external := specPath.Child("serverConfig", "externalDatastoreSecret")
	now, was := object.Spec.ServerConfig.ExternalDatastoreSecret, stored.Spec.ServerConfig.ExternalDatastoreSecret
	if now != nil && was != nil && target(now, object.Namespace) != target(was, stored.Namespace) {
		l.Warn(external, "new servers use the datastore in Secret %s, which must be the same datastore as before", target(now, object.Namespace))
	}
}

// changeOfAgreedKeys compares what RKE2 reads, so a value may move between a field, extraConfig and a file. Both specs
// count with the release that runs: what a later release changes is in the table of releases.
func changeOfAgreedKeys(l *finding.List, stored, object *controlplanev1.RKE2ControlPlane) {
	before := render.Node(runningServer(stored))
	after := render.Node(render.ServerOf(&object.Spec)).With(before.Version)
	locationOf := func(key string) *field.Path {
		return specPath.Child(cmp.Or(after.Config.Value(key).Field, before.Config.Value(key).Field, before.Config.Value("cloud-provider-name").Field))
	}
	for _, c := range agreedKeys {
		was, now := agreedValue(&before, c.key), agreedValue(&after, c.key)
		change := agreement{locationOf(c.key), c.key, cmp.Or(now, c.rke2Default)}
		wasElsewhere := was == "" && bootstrap.MaySet(&stored.Spec.RKE2ConfigSpec, before.Config, c.key)
		isElsewhere := now == "" && bootstrap.MaySet(&object.Spec.RKE2ConfigSpec, after.Config, c.key)
		// The Cluster has fields for these keys, which admission does not see.
		hasFieldInCluster := strings.HasSuffix(c.key, "-cidr") || c.key == "cluster-domain"
		isInFile := before.Config.Value(c.key).File+after.Config.Value(c.key).File != ""
		isUnsetOnOneSide := was == "" || now == ""
		mayBeOfCluster := hasFieldInCluster && isInFile && isUnsetOnOneSide
		switch {
		case change.value == cmp.Or(was, c.rke2Default):
		case wasElsewhere || isElsewhere || mayBeOfCluster:
			l.Warn(change.path, "must be equal on all servers of a cluster: keep the value that the servers run with, or new servers can't join")
		default:
			l.Refuse(change.changedFrom(cmp.Or(was, c.rke2Default)))
		}
	}
	if now, was := networkPlugin(after.Config), networkPlugin(before.Config); now != was {
		l.Warn(locationOf("cni"), "RKE2 installs %q in addition to the running network plugin %q and does not migrate pods: "+
			"restore the previous value unless you migrate manually", now, was)
	}
}

// agreedValue returns the value of a key as text, empty if the key is not set.
func agreedValue(n *release.Node, key string) string {
	if value, decides := n.Decides(key); decides {
		return value
	}
	text := strings.Join(effective.Texts(n.Config.Items(key)), ",")
	if flag, err := strconv.ParseBool(text); err == nil {
		return strconv.FormatBool(flag)
	}
	return text
}

// networkPlugin returns the last plugin, which follows Multus.
func networkPlugin(config effective.Config) string {
	if plugins := config.List("cni"); len(plugins) > 0 {
		return plugins[len(plugins)-1].Text
	}
	return "canal"
}
