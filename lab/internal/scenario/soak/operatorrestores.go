package soak

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// temptation is how long a request that must have no effect stays, after the provider has answered the request.
const temptation = "4s"

// restoreOperations need a bucket. The provider must answer each, so none is drawn during a pause.
var restoreOperations = []operation{
	{name: "snapshot", weight: 8, harmless: true, useful: without("pause"), do: (*operator).snapshot},
	{name: "restore", weight: 6, needs: []string{"snapshot"}, useful: without("pause", "bad"), do: (*operator).restoreNewest},
	{name: "cancel", weight: 8, harmless: true, needs: []string{"snapshot"}, useful: without("pause"), do: (*operator).cancel},
	{name: "again", arguments: []string{"same", "other"}, weight: 20, harmless: true, needs: []string{"restore", "cancel"},
		useful: without("pause"), do: (*operator).sameName},
	{name: "delete-record", arguments: []string{"alone", "recreated"}, weight: 14, harmless: true, needs: []string{"restore"},
		useful: without("pause"), do: (*operator).deleteRecord},
}

// restoreMistakes are the steps that must not restore anything.
var restoreMistakes = []string{"cancel", "again", "delete-record"}

// request is what the operator remembers of an RKE2Restore.
type request struct {
	name, file, takenAt string
	completed           bool
}

// backups is what the operator remembers of snapshots and restores.
type backups struct {
	names int
	// newestSnapshot is the name of an RKE2Snapshot, and newestFile is its file.
	newestSnapshot, newestFile string
	// savedWorkers are the workers that had a Node before the newest snapshot.
	savedWorkers []string
	// latest is the last request that was canceled or completed, and restored the last one that was completed.
	latest, restored request
}

func (b *backups) nextName(prefix string) string {
	b.names++
	return fmt.Sprintf("%s-%d", prefix, b.names)
}

// snapshot takes a snapshot, and then writes a ConfigMap with its name, which a restore must lose.
func (o *operator) snapshot(ctx context.Context, _ string) {
	name := o.nextName("snapshot")
	o.sleep(ctx, "1s") // the first step has no earlier writes otherwise
	o.savedWorkers = harness.MachineNames(slices.DeleteFunc(o.Workers(ctx), func(m clusterv1.Machine) bool { return !m.Status.NodeRef.IsDefined() }))
	o.Run.Log.Append(timeline.Event{Kind: timeline.SnapshotAsked, Object: name})
	o.newestSnapshot, o.newestFile = name, restores.TakeSnapshot(ctx, o.Cluster, name, o.waitFor)
	o.git.Commit(harness.Object(harness.SnapshotKind, name, harness.Fields{"clusterName": o.Spec.Name}))
	o.retry(ctx, func(ctx context.Context) error {
		return client.IgnoreAlreadyExists(restores.WriteMarker(ctx, o.Cluster, name))
	})
}

// waitFor is Run.WaitFor while the judge watches.
func (o *operator) waitFor(ctx context.Context, what string, look func(context.Context) (bool, string, error)) (err error) {
	began := time.Now()
	o.poll(ctx, func(ctx context.Context) bool {
		done, state, lookErr := look(ctx)
		done = done && lookErr == nil
		if !done && o.quiet(began) > o.stall {
			err = fmt.Errorf("no progress for %s: waited for %s: %s: %w", o.stall, what, state, cmp.Or(lookErr, context.DeadlineExceeded))
		}
		return done || err != nil
	})
	return err
}

// ask creates an RKE2Restore. The operator repeats the request while a webhook is unreachable.
func (o *operator) ask(ctx context.Context, name, file, confirmation string) (order *restores.Restore) {
	spec := restores.FileSource(file)
	if confirmation != "" {
		spec["acceptLossSince"] = confirmation
	}
	o.retry(ctx, func(ctx context.Context) error {
		return harness.Attempt(func() { order = restores.Create(ctx, o.Run, o.Spec, name, spec) })
	})
	order.Wait = o.waitFor
	o.git.Commit(order.Object)
	return order
}

// discard deletes an object, also in Git.
func (o *operator) discard(ctx context.Context, object client.Object) {
	o.git.Remove(object)
	harness.Require(restores.Discard(ctx, o.Run, object, o.waitFor))
}

func (o *operator) restoreNewest(ctx context.Context, _ string) {
	order := o.ask(ctx, o.nextName("restore"), o.newestFile, "")
	order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	resumeCheck, newWorkers := o.suspendCheck(), o.newWorkers(ctx)
	o.Run.Log.Append(timeline.Event{Kind: timeline.RestoreConfirmed, Object: o.newestSnapshot})
	for _, asked := range o.rotations {
		asked.restored = true
	}
	order.AcceptLoss(ctx)
	o.latest = request{name: order.Object.GetName(), file: o.newestFile, takenAt: order.TakenAt(), completed: true}
	o.restored = o.latest
	if o.git != nil {
		o.disturbRestore(ctx, order)
	}
	order.ExpectEnd(ctx, "Completed")
	if o.git != nil {
		// Git has the last word about the token, however long its pause is.
		o.retry(ctx, o.git.Sync)
	}
	o.checkLost(ctx, o.latest.name)
	resumeCheck(ctx)
	o.awaitNodes(ctx, newWorkers)
	// The data contain the budget of their time.
	if o.budget > 0 {
		setBudget(o.budget)(o, ctx, "")
	}
}

// checkLost records that a restore has brought back the data of the newest snapshot.
func (o *operator) checkLost(ctx context.Context, restore string) {
	var err error
	o.retry(ctx, func(ctx context.Context) error {
		later := restores.Marker(o.newestSnapshot)
		err = o.Workload.Get(ctx, client.ObjectKeyFromObject(later), later)
		return client.IgnoreNotFound(err)
	})
	o.Run.Check(restore, "has lost a write after the snapshot", apierrors.IsNotFound(err), "ConfigMap %s", o.newestSnapshot)
}

func (o *operator) cancel(ctx context.Context, _ string) {
	name := o.nextName("restore")
	o.latest = request{name: name, file: o.newestFile, takenAt: o.askAndCancel(ctx, name, o.newestFile, "")}
}

// askAndCancel requests a restore, lets it wait for confirmation, and deletes it. The result is the reported time of the data.
func (o *operator) askAndCancel(ctx context.Context, name, file, confirmation string) string {
	order := o.ask(ctx, name, file, confirmation)
	order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	o.sleep(ctx, temptation)
	state := order.WaitFor(ctx, "Completed", metav1.ConditionFalse)
	o.Run.Check(name, "waits for confirmation", state.Reason == "Pending", "%s: %s", state.Reason, state.Message)
	o.discard(ctx, order.Object)
	return order.TakenAt()
}

// sameName creates the latest RKE2Restore again. A request with another source keeps the confirmation of the first source.
func (o *operator) sameName(ctx context.Context, source string) {
	first := o.latest
	o.discard(ctx, harness.Object(harness.RestoreKind, first.name, nil))
	if source == "other" {
		o.snapshot(ctx, "")
	}
	switch {
	case first.completed && source == "same":
		o.repeat(ctx, first)
	case first.completed:
		order := o.ask(ctx, first.name, o.newestFile, first.takenAt)
		order.ExpectEnd(ctx, "Refused")
		o.sleep(ctx, temptation)
	case source == "same":
		takenAt := o.askAndCancel(ctx, first.name, first.file, "")
		o.Run.Check(first.name, "is verified anew", takenAt == first.takenAt, "data of %s, before of %s", takenAt, first.takenAt)
	default:
		takenAt := o.askAndCancel(ctx, first.name, o.newestFile, first.takenAt)
		o.Run.Check(first.name, "is verified anew", takenAt > first.takenAt, "data of %s, before of %s", takenAt, first.takenAt)
	}
}

// repeat creates a completed RKE2Restore again with its confirmation, as GitOps and backup tools do.
func (o *operator) repeat(ctx context.Context, completed request) {
	o.ask(ctx, completed.name, completed.file, completed.takenAt).ExpectEnd(ctx, "Completed")
	o.sleep(ctx, temptation)
}

func (o *operator) deleteRecord(ctx context.Context, how string) {
	o.discard(ctx, restores.Record(o.restored.name))
	o.restart(ctx, "") // a running manager may not notice the deletion
	o.sleep(ctx, temptation)
	if how == "recreated" {
		o.discard(ctx, harness.Object(harness.RestoreKind, o.restored.name, nil))
		o.repeat(ctx, o.restored)
	}
}
