package act

import (
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestOnlyTheStartOfAClusterMakesAPrefix(t *testing.T) {
	const own, copied = "own", "id-012345678-"
	for name, c := range map[string]struct {
		purpose       model.Purpose
		initialized   bool
		before, after string
	}{
		"new cluster":                {model.First, false, "", own},
		"second attempt":             {model.First, false, own, own},
		"new cluster from a copy":    {model.First, false, copied, own},
		"restore into a new cluster": {model.Restored, false, "", own},
		"restore into a copy":        {model.Restored, true, copied, own},
		"restore":                    {model.Restored, true, own, own},
		"restore without a prefix":   {model.Restored, true, "", ""},
		"rollout after a move":       {model.Surge, true, copied, copied},
		"rollout without a prefix":   {model.Surge, true, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			g, w := NewWithT(t), clustertest.New(t, 0)
			cp := w.Scope().ControlPlane
			prefixes := map[string]string{own: desired.NewSnapshotPrefix(cp), copied: copied}
			cp.Annotations = map[string]string{controlplanev1.FirstServerByAnnotation: controlplanev1.FirstServerByDrover}
			if c.before != "" {
				cp.Annotations[desired.SnapshotPrefixAnnotation] = prefixes[c.before]
			}
			if c.initialized {
				cp.Annotations[controlplanev1.InitializedAnnotation] = "true"
			}
			g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
			written := false
			w.Calls = func(string, client.Object) error {
				written = true
				return nil
			}
			g.Expect(New(Options{Client: w.Management}).recordOrigin(t.Context(), w.Scope(), c.purpose)).To(Succeed())
			g.Expect(desired.SnapshotPrefix(w.Scope().ControlPlane)).To(Equal(prefixes[c.after]))
			g.Expect(written).To(Equal(c.before != c.after))
		})
	}
}
