package move

import (
	"bytes"
	"context"
	"os"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// InRollout is the scenario move-in-rollout.
var InRollout = harness.Scenario{
	Name: "move-in-rollout",
	Purpose: "clusterctl moves a cluster in the middle of an upgrade, while a drained server leaves, and creates old servers last. " +
		"The same server leaves, and the others wait for their window.",
	// The model has no event that undoes a deletion.
	WithoutModel: true,
	Play:         playMoveInRollout,
}

func playMoveInRollout(ctx context.Context, r *harness.Run) {
	closed := harness.WeeklyWindow(harness.InWindowZone(time.Now().Add(harness.Week/2)), "1h")
	c := r.Incident(ctx, harness.Spec{Name: "halfway", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60, Windows: closed}, 0)
	old := harness.Must(c.Servers(ctx))
	slices.SortFunc(old, func(a, b clusterv1.Machine) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	leaving := &old[2]
	c.PatchPlane(ctx, harness.Fields{"version": harness.VersionNew})
	c.AwaitWait(ctx, harness.WindowRule)
	c.Annotate(ctx, leaving, harness.HeldHook, "scenario")
	c.DeleteMachine(ctx, leaving)
	r.WaitEvent(ctx, leaving.Name+" to be drained", timeline.Event{
		Kind: timeline.MachineStep, Machine: leaving.Name, Object: clusterv1.MachineDeletingWaitingForPreTerminateHookReason,
	})

	// By creation timestamps, old[1] becomes the next to leave, and old[0] comes from a reverted change.
	replacement := &c.ServersAt(ctx, harness.VersionNew)[0]
	moveAfter(ctx, c, replacement, &old[0], leaving)
	target := r.AddManagement(ctx)
	for _, name := range []string{"", harness.SecondPlane} {
		harness.Require(clusterctl.Register(ctx, harness.Must(r.Lab.LocalManagementKubeconfig(ctx, name))))
	}
	moveTo(ctx, c, "the second management cluster", target, harness.Must(r.Lab.LocalManagementKubeconfig(ctx, harness.SecondPlane)))
	first, last := reread(ctx, c, replacement).CreationTimestamp, reread(ctx, c, &old[0]).CreationTimestamp
	r.Check(old[0].Name, "is not created before the new server", !last.Before(&first), "%s later", last.Sub(first.Time))

	judgeResumedDeletion(ctx, c, leaving)
	c.AwaitWait(ctx, harness.WindowRule)
	waiting := harness.Must(c.Remaining(ctx, harness.MachineNames(old[:2])))
	r.Check("control plane", "the other old servers wait for the window", len(waiting) == 2, "%v", waiting)
	checkNothingSuperseded(r)

	r.Note("opening the window")
	c.Machines.FollowAt(ctx, r.Management)
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"windows": harness.WeeklyWindow(harness.InWindowZone(time.Now()), "2h")}})
	c.WaitServersGone(ctx, old[0].Name)
	waiting = harness.Must(c.Remaining(ctx, harness.MachineNames(old[:2])))
	r.Check(old[0].Name, "leaves next, as the oldest server", len(waiting) == 1, "%v is left", waiting)
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionNew)
	c.Finish(ctx)
}

// moveAfter makes the bootstrap data of one Machine a further owner of other Machines. clusterctl creates owners first,
// and everything else in any order.
func moveAfter(ctx context.Context, c *harness.Cluster, first *clusterv1.Machine, later ...*clusterv1.Machine) {
	data := &corev1.Secret{}
	harness.Require(c.Run.Management.Get(ctx, client.ObjectKey{Namespace: harness.Namespace, Name: *first.Spec.Bootstrap.DataSecretName}, data))
	for _, m := range later {
		owners := reread(ctx, c, m).OwnerReferences
		owners = append(owners, metav1.OwnerReference{APIVersion: "v1", Kind: "Secret", Name: data.Name, UID: data.UID})
		harness.Patch(ctx, c.Run.Management, m, harness.Fields{"metadata": harness.Fields{"ownerReferences": owners}})
	}
}

// reread returns a Machine as the current management cluster has it.
func reread(ctx context.Context, c *harness.Cluster, m *clusterv1.Machine) *clusterv1.Machine {
	out := &clusterv1.Machine{}
	harness.Require(c.Run.Management.Get(ctx, client.ObjectKeyFromObject(m), out))
	return out
}

// judgeResumedDeletion records which Machine is deleted first after the move, and waits until that server has left.
func judgeResumedDeletion(ctx context.Context, c *harness.Cluster, leaving *clusterv1.Machine) {
	var deleted []string
	harness.Require(c.Run.WaitFor(ctx, "a Machine to be deleted", func(ctx context.Context) (bool, string, error) {
		servers, err := c.Servers(ctx)
		deleted = harness.MachineNames(slices.DeleteFunc(servers, func(m clusterv1.Machine) bool { return m.DeletionTimestamp.IsZero() }))
		return len(deleted) > 0, "none yet", err
	}))
	c.Run.Check(leaving.Name, "is deleted again, and no other", slices.Equal(deleted, []string{leaving.Name}), "%v", deleted)
	c.Annotate(ctx, leaving, harness.HeldHook, nil)
	c.WaitServersGone(ctx, deleted...)
}

// checkNothingSuperseded records that no manager has taken a server for the result of a reverted change.
func checkNothingSuperseded(r *harness.Run) {
	traces, n := r.Traces(), 0
	for _, trace := range traces {
		n += bytes.Count(harness.Must(os.ReadFile(trace)), []byte(`"superseded":true`))
	}
	r.Check("control plane", "the move does not look like a revert", n == 0 && len(traces) > 1, "%d superseded servers in %d traces", n, len(traces))
}
