package move

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// backup contains the objects of a cluster as Velero saves and restores them (vmware-tanzu/velero: pkg/backup and
// pkg/restore).
type backup []*unstructured.Unstructured

// takeBackup leaves out the objects that are being deleted.
func takeBackup(ctx context.Context, c *harness.Cluster) (out backup) {
	kinds := append(slices.Clone(harness.GraphKinds), harness.RotationKind)
	for o := range maps.Values(harness.Must(harness.ObjectsOf(ctx, c.Run.Management, c.Spec.Name, kinds))) {
		if o.GetDeletionTimestamp() == nil {
			out = append(out, o)
		}
	}
	c.Run.Note("a backup of the management cluster has %d objects", len(out))
	return out
}

// restore stops the first management cluster, and creates the objects in a second one.
func (b backup) restore(ctx context.Context, c *harness.Cluster) {
	r := c.Run
	target := r.AddManagement(ctx)
	c.Unfollow()
	c.SetPaused(ctx, true)
	c.Source, r.Management = r.Management, target
	r.Note("restoring the backup in the second management cluster")
	for _, saved := range slices.SortedFunc(slices.Values(b), inRestoreOrder) {
		o := saved.DeepCopy()
		for _, field := range []string{"generateName", "uid", "resourceVersion", "generation", "creationTimestamp", "ownerReferences"} {
			unstructured.RemoveNestedField(o.Object, "metadata", field)
		}
		delete(o.Object, "status")
		labelAsRestored(o)
		harness.Create(ctx, target, o)
	}
}

func labelAsRestored(o *unstructured.Unstructured) {
	labels := map[string]string{"velero.io/backup-name": "nightly", "velero.io/restore-name": "nightly-1"}
	maps.Copy(labels, o.GetLabels())
	o.SetLabels(labels)
}

// inRestoreOrder puts Secrets and ConfigMaps first, Clusters last, and the other resources in alphabetical order.
func inRestoreOrder(a, b *unstructured.Unstructured) int {
	rank := map[string]int{"Secret": -2, "ConfigMap": -1, "Cluster": 1}
	resource := func(o *unstructured.Unstructured) string {
		plural, _ := meta.UnsafeGuessKindToResource(o.GroupVersionKind())
		return plural.GroupResource().String()
	}
	return cmp.Or(cmp.Compare(rank[a.GetKind()], rank[b.GetKind()]), strings.Compare(resource(a), resource(b)), strings.Compare(a.GetName(), b.GetName()))
}
