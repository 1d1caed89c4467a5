package endpoint

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// registrationPage is relative to the directory of the lab's binaries.
const registrationPage = "../docs/operate/registration.md"

// WorkerStranded is the scenario worker-stranded.
var WorkerStranded = harness.Scenario{
	Name: "worker-stranded",
	Purpose: "A worker that joined at the address of the only server is off while that server is replaced. Drover warns before and " +
		"after, and the commands of the documentation bring the worker back.",
	Pages: []string{"docs/operate/registration.md"},
	Setup: harness.Setup{PowerLosses: true},
	Play:  playWorkerStranded,
}

func playWorkerStranded(ctx context.Context, r *harness.Run) {
	s := harness.Spec{Name: "stranded", Servers: 1, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60, NodeGraceSeconds: 30}
	plane := s.PlaneObject().(*unstructured.Unstructured)
	merge(plane.Object, harness.Fields{"spec": harness.Fields{"registrationMethod": "internal-first"}})
	c := r.CreateFrom(ctx, s, append(s.WorkerObjects(), s.ClusterObject(), s.InfraCluster(), s.InfraTemplate("servers"), plane))
	c.WaitNodesSettled(ctx)
	worker, old := c.Workers(ctx)[0], harness.Must(c.Servers(ctx))[0]
	c.WaitNone(ctx, "the Lease of the worker", func(ctx context.Context) []string {
		lease := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "coordination.k8s.io/v1", Kind: "Lease"}}
		harness.Require(c.Workload.Get(ctx, client.ObjectKey{Namespace: "kube-node-lease", Name: c.Workers(ctx)[0].Status.NodeRef.Name}, lease))
		timed := func(entry metav1.ManagedFieldsEntry) bool { return entry.Time != nil }
		return unless(slices.ContainsFunc(lease.ManagedFields, timed), "the API server has recorded no write")
	})

	r.Note("the host of %s is off", worker.Name)
	c.Disturb(ctx, &worker, control.Kill)
	c.WaitNone(ctx, "the worker to be unreachable", func(ctx context.Context) []string {
		reason := conditions.GetReason(&c.Workers(ctx)[0], clusterv1.MachineNodeReadyCondition)
		return unless(reason == clusterv1.MachineNodeReadyUnknownReason, reason)
	})
	c.WaitNone(ctx, "the verdict to report the worker", func(ctx context.Context) []string {
		v := c.TypedPlane(ctx).Status.Verdict
		return unless(v.Cause == "WorkersUnavailable", v.Message)
	})
	waits := c.TypedPlane(ctx).Status.Waits
	isStranded := slices.ContainsFunc(waits, func(w controlplanev1.Wait) bool { return w.Cause == "Worker" })
	r.Check("control plane", "calls no worker stranded that knows a server that stays", !isStranded, "%d waits", len(waits))

	c.AskForUpgrade(ctx)
	awaitWarning(ctx, c, old.Name)
	left := harness.Must(c.Servers(ctx))
	stays := slices.ContainsFunc(left, func(m clusterv1.Machine) bool { return m.Name == old.Name && m.DeletionTimestamp.IsZero() })
	r.Check("control plane", "warns before the last server that the worker knows leaves", stays, "servers: %v", harness.MachineNames(left))
	c.WaitServersGone(ctx, old.Name)

	r.Note("the host of %s boots again", worker.Name)
	c.Disturb(ctx, &worker, control.Boot)
	c.WaitOnHost(ctx, &worker, "the start of RKE2", "systemctl is-active rke2-agent | grep ^activ")
	url := "https://" + harness.InternalIP(&harness.Must(c.Servers(ctx))[0]) + ":9345"
	awaitWarning(ctx, c, "server: "+url)
	page := harness.Must(os.ReadFile(filepath.Join(harness.Must(beside.Dir()), registrationPage)))
	r.Note("following the documentation on the host of %s", worker.Name)
	c.OnServer(ctx, &worker, strings.ReplaceAll(codeBlock(page, "sh"), "URL", url))
	c.WaitComplete(ctx, 1, harness.VersionNew)
	c.WaitNone(ctx, "the control plane to be settled", func(ctx context.Context) []string { return unsettled(ctx, c) })
}

// awaitWarning waits until the verdict is about a worker, and the wait for that worker contains a text.
func awaitWarning(ctx context.Context, c *harness.Cluster, text string) {
	c.WaitNone(ctx, "a warning with "+text, func(ctx context.Context) []string {
		status := c.TypedPlane(ctx).Status
		for _, w := range status.Waits {
			if w.Cause == "Worker" && strings.Contains(fmt.Sprint(w.Message, w.Blockers), text) {
				return unless(status.Verdict.State == controlplanev1.VerdictNeedsOperator, "the verdict is "+string(status.Verdict.State))
			}
		}
		return []string{"none yet"}
	})
}
