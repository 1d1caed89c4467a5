package lifecycle

import (
	"context"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// IgnitionBoot is the scenario ignition.
var IgnitionBoot = harness.Scenario{
	Name: "ignition",
	Purpose: "A server and a worker start with Ignition. The bootstrap of another worker fails, and its LabMachine shows the " +
		"cause.",
	Play: playIgnition,
}

const (
	failingWorker = "failing"
	// failureReason is the output of the failing command.
	failureReason = "no such licence"
)

func playIgnition(ctx context.Context, r *harness.Run) {
	began := time.Now()
	spec := harness.Spec{Name: "ignited", Servers: 1, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60, Format: "ignition"}
	c := r.CreateFrom(ctx, spec, packWorkers(spec.Objects()))
	r.Figure(timeline.Took("a server and a worker until they are ready", time.Since(began)))
	checkIgnited(ctx, c)
	addFailingWorker(ctx, c)
	c.CheckTold(ctx, harness.LabMachineKind, failingWorker, harness.ExecCondition, "False BootstrapFailed", "step: preRKE2Commands[0]", failureReason)
	checkMirrored(ctx, c)
	failed := &clusterv1.Machine{}
	harness.Require(r.Management.Get(ctx, client.ObjectKey{Namespace: harness.Namespace, Name: failingWorker}, failed), "read the failing worker")
	r.Check("machine "+failingWorker, "is no node", !failed.Status.NodeRef.IsDefined(), "Node %q", failed.Status.NodeRef.Name)
}

// packWorkers has the workers' bootstrap data compressed, so that Ignition replaces one config by another.
func packWorkers(objects []client.Object) []client.Object {
	for _, o := range objects {
		if template := o.(*unstructured.Unstructured); template.GetKind() == harness.ConfigTemplateKind.Kind {
			harness.Require(unstructured.SetNestedField(template.Object, true, "spec", "template", "spec", "gzipUserData"))
		}
	}
	return objects
}

// checkIgnited inspects every machine of the cluster.
func checkIgnited(ctx context.Context, c *harness.Cluster) {
	for _, m := range harness.Must(c.ListMachines(ctx)) {
		name := m.Spec.InfrastructureRef.Name
		c.CheckTold(ctx, harness.LabMachineKind, name, harness.ExecCondition, "True BootstrapSucceeded")
		for _, look := range []struct{ rule, script, want string }{
			{"remembers its bootstrap on its disk", "cat /etc/cluster-api/bootstrap-success.complete", "success"},
			{"config.yaml is root's alone", "stat -c '%a %U' /etc/rancher/rke2/config.yaml", "600 root"},
			{"cloud-init had nothing to do", "[ -e /var/lib/cloud/instance/user-data.txt ] || echo no user data", "no user data"},
		} {
			output := strings.TrimSpace(harness.Must(c.Run.Script(ctx, name, look.script)))
			c.Run.Check("machine "+name, look.rule, output == look.want, "%s", output)
		}
	}
}

// addFailingWorker adds a Machine with a command that ends the bootstrap on purpose.
func addFailingWorker(ctx context.Context, c *harness.Cluster) {
	c.Run.Note("adding a worker whose bootstrap fails")
	s := c.Spec
	harness.Create(ctx, c.Run.Management,
		harness.Object(harness.ConfigKind, failingWorker, harness.Fields{
			"agentConfig": s.AgentConfig(), "preRKE2Commands": []any{"echo " + failureReason + " >&2; exit 1"},
		}),
		harness.Object(harness.LabMachineKind, failingWorker, harness.Fields{}),
		harness.Object(harness.MachineKind, failingWorker, harness.Fields{
			"clusterName": s.Name, "version": s.Version, "deletion": s.Deletion(),
			"bootstrap":         harness.Fields{"configRef": harness.Ref(harness.ConfigKind, failingWorker)},
			"infrastructureRef": harness.Ref(harness.LabMachineKind, failingWorker),
		}),
	)
}

// checkMirrored records that the failing worker's reason is on the RKE2Config, too, and so on the Machine.
func checkMirrored(ctx context.Context, c *harness.Cluster) {
	c.CheckTold(ctx, harness.ConfigKind, failingWorker, "BootstrapSucceeded", "False BootstrapFailed", failureReason)
	c.CheckTold(ctx, harness.MachineKind, failingWorker, clusterv1.MachineBootstrapConfigReadyCondition, "False", failureReason)
}
