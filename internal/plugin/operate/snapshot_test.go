package operate

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func (w *world) snapshot(options Options) {
	w.run(func(ctx context.Context) error {
		return w.operator.Snapshot(ctx, options, controlplanev1.SnapshotDelete)
	})
}

func (w *world) onlySnapshot() *controlplanev1.RKE2Snapshot {
	w.shows("Created RKE2Snapshot")
	list := &controlplanev1.RKE2SnapshotList{}
	w.Expect(api.List(w.t.Context(), list, client.InNamespace(w.cluster.Namespace))).To(Succeed())
	w.Expect(list.Items).To(HaveLen(1))
	return &list.Items[0]
}

func (w *world) reportFile(s *controlplanev1.RKE2Snapshot, at time.Time, reason, message string) {
	status := metav1.ConditionFalse
	if reason == controlplanev1.SnapshotAvailableReason {
		status = metav1.ConditionTrue
	}
	if reason != controlplanev1.SnapshotPendingReason {
		s.Status.File, s.Status.SizeBytes, s.Status.TakenAt = s.Name+".zip", 3<<19, metav1.NewTime(at)
	}
	conditions.Set(s, metav1.Condition{Type: controlplanev1.SnapshotAvailableCondition, Status: status, Reason: reason, Message: message})
	w.Expect(api.Status().Update(w.t.Context(), s)).To(Succeed())
}

func (w *world) existing(name, cluster string, at time.Time, reason string) {
	s := &controlplanev1.RKE2Snapshot{ObjectMeta: w.named(name), Spec: controlplanev1.RKE2SnapshotSpec{ClusterName: cluster}}
	w.create(s)
	w.reportFile(s, at, reason, "")
}

func TestSnapshot(t *testing.T) {
	w := newWorld(t)
	w.snapshot(Options{Wait: true})
	s := w.onlySnapshot()
	w.Expect(s.Name).To(MatchRegexp(`^prod-\d{8}-\d{6}$`))
	w.Expect(s.Spec).To(Equal(controlplanev1.RKE2SnapshotSpec{ClusterName: "prod", DeletionPolicy: controlplanev1.SnapshotDelete}))
	w.reportFile(s, taken.Time, controlplanev1.SnapshotPendingReason, "no etcd member responds")
	w.shows("no etcd member responds")
	w.reportFile(s, taken.Time, controlplanev1.SnapshotAvailableReason, "")
	w.Expect(w.end()).To(Succeed())
	w.Expect(w.output()).To(HaveSuffix("File        " + s.Name + ".zip\nSize        1.5 MiB\nTaken       2026-01-01T21:04:05Z\n"))
}

func TestSnapshotEndsEarly(t *testing.T) {
	t.Run("no wait", func(t *testing.T) {
		w := newWorld(t)
		w.snapshot(Options{Name: "mine"})
		w.Expect(w.end()).To(Succeed())
		w.Expect(w.onlySnapshot().Name).To(Equal("mine"))
	})
	t.Run("timeout", func(t *testing.T) {
		w := newWorld(t)
		w.snapshot(Options{Wait: true, Timeout: time.Millisecond})
		w.fails("timed out after 1ms; Drover keeps trying")
		w.onlySnapshot()
	})
	t.Run("deleted", func(t *testing.T) {
		w := newWorld(t)
		w.snapshot(Options{Name: "mine", Wait: true})
		w.delete(w.onlySnapshot())
		w.Expect(w.end()).To(MatchError("RKE2Snapshot mine was deleted"))
	})
	t.Run("file is missing", func(t *testing.T) {
		w := newWorld(t)
		w.snapshot(Options{Name: "mine", Wait: true})
		w.reportFile(w.onlySnapshot(), taken.Time, controlplanev1.SnapshotFileMissingReason, "no such key")
		w.fails("the file of RKE2Snapshot mine is missing: no such key")
	})
}

func TestNothingIsCreatedInVain(t *testing.T) {
	for want, change := range map[string]func(*world){
		"/prod does not exist":    func(w *world) { w.delete(w.cluster) },
		"has no RKE2ControlPlane": func(w *world) { w.cluster.Spec.ControlPlaneRef.Kind = "Other"; w.update(w.cluster) },
		"remove spec.paused":      func(w *world) { w.cluster.Spec.Paused = ptr.To(true); w.update(w.cluster) },
		"remove the annotation":   func(w *world) { w.cp.Annotations = map[string]string{clusterv1.PausedAnnotation: ""}; w.update(w.cp) },
		"has no bucket": func(w *world) {
			w.cp.Spec.ServerConfig.Etcd.BackupConfig.S3, w.cp.Spec.Replicas = nil, ptr.To[int32](3)
			w.update(w.cp)
		},
		"is being deleted": func(w *world) { w.cp.Finalizers = []string{"example.com/f"}; w.update(w.cp); w.delete(w.cp) },
		"has an external datastore": func(w *world) {
			w.cp.Spec.ServerConfig.ExternalDatastoreSecret = &corev1.ObjectReference{Name: "db"}
			w.update(w.cp)
		},
		"mine already exists": func(w *world) {
			w.existing("mine", "prod", taken.Time, controlplanev1.SnapshotAvailableReason)
			w.other("mine", "prod", controlplanev1.RestoreCompletedReason)
		},
	} {
		t.Run(want, func(t *testing.T) {
			w := newWorld(t)
			change(w)
			w.snapshot(Options{Name: "mine"})
			w.fails(want)
			w.restore(RestoreOptions{Options: Options{Name: "mine"}, File: "f", Yes: true})
			w.fails(want)
			w.Expect(w.creations()).To(BeZero())
		})
	}
}

func TestRestoreChoosesAmongSnapshots(t *testing.T) {
	w := newWorld(t)
	w.restore(RestoreOptions{})
	w.fails("choose the data with --snapshot, --file or --newest-member")
	const note = "Drover lists the snapshots every 10 minutes, so newer files may be missing here. --file also takes such a file.\n"
	w.shows("has no available RKE2Snapshot.\n" + note)
	for i := range listed + 1 {
		w.existing(fmt.Sprintf("s%02d", i), "prod", taken.Add(time.Duration(i)*time.Hour), controlplanev1.SnapshotAvailableReason)
	}
	newest := taken.Add(24 * time.Hour)
	w.existing("foreign", "test", newest, controlplanev1.SnapshotAvailableReason)
	w.existing("lost", "prod", newest, controlplanev1.SnapshotFileMissingReason)
	w.existing("pending", "prod", newest, controlplanev1.SnapshotPendingReason)
	w.restore(RestoreOptions{})
	w.fails("choose the data")
	rows := strings.Split(strings.Split(w.output(), "\n"+note)[1], "\n")
	w.Expect(rows).To(HaveLen(1 + listed))
	w.Expect(rows[0]).To(Equal("TAKEN                        SIZE  RKE2SNAPSHOT  FILE"))
	w.Expect(rows[1]).To(Equal("2026-01-02T07:04:05Z      1.5 MiB  s10           s10.zip"))
	w.Expect(rows[listed]).To(HaveSuffix("s01.zip"))
	w.Expect(w.output()).To(HaveSuffix(note))

	for name, want := range map[string]string{"foreign": "belongs to Cluster test", "lost": "has no file", "pending": "has no file", "typo": "not found"} {
		w.restore(RestoreOptions{Snapshot: name})
		w.fails(want, "to list the newest snapshots: kubectl drover restore prod -n "+w.cluster.Namespace)
	}
	w.Expect(w.creations()).To(BeZero())
	w.restore(RestoreOptions{Snapshot: "s03", VerifyOnly: true})
	w.Expect(w.next(true).Spec.Source.File).To(Equal("s03.zip"))
	w.pass(data())
	w.Expect(w.end()).To(Succeed())
}
