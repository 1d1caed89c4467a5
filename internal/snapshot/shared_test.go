package snapshot

import (
	"fmt"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	eventsv1 "k8s.io/api/events/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

const ownPrefix, otherPrefix = "id-00000000a-", "id-00000000b-"

// start applies the manifests of a cluster with a prefix, which is empty for a cluster of an earlier release.
func (f *fixture) start(prefix string) {
	f.t.Helper()
	if prefix != "" {
		f.cp.Annotations = map[string]string{"rke2.controlplane.cluster.x-k8s.io/snapshot-prefix": prefix}
	}
	f.create(f.credentials, f.token, f.cluster, f.cp)
	f.adopt()
}

func (f *fixture) events() []eventsv1.Event {
	events := &eventsv1.EventList{}
	f.Expect(api.List(f.t.Context(), events, client.InNamespace(f.namespace))).To(Succeed())
	return events.Items
}

func TestSharedFolderIsReportedAndNotMixed(t *testing.T) {
	for name, c := range map[string]struct{ own, other, token string }{
		"beside a trial":                      {ownPrefix, otherPrefix, token},
		"without a prefix, beside a trial":    {"", otherPrefix, token},
		"beside an original without a prefix": {ownPrefix, "", token},
		"beside a neighbor, both without one": {"", "", "neighbor"},
	} {
		t.Run(name, func(t *testing.T) {
			f := manifests(t)
			scheduled, byHand := f.put(c.own+"etcd-snapshot", 2*time.Hour, token), f.put("on-demand", 3*time.Hour, token)
			f.start(c.own)
			f.Eventually(f.recency).Should(And(HaveField("Reason", controlplanev1.SnapshotRecentReason), HaveField("Message", "")))

			foreign := f.put(c.other+"etcd-snapshot", time.Hour, c.token)
			f.listed()
			f.Expect(f.files()).To(ConsistOf(scheduled, byHand))
			f.Expect(f.current().Status.NewestSnapshot).To(HaveField("File", scheduled))
			f.Expect(f.recency().Message).To(HavePrefix("The folder also contains snapshots of another cluster"))
			f.Eventually(f.events).Should(ConsistOf(And(
				HaveField("Reason", "SharedFolder"), HaveField("Note", ContainSubstring(foreign)), HaveField("Series", BeNil()))))

			f.Expect(f.bucket.Delete(t.Context(), foreign)).To(Succeed())
			f.listed()
			f.Expect(f.recency().Message).To(BeEmpty())
		})
	}
}

func TestClusterThatIsCreatedAgainKeepsTheEarlierSnapshots(t *testing.T) {
	for name, earlier := range map[string]string{"with a prefix": otherPrefix, "without a prefix": ""} {
		t.Run(name, func(t *testing.T) {
			f := manifests(t)
			listed := f.snapshot("listed", f.put(earlier+"etcd-snapshot", time.Hour, token))
			listed.Labels = map[string]string{controlplanev1.ScheduledSnapshotLabel: ""}
			f.create(listed)
			// The earlier Cluster has had one rollout, and the new one four, of which three count.
			kept := []string{listed.Spec.File}
			for i, prefix := range []string{earlier, ownPrefix, ownPrefix, ownPrefix, ownPrefix} {
				s := ofRollout(f, i, fmt.Sprint(i))
				s.Spec.File, s.Finalizers = prefix+s.Spec.File, []string{controlplanev1.RKE2SnapshotFinalizer}
				f.create(s)
				f.putAs(s.Spec.File, token)
				if i != 1 {
					kept = append(kept, s.Spec.File)
				}
			}
			f.start(ownPrefix)
			f.Eventually(f.files).Should(ConsistOf(kept))
			f.listed()
			f.Expect(f.files()).To(ConsistOf(kept))
			f.Expect(f.s3.Keys()).To(HaveLen(len(kept)))

			t.Log("the earlier file can be restored, and is not deleted with its object")
			f.await(listed, controlplanev1.SnapshotAvailableReason)
			f.delete(listed)
			f.awaitGone(listed)
			f.awaitEvent("FileKept", "earlier Cluster")
			f.Expect(f.s3.Keys()).To(ContainElement("prod/" + listed.Spec.File))
		})
	}
}

func TestRequestedSnapshotHasThePrefix(t *testing.T) {
	f := manifests(t)
	f.startEtcd(func() {})
	f.start(ownPrefix)
	for name, base := range map[string]string{"before": "before", "etcd-snapshot-mine": "keep-etcd-snapshot-mine"} {
		s := f.snapshot(name, "")
		f.create(s)
		f.await(s, controlplanev1.SnapshotAvailableReason)
		f.Expect(s.Status.File).To(HavePrefix(ownPrefix + base + "-n0-"))
		f.listed()
		f.Expect(f.files()).To(ConsistOf(s.Status.File))
		f.delete(s)
		f.awaitGone(s)
		f.Expect(f.s3.Keys()).To(BeEmpty())
	}
}
