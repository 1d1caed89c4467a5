package restore

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	infrav1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// WithWorkers is the scenario restore-with-workers.
var WithWorkers = harness.Scenario{
	Name: "restore-with-workers",
	Purpose: "Since the snapshot, one worker is reinstalled, one is added and one is removed. After a restore from a bucket, and after one " +
		"on the host, each worker works without an operator and survives a restart. No MachineHealthCheck marks a worker.",
	Setup: harness.Setup{S3: true},
	Play:  playRestoreWithWorkers,
}

func playRestoreWithWorkers(ctx context.Context, r *harness.Run) {
	restoreWithWorkers(ctx, r, "bucket")
	restoreWithWorkers(ctx, r, "host")
}

// restoreWithWorkers verifies the data from the bucket after the workers have changed, so that the copy lacks the Nodes of
// removed workers. The data on the host are verified before, and bring these Nodes back.
func restoreWithWorkers(ctx context.Context, r *harness.Run, source string) {
	s := harness.Spec{
		Name: source, Servers: 1, Workers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 30,
		Pool: &infrav1.HostPool{Cleanup: infrav1.CleanupWipe},
	}
	for _, host := range "abcde" {
		s.Hosts = append(s.Hosts, fmt.Sprintf("%s-%c", source, host))
	}
	if source == "bucket" {
		s.Backups = restores.KeepBackups(ctx, r)
	}
	c := r.Create(ctx, s)
	harness.Create(ctx, r.Management, workerHealthCheck(c))
	awaitWorkers(ctx, c)
	harness.Require(restores.WriteMarker(ctx, c, "before"))
	file := restores.TakeSnapshot(ctx, c, source, r.WaitFor)
	harness.Require(restores.WriteMarker(ctx, c, "after"))

	var order *restores.Restore
	if source == "host" {
		order = restores.Create(ctx, r, s, source, restores.FileSource(file))
		order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	}
	newer := changeWorkers(ctx, c)
	if source == "bucket" {
		order = restores.Create(ctx, r, s, source, restores.FileSource(file))
	}
	verified := order.Until(ctx, "SnapshotVerified", "about the workers", func(c metav1.Condition) bool {
		return strings.Contains(c.Message, newer[0]) && strings.Contains(c.Message, newer[1])
	})
	r.Note("the confirmation says: %s", verified.Message)

	before, began := harness.MachineNames(c.Workers(ctx)), time.Now()
	c.Members.AllowReset(true)
	order.AcceptLoss(ctx)
	var marked []string
	order.Wait = func(ctx context.Context, what string, look func(context.Context) (bool, string, error)) error {
		return r.WaitFor(ctx, what, func(ctx context.Context) (bool, string, error) {
			marked = append(marked, markedWorkers(ctx, c)...)
			return look(ctx)
		})
	}
	order.ExpectEnd(ctx, "Completed")
	c.WaitNone(ctx, "all workers to work again", func(ctx context.Context) []string {
		marked = append(marked, markedWorkers(ctx, c)...)
		return workerFaults(ctx, c)
	})
	r.Figure(timeline.Took("from the confirmation to working workers, restore from the "+source, time.Since(began)))
	restores.CheckKept(ctx, c, "data from the "+source)
	r.CheckNone(source, "no MachineHealthCheck has marked a worker", slices.Compact(marked), "%d workers", len(before))
	restartWorkers(ctx, c)
	after := harness.MachineNames(c.Workers(ctx))
	r.Check(source, "keeps its workers", slices.Equal(before, after), "%v before, %v after", before, after)
	r.CheckNone(source, "no Node is older than its Machine", c.InheritedMarks(ctx), "%d workers", len(after))
	// The token outlives a Cluster with a bucket, so not everything goes.
	harness.Require(r.Management.Delete(ctx, harness.Object(harness.ClusterKind, s.Name, nil)))
	c.WaitNone(ctx, "the hosts to go", func(ctx context.Context) []string { return harness.Must(r.Lab.MachineNames(ctx)) })
	c.Stop()
}

// workerHealthCheck has the checks of the templates. It lacks their limit, with which it would spare two workers without a Node.
func workerHealthCheck(c *harness.Cluster) *clusterv1.MachineHealthCheck {
	check := c.HealthCheck()
	check.Spec.Selector.MatchLabels = map[string]string{clusterv1.MachineDeploymentNameLabel: c.Spec.Name + "-workers"}
	check.Spec.Checks = clusterv1.MachineHealthCheckChecks{
		NodeStartupTimeoutSeconds: new(int32(1800)),
		UnhealthyNodeConditions: []clusterv1.UnhealthyNodeCondition{
			{Type: corev1.NodeReady, Status: corev1.ConditionFalse, TimeoutSeconds: new(int32(600))},
			{Type: corev1.NodeReady, Status: corev1.ConditionUnknown, TimeoutSeconds: new(int32(600))},
		},
	}
	return check
}

// changeWorkers adds a worker, reinstalls one on its host, and removes one. The result are the two new Machines.
func changeWorkers(ctx context.Context, c *harness.Cluster) []string {
	first := c.Workers(ctx)
	scale := func(workers int) {
		c.Spec.Workers = workers
		harness.Patch(ctx, c.Run.Management, harness.Object(harness.MachineDeploymentKind, c.Spec.Name+"-workers", nil), harness.Fields{"spec": harness.Fields{"replicas": workers}})
		awaitWorkers(ctx, c)
	}
	scale(4)
	c.DeleteMachine(ctx, &first[0]) // no other host is free
	awaitWorkers(ctx, c)
	c.Annotate(ctx, &first[1], clusterv1.DeleteMachineAnnotation, "yes")
	scale(3)
	return slices.DeleteFunc(harness.MachineNames(c.Workers(ctx)), func(name string) bool { return name == first[2].Name })
}

func awaitWorkers(ctx context.Context, c *harness.Cluster) {
	c.WaitNone(ctx, fmt.Sprintf("%d workers", c.Spec.Workers), func(ctx context.Context) []string { return workerFaults(ctx, c) })
}

// workerFaults lists what differs from a cluster in which each worker has its own Node and needs nothing, and no other Node exists.
func workerFaults(ctx context.Context, c *harness.Cluster) (out []string) {
	workers, nodes := c.Workers(ctx), &corev1.NodeList{}
	harness.Require(c.Workload.List(ctx, nodes))
	if len(workers) != c.Spec.Workers || len(nodes.Items) != c.Spec.Workers+1 {
		out = append(out, fmt.Sprintf("%d workers, %d Nodes", len(workers), len(nodes.Items)))
	}
	for i := range workers {
		m := &workers[i]
		_, isKept := m.Annotations[clusterv1.MachineSkipRemediationAnnotation]
		isOwn := func(n corev1.Node) bool {
			return n.Annotations[controlplanev1.FirstMachineAnnotation] == m.Name && harness.ReadyCondition(&n).Status == corev1.ConditionTrue
		}
		switch {
		case !m.DeletionTimestamp.IsZero(), !conditions.IsTrue(m, clusterv1.MachineAvailableCondition):
			out = append(out, m.Name+" is not available")
		case isKept, !slices.ContainsFunc(nodes.Items, isOwn):
			out = append(out, m.Name+" waits for its Node "+m.Annotations[controlplanev1.AwaitsNodeAnnotation])
		}
	}
	return out
}

func markedWorkers(ctx context.Context, c *harness.Cluster) (out []string) {
	machines, _ := c.ListMachines(ctx, client.HasLabels{clusterv1.MachineDeploymentNameLabel}) // the next look reads again
	for i := range machines {
		if m := &machines[i]; conditions.IsFalse(m, clusterv1.MachineHealthCheckSucceededCondition) {
			out = append(out, m.Name+": "+harness.OneLine(conditions.GetMessage(m, clusterv1.MachineHealthCheckSucceededCondition)))
		}
	}
	return out
}

// restartWorkers records that RKE2 accepts each worker at its next start, and that its kubelet reports afterwards.
func restartWorkers(ctx context.Context, c *harness.Cluster) {
	for _, m := range c.Workers(ctx) {
		starting, cancel := context.WithTimeout(ctx, 2*time.Minute)
		output, err := c.Run.Script(starting, m.Spec.InfrastructureRef.Name, "systemctl restart rke2-agent")
		cancel()
		c.Run.Check(m.Name, "starts again", err == nil, "%s %v", harness.OneLine(output), err)
		harness.Require(err)
		restarted := time.Now() // in the lab, all hosts have the same clock
		c.WaitNone(ctx, "the kubelet of "+m.Name, func(ctx context.Context) []string {
			lease := &coordinationv1.Lease{}
			harness.Require(c.Workload.Get(ctx, client.ObjectKey{Namespace: corev1.NamespaceNodeLease, Name: m.Status.NodeRef.Name}, lease))
			if lease.Spec.RenewTime.Time.Before(restarted) {
				return []string{"its Lease is not renewed"}
			}
			return nil
		})
	}
	awaitWorkers(ctx, c)
}
