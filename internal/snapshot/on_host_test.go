package snapshot

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/supervisor"
	"github.com/drover-project/drover/test/support/builder"
)

// host imitates the supervisor of a single server.
type host struct {
	mu    sync.Mutex
	files []supervisor.Snapshot
	// failure is the answer to a listing.
	failure error
}

func (h *host) Snapshots(context.Context) ([]supervisor.Snapshot, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.files), h.failure
}

func (h *host) SaveSnapshot(_ context.Context, base string) (string, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	name := fmt.Sprintf("%s-n0-%d", base, time.Now().Unix())
	h.files = append(h.files, supervisor.Snapshot{Name: name, Path: "/snapshots/" + name, Size: 4})
	return name, nil
}

func (h *host) DeleteSnapshot(_ context.Context, name string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.files = slices.DeleteFunc(h.files, func(s supervisor.Snapshot) bool { return s.Name == name })
	return nil
}

func TestSnapshotsOfASingleServerWithoutABucket(t *testing.T) {
	t.Parallel()
	f, h := manifests(t), &host{}
	f.host.Store(h)
	f.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = nil
	// Without a bucket, the names of scheduled snapshots lack the prefix.
	f.cp.Annotations = map[string]string{desired.SnapshotPrefixAnnotation: "id-0131f2c84-"}
	scheduled, _ := h.SaveSnapshot(t.Context(), "etcd-snapshot")
	f.create(f.token, f.cluster, f.cp)
	f.adopt()
	f.initialized(48 * time.Hour)
	f.list()
	f.Eventually(f.files).Should(ConsistOf(scheduled))
	f.Eventually(f.current).Should(HaveField("Status.NewestSnapshot", And(Not(BeNil()), HaveField("OnHost", true))))
	f.Expect(f.current().Status.Conditions).NotTo(ContainElement(HaveField("Type", controlplanev1.SnapshotRecentCondition)))

	s := f.snapshot("before-cleanup", "")
	f.create(s)
	f.await(s, controlplanev1.SnapshotAvailableReason)
	f.Expect(s.Status).To(And(HaveField("OnHost", true), HaveField("File", ContainSubstring("before-cleanup-"+string(s.UID[:8])+"-n0-"))))
	f.listed()
	f.Expect(h.Snapshots(t.Context())).To(ConsistOf(HaveField("Name", scheduled), HaveField("Name", s.Status.File)))
	f.Expect(f.snapshots()).To(HaveLen(2), "the list has made a second object for the file")

	f.delete(s)
	f.Eventually(func() error { return api.Get(t.Context(), client.ObjectKeyFromObject(s), s) }).Should(MatchError(apierrors.IsNotFound, "gone"))
	f.Expect(h.Snapshots(t.Context())).To(ConsistOf(HaveField("Name", scheduled)))
}

func TestSnapshotsThatAreOutOfReachAreReported(t *testing.T) {
	t.Parallel()
	f, h := manifests(t), &host{}
	f.host.Store(h)
	f.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = nil
	f.create(f.token, f.cluster, f.cp)
	f.adopt()
	f.initialized(time.Hour)
	s := f.snapshot("before-cleanup", "")
	f.create(s)
	f.await(s, controlplanev1.SnapshotAvailableReason)

	h.mu.Lock()
	h.failure = errors.New("the supervisor is down")
	h.mu.Unlock()
	f.list()
	f.awaitEvent("SnapshotsNotListed", "the supervisor is down")

	f.Expect(api.Patch(t.Context(), f.cp, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":3}}`)))).To(Succeed())
	f.await(s, controlplanev1.SnapshotPendingReason)
	f.Expect(conditions.GetMessage(s, controlplanev1.SnapshotAvailableCondition)).To(ContainSubstring("copy the file to a bucket"))
}

// server creates the Machine of Node n0.
func (f *fixture) server() *clusterv1.Machine {
	m := &clusterv1.Machine{ObjectMeta: f.named("m0"), Spec: builder.MachineSpec("prod", "RKE2Config", "m0", f.cp.Spec.Version)}
	m.Spec.InfrastructureRef = builder.Ref("LabMachine", "m0")
	m.Labels = map[string]string{clusterv1.ClusterNameLabel: "prod", clusterv1.MachineControlPlaneLabel: ""}
	m.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(f.cp, controlplanev1.GroupVersion.WithKind(scope.ControlPlaneKind.Kind))}
	m.Finalizers = []string{clusterv1.MachineFinalizer}
	f.create(m)
	m.Status.NodeRef.Name = "n0"
	f.Expect(api.Status().Update(f.t.Context(), m)).To(Succeed())
	return m
}

func TestASnapshotEndsWithItsHost(t *testing.T) {
	t.Parallel()
	for name, nextServerRuns := range map[string]bool{"the next server runs": true, "no server runs": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, h := manifests(t), &host{}
			f.host.Store(h)
			f.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = nil
			f.create(f.token, f.cluster, f.cp)
			f.adopt()
			f.initialized(time.Hour)
			m, s := f.server(), f.snapshot("before-upgrade", "")
			f.create(s)
			f.await(s, controlplanev1.SnapshotAvailableReason)
			f.Eventually(f.current).Should(HaveField("Status.NewestSnapshot", Not(BeNil())))
			f.delete(m)
			f.host.Store(nil)
			f.listed()
			f.await(s, controlplanev1.SnapshotAvailableReason) // a host that is drained still has the file
			if nextServerRuns {
				f.host.Store(h)
				f.listed() // the next listing is due in ten minutes
				f.host.Store(&host{})
			}

			f.Expect(api.Get(t.Context(), client.ObjectKeyFromObject(m), m)).To(Succeed())
			conditions.Set(m, metav1.Condition{Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: string(model.PhaseDeletingInfra)})
			f.Expect(api.Status().Update(t.Context(), m)).To(Succeed())
			f.await(s, controlplanev1.SnapshotFileMissingReason)
			f.Eventually(f.current).Should(HaveField("Status.NewestSnapshot", BeNil()))
		})
	}
}
