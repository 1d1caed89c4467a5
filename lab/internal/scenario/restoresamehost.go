package scenario

import (
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// snapshotFolder is in no machine's image.
const snapshotFolder = "/var/backups/etcd"

// reactionTime is how long a scenario watches for a change that must not come.
const reactionTime = 8 * time.Second

var restoreSameHost = Scenario{
	Name: "restore-same-host",
	Purpose: "A drill changes nothing. A snapshot is restored on a fresh host with the old name and no folder for snapshots. " +
		"A deleted record repeats nothing.",
	Short: true,
	setup: Setup{S3: true},
	play:  playRestoreSameHost,
}

func playRestoreSameHost(ctx context.Context, r *Run) {
	c := r.Create(ctx, Spec{
		Name: "same", Servers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 30, Hosts: fixedHosts[:1],
		Backups: r.keepBackups(ctx), BackupConfig: fields{"directory": snapshotFolder},
	})
	c.checkTokenKept(ctx)
	must(r.script(ctx, must(c.servers(ctx))[0].Spec.InfrastructureRef.Name, "mkdir -p "+snapshotFolder))
	require(c.write(ctx, "before"))
	file := c.saveSnapshot(ctx, "scenario")
	require(c.write(ctx, "after"))
	former, nodes := must(c.machineIdentities(ctx)), c.nodeIdentities(ctx)

	drill := fileSource(file)
	drill["verifyOnly"] = true
	r.restore(ctx, c.Spec, "drill", drill).expectEnd(ctx, "DrillPassed")
	order := r.restore(ctx, c.Spec, "back", fileSource(file))
	order.waitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	c.checkUntouched(ctx, "a drill, and a restore without consent", former, "after")

	began := time.Now()
	order.acceptLoss(ctx)
	order.expectEnd(ctx, "Completed")
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	r.Figure(timeline.Took("from the consent to a complete cluster", time.Since(began)))
	c.checkKept(ctx, "data")
	restored := must(c.servers(ctx))[0]
	node := restored.Status.NodeRef.Name
	r.Check("Machine "+restored.Name, "is new, and has the old host name", former[restored.Name] == "" && nodes[node] != "", "Node %s", node)
	c.checkHappensOnce(ctx, order, file)
	c.CheckMembers(ctx)
}

// checkTokenKept records that the token is in a Secret that outlives the Cluster, and returns the Secret.
func (c *Cluster) checkTokenKept(ctx context.Context) *corev1.Secret {
	token, kept := &corev1.Secret{}, &corev1.Secret{}
	require(c.r.Management.Get(ctx, client.ObjectKey{Namespace: namespace, Name: c.Spec.Name + "-token"}, token), "read the token")
	hash := sha256.Sum256(token.Data["value"])
	key := client.ObjectKey{Namespace: namespace, Name: fmt.Sprintf("rke2-token-%x", hash[:6])}
	require(c.r.WaitFor(ctx, "the kept token", func(ctx context.Context) (bool, string, error) {
		return true, "", c.r.Management.Get(ctx, key, kept)
	}))
	same := string(kept.Data["value"]) == string(token.Data["value"])
	c.r.Check("token", "is kept without an RKE2Snapshot", same && len(kept.OwnerReferences) == 0,
		"Secret %s: same token %t, %d owners", key.Name, same, len(kept.OwnerReferences))
	return kept
}

// checkHappensOnce deletes the record of a completed restore, and then creates the RKE2Restore again with its consent.
func (c *Cluster) checkHappensOnce(ctx context.Context, order *restore, file string) {
	r, name, machines := c.r, order.object.GetName(), must(c.machineIdentities(ctx))
	require(c.write(ctx, "restored"))
	record := restoreRecord(name)
	require(r.Management.Delete(ctx, record), "delete the record")
	require(r.restartManager(ctx, control.StartRequest{})) // a running manager may not notice the deletion
	c.checkUntouched(ctx, "a deleted record", machines, "restored")
	order.expectEnd(ctx, "Completed")

	again := fileSource(file)
	again["acceptLossSince"] = order.takenAt()
	require(r.discard(ctx, order.object, r.WaitFor))
	require(r.discard(ctx, record, r.WaitFor))
	r.restore(ctx, c.Spec, name, again).expectEnd(ctx, "Completed")
	c.checkUntouched(ctx, "the same RKE2Restore again", machines, "restored")
}

// checkUntouched records that the Machines and their Nodes stay for some time, and that a marker still exists.
func (c *Cluster) checkUntouched(ctx context.Context, cause string, machines map[string]string, written string) {
	nodes := c.nodeIdentities(ctx)
	looks, faults := c.r.watch(ctx, reactionTime, func(ctx context.Context) ([]string, error) {
		now, err := c.machineIdentities(ctx)
		return diff(machines, now), err
	})
	if len(faults) == 0 {
		faults = diff(nodes, c.nodeIdentities(ctx))
	}
	if err := c.Workload.Get(ctx, client.ObjectKeyFromObject(marker(written)), marker(written)); err != nil {
		faults = append(faults, err.Error())
	}
	c.r.checkNone(cause, "changes neither servers nor data", faults, "%d looks", looks)
}
