package rotation

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/drover-project/drover/internal/model"
)

func TestEachServerNeedsTheRelease(t *testing.T) {
	const current = "v1.32.9+rke2r1"
	for name, c := range map[string]struct {
		what                   model.RotationSubject
		spec, machine, kubelet string
		refusal                string
	}{
		"a held rollout":               {model.EncryptionKeys, current, "v1.31.5+rke2r1", "", "RKE2 v1.31.5+rke2r1 does not report which encryption keys the datastore has, and Machine b runs"},
		"the oldest has the feature":   {model.EncryptionKeys, current, "v1.32.3+rke2r1", "", "v1.32.3+rke2r1"},
		"the host runs an older one":   {model.EncryptionKeys, current, current, "v1.32.2+rke2r1", "v1.32.2+rke2r1"},
		"another tool has upgraded it": {model.EncryptionKeys, current, "v1.32.2+rke2r1", current, ""},
		"a replacement would lack it":  {model.EncryptionKeys, "v1.32.2+rke2r1", current, "", "raise spec.version"},
		"the token":                    {model.Token, current, "v1.28.2+rke2r1", "", "RKE2 v1.28.2+rke2r1 can't rotate the token, and Machine b runs"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newCallWorld(t, 2, aescbc)
			b := w.scope.Machines["b"]
			w.scope.ControlPlane.Spec.Version, w.scope.Machines["a"].Spec.Version = c.spec, "v1.31.8+rke2r1"
			b.Spec.Version, b.Status.NodeInfo = c.machine, &corev1.NodeSystemInfo{KubeletVersion: c.kubelet}
			p := w.check(c.what)
			w.Expect(p.Refusal).To(ContainSubstring(c.refusal))
			w.Expect(p.Possible.Value).To(Equal(c.refusal == ""), p.Refusal)

			w.scope.ControlPlane.Spec.Version, b.Spec.Version, b.Status.NodeInfo.KubeletVersion = current, current, current
			w.begin(c.what)
		})
	}
}

// A rotation may have begun on such a release.
func TestStatusWithoutCiphers(t *testing.T) {
	for _, fault := range []string{"key file", "save"} {
		w := newCallWorld(t, 2, aescbc)
		w.servers["a"].bareNames = true
		w.begin(model.EncryptionKeys)
		w.faults[fault] = 1
		w.finishRounds(3)
		w.expectOnlyKey("key-1")
	}
}
