package restore

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// snapshotFolder is in no machine's image.
const snapshotFolder = "/var/backups/etcd"

// SameHost is the scenario restore-same-host.
var SameHost = harness.Scenario{
	Name: "restore-same-host",
	Purpose: "A dry run changes nothing. A snapshot is restored on a fresh host with the old name, and without backupConfig.directory. " +
		"Deleting the record, or creating the RKE2Restore again, repeats nothing.",
	Short: true,
	Setup: harness.Setup{S3: true},
	Play:  playRestoreSameHost,
}

func playRestoreSameHost(ctx context.Context, r *harness.Run) {
	c := r.Create(ctx, harness.Spec{
		Name: "same", Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 30, Hosts: harness.FixedHosts[:1],
		Backups: restores.KeepBackups(ctx, r), BackupConfig: harness.Fields{"directory": snapshotFolder},
	})
	restores.CheckTokenKept(ctx, c)
	harness.Must(r.Script(ctx, harness.Must(c.Servers(ctx))[0].Spec.InfrastructureRef.Name, "mkdir -p "+snapshotFolder))
	harness.Require(restores.WriteMarker(ctx, c, "before"))
	file := saveSnapshot(ctx, c, "scenario")
	harness.Require(restores.WriteMarker(ctx, c, "after"))
	previous, nodes := harness.Must(c.MachineIdentities(ctx)), c.NodeIdentities(ctx)

	dryRun := restores.FileSource(file)
	dryRun["verifyOnly"] = true
	restores.Create(ctx, r, c.Spec, "drill", dryRun).ExpectEnd(ctx, "DrillPassed")
	order := restores.Create(ctx, r, c.Spec, "back", restores.FileSource(file))
	order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	checkUntouched(ctx, c, "a dry run, and a restore without confirmation", previous, "after")

	began := time.Now()
	order.AcceptLoss(ctx)
	order.ExpectEnd(ctx, "Completed")
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	r.Figure(timeline.Took("from the confirmation to a complete cluster", time.Since(began)))
	restores.CheckKept(ctx, c, "data")
	restored := harness.Must(c.Servers(ctx))[0]
	node := restored.Status.NodeRef.Name
	r.Check("Machine "+restored.Name, "is new, and has the old host name", previous[restored.Name] == "" && nodes[node] != "", "Node %s", node)
	checkHappensOnce(ctx, c, order, file)
	c.CheckMembers(ctx)
}

// checkHappensOnce deletes the record of a completed restore, and then creates the RKE2Restore again with its confirmation.
func checkHappensOnce(ctx context.Context, c *harness.Cluster, order *restores.Restore, file string) {
	r, name, machines := c.Run, order.Object.GetName(), harness.Must(c.MachineIdentities(ctx))
	harness.Require(restores.WriteMarker(ctx, c, "restored"))
	record := restores.Record(name)
	harness.Require(r.Management.Delete(ctx, record), "delete the record")
	harness.Require(r.RestartManager(ctx, control.StartRequest{})) // a running manager may not notice the deletion
	checkUntouched(ctx, c, "a deleted record", machines, "restored")
	order.ExpectEnd(ctx, "Completed")

	again := restores.FileSource(file)
	again["acceptLossSince"] = order.TakenAt()
	harness.Require(restores.Discard(ctx, r, order.Object, r.WaitFor))
	harness.Require(restores.Discard(ctx, r, record, r.WaitFor))
	restores.Create(ctx, r, c.Spec, name, again).ExpectEnd(ctx, "Completed")
	checkUntouched(ctx, c, "the same RKE2Restore again", machines, "restored")
}

// checkUntouched records that the Machines and their Nodes stay for some time, and that a marker still exists.
func checkUntouched(ctx context.Context, c *harness.Cluster, cause string, machines map[string]string, written string) {
	nodes := c.NodeIdentities(ctx)
	looks, faults := c.Run.Watch(ctx, harness.ReactionTime, func(ctx context.Context) ([]string, error) {
		now, err := c.MachineIdentities(ctx)
		return harness.Diff(machines, now), err
	})
	if len(faults) == 0 {
		faults = harness.Diff(nodes, c.NodeIdentities(ctx))
	}
	if err := c.Workload.Get(ctx, client.ObjectKeyFromObject(restores.Marker(written)), restores.Marker(written)); err != nil {
		faults = append(faults, err.Error())
	}
	c.Run.CheckNone(cause, "changes neither servers nor data", faults, "%d looks", looks)
}
