package rollout

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/reversed"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// keepHook keeps the machine of the removed server after Cluster API's drain, so that the scenario can inspect the
// machine.
const keepHook = "pre-terminate.delete.hook.machine.cluster.x-k8s.io/lab-keep"

// FoundingBugControl is the scenario founding-bug-control.
var FoundingBugControl = harness.Scenario{
	Name: "founding-bug-control",
	Purpose: "The scenario itself removes an etcd member before the drain. The pod hangs, the Node is lost, and the checks of " +
		"founding-bug report the damage.",
	Play: playFoundingControl,
}

func playFoundingControl(ctx context.Context, r *harness.Run) {
	c := r.Create(ctx, foundingSpec())
	c.RunPods(ctx, harness.StopSeconds)
	victim := slowServer(ctx, c)
	r.Note("ending the provider under test; from here on the order is reversed")
	harness.Require(r.Lab.StopProvider(ctx), "end the provider under test")
	c.Annotate(ctx, victim, keepHook, "scenario")
	removal := reversed.Removal{
		Management: r.Management, Etcd: c.Etcd, Addresses: c.Machines.Addresses(), Machine: victim, Hooks: providerHooks(victim),
		Say: func(text string) { r.Note("%s", text) },
	}
	harness.Require(removal.MemberFirst(ctx))
	judgeReversed(ctx, c, victim, time.Now())
}

// slowServer returns a server that carries a slow pod.
func slowServer(ctx context.Context, c *harness.Cluster) *clusterv1.Machine {
	pods := &corev1.PodList{}
	harness.Require(c.Workload.List(ctx, pods, client.InNamespace(harness.Namespace), harness.SlowLabels), "list slow pods")
	for _, server := range harness.Must(c.Servers(ctx)) {
		if slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return p.Spec.NodeName == server.Status.NodeRef.Name }) {
			return &server
		}
	}
	panic(harness.FailedStep{Err: fmt.Errorf("no server of %s carries a slow pod", c.Spec.Name)})
}

// providerHooks are the deletion hooks on a machine that belong to the provider under test.
func providerHooks(m *clusterv1.Machine) []string {
	var out []string
	for key := range m.Annotations {
		if strings.Contains(key, ".delete.hook.machine.cluster.x-k8s.io/") && key != keepHook {
			out = append(out, key)
		}
	}
	return out
}

// judgeReversed records the damage, and whether the checks of founding-bug report the damage.
func judgeReversed(ctx context.Context, c *harness.Cluster, victim *clusterv1.Machine, removed time.Time) {
	r, node := c.Run, victim.Status.NodeRef.Name
	pods := &corev1.PodList{}
	err := r.WaitFor(ctx, "Node "+node+" to be lost", func(ctx context.Context) (bool, string, error) {
		n := &corev1.Node{}
		if err := c.Workload.Get(ctx, client.ObjectKey{Name: node}, n); err != nil {
			return false, "", err
		}
		if harness.ReadyCondition(n).Status == corev1.ConditionTrue {
			return false, "Node is ready", nil
		}
		return true, "", c.Workload.List(ctx, pods, client.InNamespace(harness.Namespace), harness.SlowLabels, client.MatchingFields{"spec.nodeName": node})
	})
	lostAfter := time.Since(removed)
	r.Check(node, "the node is lost", err == nil, "after %s", lostAfter.Round(time.Second))
	harness.Require(err)
	stuck := slices.DeleteFunc(pods.Items, func(p corev1.Pod) bool { return p.DeletionTimestamp == nil })
	r.Check(node, "its pod is stuck Terminating", len(stuck) == 1, "%s", stuckText(stuck))
	checkNeverSignalled(ctx, c, victim)
	var rules []string
	for _, f := range timeline.Violations(c.Leaving(ctx)) {
		rules = append(rules, f.Rule)
	}
	r.Check("the checks", "founding-bug's checks report the reversed order", slices.Contains(rules, timeline.RulePodsFirst),
		"violations: %s", strings.Join(rules, "; "))
	r.Figure(timeline.Took("member removed to node lost", lostAfter))
	c.DrawPage("The order reversed: the member goes before the drain")
}

func stuckText(pods []corev1.Pod) string {
	if len(pods) == 0 {
		return "no pod of the node is Terminating"
	}
	var parts []string
	for _, p := range pods {
		parts = append(parts, fmt.Sprintf("%s phase %s, deleted at %s", p.Name, p.Status.Phase, p.DeletionTimestamp.Format("15:04:05")))
	}
	return strings.Join(parts, ", ")
}

// checkNeverSignalled reads the log of the pod inside the machine. The pod prints a line when SIGTERM arrives.
func checkNeverSignalled(ctx context.Context, c *harness.Cluster, victim *clusterv1.Machine) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	out, err := c.Run.Script(ctx, victim.Name, "cat /var/log/pods/"+harness.Namespace+"_slow-*/slow/*.log")
	ok := err == nil && !strings.Contains(out, harness.TermMark) && strings.Contains(out, "up")
	c.Run.Check(victim.Name, "its process never got SIGTERM", ok, "it printed %q %v", harness.OneLine(out), err)
}
