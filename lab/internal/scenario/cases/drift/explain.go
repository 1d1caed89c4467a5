package drift

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// withKubectl lets a command on a server reach the workload cluster.
const withKubectl = "export PATH=$PATH:/var/lib/rancher/rke2/bin KUBECONFIG=/etc/rancher/rke2/rke2.yaml; "

// explain returns the output of the plugin. Without an API server, the plugin needs longer than one look of a wait.
func explain(ctx context.Context, c *harness.Cluster) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Minute)
	defer cancel()
	cmd := harness.Must(c.Run.Lab.Inside(ctx, c.Run.PluginFile(),
		"explain", c.Spec.Name, "--kubeconfig", runfolder.Folder(c.Run.Dir).Plane("").Kubeconfig()))
	output, _ := cmd.CombinedOutput() // the exit code is part of the answer
	return string(output)
}

// awaitExplanation waits until one line of the output has all words, and returns the output.
func awaitExplanation(ctx context.Context, c *harness.Cluster, words ...string) (output string) {
	what := "names " + strings.Join(words, ", ")
	c.WaitNone(ctx, "an explanation that "+what, func(ctx context.Context) []string {
		output = explain(ctx, c)
		if harness.ContainsLine(output, words...) {
			return nil
		}
		return []string{harness.OneLine(output)}
	})
	c.Run.Step("%s", output)
	return output
}

// wayOut returns the commands below the cause that has a word, and ends the run unless there are that many.
func wayOut(output, word string, count int) []string {
	var commands []string
	isBelow := false
	for line := range strings.Lines(output) {
		if strings.HasPrefix(line, "Cause ") {
			isBelow = strings.Contains(line, word)
		}
		if command, found := strings.CutPrefix(strings.TrimSpace(line), "$ "); found && isBelow {
			commands = append(commands, command)
		}
	}
	if len(commands) != count {
		harness.Require(fmt.Errorf("the way out for %s has %d commands instead of %d: %s", word, len(commands), count, output))
	}
	return commands
}

// awaitVerdict waits until the manager's verdict has a text, and records the verdict.
func awaitVerdict(ctx context.Context, c *harness.Cluster, text string) {
	var verdict string
	c.WaitNone(ctx, "a verdict that names "+text, func(ctx context.Context) []string {
		verdict = harness.OneLine(harness.Text(c.TypedPlane(ctx).Status.Verdict))
		if strings.Contains(verdict, text) {
			return nil
		}
		return []string{verdict}
	})
	c.Run.Step("verdict: %s", verdict)
}

// begin creates a cluster with an object, and returns a check that the cluster is complete, accepts writes, and has
// kept the object.
func begin(ctx context.Context, r *harness.Run, s harness.Spec) (c *harness.Cluster, checkData func()) {
	s.Version, s.NodeGraceSeconds = harness.VersionOld, 20
	c = r.Create(ctx, s)
	c.WaitNodesSettled(ctx)
	kept := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: "kept"}}
	harness.Create(ctx, c.Workload, kept)
	return c, func() {
		found := &corev1.ConfigMap{}
		c.WaitNone(ctx, "a write", func(ctx context.Context) []string {
			harness.Require(c.Workload.Get(ctx, client.ObjectKeyFromObject(kept), found))
			found.Data = map[string]string{"after": found.ResourceVersion}
			harness.Require(c.Workload.Update(ctx, found))
			return nil
		})
		c.WaitComplete(ctx, s.Servers, s.Version)
		r.Check("workload cluster", "has kept its data", found.UID == kept.UID, "ConfigMap %s, before %s", found.UID, kept.UID)
		awaitVerdict(ctx, c, "Settled")
	}
}

// awaitReady waits until a Node is Ready, and has an address if one is given.
func awaitReady(ctx context.Context, c *harness.Cluster, name, address string) {
	c.WaitNone(ctx, "Node "+name+" to be Ready", func(ctx context.Context) []string {
		node := &corev1.Node{}
		harness.Require(c.Workload.Get(ctx, client.ObjectKey{Name: name}, node))
		addresses := harness.Text(node.Status.Addresses)
		if harness.ReadyCondition(node).Status != corev1.ConditionTrue || !strings.Contains(addresses, address) {
			return []string{harness.ReadyCondition(node).Reason + " " + addresses}
		}
		return nil
	})
}
