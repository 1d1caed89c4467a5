package operation_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/test/support/need"
)

// team returns a world whose bucket was listed.
func team(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, kinds["listing"])
	w.apply()
	w.expectDone()
	return w
}

// link counts the downloads from a bucket.
type link struct{ open, begun atomic.Int32 }

// slowDown lets the bucket state a size for the snapshot, and send a number of bytes. Then each download stays open, with
// a byte now and then.
func (w *world) slowDown(stated int64, sent int) *link {
	l := &link{}
	w.s3.Intercept(func(reply http.ResponseWriter, r *http.Request) bool {
		if !strings.HasSuffix(r.URL.Path, snapshotFile) {
			return false
		}
		reply.Header().Set("Etag", `"0"`)
		reply.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		if r.Method == http.MethodHead {
			reply.Header().Set("Content-Length", fmt.Sprint(stated))
			return true
		}
		l.begun.Add(1)
		l.open.Add(1)
		defer l.open.Add(-1)
		for data := append([]byte("PK"), make([]byte, sent)...); ; data = data[:1] {
			_, _ = reply.Write(data)
			_ = http.NewResponseController(reply).Flush()
			select {
			case <-r.Context().Done():
				return true
			case <-w.t.Context().Done():
				return true
			case <-time.After(time.Second):
			}
		}
	})
	return l
}

func (w *world) restore(name string, dryRun bool) *controlplanev1.RKE2Restore {
	w.t.Helper()
	r := &controlplanev1.RKE2Restore{ObjectMeta: w.named(name), Spec: controlplanev1.RKE2RestoreSpec{
		ClusterName: "prod", VerifyOnly: dryRun, Source: controlplanev1.RestoreSource{File: snapshotFile},
	}}
	w.create(r)
	return r
}

func (w *world) await(o operation.Object, reason, message string) {
	w.t.Helper()
	w.Eventually(func() ([]metav1.Condition, error) {
		err := api.Get(w.t.Context(), client.ObjectKeyFromObject(o), o)
		return o.GetConditions(), err
	}).Should(ContainElement(And(HaveField("Reason", reason), HaveField("Message", ContainSubstring(message)))))
}

// scratchFiles returns the files of all transfers.
func scratchFiles() ([]string, error) { return filepath.Glob(filepath.Join(transfers.Dir, "*", "*")) }

// The restores end as Damaged, because the file of a world is no database.
func TestNoRestoreWaitsForSlowTransfers(t *testing.T) {
	need.Time(t)
	a, b := team(t), team(t)
	slow := a.slowDown(20<<20, 0)
	var dryRuns []*controlplanev1.RKE2Restore
	for i := range 10 {
		dryRuns = append(dryRuns, a.restore(fmt.Sprint("try-", i), true))
		if i < 2 {
			a.await(dryRuns[i], controlplanev1.VerifyingReason, "")
		} else {
			a.await(dryRuns[i], controlplanev1.QueuedReason, "queued behind other dry runs of this Cluster")
		}
	}
	for i := range 6 {
		other := team(t)
		downloads := other.slowDown(20<<20, 0)
		other.restore("back", i%2 == 0)
		other.Eventually(downloads.open.Load).Should(BeEquivalentTo(1))
	}
	b.await(b.restore("back", false), controlplanev1.SnapshotDamagedReason, "")
	b.await(b.restore("try", true), controlplanev1.SnapshotDamagedReason, "")
	a.restore("back", false)
	a.Eventually(slow.open.Load).Should(BeEquivalentTo(3), "a restore does not wait for the dry runs of its own cluster")

	t.Log("the next in the queue gets a free place")
	a.Expect(api.Delete(t.Context(), dryRuns[0])).To(Succeed())
	a.await(dryRuns[2], controlplanev1.VerifyingReason, "")
	a.await(dryRuns[3], controlplanev1.QueuedReason, "")
}

func TestTransferEndsWithItsObject(t *testing.T) {
	need.Time(t)
	for name, end := range map[string]func(w *world, r *controlplanev1.RKE2Restore){
		"deleted": func(w *world, r *controlplanev1.RKE2Restore) { w.Expect(api.Delete(w.t.Context(), r)).To(Succeed()) },
		"paused":  func(w *world, r *controlplanev1.RKE2Restore) { w.patch(r, func() { annotate(r, true) }) },
		"Cluster paused": func(w *world, _ *controlplanev1.RKE2Restore) {
			w.patch(w.cluster, func() { w.cluster.Spec.Paused = new(true) })
		},
		"Cluster deleted": func(w *world, _ *controlplanev1.RKE2Restore) {
			w.Expect(api.Delete(w.t.Context(), w.cluster)).To(Succeed())
		},
		"other manager": func(w *world, _ *controlplanev1.RKE2Restore) {
			w.patch(w.cluster, func() { w.cluster.Labels[clusterv1.WatchLabel] = "theirs" })
		},
		"other bucket": func(w *world, _ *controlplanev1.RKE2Restore) {
			w.patch(w.cp, func() { w.cp.Spec.ServerConfig.Etcd.BackupConfig.S3.S3CredentialSecret.Name = "missing" })
		},
		"created again": func(w *world, r *controlplanev1.RKE2Restore) {
			w.Expect(api.Delete(w.t.Context(), r)).To(Succeed())
			r.Spec.Source.File = "missing"
			w.create(r)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := team(t)
			w.Eventually(scratchFiles).Should(BeEmpty())
			slow := w.slowDown(20<<20, 1<<20)
			r := w.restore("back", false)
			w.Eventually(slow.open.Load).Should(BeEquivalentTo(1))
			w.Expect(scratchFiles()).To(HaveLen(1))
			end(w, r)
			w.Eventually(slow.open.Load).Should(BeZero())
			w.Eventually(scratchFiles).Should(BeEmpty())
			w.Expect(slow.begun.Load()).To(BeEquivalentTo(1))
			if strings.HasSuffix(name, "paused") {
				w.Eventually(func() (string, error) {
					err := api.Get(t.Context(), client.ObjectKeyFromObject(r), r)
					return conditions.GetMessage(r, controlplanev1.SnapshotVerifiedCondition), err
				}).Should(HaveSuffix("is no longer paused"))
			}
		})
	}
}

func TestSilentBucketHoldsNoWorker(t *testing.T) {
	need.Time(t)
	a, b := team(t), team(t)
	var ended atomic.Int32
	a.s3.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		select {
		case <-r.Context().Done():
			ended.Add(1)
		case <-t.Context().Done():
		}
		return true
	})
	snapshot := func(w *world, name, file string) *controlplanev1.RKE2Snapshot {
		s := &controlplanev1.RKE2Snapshot{ObjectMeta: w.named(name), Spec: controlplanev1.RKE2SnapshotSpec{ClusterName: "prod", File: file}}
		w.create(s)
		return s
	}
	for i := range 8 {
		snapshot(a, fmt.Sprint("new-", i), "")
		snapshot(a, fmt.Sprint("old-", i), snapshotFile)
	}
	b.await(snapshot(b, "mine", snapshotFile), controlplanev1.SnapshotAvailableReason, "")
	a.await(snapshot(a, "last", ""), controlplanev1.QueuedReason, "queued behind other snapshots of this Cluster")
	t.Logf("%d requests to the silent bucket have ended meanwhile", ended.Load())
}

func TestEndlessListingRefusesARestoreBeforeItsDownload(t *testing.T) {
	w := team(t)
	var downloads atomic.Int32
	w.s3.Intercept(func(reply http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, snapshotFile) {
			downloads.Add(1)
		}
		if !r.URL.Query().Has("list-type") {
			return false
		}
		_, _ = fmt.Fprint(reply, "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken></ListBucketResult>")
		return true
	})
	w.await(w.restore("back", false), controlplanev1.VerificationFailedReason, "more than 500 pages")
	w.Expect(downloads.Load()).To(BeZero())
}

// The limit is 64 MiB.
func TestScratchLimit(t *testing.T) {
	need.Time(t)
	t.Run("stated size", func(t *testing.T) {
		w := team(t)
		slow := w.slowDown(33<<20, 0)
		w.await(w.restore("back", false), controlplanev1.VerificationFailedReason, "need at least 66 MiB, and --scratch-limit allows 64 MiB")
		w.Expect(slow.begun.Load()).To(BeZero())
	})
	t.Run("more than stated", func(t *testing.T) {
		w := team(t)
		w.slowDown(4, 70<<20)
		w.await(w.restore("back", false), controlplanev1.VerificationFailedReason, "--scratch-limit allows 64 MiB")
		w.Eventually(scratchFiles).Should(BeEmpty())
	})
	t.Run("a restore takes the space of a dry run", func(t *testing.T) {
		a, b := team(t), team(t)
		first := a.slowDown(4, 40<<20)
		dryRun := a.restore("try", true)
		a.Eventually(first.open.Load).Should(BeEquivalentTo(1))
		second := b.slowDown(4, 50<<20)
		restore := b.restore("back", false)
		a.await(dryRun, controlplanev1.QueuedReason, "scratch space")
		a.Expect(fmt.Sprint(dryRun.Status)).NotTo(ContainSubstring(b.namespace))
		b.Expect(second.begun.Load()).To(BeEquivalentTo(1))
		b.Expect(api.Delete(t.Context(), restore)).To(Succeed())
		a.await(dryRun, controlplanev1.VerifyingReason, "")
	})
}
