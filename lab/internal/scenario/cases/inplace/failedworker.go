package inplace

import (
	"context"
	"slices"
	"strings"
	"time"

	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
)

// FailedWorker is the scenario in-place-failed-worker.
var FailedWorker = harness.Scenario{
	Name: "in-place-failed-worker",
	Purpose: "While one worker waits for a window, a MachineHealthCheck marks the other. Drover leaves that worker while " +
		"maxInFlight is 0 or its MachineSet is paused, and then deletes it. The MachineSet creates a replacement.",
	Setup: harness.Setup{InPlaceHooks: true},
	Play:  playFailedWorker,
}

func playFailedWorker(ctx context.Context, r *harness.Run) {
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "pool", Servers: 1, Workers: 2, InPlace: changes.RequireInPlace}, 0)
	failed := changeWorkersOutsideWindow(ctx, c.Cluster)
	set := &clusterv1.MachineSet{ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: metav1.GetControllerOf(failed).Name}}

	r.Note("requesting the remediation of Machine %s, with a maxInFlight of 0", failed.Name)
	pool := harness.Object(harness.MachineDeploymentKind, "pool-workers", nil)
	harness.Patch(ctx, r.Management, pool, harness.Fields{"spec": harness.Fields{"remediation": harness.Fields{"maxInFlight": 0}}})
	check := c.HealthCheck()
	check.Name += "-workers"
	check.Spec.Selector = metav1.LabelSelector{MatchLabels: map[string]string{clusterv1.MachineDeploymentNameLabel: pool.GetName()}}
	harness.Create(ctx, r.Management, check)
	c.Annotate(ctx, failed, clusterv1.RemediateMachineAnnotation, "")
	checkWorkerStays(ctx, c.Cluster, failed, "maxInFlight")

	r.Note("pausing MachineSet %s, and removing maxInFlight", set.Name)
	c.Annotate(ctx, set, clusterv1.PausedAnnotation, "")
	harness.Patch(ctx, r.Management, pool, harness.Fields{"spec": harness.Fields{"remediation": nil}})
	checkWorkerStays(ctx, c.Cluster, failed, "is paused")

	r.Note("ending the pause")
	c.Annotate(ctx, set, clusterv1.PausedAnnotation, nil)
	c.WaitNone(ctx, "a replacement in the same MachineSet", func(ctx context.Context) []string {
		if slices.ContainsFunc(c.Workers(ctx), func(m clusterv1.Machine) bool {
			return m.Name != failed.Name && metav1.GetControllerOf(&m).Name == set.Name && conditions.IsTrue(&m, clusterv1.MachineNodeReadyCondition)
		}) {
			return nil
		}
		return []string{"none has a ready Node"}
	})
	deletions := eventNotes(ctx, r, "WorkerRemediated")
	r.Check(failed.Name, "is the only worker that Drover deletes", len(deletions) == 1 && strings.Contains(deletions[0], failed.Name), "%q", deletions)
}

// changeWorkersOutsideWindow returns the worker that stays in the old MachineSet.
func changeWorkersOutsideWindow(ctx context.Context, c *harness.Cluster) (outdated *clusterv1.Machine) {
	r := c.Run
	r.Note("changing a flag of the workers outside of the window")
	later := harness.WeeklyWindow(harness.InWindowZone(time.Now().Add(harness.Week/2)), "1h")
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"windows": later, "inPlace": harness.Fields{"workersFollowWindows": true}}})
	template := harness.Object(harness.ConfigTemplateKind, "pool-flag", harness.Fields{"template": harness.Fields{"spec": harness.Fields{
		"agentConfig": harness.Fields{"kubelet": harness.Fields{"extraArgs": []any{"max-pods=77"}}},
	}}})
	harness.Create(ctx, r.Management, template)
	harness.Patch(ctx, r.Management, harness.Object(harness.MachineDeploymentKind, "pool-workers", nil), harness.Fields{"spec": harness.Fields{
		"template": harness.Fields{"spec": harness.Fields{"bootstrap": harness.Fields{"configRef": harness.Ref(harness.ConfigTemplateKind, template.GetName())}}},
	}})
	c.WaitNone(ctx, "a worker that waits for the window", func(ctx context.Context) []string {
		workers := c.Workers(ctx)
		waiting := slices.IndexFunc(workers, func(m clusterv1.Machine) bool {
			return strings.Contains(conditions.GetMessage(&m, clusterv1.MachineUpdatingCondition), "maintenance window")
		})
		if waiting < 0 || len(workers) != 2 {
			return []string{"none waits"}
		}
		outdated = &workers[1-waiting]
		return nil
	})
	return outdated
}

// checkWorkerStays waits until Drover names a reason for a replacement, and records that the worker is not deleted.
func checkWorkerStays(ctx context.Context, c *harness.Cluster, m *clusterv1.Machine, replacementReason string) {
	c.WaitNone(ctx, "an event with the words "+replacementReason, func(ctx context.Context) []string {
		notes := eventNotes(ctx, c.Run, "WorkerNotRemediated")
		if slices.ContainsFunc(notes, func(note string) bool { return strings.Contains(note, replacementReason) }) {
			return nil
		}
		return append(notes, "no such event")
	})
	harness.Require(c.Run.Management.Get(ctx, client.ObjectKeyFromObject(m), m))
	c.Run.Check(m.Name, "stays: "+replacementReason, m.DeletionTimestamp.IsZero(), "%s", conditions.GetMessage(m, clusterv1.MachineOwnerRemediatedCondition))
}

func eventNotes(ctx context.Context, r *harness.Run, reason string) (notes []string) {
	list := &eventsv1.EventList{}
	harness.Require(r.Management.List(ctx, list, client.InNamespace(harness.Namespace)))
	for _, e := range list.Items {
		if e.Reason == reason {
			notes = append(notes, e.Note)
		}
	}
	return notes
}
