package bootstrap

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// stored has the digests in the record of a pool.
type stored struct{ config, others, rendered string }

// storedBy has what the manager of each released build has stored for fixedPool. Never change these digests.
var storedBy = map[string]stored{
	"08b6d64": {
		config: "d8cdc6d31d977d06013b5e4f5e523e6e484036e6cf3ed115ac233c786803d424",
		others: "a56666cd44d5c5595e70a04fc5cca96f2471ba8f19f85305284f31d6ba0ddb4d",
	},
	"f8f0bc6": {
		config: "d8cdc6d31d977d06013b5e4f5e523e6e484036e6cf3ed115ac233c786803d424",
		others: "a56666cd44d5c5595e70a04fc5cca96f2471ba8f19f85305284f31d6ba0ddb4d",
	},
	"dd61ac46": {
		config: "ce2f351a105ea939bb1c5267425a7fc371ef425981e880c003715a35be690ae8",
		others: "613a9eff88afd23c7cee2b6f4dca7dca44b37ad865319b77e6d2c5823aa23a20",
	},
	"7bd024d4": {
		config: "ce2f351a105ea939bb1c5267425a7fc371ef425981e880c003715a35be690ae8",
		others: "7d2d4fe9e1212cc8f9d6dc956ae1b945155c4e5a8a5e6a305159b36771d74836",
	},
	"40c0df65": {
		config: "ce2f351a105ea939bb1c5267425a7fc371ef425981e880c003715a35be690ae8",
		others: "43d912ba2ce2464160158c1c50c1c298f24371f962d04b672aac5d01277afeca",
	},
}

// withAnotherScript is a record of the present format, from a release with another bootstrap script. Never change
// its digests either.
var withAnotherScript = stored{
	config:   storedBy["40c0df65"].config,
	others:   "562706bca5459b72612e31c4e652396c2c7b9e9c9609a5e7321dc59f7622d054",
	rendered: "other",
}

const earlierData = "#cloud-config\n# of an earlier release\n"

const fixedConfig = `
files:
  - {path: /etc/motd, content: "<a & b>\u2028ü"}
  - {path: /etc/site, contentFrom: {secret: {name: site, key: file}}}
preRKE2Commands: [echo before]
agentConfig:
  nodeLabels: [site=a]
  proxy: {httpProxy: "http://proxy.example.org:3128", noProxy: ["[fd00::1]"]}
  kubelet: {extraArgs: [max-pods=200]}
  additionalUserData: {data: {packages: "[curl]"}}
privateRegistriesConfig:
  mirrors: {docker.io: {endpoint: ["https://mirror.example.org"]}}
  configs: {mirror.example.org: {authSecret: {name: site}}}
`

// fixedPool is a world with a pool whose inputs are the same in each run.
func fixedPool(t *testing.T) *world {
	t.Helper()
	w := running(t)
	token := &corev1.Secret{}
	w.get("demo-token", token)
	// In the full format, a token does not depend on the CA.
	w.patch(token, func() { token.Data["value"] = []byte("K10" + strings.Repeat("0", 64) + "::server:password") })
	w.Expect(api.Create(w.ctx, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "site"},
		StringData: map[string]string{"file": "content", "username": "user", "password": "first-password"},
	})).To(Succeed())
	w.pool(func(p *clusterv1.MachinePool) { p.Spec.Template.Spec.InfrastructureRef.Kind = "AWSMachinePool" },
		func(c *bootstrapv1.RKE2Config) {
			w.Expect(yaml.UnmarshalStrict([]byte(fixedConfig), &c.Spec)).To(Succeed())
		})
	w.hasData("pool")
	return w
}

// upgrade leaves the Secret as an earlier release has written it, makes a change while no manager acts, and waits until
// this manager has replaced the record.
func (w *world) upgrade(from stored, meanwhile func()) {
	w.Helper()
	record := `{"version":"v1.36.3+rke2r1","joinAddress":"10.0.0.1","config":"` + from.config + `","others":"` + from.others + `"`
	if from.rendered != "" {
		record += `,"rendered":"` + from.rendered + `"`
	}
	w.pause()
	secret := w.data()
	w.patch(secret, func() {
		secret.Data["value"] = []byte(earlierData)
		secret.Annotations[bootstrapv1.MadeFromAnnotation] = record + "}"
	})
	meanwhile()
	w.recordsAgain(w.resume)
}

// recordsAgain waits until a change has reached the record of the pool.
func (w *world) recordsAgain(change func()) {
	w.Helper()
	before := w.data().Annotations[bootstrapv1.MadeFromAnnotation]
	change()
	w.eventually(func(g Gomega) { g.Expect(w.data().Annotations[bootstrapv1.MadeFromAnnotation]).NotTo(Equal(before)) })
}

func (w *world) changeRegistryPassword() {
	w.Helper()
	site := &corev1.Secret{}
	w.get("site", site)
	w.patch(site, func() { site.Data["password"] = []byte("second-password") })
}

// New data make infrastructure providers replace all machines of a pool.
func TestUpgradeOfDroverKeepsTheDataOfAPool(t *testing.T) {
	keeps := func(from stored) func(*testing.T) {
		return func(t *testing.T) {
			w := fixedPool(t)
			w.upgrade(from, func() {})
			w.Expect(string(w.data().Data["value"])).To(Equal(earlierData), "after the upgrade")
			w.reconciledWithoutWrite()

			w.recordsAgain(func() {
				w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.ServerConfig.TLSSan = []string{"example.org"} })
			})
			w.Expect(string(w.data().Data["value"])).To(Equal(earlierData), "after a change that only servers have")

			w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.ServerConfig.CloudProviderName = "external" })
			w.renewed("cloud-provider-name: external")
		}
	}
	for build, from := range storedBy {
		t.Run(build, keeps(from))
	}
	// This case fails if a field without omitzero is added to render.Input or to the settings of servers.
	t.Run("1.0.0 with another script", keeps(withAnotherScript))
}

func TestChangeOfAPoolDuringAnUpgradeOfDrover(t *testing.T) {
	t.Run("a changed config arrives", func(t *testing.T) {
		w := fixedPool(t)
		w.upgrade(storedBy["7bd024d4"], func() {
			w.updateConfig(func(c *bootstrapv1.RKE2Config) { c.Spec.PostRKE2Commands = []string{"echo meanwhile"} })
		})
		w.renewed("echo meanwhile")
	})
	t.Run("a changed reference arrives", func(t *testing.T) {
		w := fixedPool(t)
		w.upgrade(withAnotherScript, w.changeRegistryPassword)
		w.renewed("second-password")
	})
	t.Run("after a build before 1.0.0, Drover can't tell and says so", func(t *testing.T) {
		w := fixedPool(t)
		w.upgrade(storedBy["40c0df65"], w.changeRegistryPassword)
		w.Expect(string(w.data().Data["value"])).To(Equal(earlierData))
		w.tells("BootstrapDataKept", "Kept the bootstrap data of MachinePool pool. If a referenced object, the control plane or an "+
			"air-gapped pool's version has changed since the previous build of Drover ran, delete Secret pool to renew the data")
	})
}
