package rolloutlimit

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// clusterCache is a cache of Clusters.
type clusterCache struct {
	client.Reader
	items []clusterv1.Cluster
}

func (c *clusterCache) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	list.(*clusterv1.ClusterList).Items = c.items
	return nil
}

func (c *clusterCache) add(name, controlPlane string, paused bool) {
	c.items = append(c.items, clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: clusterv1.ClusterSpec{
		Paused:          &paused,
		ControlPlaneRef: clusterv1.ContractVersionedObjectReference{APIGroup: scope.ControlPlaneKind.Group, Kind: scope.ControlPlaneKind.Kind, Name: controlPlane},
	}})
}

func setOwner(cp *plane, cluster string) {
	cp.OwnerReferences = []metav1.OwnerReference{{APIVersion: clusterv1.GroupVersion.String(), Kind: clusterv1.ClusterKind, Name: cluster}}
}

func TestAControlPlaneWithoutAClusterHoldsNoSlot(t *testing.T) {
	f := newFleet(t, 1)
	orphan := f.add("copy", "", Idle)
	orphan.Annotations[controlplanev1.RolloutPlaceAnnotation] = "true"
	f.NoteNoCluster(orphan)
	f.add("prod", "", Waiting)
	f.g.Expect(f.after(quiet)).To(Equal([]string{"prod"}))
}

func TestWhichObjectsHoldASlot(t *testing.T) {
	const always = -1
	for name, c := range map[string]struct {
		arrange  func(*plane, *clusterCache)
		holdsFor time.Duration
	}{
		"no owner":                    {func(*plane, *clusterCache) {}, 0},
		"the Cluster has another one": {func(cp *plane, _ *clusterCache) { setOwner(cp, "prod") }, 0},
		"the owner is gone":           {func(cp *plane, _ *clusterCache) { setOwner(cp, "gone") }, patience},
		"paused, without a Cluster":   {func(cp *plane, _ *clusterCache) { cp.Annotations[clusterv1.PausedAnnotation] = "" }, patience},
		"not yet owned":               {func(_ *plane, all *clusterCache) { all.add("own", "holder", false) }, patience},
		"a paused Cluster names it":   {func(_ *plane, all *clusterCache) { all.add("own", "holder", true) }, always},
		"a Cluster":                   {func(cp *plane, all *clusterCache) { setOwner(cp, "own"); all.add("own", "holder", false) }, always},
	} {
		for _, shard := range []string{"mine", "other"} {
			t.Run(name+", "+shard, func(t *testing.T) {
				f, all := newFleet(t, 1), &clusterCache{}
				var occupied map[client.ObjectKey]bool
				f.Clusters, f.WatchFilter, f.Occupied = all, "mine", func(now map[client.ObjectKey]bool) { occupied = now }
				holder, prod := f.add("holder", "", Idle), f.add("prod", "", Idle)
				holder.Labels, prod.Labels = map[string]string{clusterv1.WatchLabel: shard}, map[string]string{clusterv1.WatchLabel: "mine"}
				holder.Annotations[controlplanev1.RolloutPlaceAnnotation] = "true"
				c.arrange(holder, all)
				setOwner(prod, "prod")
				all.add("prod", "prod", false)
				f.Note(prod, Waiting)

				f.after(patience)
				f.g.Expect(f.SlotState(prod) == model.SlotOffered).To(Equal(c.holdsFor == 0))
				f.g.Expect(occupied[client.ObjectKeyFromObject(holder)]).To(Equal(c.holdsFor != 0), "the alert sees each slot that counts")
				if c.holdsFor != 0 {
					f.after(patience)
					f.g.Expect(f.SlotState(prod) == model.SlotOffered).To(Equal(c.holdsFor != always))
				}
			})
		}
	}
}

func TestASlotCountsAgainWhenItsClusterArrives(t *testing.T) {
	f, all := newFleet(t, 1), &clusterCache{}
	f.Clusters = all
	moved, prod := f.add("moved", "", Idle), f.add("prod", "", Idle)
	moved.Annotations[controlplanev1.RolloutPlaceAnnotation] = "true"
	f.NoteNoCluster(moved)
	setOwner(prod, "prod")
	all.add("prod", "prod", false)
	f.after(time.Hour)

	all.add("moved", "moved", true)
	f.Note(prod, Waiting)
	f.g.Expect(f.after(time.Hour)).To(BeEmpty())
}

func TestASlotThatDoesNotCountBeginsNoServer(t *testing.T) {
	f, all := newFleet(t, 1), &clusterCache{}
	f.Clusters = all
	cp := f.add("copy", "", Idle)
	cp.Annotations[controlplanev1.RolloutPlaceAnnotation] = "true"
	setOwner(cp, "prod")
	all.add("prod", "prod", false)
	f.after(0)
	f.g.Expect(f.SlotState(cp)).To(Equal(model.SlotQueued))
	f.g.Expect(f.Waves(cp).Excluded.Message).To(ContainSubstring("Cluster prod does not name the control plane"))
}
