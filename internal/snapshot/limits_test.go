package snapshot

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestEndlessListingDeletesNothing(t *testing.T) {
	f := running(t)
	name := f.put("etcd-snapshot", time.Hour, token)
	f.list()
	f.Eventually(f.files).Should(ConsistOf(name))
	s := &f.snapshots()[0]
	f.await(s, controlplanev1.SnapshotAvailableReason)
	f.s3.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		_, _ = io.WriteString(w, "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken></ListBucketResult>")
		return true
	})
	f.list()
	f.Eventually(f.recency).Should(And(HaveField("Reason", controlplanev1.ListingFailedReason), HaveField("Message", ContainSubstring("more than 500 pages"))))
	f.await(s, controlplanev1.SnapshotAvailableReason)
}

// The bucket has stored the file, and its reply is still on the way.
func TestDeletionAtTheEndOfAnUpload(t *testing.T) {
	f := running(t)
	f.startEtcd(func() {})
	var intercepted atomic.Bool
	f.s3.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPut || intercepted.Swap(true) {
			return false
		}
		f.s3.ServeHTTP(httptest.NewRecorder(), r)
		<-r.Context().Done()
		return true
	})
	s := f.snapshot("before", "")
	f.create(s)
	f.Eventually(f.s3.Keys).Should(HaveLen(1))
	f.delete(s)
	f.awaitGone(s)
	f.Expect(f.s3.Keys()).To(BeEmpty())
}

// A snapshot before a rollout does not wait for those of users, and a queued snapshot begins by itself.
func TestSnapshotsTakeTurns(t *testing.T) {
	f := running(t)
	var calls atomic.Int32
	proceed := make(chan struct{})
	f.startEtcd(func() {
		if calls.Add(1) == 1 {
			<-proceed
		}
	})
	first, second, required := f.snapshot("first", ""), f.snapshot("second", ""), f.snapshot("required", "")
	f.create(first)
	f.Eventually(calls.Load).Should(BeEquivalentTo(1))
	f.create(second)
	f.await(second, controlplanev1.QueuedReason)
	expectVerdict(t, second, "InProgress")
	required.Labels = map[string]string{controlplanev1.RolloutSnapshotLabel: ""}
	f.create(required)
	f.await(required, controlplanev1.SnapshotAvailableReason)
	close(proceed)
	f.await(second, controlplanev1.SnapshotAvailableReason)
	expectVerdict(t, second, "Current")
}

// A Cluster has two places for deletions.
func TestThirdDeletionSaysThatItIsQueued(t *testing.T) {
	f := running(t)
	var all []*controlplanev1.RKE2Snapshot
	for _, name := range []string{"first", "second", "third"} {
		s := f.snapshot(name, f.put(name, time.Hour, token))
		f.create(s)
		f.await(s, controlplanev1.SnapshotAvailableReason)
		all = append(all, s)
	}
	var deletions atomic.Int32
	proceed := make(chan struct{})
	f.s3.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodDelete {
			deletions.Add(1)
			select {
			case <-proceed:
			case <-r.Context().Done():
			}
		}
		return false
	})
	f.delete(all[0], all[1])
	f.Eventually(deletions.Load).Should(BeEquivalentTo(2))
	third := all[2]
	f.delete(third)
	f.Eventually(func() (string, error) {
		err := api.Get(t.Context(), client.ObjectKeyFromObject(third), third)
		return conditions.GetReason(third, controlplanev1.ReconcilingCondition), err
	}).Should(Equal(controlplanev1.QueuedReason))
	close(proceed)
	for _, s := range all {
		f.awaitGone(s)
	}
	f.Expect(f.s3.Keys()).To(BeEmpty())
}
