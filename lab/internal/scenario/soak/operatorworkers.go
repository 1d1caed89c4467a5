package soak

import (
	"context"
	"slices"
	"strconv"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const mostWorkers = 2

// workerOperations need --workers.
var workerOperations = []operation{
	{name: "workers", arguments: []string{"0", "1", "2"}, do: (*operator).scaleWorkers,
		fits: func(in intent, to string) bool { return to != in["workers"] }},
	{name: "delete-worker", arguments: []string{"oldest", "newest"}, fits: hasWorker, do: (*operator).deleteWorker},
	{name: "fail-worker", arguments: []string{"kill", "cut", "reboot", "destroy"}, fits: hasWorker, do: (*operator).failWorker},
}

func hasWorker(in intent, _ string) bool { return in["workers"] != "0" }

// setWorkers changes the spec of the MachineDeployment, if there is one.
func (o *operator) setWorkers(ctx context.Context, spec harness.Fields) {
	if o.Spec.PodsOnWorkers {
		o.set(ctx, o.Run.Management, harness.Object(harness.MachineDeploymentKind, o.Spec.Name+"-workers", nil), harness.Fields{"spec": spec})
	}
}

func (o *operator) scaleWorkers(ctx context.Context, to string) {
	o.Spec.Workers = harness.Must(strconv.Atoi(to))
	o.setWorkers(ctx, harness.Fields{"replicas": o.Spec.Workers})
}

// workingWorkers returns the staying workers with a Node and without a fault.
func (o *operator) workingWorkers(ctx context.Context) []clusterv1.Machine {
	return slices.DeleteFunc(o.Workers(ctx), func(m clusterv1.Machine) bool {
		return !m.DeletionTimestamp.IsZero() || !m.Status.NodeRef.IsDefined() || o.isDisturbed(m.Name)
	})
}

// awaitWorker returns a working worker. If the cluster comes to rest without one, the step is skipped, and the result is nil.
func (o *operator) awaitWorker(ctx context.Context, target string) *clusterv1.Machine {
	var workers []clusterv1.Machine
	o.poll(ctx, func(ctx context.Context) bool {
		_ = harness.Attempt(func() { workers = o.workingWorkers(ctx) }) // the next look reads again
		return len(workers) > 0 || o.quiet(o.acted) > lullTime
	})
	if len(workers) == 0 {
		o.skipped++
		o.Run.Note("the step is skipped: the cluster has no working worker")
		return nil
	}
	return o.choose(workers, target)
}

func (o *operator) deleteWorker(ctx context.Context, target string) {
	if m := o.awaitWorker(ctx, target); m != nil {
		o.remove(ctx, m)
	}
}

func (o *operator) failWorker(ctx context.Context, fault string) {
	m := o.awaitWorker(ctx, "oldest")
	if m == nil {
		return
	}
	o.beginFault(m, fault)
	switch fault {
	case "kill":
		o.Disturb(ctx, m, control.Kill)
		o.remedies[m] = control.Boot
	case "cut":
		o.Disturb(ctx, m, control.Cut)
		o.remedies[m] = control.Heal
	case "reboot":
		o.Disturb(ctx, m, control.Kill)
		o.endFault(ctx, m, control.Boot)
	default:
		o.KillHost(ctx, m)
		check := o.HealthCheck()
		check.Name += "-workers"
		check.Spec.Selector.MatchLabels = map[string]string{clusterv1.MachineDeploymentNameLabel: o.Spec.Name + "-workers"}
		o.retry(ctx, func(ctx context.Context) error {
			return client.IgnoreAlreadyExists(o.Run.Management.Create(ctx, check))
		})
	}
}

// workerFaults lists in what the Machines of the workers differ from the desired state.
func (o *operator) workerFaults(ctx context.Context) (out []string) {
	workers := o.Workers(ctx)
	if len(workers) != o.Spec.Workers {
		out = append(out, harness.Count("workers", len(workers), o.Spec.Workers))
	}
	for _, m := range workers {
		switch {
		case !m.DeletionTimestamp.IsZero():
			out = append(out, m.Name+" is leaving")
		case o.Hurt[m.Name] != nil:
			out = append(out, m.Name+" is not replaced")
		case m.Spec.Version != o.Spec.Version:
			out = append(out, m.Name+" is at "+m.Spec.Version)
		}
	}
	return out
}

// unblock ends the documented waits that need an operator in a cluster with workers.
func (o *operator) unblock(ctx context.Context) {
	if !o.Spec.PodsOnWorkers {
		return
	}
	for _, m := range o.Workers(ctx) {
		// No MachineHealthCheck replaces a host that is lost in its restart.
		if o.Hurt[m.Name] != nil && m.DeletionTimestamp.IsZero() && probe.ChangeOf(&m).Step == timeline.StepSwitch {
			o.remove(ctx, &m)
		}
	}
	servers := harness.Must(o.Servers(ctx))
	drainsAlone := len(servers) == 1 && probe.ChangeOf(&servers[0]).Step == timeline.StepDrain && len(o.workingWorkers(ctx)) == 0
	if drainsAlone && o.budget <= 1 {
		o.Run.Note("opening the budget: no other Node can run a pod")
		setBudget(0)(o, ctx, "")
		o.sleep(ctx, lullTime.String())
		setBudget(1)(o, ctx, "")
	}
}

// newWorkers returns the workers that the newest snapshot lacks, and tells the judge that a restore takes their Nodes away
// for a while. Drover restarts these workers.
func (o *operator) newWorkers(ctx context.Context) []clusterv1.Machine {
	newer := slices.DeleteFunc(o.Workers(ctx), func(m clusterv1.Machine) bool {
		return slices.Contains(o.savedWorkers, m.Name) || o.isDisturbed(m.Name)
	})
	for _, m := range newer {
		o.beginFault(&m, timeline.NodeDeleted)
	}
	return newer
}

// awaitNodes only waits until these workers have a Node again, or are gone.
func (o *operator) awaitNodes(ctx context.Context, workers []clusterv1.Machine) {
	for _, worker := range workers {
		harness.Require(o.waitFor(ctx, "the Node of "+worker.Name, func(ctx context.Context) (bool, string, error) {
			m := &clusterv1.Machine{}
			err := o.Run.Management.Get(ctx, client.ObjectKeyFromObject(&worker), m)
			wait, waits := m.Annotations[controlplanev1.AwaitsNodeAnnotation]
			return !waits || !m.DeletionTimestamp.IsZero() || !worker.Status.NodeRef.IsDefined(), wait, client.IgnoreNotFound(err)
		}))
		o.Run.Log.Append(timeline.Event{Kind: timeline.FaultEnded, Machine: worker.Name, Node: worker.Status.NodeRef.Name})
	}
}
