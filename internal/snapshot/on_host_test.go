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
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/workload/supervisor"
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
