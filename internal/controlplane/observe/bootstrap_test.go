package observe_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

// secret stands in every Secret of these tests, and in every part of a spec that may hold one.
const secret = "hunter2"

// threeServers returns a healthy control plane whose spec was changed after its servers were created.
func threeServers(t *testing.T, change func(*controlplanev1.RKE2ControlPlane)) *clustertest.World {
	t.Helper()
	w := clustertest.New(t, 0)
	for i := range 3 {
		w.AddServer(i)
	}
	w.Create(w.Management, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "mine"}, Data: map[string][]byte{"other": []byte(secret)},
	})
	cp := &controlplanev1.RKE2ControlPlane{}
	if err := w.Management.Get(t.Context(), client.ObjectKeyFromObject(w.ControlPlane), cp); err != nil {
		t.Fatal(err)
	}
	change(cp)
	if err := w.Management.Update(t.Context(), cp); err != nil {
		t.Fatal(err)
	}
	return w
}

func fileFrom(secret, configMap *bootstrapv1.FileSourceRef) func(*controlplanev1.RKE2ControlPlane) {
	return func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.Files = []bootstrapv1.File{{Path: "/etc/a", ContentFrom: &bootstrapv1.FileSource{Secret: secret, ConfigMap: configMap}}}
	}
}

// Each of these specs was admitted once, and no server can be created from it.
func TestBootstrapDataThatCannotBeRendered(t *testing.T) {
	registry := func(ref string) func(*controlplanev1.RKE2ControlPlane) {
		return func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.PrivateRegistriesConfig.Configs = map[string]bootstrapv1.RegistryConfig{
				"registry.example": {AuthSecret: corev1.ObjectReference{Name: ref}},
			}
		}
	}
	for name, tt := range map[string]struct {
		change func(*controlplanev1.RKE2ControlPlane)
		want   string
	}{
		"Butane": {func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.AgentConfig.Format = bootstrapv1.Ignition
			cp.Spec.AgentConfig.AdditionalUserData.Config = "variant: fcos\nversion: 1.4.0\nstorage: " + secret
		}, "agentConfig.additionalUserData.config"},
		"additional cloud-config": {func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.AgentConfig.AdditionalUserData.Config = "users:\n- name: a\n  passwd: " + secret + "\n - b"
		}, "agentConfig.additionalUserData.config"},
		"Secret":               {fileFrom(&bootstrapv1.FileSourceRef{Name: "gone", Key: "k"}, nil), "files[0].contentFrom (/etc/a): Secret demo/gone does not exist"},
		"key of a Secret":      {fileFrom(&bootstrapv1.FileSourceRef{Name: "mine", Key: "k"}, nil), `files[0].contentFrom (/etc/a): the key "k" of mine is missing`},
		"ConfigMap":            {fileFrom(nil, &bootstrapv1.FileSourceRef{Name: "gone", Key: "k"}), "files[0].contentFrom (/etc/a): ConfigMap demo/gone does not exist"},
		"other namespace":      {fileFrom(&bootstrapv1.FileSourceRef{Namespace: "theirs", Name: "mine", Key: "k"}, nil), "Secret theirs/mine (key k) is in another namespace, which is not allowed"},
		"registry Secret":      {registry("gone"), "privateRegistriesConfig.configs[registry.example].authSecret: Secret demo/gone does not exist"},
		"registry credentials": {registry("mine"), "Secret mine needs the keys username and password, or identity-token"},
		"manifests": {func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.ManifestsConfigMapReference.Name = "gone" },
			"manifestsConfigMapReference: ConfigMap demo/gone does not exist"},
		"permissions": {func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.Files = []bootstrapv1.File{{Path: "/etc/a", Content: secret, Permissions: "u=rw"}}
		}, `"u=rw"`},
		"gzip with Ignition": {func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.AgentConfig.Format = bootstrapv1.Ignition
			cp.Spec.Files = []bootstrapv1.File{{Path: "/etc/a", Content: secret, Encoding: bootstrapv1.Gzip}}
		}, "files[0]: (/etc/a) the content is not gzip"},
		"CIS profile": {func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.AgentConfig.CISProfile = "cis-1.6" }, `agentConfig.cisProfile: RKE2 1.25 and later do not support the profiles cis-1.5 and cis-1.6`},
		"size": {func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.Files = []bootstrapv1.File{{Path: "/etc/a", Content: strings.Repeat(secret, 200_000)}}
		}, "the largest parts are /etc/a (1400001)"},
		"limit of the infrastructure": {func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.MachineTemplate.ObjectMeta.Annotations = map[string]string{bootstrapv1.DataLimitAnnotation: "1000"}
		}, "but the maximum is 1000 because the annotation"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := threeServers(t, func(cp *controlplanev1.RKE2ControlPlane) {
				cp.Spec.Version = "v1.36.4+rke2r1"
				tt.change(cp)
			})
			fact := look(t, w, observer(w, &network{})).Cluster.BootstrapData
			g.Expect(fact.Known && !fact.Value).To(BeTrue(), "%+v", fact)
			g.Expect(fact.Reason).To(ContainSubstring(tt.want))
			g.Expect(fact.Reason).NotTo(ContainSubstring(secret))
		})
	}
}

func TestBootstrapDataOfTheNextServer(t *testing.T) {
	upgrade := func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = "v1.36.4+rke2r1" }
	for name, tt := range map[string]struct {
		change func(*controlplanev1.RKE2ControlPlane)
		want   model.Fact[bool]
	}{
		"nothing to do": {func(*controlplanev1.RKE2ControlPlane) {}, model.Fact[bool]{Reason: "not rendered: no server is to be created or replaced"}},
		"an upgrade":    {upgrade, model.Fact[bool]{Known: true, Value: true}},
		"the first encryption key is gone": {func(cp *controlplanev1.RKE2ControlPlane) {
			upgrade(cp)
			cp.Spec.ServerConfig.SecretsEncryption = &controlplanev1.SecretsEncryption{EncryptionKeySecret: &corev1.ObjectReference{Name: "gone"}}
		}, model.Fact[bool]{Known: true, Value: true}},
		"an upgrade that is held": {func(cp *controlplanev1.RKE2ControlPlane) {
			upgrade(cp)
			cp.Annotations = map[string]string{controlplanev1.HoldRolloutAnnotation: "freeze"}
		}, model.Fact[bool]{Reason: "not rendered: no server is to be created or replaced"}},
		"a server is missing": {func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Replicas = ptr.To[int32](5) }, model.Fact[bool]{Known: true, Value: true}},
	} {
		t.Run(name, func(t *testing.T) {
			w := threeServers(t, tt.change)
			fact := look(t, w, observer(w, &network{})).Cluster.BootstrapData
			fact.At = tt.want.At
			NewWithT(t).Expect(fact).To(Equal(tt.want))
		})
	}
}

// A rollout observes often. A Secret that was deleted in the meantime is noticed later.
func TestBootstrapDataIsRemembered(t *testing.T) {
	w := threeServers(t, func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.Version = "v1.36.4+rke2r1"
		fileFrom(&bootstrapv1.FileSourceRef{Name: "mine", Key: "other"}, nil)(cp)
	})
	now := time.Now()
	o := observe.New(observe.Options{
		Client: w.Management, Live: w.Management, Connector: w.Connector(), Dial: (&network{}).dial, Now: func() time.Time { return now },
	})
	for _, step := range []struct {
		after time.Duration
		want  bool
	}{{0, true}, {29 * time.Second, true}, {time.Second, false}, {time.Second, false}} {
		now = now.Add(step.after)
		if got := look(t, w, o).Cluster.BootstrapData; !got.Known || got.Value != step.want {
			t.Errorf("after %s more: %+v, want %v", step.after, got, step.want)
		}
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "mine"}}
		if err := client.IgnoreNotFound(w.Management.Delete(t.Context(), secret)); err != nil {
			t.Fatal(err)
		}
	}
}

// forbidden is a reader without the right to read ConfigMaps.
type forbidden struct{ client.Reader }

func (f forbidden) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	if _, ok := obj.(*corev1.ConfigMap); ok {
		return errors.New("forbidden")
	}
	return f.Reader.Get(ctx, key, obj, opts...)
}

func TestBootstrapDataThatCannotBeRead(t *testing.T) {
	g := NewWithT(t)
	w := threeServers(t, fileFrom(nil, &bootstrapv1.FileSourceRef{Name: "theirs", Key: "k"}))
	o := observe.New(observe.Options{
		Client: forbidden{w.Management}, Live: w.Management, Connector: w.Connector(), Dial: (&network{}).dial,
	})
	fact := look(t, w, o).Cluster.BootstrapData
	g.Expect(fact.Known).To(BeFalse())
	g.Expect(fact.Reason).To(Equal("files[0].contentFrom (/etc/a): get ConfigMap demo/theirs: forbidden"))
}

// The limit is that of the infrastructure machine, and the template names its kind.
func TestBootstrapDataAboveTheLimitOfTheInfrastructure(t *testing.T) {
	g := NewWithT(t)
	w := threeServers(t, func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = "v1.36.4+rke2r1" })
	o := observe.New(observe.Options{
		Client: w.Management, Live: w.Management, Connector: w.Connector(), Dial: (&network{}).dial,
		BootstrapData: bootstrapdata.Settings{Limits: bootstrapdata.Limits{"LabMachine": 1000}},
	})
	fact := look(t, w, o).Cluster.BootstrapData
	g.Expect(fact.Known && !fact.Value).To(BeTrue())
	g.Expect(fact.Reason).To(ContainSubstring("because the infrastructure is an LabMachine"))
}
