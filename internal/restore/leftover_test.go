package restore

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestFilesThatMayPredateTheCluster(t *testing.T) {
	const own, other = "id-0123456ab-", "id-ba6543210-"
	for name, c := range map[string]struct {
		prefix, file, machine string
		want                  bool
	}{
		"own prefix, servers replaced since": {own, own + "nightly", "gone", false},
		"another prefix":                     {own, other + "nightly", "gone", true},
		"name of a user, own Machine":        {own, "mine", "m0", false},
		"name of a user, another Machine":    {own, "mine", "gone", true},
		"name of a user, no Machine":         {own, "mine", "", true},
		"cluster without a prefix":           {"", "mine", "gone", false},
		"a prefix for a cluster without":     {"", other + "nightly", "gone", true},
	} {
		w := clustertest.New(t, 0)
		w.AddServer(0)
		s := w.Scope()
		s.ControlPlane.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true"}
		if c.prefix != "" {
			metav1.SetMetaDataAnnotation(&s.ControlPlane.ObjectMeta, desired.SnapshotPrefixAnnotation, c.prefix)
		}
		if got := mayPredateCluster(s, c.file, []file.Node{{Name: "n0", Server: true, Machine: c.machine}}); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
