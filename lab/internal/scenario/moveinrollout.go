package scenario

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
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var moveInRollout = Scenario{
	Name: "move-in-rollout",
	Purpose: "clusterctl moves a cluster in the middle of an upgrade, while a drained server leaves, and creates old servers last. " +
		"The same server leaves, and the others wait for their window.",
	// The model has no event that undoes a deletion.
	withoutModel: true,
	play:         playMoveInRollout,
}

func playMoveInRollout(ctx context.Context, r *Run) {
	closed := weeklyWindow(inWindowZone(time.Now().Add(week/2)), "1h")
	c := r.incident(ctx, Spec{Name: "halfway", Servers: 3, Version: versionOld, MaxSurge: 1, DrainSeconds: 60, Windows: closed}, 0)
	old := must(c.servers(ctx))
	slices.SortFunc(old, func(a, b clusterv1.Machine) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	leaving := &old[2]
	c.PatchPlane(ctx, fields{"version": versionNew})
	c.awaitWait(ctx, windowRule)
	c.annotate(ctx, leaving, heldHook, "scenario")
	c.deleteMachine(ctx, leaving)
	r.waitEvent(ctx, leaving.Name+" to be drained", timeline.Event{
		Kind: timeline.MachineStep, Machine: leaving.Name, Object: clusterv1.MachineDeletingWaitingForPreTerminateHookReason,
	})

	// By creation timestamps, old[1] becomes the next to leave, and old[0] comes from a reverted change.
	replacement := &c.serversAt(ctx, versionNew)[0]
	c.moveAfter(ctx, replacement, &old[0], leaving)
	target := r.addManagement(ctx)
	for _, name := range []string{"", secondPlane} {
		require(clusterctl.Register(ctx, must(r.Lab.LocalManagementKubeconfig(ctx, name))))
	}
	c.moveTo(ctx, "the second management cluster", target, must(r.Lab.LocalManagementKubeconfig(ctx, secondPlane)))
	first, last := c.reread(ctx, replacement).CreationTimestamp, c.reread(ctx, &old[0]).CreationTimestamp
	r.Check(old[0].Name, "is not created before the new server", !last.Before(&first), "%s later", last.Sub(first.Time))

	c.judgeResumedDeletion(ctx, leaving)
	c.awaitWait(ctx, windowRule)
	waiting := must(c.remaining(ctx, machineNames(old[:2])))
	r.Check("control plane", "the other old servers wait for the window", len(waiting) == 2, "%v", waiting)
	r.checkNothingSuperseded()

	r.Note("opening the window")
	c.Machines.FollowAt(ctx, r.Management)
	c.PatchPlane(ctx, fields{"rollout": fields{"windows": weeklyWindow(inWindowZone(time.Now()), "2h")}})
	c.waitServersGone(ctx, old[0].Name)
	waiting = must(c.remaining(ctx, machineNames(old[:2])))
	r.Check(old[0].Name, "leaves next, as the oldest server", len(waiting) == 1, "%v is left", waiting)
	c.WaitComplete(ctx, c.Spec.Servers, versionNew)
	c.finish(ctx)
}

// moveAfter makes the bootstrap data of one Machine a further owner of other Machines. clusterctl creates owners first,
// and everything else in any order.
func (c *Cluster) moveAfter(ctx context.Context, first *clusterv1.Machine, later ...*clusterv1.Machine) {
	data := &corev1.Secret{}
	require(c.r.Management.Get(ctx, client.ObjectKey{Namespace: namespace, Name: *first.Spec.Bootstrap.DataSecretName}, data))
	for _, m := range later {
		owners := c.reread(ctx, m).OwnerReferences
		owners = append(owners, metav1.OwnerReference{APIVersion: "v1", Kind: "Secret", Name: data.Name, UID: data.UID})
		patch(ctx, c.r.Management, m, fields{"metadata": fields{"ownerReferences": owners}})
	}
}

// reread returns a Machine as the current management cluster has it.
func (c *Cluster) reread(ctx context.Context, m *clusterv1.Machine) *clusterv1.Machine {
	out := &clusterv1.Machine{}
	require(c.r.Management.Get(ctx, client.ObjectKeyFromObject(m), out))
	return out
}

// judgeResumedDeletion records which Machine is deleted first after the move, and waits until that server has left.
func (c *Cluster) judgeResumedDeletion(ctx context.Context, leaving *clusterv1.Machine) {
	var deleted []string
	require(c.r.WaitFor(ctx, "a Machine to be deleted", func(ctx context.Context) (bool, string, error) {
		servers, err := c.servers(ctx)
		deleted = machineNames(slices.DeleteFunc(servers, func(m clusterv1.Machine) bool { return m.DeletionTimestamp.IsZero() }))
		return len(deleted) > 0, "none yet", err
	}))
	c.r.Check(leaving.Name, "is deleted again, and no other", slices.Equal(deleted, []string{leaving.Name}), "%v", deleted)
	c.annotate(ctx, leaving, heldHook, nil)
	c.waitServersGone(ctx, deleted...)
}

// checkNothingSuperseded records that no manager has taken a server for the result of a reverted change.
func (r *Run) checkNothingSuperseded() {
	traces, n := r.traces(), 0
	for _, trace := range traces {
		n += bytes.Count(must(os.ReadFile(trace)), []byte(`"superseded":true`))
	}
	r.Check("control plane", "the move does not look like a revert", n == 0 && len(traces) > 1, "%d superseded servers in %d traces", n, len(traces))
}
