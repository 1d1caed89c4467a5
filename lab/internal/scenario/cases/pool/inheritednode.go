package pool

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	infrav1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/judge"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// InheritedNode is the scenario inherited-node.
var InheritedNode = harness.Scenario{
	Name: "inherited-node",
	Purpose: "Hosts are cleaned and keep their names and provider IDs. The Node of a removed server can't be deleted for a while. " +
		"Later the Node comes back, and a new server inherits the Node. No further server is removed, and in the end all Nodes are new.",
	Play: playInheritedNode,
}

// defaultNodeDeletionSeconds is the time after which Cluster API gives up the deletion of a Node by default.
const defaultNodeDeletionSeconds = 10

// holdFile holds the bootstrap of a host before the installation of RKE2.
const holdFile = "/root/hold"

// What must hold while the Node of a removed server exists.
const (
	ruleHostRests   = "its host is not used again"
	ruleNotSettled  = "no control plane with the Node is settled"
	ruleServerStays = "no further server is removed"
)

func playInheritedNode(ctx context.Context, r *harness.Run) {
	spec := poolSpec("heirs", infrav1.CleanupUninstall)
	spec.Commands = []any{"while [ -e " + holdFile + " ]; do sleep 1; done"}
	c := r.Incident(ctx, spec, 0)
	c.PatchPlane(ctx, harness.Fields{"machineTemplate": harness.Fields{"spec": harness.Fields{
		"deletion": harness.Fields{"nodeDeletionTimeoutSeconds": defaultNodeDeletionSeconds},
	}}})
	first := harness.Must(c.Servers(ctx))[0].Name
	binding := refuseDeletionOfNodes(ctx, c)
	c.AskForUpgrade(ctx)
	r.WaitEvent(ctx, "the first member to go", timeline.Event{Kind: timeline.MemberGone, Node: firstHost})
	w := &nodeWatch{Cluster: c, first: first, second: c.ServersAt(ctx, harness.VersionNew)[0].Name}
	version := harness.NextRevision(harness.VersionNew)
	r.Note("setting the version to %s: only the host of the first server is left for the replacement", version)
	c.PatchPlane(ctx, harness.Fields{"version": version})
	w.check(ctx, "Node that stays", ruleHostRests, ruleNotSettled, ruleServerStays)

	old := &corev1.Node{}
	harness.Require(c.Workload.Get(ctx, client.ObjectKey{Name: firstHost}, old), "read the Node of the removed server")
	harness.Must(r.Script(ctx, firstHost, "touch "+holdFile))
	r.Note("allowing the deletion of Nodes")
	harness.Require(c.Workload.Delete(ctx, binding), "delete the binding of the policy")
	heir := bringBack(ctx, c, old)
	w.check(ctx, "Node that comes back", ruleNotSettled, ruleServerStays)
	c.DeleteMachine(ctx, heir)

	c.WaitComplete(ctx, 1, version)
	c.Finish(ctx)
	r.CheckNone("Nodes", "are new and schedulable, and have no marks of previous servers", c.InheritedMarks(ctx), "at the end")
	r.Add(judge.Final(r.Log.Events())...)
	c.DrawPage(c.Spec.Name)
}

// bringBack creates the old Node again when the next Machine already has the host, as a tool for backups could. No
// provider can prevent that. The result is the Machine, which then has that Node.
func bringBack(ctx context.Context, c *harness.Cluster, old *corev1.Node) *clusterv1.Machine {
	r, heir := c.Run, awaitTenant(ctx, c)
	r.Note("creating the old Node again, before the kubelet of %s registers", heir.Name)
	old.ObjectMeta = metav1.ObjectMeta{Name: old.Name, Labels: old.Labels, Annotations: old.Annotations}
	harness.Create(ctx, c.Workload, old)
	harness.Must(r.Script(ctx, firstHost, "rm "+holdFile))
	harness.Require(r.WaitFor(ctx, heir.Name+" to get the Node", func(ctx context.Context) (bool, string, error) {
		err := r.Management.Get(ctx, client.ObjectKeyFromObject(heir), heir)
		return conditions.IsTrue(heir, clusterv1.MachineNodeReadyCondition), "not yet", err
	}))
	return heir
}

// refuseDeletionOfNodes returns when the workload cluster refuses the deletion of Nodes, until the result is deleted.
func refuseDeletionOfNodes(ctx context.Context, c *harness.Cluster) client.Object {
	c.Run.Note("refusing the deletion of Nodes")
	binding := c.GuardNodes(ctx, "keep-nodes", admissionv1.Delete, admissionv1.Validation{Expression: "false", Message: "Nodes are kept"})
	harness.Require(c.Run.WaitFor(ctx, "the policy to take effect", func(ctx context.Context) (bool, string, error) {
		err := c.Workload.Delete(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: firstHost}}, client.DryRunAll)
		return apierrors.IsInvalid(err), "not yet", nil
	}))
	return binding
}

// nodeWatch observes a control plane while the Node of its first server exists.
type nodeWatch struct {
	*harness.Cluster
	// first is the removed Machine, and second the healthy one.
	first, second string
	// faults are by rule.
	faults map[string][]string
	// wait is the message of the last wait that has named the Node, empty for none.
	wait string
}

// check watches until a wait has named the Node for some time, or until there is harm. If a rule is broken, the run
// ends.
func (w *nodeWatch) check(ctx context.Context, subject string, rules ...string) {
	r := w.Run
	w.faults, w.wait = map[string][]string{}, ""
	harness.Require(r.WaitFor(ctx, "a wait that names Node "+firstHost, func(ctx context.Context) (bool, string, error) {
		err := harness.Attempt(func() { w.look(ctx) })
		return w.wait != "" || len(w.harm()) > 0, strings.Join(slices.Sorted(maps.Keys(w.faults)), ", "), err
	}))
	looks, _ := r.Watch(ctx, harness.QuietTime, func(ctx context.Context) ([]string, error) {
		err := harness.Attempt(func() { w.look(ctx) })
		return w.harm(), err
	})
	r.Check(subject, "is named by a wait", w.wait != "", "%s", w.wait)
	for _, rule := range rules {
		r.CheckNone(subject, rule, w.faults[rule], "%d looks", looks)
	}
	if slices.ContainsFunc(rules, func(rule string) bool { return w.faults[rule] != nil }) {
		harness.Require(errors.New("the control plane went on with the Node of a removed server"))
	}
}

// harm returns the faults after which no wait can be expected.
func (w *nodeWatch) harm() []string {
	return slices.Concat(w.faults[ruleNotSettled], w.faults[ruleServerStays])
}

func (w *nodeWatch) look(ctx context.Context) {
	plane, servers := w.TypedPlane(ctx), harness.Must(w.Servers(ctx))
	current := plane.Status.ObservedGeneration == plane.Generation
	settled := current && plane.Status.Verdict != nil && plane.Status.Verdict.State == controlplanev1.VerdictSettled
	for _, m := range servers {
		if m.Name != w.first && w.Run.HostOf(ctx, &m) == firstHost {
			w.faults[ruleHostRests] = []string{m.Name + " has the host"}
		}
		if settled && m.Status.NodeRef.Name == firstHost {
			w.faults[ruleNotSettled] = []string{m.Name + " has the Node"}
		}
	}
	if !slices.ContainsFunc(servers, func(m clusterv1.Machine) bool { return m.Name == w.second && m.DeletionTimestamp.IsZero() }) {
		w.faults[ruleServerStays] = []string{w.second + " is deleted"}
	}
	isTheNode := func(b controlplanev1.Blocker) bool { return b.Kind == "Node" && b.Name == firstHost }
	for _, wait := range plane.Status.Waits {
		if current && (slices.ContainsFunc(wait.Blockers, isTheNode) || strings.Contains(wait.Message, "Node "+firstHost)) {
			w.wait = wait.Message
		}
	}
}
