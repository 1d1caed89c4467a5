package snapshot

import (
	"fmt"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/snapshot/bucket"
)

func initializedAt(at time.Time) metav1.Condition {
	return metav1.Condition{Type: controlplanev1.InitializedCondition, Status: metav1.ConditionTrue, Reason: "Initialized", LastTransitionTime: metav1.NewTime(at)}
}

// initialized writes a list of conditions without that of the listing, as the controller of
// the control plane does after a long observation.
func (f *fixture) initialized(age time.Duration) {
	f.t.Helper()
	before := f.current()
	cp := before.DeepCopy()
	cp.Status.Conditions = []metav1.Condition{initializedAt(time.Now().Add(-age))}
	cp.Status.Initialization.ControlPlaneInitialized = ptr.To(true)
	f.Expect(api.Status().Patch(f.t.Context(), cp, client.MergeFrom(before))).To(Succeed())
}

func (f *fixture) series() map[string]float64 {
	families, err := metrics.Registry.Gather()
	f.Expect(err).NotTo(HaveOccurred())
	out := map[string]float64{}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if labels := m.GetLabel(); len(labels) == 2 && labels[0].GetValue() == "prod-cp" && labels[1].GetValue() == f.namespace {
				out[family.GetName()] = m.GetGauge().GetValue()
			}
		}
	}
	return out
}

func TestRecencyIsReported(t *testing.T) {
	f := running(t)
	expect := func(status metav1.ConditionStatus, reason, newest string, gauge float64) {
		t.Helper()
		f.Eventually(f.recency).Should(And(HaveField("Status", status), HaveField("Reason", reason)))
		f.listed()
		cp := f.current()
		f.Expect(cp.Status.NewestSnapshot).To(HaveField("File", newest))
		f.Expect(conditions.IsTrue(cp, controlplanev1.InitializedCondition)).To(BeTrue(), "other conditions stay")
		f.Expect(f.series()).To(Equal(map[string]float64{"drover_snapshot_recent": gauge, "drover_snapshot_newest_timestamp_seconds": float64(filename.TakenAt(newest).Unix())}))
		f.listed()
		f.Expect(f.current().ResourceVersion).To(Equal(cp.ResourceVersion), "nothing has changed")
	}
	old := f.put("etcd-snapshot", 20*time.Hour, token)
	f.put("etcd-snapshot", time.Minute, "neighbor")
	f.initialized(100 * time.Hour)
	expect(metav1.ConditionFalse, controlplanev1.SnapshotOverdueReason, old, 0)

	fresh := f.put("etcd-snapshot", time.Hour, token)
	f.list()
	expect(metav1.ConditionTrue, controlplanev1.SnapshotRecentReason, fresh, 1)

	t.Log("a condition that another writer has dropped returns")
	f.initialized(100 * time.Hour)
	expect(metav1.ConditionTrue, controlplanev1.SnapshotRecentReason, fresh, 1)

	f.patch(f.credentials, func() { f.credentials.Data["aws_access_key_id"] = []byte("expired") })
	f.list()
	expect(metav1.ConditionUnknown, controlplanev1.ListingFailedReason, fresh, 0)
	f.Expect(f.recency().Message).To(ContainSubstring("failed to list"))

	// A single server would keep snapshots on its host.
	f.patch(f.cp, func() { f.cp.Spec.ServerConfig.Etcd.BackupConfig.S3, f.cp.Spec.Replicas = nil, ptr.To[int32](3) })
	f.Eventually(f.recency).Should(BeZero())
	f.Expect(f.current().Status.NewestSnapshot).To(BeNil())
	f.Expect(f.series()).To(BeEmpty())
}

func TestDeletedControlPlaneHasNoSeries(t *testing.T) {
	f := running(t)
	f.Expect(f.series()).NotTo(BeEmpty())
	f.delete(f.cp)
	f.Eventually(f.series).Should(BeEmpty())
}

func TestJudge(t *testing.T) {
	const h, old = time.Hour, 10000 * time.Hour
	now := time.Date(2026, 12, 21, 13, 0, 0, 0, time.UTC) // a Monday
	for name, test := range map[string]struct {
		schedule string
		disabled bool
		// cluster is the age of the cluster, 0 before the first server has started.
		cluster   time.Duration
		snapshots []time.Duration
		reason    string
	}{
		"default, in the grace":      {cluster: old, snapshots: []time.Duration{13*h + 15*time.Minute}, reason: "Recent"},
		"default, after the grace":   {cluster: old, snapshots: []time.Duration{13*h + 30*time.Minute}, reason: "Overdue"},
		"none":                       {cluster: 14 * h, reason: "Overdue"},
		"young":                      {cluster: 13 * h, reason: "NotDueYet"},
		"not started":                {reason: "NotDueYet"},
		"young with a previous file": {cluster: h, snapshots: []time.Duration{old}, reason: "NotDueYet"},
		"disabled":                   {disabled: true, cluster: old},
		"wrong clock":                {cluster: old, snapshots: []time.Duration{-old, 20 * h}, reason: "Overdue"},
		"daily in some time zone":    {schedule: "0 14 * * *", cluster: old, snapshots: []time.Duration{25 * h}, reason: "Recent"},
		"daily in no time zone":      {schedule: "0 14 * * *", cluster: old, snapshots: []time.Duration{26 * h}, reason: "Overdue"},
		"daily in a named zone":      {schedule: "CRON_TZ=Asia/Tokyo 0 14 * * *", cluster: old, snapshots: []time.Duration{10 * h}, reason: "Overdue"},
		"not on weekends":            {schedule: "0 12 * * 1-5", cluster: old, snapshots: []time.Duration{73 * h}, reason: "Recent"},
		"an interval":                {schedule: "@every 30m", cluster: old, snapshots: []time.Duration{2 * h}, reason: "Overdue"},
		"a descriptor":               {schedule: "@weekly", cluster: old, snapshots: []time.Duration{37 * h}, reason: "Recent"},
		"with seconds":               {schedule: "0 0 * * * *", reason: "InvalidSchedule"},
		"a date that doesn't exist":  {schedule: "0 0 30 2 *", reason: "InvalidSchedule"},
		"only a time zone":           {schedule: "TZ=UTC", reason: "InvalidSchedule"},
	} {
		cp := &controlplanev1.RKE2ControlPlane{}
		cp.Spec.ServerConfig.Etcd.BackupConfig = controlplanev1.EtcdBackupConfig{ScheduleCron: test.schedule, DisableAutomaticSnapshots: ptr.To(test.disabled)}
		cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Bucket: "backups"}
		if test.cluster > 0 {
			cp.Status.Conditions = []metav1.Condition{initializedAt(now.Add(-test.cluster))}
		}
		var files []bucket.Object
		for _, age := range test.snapshots {
			files = append(files, bucket.Object{Name: fmt.Sprintf("etcd-snapshot-n0-%d", now.Add(-age).Unix())})
		}
		if got := judge(cp, files, now).condition; got.Reason != test.reason {
			t.Errorf("%s: got %q (%s), want %q", name, got.Reason, got.Message, test.reason)
		}
	}
}

// The interval of the listing is longer than this test waits.
func TestRequestedSnapshotClosesTheGap(t *testing.T) {
	f := running(t)
	f.startEtcd(func() {})
	f.initialized(100 * time.Hour)
	f.Eventually(f.recency).Should(HaveField("Reason", controlplanev1.SnapshotOverdueReason))

	s := f.snapshot("now", "")
	f.create(s)
	f.await(s, controlplanev1.SnapshotAvailableReason)
	f.Eventually(f.recency).Should(HaveField("Reason", controlplanev1.SnapshotRecentReason))
	f.Expect(f.current().Status.NewestSnapshot).To(HaveField("File", s.Status.File))

	f.delete(s)
	f.Eventually(f.recency).Should(HaveField("Reason", controlplanev1.SnapshotOverdueReason))
	f.Expect(f.current().Status.NewestSnapshot).To(BeNil())
}
