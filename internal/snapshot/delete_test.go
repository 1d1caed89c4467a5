package snapshot

import (
	"path"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/snapshot/bucket"
)

func (f *fixture) awaitGone(s *controlplanev1.RKE2Snapshot) {
	f.t.Helper()
	f.Eventually(func() error {
		return api.Get(f.t.Context(), client.ObjectKeyFromObject(s), &controlplanev1.RKE2Snapshot{})
	}).Should(MatchError(apierrors.IsNotFound, "IsNotFound"))
}

// available creates an RKE2Snapshot before its file, so that no listing adds a second one.
func (f *fixture) available(name, token string) *controlplanev1.RKE2Snapshot {
	f.t.Helper()
	s := f.snapshot(name, name+"-n0-1765950000")
	f.create(s)
	f.putAs(s.Spec.File, token)
	f.listed()
	f.await(s, controlplanev1.SnapshotAvailableReason)
	return s
}

func TestFilesThatAreNotDeleted(t *testing.T) {
	const name = "x-n0-1765950000"
	for test, c := range map[string]struct{ file, token, reason, cause string }{
		"outside of the folder": {"../other/" + name, token, controlplanev1.SnapshotInvalidNameReason, "folder"},
		"in a subfolder":        {"sub/" + name, token, controlplanev1.SnapshotAvailableReason, "folder"},
		"of a neighbor":         {name, "neighbor", controlplanev1.SnapshotOfOtherClusterReason, "another cluster"},
		"of an unknown cluster": {name, "unknown", controlplanev1.SnapshotOfOtherClusterReason, "another cluster"},
		"of a hand-made token":  {name, "by hand", controlplanev1.SnapshotAvailableReason, "has no label"},
		"without metadata":      {name, "", controlplanev1.SnapshotAvailableReason, "metadata of a snapshot"},
		"a copy for a restore":  {"restore-back-0123456789abcdef", token, controlplanev1.SnapshotAvailableReason, "name or the metadata"},
	} {
		t.Run(test, func(t *testing.T) {
			f := running(t)
			f.storeKept("neighbor", "staging")
			f.storeKept("by hand", "")
			s := f.snapshot("mine", c.file)
			f.create(s)
			if folder, _, elsewhere := strings.Cut(c.file, "/"+name); elsewhere {
				settings := f.settings
				settings.Folder = path.Join(settings.Folder, folder)
				other, err := bucket.New(settings)
				f.Expect(err).NotTo(HaveOccurred())
				f.Expect(other.Put(t.Context(), name, strings.NewReader("data"), 4, map[string]string{bucket.TokenHash: secrets.TokenHash(c.token)})).To(Succeed())
			} else {
				f.putAs(c.file, c.token)
			}
			f.list()
			f.await(s, c.reason)
			f.Expect(s.Finalizers).NotTo(BeEmpty())
			f.delete(s)
			f.awaitGone(s)
			f.Expect(f.s3.Keys()).To(HaveLen(1))
			f.awaitEvent("FileKept", c.cause)
		})
	}
}

func (f *fixture) awaitEvent(reason, cause string) {
	f.t.Helper()
	f.Eventually(func() ([]eventsv1.Event, error) {
		events := &eventsv1.EventList{}
		err := api.List(f.t.Context(), events, client.InNamespace(f.namespace))
		return events.Items, err
	}).Should(ContainElement(And(HaveField("Reason", reason), HaveField("Note", ContainSubstring(cause)))))
}

func TestFileOfAPreviousTokenIsDeleted(t *testing.T) {
	f := running(t)
	f.storeKept("former", "prod")
	s := f.available("mine", "former")
	f.delete(s)
	f.awaitGone(s)
	f.Expect(f.s3.Keys()).To(BeEmpty())
}

func TestFileThatSurvivesItsDeletionIsReported(t *testing.T) {
	f := running(t)
	s := f.available("mine", token)
	f.s3.KeepObjects()
	f.delete(s)
	f.awaitGone(s)
	f.awaitEvent("FileKept", "still exists")
}

func TestFileStaysForASecondSnapshot(t *testing.T) {
	f := running(t)
	first := f.available("first", token)
	second := f.snapshot("second", first.Spec.File)
	f.create(second)
	f.await(second, controlplanev1.SnapshotAvailableReason)
	f.delete(first)
	f.awaitGone(first)
	f.Expect(f.s3.Keys()).To(HaveLen(1))
	f.awaitEvent("FileKept", "RKE2Snapshot second")
	f.delete(second)
	f.awaitGone(second)
	f.Expect(f.s3.Keys()).To(BeEmpty())
}

func TestRetainDuringADeletion(t *testing.T) {
	t.Run("while the deletion fails", func(t *testing.T) {
		f := running(t)
		s := f.available("mine", token)
		f.delete(f.credentials, s)
		f.await(s, controlplanev1.SnapshotDeletionFailedReason)
		f.patch(s, func() { s.Spec.DeletionPolicy = controlplanev1.SnapshotRetain })
		f.awaitGone(s)
		f.Expect(f.s3.Keys()).To(HaveLen(1))
	})
	t.Run("while the bucket is read", func(t *testing.T) {
		f := running(t)
		s := f.available("mine", token)
		changed := s.DeepCopy()
		f.beforeWrites.Store(ptr.To(func() { f.patch(changed, func() { changed.Spec.DeletionPolicy = controlplanev1.SnapshotRetain }) }))
		f.delete(s)
		f.awaitGone(s)
		f.Expect(f.s3.Keys()).To(HaveLen(1))
	})
}

func TestMoveDeletesNoFile(t *testing.T) {
	f := running(t)
	s := f.available("mine", token)
	f.patch(s, func() { metav1.SetMetaDataAnnotation(&s.ObjectMeta, "clusterctl.cluster.x-k8s.io/delete-for-move", "") })
	f.delete(s)
	f.awaitGone(s)
	f.Expect(f.s3.Keys()).To(HaveLen(1))
}

func TestFileStaysWithoutItsCluster(t *testing.T) {
	f := running(t)
	s := f.available("mine", token)
	f.delete(f.credentials, s)
	f.await(s, controlplanev1.SnapshotDeletionFailedReason)
	f.delete(f.cluster)
	f.awaitGone(s)
	f.Expect(f.s3.Keys()).To(HaveLen(1))
	f.awaitEvent("FileKept", "no access to the bucket")
}
