package controlplane

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/findingtest"
)

func TestChangeOfAgreement(t *testing.T) {
	encrypted := func(provider controlplanev1.SecretsEncryptionProvider, key *corev1.ObjectReference) func(*controlPlane) {
		return func(cp *controlPlane) {
			cp.Spec.ServerConfig.SecretsEncryption = &controlplanev1.SecretsEncryption{Provider: provider, EncryptionKeySecret: key}
		}
	}
	disabled := func(parts ...controlplanev1.DisabledKubernetesComponent) func(*controlPlane) {
		return func(cp *controlPlane) { cp.Spec.ServerConfig.DisableComponents.KubernetesComponents = parts }
	}
	cni := func(name controlplanev1.CNI) func(*controlPlane) {
		return func(cp *controlPlane) { cp.Spec.ServerConfig.CNI = name }
	}
	datastore := func(name string) func(*controlPlane) {
		return func(cp *controlPlane) {
			cp.Spec.ServerConfig.ExternalDatastoreSecret = &corev1.ObjectReference{Name: name}
		}
	}
	extra := func(key, value string) func(*controlPlane) {
		return func(cp *controlPlane) {
			cp.Spec.AgentConfig.ExtraConfig = map[string]apiextensionsv1.JSON{key: {Raw: []byte(value)}}
		}
	}
	inDropIn := func(cp *controlPlane) {
		cp.Spec.Files = []bootstrapv1.File{{Path: "/etc/rancher/rke2/config.yaml.d/a.yaml", Content: "enable-servicelb: true"}}
	}
	// The embedded registry needs a mirror, and a cluster without kube-proxy another network plugin.
	complete := func(cp *controlPlane) {
		cp.Spec.ServerConfig.CNI = "cilium"
		cp.Spec.PrivateRegistriesConfig.Mirrors = map[string]bootstrapv1.Mirror{"*": {Endpoint: []string{"m.example.org"}}}
	}
	inCommand := func(cp *controlPlane) {
		cp.Spec.PreRKE2Commands = []string{"echo 'enable-servicelb: true' >>/etc/rancher/rke2/config.yaml"}
	}
	const extraPath = "spec.agentConfig.extraConfig"
	asItWas := func(*controlPlane) {}
	const path = "spec.serverConfig."
	for name, c := range map[string]struct {
		was, now func(*controlPlane)
		want     want
	}{
		"cluster domain": {was: asItWas, now: func(cp *controlPlane) { cp.Spec.ServerConfig.ClusterDomain = "a.example" }, want: want{Errors: []string{
			path + `clusterDomain: Invalid value: "a.example": cluster-domain must be equal on all servers of a cluster, so a rollout can't change the value: restore "", or create a new cluster`}}},
		"cluster DNS":      {was: asItWas, now: func(cp *controlPlane) { cp.Spec.ServerConfig.ClusterDNS = "10.0.0.10" }, want: want{Errors: []string{path + `clusterDNS: Invalid value: "10.0.0.10": cluster-dns must be equal on all servers of a cluster`}}},
		"metrics":          {was: asItWas, now: func(cp *controlPlane) { cp.Spec.ServerConfig.SupervisorMetrics = true }, want: want{Errors: []string{path + `supervisorMetrics: Invalid value: "true"`}}},
		"registry":         {was: asItWas, now: func(cp *controlPlane) { cp.Spec.ServerConfig.EmbeddedRegistry = true }, want: want{Errors: []string{path + `embeddedRegistry: Invalid value: "true"`}}},
		"kube-proxy":       {was: asItWas, now: disabled(controlplanev1.DisableKubeProxy), want: want{Errors: []string{path + `disableComponents.kubernetesComponents: Invalid value: "true": disable-kube-proxy must be equal on all servers of a cluster`}}},
		"cloud controller": {was: disabled(controlplanev1.DisableCloudController), now: asItWas, want: want{Errors: []string{path + `disableComponents.kubernetesComponents: Invalid value: "false": disable-cloud-controller must be equal on all servers of a cluster`}}},
		"scheduler":        {was: asItWas, now: disabled(controlplanev1.DisableScheduler)},
		"order":            {was: disabled(controlplanev1.DisableKubeProxy, controlplanev1.DisableScheduler), now: disabled(controlplanev1.DisableScheduler, controlplanev1.DisableKubeProxy)},
		"encryption":       {was: asItWas, now: encrypted("secretbox", nil), want: want{Errors: []string{path + `secretsEncryption.provider: Invalid value: "secretbox": secrets-encryption-provider must be equal on all servers of a cluster`}}},
		"the default one":  {was: asItWas, now: encrypted("aescbc", nil)},
		"none given":       {was: encrypted("", nil), now: asItWas},
		"key": {was: encrypted("", &corev1.ObjectReference{Name: "a"}), now: encrypted("", &corev1.ObjectReference{Name: "b"}), want: want{Errors: []string{
			path + `secretsEncryption.encryptionKeySecret: Invalid value: "own/b": the encryption key of Secrets must be equal on all servers of a cluster, so a rollout can't change the value: restore "own/a"`}}},
		"key, same Secret":  {was: encrypted("", &corev1.ObjectReference{Name: "a"}), now: encrypted("", &corev1.ObjectReference{Name: "a", Namespace: "own", Kind: "Secret"})},
		"datastore":         {was: asItWas, now: externalDatastore, want: want{Errors: []string{path + `externalDatastoreSecret: Invalid value: "an external datastore": the datastore must be equal on all servers of a cluster, so a rollout can't change the value: restore "embedded etcd"`}}},
		"another datastore": {was: datastore("a"), now: datastore("b"), want: want{Warnings: []string{path + "externalDatastoreSecret: new servers use the datastore in Secret own/b, which must be the same datastore as before"}}},
		"network plugin":    {was: cni("canal"), now: cni("cilium"), want: want{Warnings: []string{path + `cni: RKE2 installs "cilium" in addition to the running network plugin "canal" and does not migrate pods`}}},
		"egress":            {was: asItWas, now: extra("egress-selector-mode", `"pod"`), want: want{Errors: []string{extraPath + `[egress-selector-mode][0]: Invalid value: "pod": egress-selector-mode must be equal on all servers of a cluster, so a rollout can't change the value: restore "agent"`}}},
		"default egress":    {was: asItWas, now: extra("egress-selector-mode", `"agent"`)},
		"servicelb removed": {was: extra("enable-servicelb", "true"), now: asItWas, want: want{Errors: []string{extraPath + `[enable-servicelb][0]: Invalid value: "false"`}}},
		"servicelb as text": {was: extra("enable-servicelb", "true"), now: extra("enable-servicelb", `"True"`)},
		"servicelb null":    {was: extra("enable-servicelb", "false"), now: extra("enable-servicelb", "null")},
		"from a drop-in":    {was: inDropIn, now: extra("enable-servicelb", "true")},
		"from a command":    {was: inCommand, now: extra("enable-servicelb", "true"), want: want{Warnings: []string{extraPath + "[enable-servicelb][0]: must be equal on all servers"}}},
		"another extra key": {was: asItWas, now: extra("debug", "true")},
		"anything else":     {was: asItWas, now: func(cp *controlPlane) { cp.Spec.ServerConfig.TLSSan = []string{"a"} }},
	} {
		t.Run(name, func(t *testing.T) {
			stored, object := valid(complete, c.was), valid(complete, c.now)
			findingtest.Check(t, Validate(stored, object, nil), want{})
			running("v1.35.3+rke2r1")(stored)
			findingtest.Check(t, Validate(stored, object, nil), c.want)
			stored = valid(complete, c.was, func(cp *controlPlane) {
				cp.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true"}
			})
			findingtest.Check(t, Validate(stored, object, nil), c.want)
		})
	}
}
