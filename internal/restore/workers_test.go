package restore

import (
	"context"
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestTheConfirmationNamesTheWorkersThatDiffer(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	add := func(name, host, annotation string) {
		m := builder.Worker(w.Cluster, name)
		m.Annotations = map[string]string{annotation: ""}
		w.Create(w.Management, m)
		m.Status.NodeRef.Name = host
		g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	}
	add("same", "a", "other")
	add("leaves", "b", "other")
	nodes := []file.Node{
		{Name: "a", Machine: "same"}, {Name: "b", Machine: "leaves"}, {Name: "c", Machine: "gone"}, {Name: "by-hand"}, {Name: "n0", Machine: "m0", Server: true},
	}
	verifier, rec := &Verifier{Live: w.Management}, &record.Record{}
	var err error
	rec.Workers, err = verifier.workerNodes(t.Context(), w.Scope(), rec, nodes)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(compareWorkers(t.Context(), w.Management, w.Scope(), rec)).To(Equal("The restore leaves out the Nodes whose Machines are gone: c"))

	// The workers change while the restore waits for its confirmation.
	g.Expect(w.Management.Delete(t.Context(), builder.Worker(w.Cluster, "leaves"))).To(Succeed())
	add("reinstalled", "b", "other")
	add("added", "d", "other")
	add("protected", "e", controlplanev1.SkipRotationAnnotation)
	add("paused", "f", clusterv1.PausedAnnotation)
	g.Expect(compareWorkers(t.Context(), w.Management, w.Scope(), rec)).To(And(
		ContainSubstring("since they joined: added, reinstalled."), ContainSubstring("after the restore: protected."), ContainSubstring("pause first: paused.")))

	rec.OtherCluster = "lost"
	g.Expect(verifier.workerNodes(t.Context(), w.Scope(), rec, nodes)).To(HaveField("Omitted", BeEmpty()), "these workers may still run")
}

func TestTheConfirmationNamesAWorkerWhoseHostDoesNotGo(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	for name, step := range map[string]string{
		"stuck": clusterv1.MachineDeletingWaitingForInfrastructureDeletionReason, "draining": clusterv1.MachineDeletingDrainingNodeReason,
	} {
		m := builder.Worker(w.Cluster, name)
		m.Finalizers = []string{clusterv1.MachineFinalizer}
		w.Create(w.Management, m)
		m.Status.NodeRef.Name = "host-of-" + name
		m.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: step}}
		g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
		g.Expect(w.Management.Delete(t.Context(), m)).To(Succeed())
	}
	rec := &record.Record{}
	rec.Workers = &record.WorkerNodes{}
	g.Expect(compareWorkers(t.Context(), w.Management, w.Scope(), rec)).To(HaveSuffix("let their deletion end first: stuck"))

	rec.HostPath = "/var/lib/rancher/rke2/server/db/snapshots/a"
	g.Expect(compareWorkers(t.Context(), w.Management, w.Scope(), rec)).To(BeEmpty(), "the only server keeps its host")
}

func TestTheNoteSurvivesAFailedRead(t *testing.T) {
	w := clustertest.New(t, 0)
	n := builder.Node("a")
	n.Annotations = map[string]string{controlplanev1.SkipRestartAnnotation: ""}
	w.Create(w.Workload, n)
	reads := 0
	w.Workload = interceptor.NewClient(w.Workload, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			reads++
			if reads == 1 {
				return context.DeadlineExceeded
			}
			return c.List(ctx, list, options...)
		},
	})
	verifier := &Verifier{Live: w.Management, Clusters: workload.New(w.Connections())}
	NewWithT(t).Expect(verifier.workerNodes(t.Context(), w.Scope(), &record.Record{}, nil)).To(HaveField("Protected", ConsistOf("a")))
}

func TestAWaitingRestoreListsWorkersFromTheCache(t *testing.T) {
	w := clustertest.New(t, 0)
	lists := 0
	live := interceptor.NewClient(w.Management, interceptor.Funcs{
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			lists++
			return nil
		},
	})
	r := &Reconciler{Lifecycle: operation.Lifecycle{Client: w.Management, Live: live}}
	status := verifying()
	status.record = &record.Record{}
	status.record.Workers = &record.WorkerNodes{}
	_ = r.reportVerified(t.Context(), &controlplanev1.RKE2Restore{}, w.Scope(), status) // only the reads matter
	NewWithT(t).Expect(lists).To(BeZero())
}
