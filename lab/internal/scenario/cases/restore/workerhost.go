package restore

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	infrav1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
)

// OntoWorkerHost is the scenario restore-onto-worker-host.
var OntoWorkerHost = harness.Scenario{
	Name: "restore-onto-worker-host",
	Purpose: "The only host for the restored server is that of a deleted worker, and a user gives that worker up. The worker goes " +
		"before the server starts, so the server keeps the Node. Drover then asks for a server with a Node of its own.",
	Setup: harness.Setup{S3: true},
	Play:  playOntoWorkerHost,
}

// slowProvider is a finalizer that keeps an infrastructure machine although its host is free.
const slowProvider = "scenario.example.com/slow"

func playOntoWorkerHost(ctx context.Context, r *harness.Run) {
	c := r.Create(ctx, harness.Spec{
		Name: "tight", Servers: 1, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 30,
		Hosts: []any{"tight-a", "tight-b"}, Pool: &infrav1.HostPool{Cleanup: infrav1.CleanupWipe}, Backups: restores.KeepBackups(ctx, r),
	})
	awaitWorkers(ctx, c)
	harness.Require(restores.WriteMarker(ctx, c, "before"))
	file := restores.TakeSnapshot(ctx, c, "tight", r.WaitFor)
	harness.Require(restores.WriteMarker(ctx, c, "after"))
	worker := deleteHeldWorker(ctx, c)
	host := harness.Object(harness.LabMachineKind, worker.Spec.InfrastructureRef.Name, nil)
	changeFinalizer(ctx, c, host, controllerutil.AddFinalizer)
	giveServers(ctx, c, []any{worker.Status.NodeRef.Name})

	order := restores.Create(ctx, r, c.Spec, "back", restores.FileSource(file))
	order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	order.AcceptLoss(ctx)
	awaitMessage(ctx, c, "worker "+worker.Name+" keeps its host")
	c.Annotate(ctx, worker, clusterv1.ExcludeNodeDrainingAnnotation, "true")
	_, faults := r.Watch(ctx, harness.ReactionTime, func(ctx context.Context) ([]string, error) {
		if err := r.Management.Get(ctx, client.ObjectKeyFromObject(host), host); err != nil || host.GetDeletionTimestamp() == nil {
			return nil, err
		}
		return []string{"the host is deleted"}, nil
	})
	r.CheckNone(worker.Name, "keeps its host while a server has a Machine", faults, "for %s", harness.ReactionTime)
	c.DeleteMachine(ctx, &harness.Must(c.Servers(ctx))[0])
	awaitMessage(ctx, c, "worker "+worker.Name+" has to go first")
	changeFinalizer(ctx, c, host, controllerutil.RemoveFinalizer)

	order.ExpectEnd(ctx, "Completed")
	r.Note("the wait says: %s", c.AwaitWait(ctx, "never_accept_inherited_node").Message)
	node := &corev1.Node{}
	harness.Require(c.Workload.Get(ctx, client.ObjectKey{Name: worker.Status.NodeRef.Name}, node))
	r.Check("Node "+node.Name, "stays with the restored server", node.DeletionTimestamp.IsZero() && len(c.Workers(ctx)) == 0, "the worker is gone")
	giveServers(ctx, c, c.Spec.Hosts)
	c.DeleteMachine(ctx, &harness.Must(c.Servers(ctx))[0])
	c.Spec.Workers = 0
	c.WaitComplete(ctx, 1, c.Spec.Version)
	restores.CheckKept(ctx, c, "data")
}

// deleteHeldWorker deletes the only worker, whose drain a hook holds. Cluster API would try to delete its Node for an hour.
func deleteHeldWorker(ctx context.Context, c *harness.Cluster) *clusterv1.Machine {
	worker := &c.Workers(ctx)[0]
	c.Annotate(ctx, worker, clusterv1.PreDrainDeleteHookAnnotationPrefix+"/scenario", "")
	harness.Patch(ctx, c.Run.Management, harness.Object(harness.MachineDeploymentKind, c.Spec.Name+"-workers", nil), harness.Fields{"spec": harness.Fields{
		"replicas": 0, "template": harness.Fields{"spec": harness.Fields{"deletion": harness.Fields{"nodeDeletionTimeoutSeconds": 3600}}},
	}})
	c.WaitNone(ctx, "the deletion of the worker", func(ctx context.Context) []string {
		harness.Require(c.Run.Management.Get(ctx, client.ObjectKeyFromObject(worker), worker))
		if worker.DeletionTimestamp.IsZero() {
			return []string{"not yet"}
		}
		return nil
	})
	return worker
}

// giveServers sets the hosts that new servers can get.
func giveServers(ctx context.Context, c *harness.Cluster, hosts []any) {
	harness.Patch(ctx, c.Run.Management, c.Spec.InfraTemplate("servers"), harness.Fields{"spec": harness.Fields{
		"template": harness.Fields{"spec": harness.Fields{"hostnames": hosts}},
	}})
}

func changeFinalizer(ctx context.Context, c *harness.Cluster, o client.Object, change func(client.Object, string) bool) {
	c.WaitNone(ctx, "the finalizer of "+o.GetName(), func(ctx context.Context) []string {
		harness.Require(c.Run.Management.Get(ctx, client.ObjectKeyFromObject(o), o))
		change(o, slowProvider)
		harness.Require(c.Run.Management.Update(ctx, o))
		return nil
	})
}

func awaitMessage(ctx context.Context, c *harness.Cluster, words string) {
	c.WaitNone(ctx, "a wait that says: "+words, func(ctx context.Context) []string {
		if w := c.AwaitWait(ctx, "start_restored_server"); !strings.Contains(w.Message, words) {
			return []string{w.Message}
		}
		return nil
	})
}
