package scenario

import (
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var ignitionBoot = Scenario{
	Name: "ignition",
	Purpose: "A server and a worker start with Ignition. The bootstrap of another worker fails, and its LabMachine shows the " +
		"cause.",
	play: playIgnition,
}

const (
	// execCondition is the condition of a LabMachine with the result of the bootstrap script.
	execCondition = "BootstrapExecSucceeded"

	failingWorker = "failing"
	// failureReason is the output of the failing command.
	failureReason = "no such licence"
)

func playIgnition(ctx context.Context, r *Run) {
	began := time.Now()
	spec := Spec{Name: "ignited", Servers: 1, Workers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 60, Format: "ignition"}
	c := r.createFrom(ctx, spec, packWorkers(spec.Objects()))
	r.Figure(timeline.Took("a server and a worker until they are ready", time.Since(began)))
	c.checkIgnited(ctx)
	c.addFailingWorker(ctx)
	c.checkTold(ctx, labMachineKind, failingWorker, execCondition, "False BootstrapFailed", "step: preRKE2Commands[0]", failureReason)
	c.checkMirrored(ctx)
	failed := &clusterv1.Machine{}
	require(r.Management.Get(ctx, client.ObjectKey{Namespace: namespace, Name: failingWorker}, failed), "read the failing worker")
	r.Check("machine "+failingWorker, "is no node", !failed.Status.NodeRef.IsDefined(), "Node %q", failed.Status.NodeRef.Name)
}

// packWorkers has the workers' bootstrap data compressed, so that Ignition replaces one config by another.
func packWorkers(objects []client.Object) []client.Object {
	for _, o := range objects {
		if template := o.(*unstructured.Unstructured); template.GetKind() == configTemplateKind.Kind {
			require(unstructured.SetNestedField(template.Object, true, "spec", "template", "spec", "gzipUserData"))
		}
	}
	return objects
}

// checkIgnited inspects every machine of the cluster.
func (c *Cluster) checkIgnited(ctx context.Context) {
	for _, m := range must(c.machines(ctx)) {
		name := m.Spec.InfrastructureRef.Name
		c.checkTold(ctx, labMachineKind, name, execCondition, "True BootstrapSucceeded")
		for _, look := range []struct{ rule, script, want string }{
			{"remembers its bootstrap on its disk", "cat /etc/cluster-api/bootstrap-success.complete", "success"},
			{"config.yaml is root's alone", "stat -c '%a %U' /etc/rancher/rke2/config.yaml", "600 root"},
			{"cloud-init had nothing to do", "[ -e /var/lib/cloud/instance/user-data.txt ] || echo no user data", "no user data"},
		} {
			output := strings.TrimSpace(must(c.r.script(ctx, name, look.script)))
			c.r.Check("machine "+name, look.rule, output == look.want, "%s", output)
		}
	}
}

// addFailingWorker adds a Machine with a command that ends the bootstrap on purpose.
func (c *Cluster) addFailingWorker(ctx context.Context) {
	c.r.Note("adding a worker whose bootstrap fails")
	s := c.Spec
	create(ctx, c.r.Management,
		object(configKind, failingWorker, fields{
			"agentConfig": s.agentConfig(), "preRKE2Commands": []any{"echo " + failureReason + " >&2; exit 1"},
		}),
		object(labMachineKind, failingWorker, fields{}),
		object(machineKind, failingWorker, fields{
			"clusterName": s.Name, "version": s.Version, "deletion": s.deletion(),
			"bootstrap": fields{"configRef": ref(configKind, failingWorker)}, "infrastructureRef": ref(labMachineKind, failingWorker),
		}),
	)
}

// checkMirrored records that the failing worker's reason is on the RKE2Config, too, and so on the Machine.
func (c *Cluster) checkMirrored(ctx context.Context) {
	c.checkTold(ctx, configKind, failingWorker, "BootstrapSucceeded", "False BootstrapFailed", failureReason)
	c.checkTold(ctx, machineKind, failingWorker, clusterv1.MachineBootstrapConfigReadyCondition, "False", failureReason)
}

// checkTold waits until a condition contains all words, which begin with status and reason, and records the result.
func (c *Cluster) checkTold(ctx context.Context, kind schema.GroupVersionKind, name, condition string, words ...string) {
	var told string
	err := c.r.WaitFor(ctx, fmt.Sprintf("%s of %s %s", condition, kind.Kind, name), func(ctx context.Context) (bool, string, error) {
		found, err := c.r.condition(ctx, object(kind, name, nil), condition)
		told = fmt.Sprintf("%s %s: %s", found.Status, found.Reason, found.Message)
		return containsAll(told, words), told, err
	})
	c.r.Check(kind.Kind+" "+name, condition+" says "+strings.Join(words, ", "), err == nil, "%s", oneLine(told))
}
