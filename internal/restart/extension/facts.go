package extension

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/window"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	engine "github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/version"
)

// surroundings are the facts that come from other objects than those of the worker.
type surroundings struct {
	// node is nil if the Node is missing or can't be read, and noNode is the cause.
	node   *corev1.Node
	noNode string
	// skew is why the servers do not allow the version of the Machine.
	skew string
	// other is the restart of another worker that must end first.
	other string
	// pausedSet is why the MachineSet allows no deletion. It is only read for a worker that may need a replacement.
	pausedSet string
}

// survey does not fail for an unreachable workload cluster, because an update must also end without that cluster.
func (e *Extension) survey(ctx context.Context, d *deployment, w *worker) (surroundings, error) {
	var s surroundings
	var err error
	if s.skew, err = e.skew(ctx, d, w.machine.Spec.Version); err != nil {
		return s, err
	}
	if s.other, err = e.otherRestart(ctx, d, w.machine); err != nil {
		return s, err
	}
	if f := d.compare(w); f.Mode == model.InPlaceNever || f.Problem != "" {
		s.pausedSet = e.pausedSet(ctx, w.machine)
	}
	name := w.machine.Status.NodeRef.Name
	cluster, err := e.changer.Clusters.Connect(ctx, client.ObjectKeyFromObject(d.cluster))
	if err == nil {
		s.node, err = cluster.Node(ctx, name)
	}
	s.noNode = "Node " + name + " does not exist"
	if err != nil {
		s.noNode = err.Error()
	}
	return s, nil
}

// pausedSet returns why the MachineSet of a worker counts as paused, empty if it does not. Cluster API deletes and
// replaces no Machine of a paused MachineSet. The manager may list MachineSets, but not get one.
func (e *Extension) pausedSet(ctx context.Context, m *clusterv1.Machine) string {
	name, sets := setOf(m), &clusterv1.MachineSetList{}
	if err := e.live.List(ctx, sets, client.InNamespace(m.Namespace), client.MatchingFields{"metadata.name": name}); err != nil {
		return fmt.Sprintf("failed to read MachineSet %s: %v", name, err)
	}
	if len(sets.Items) > 0 && annotations.HasPaused(&sets.Items[0]) {
		return "MachineSet " + name + " is paused"
	}
	return ""
}

// otherRestart names a restart in another MachineSet. If the MachineDeployment changes during a restart, Cluster API
// can't move the unavailable Machine, and moves a healthy Machine beyond maxUnavailable.
func (e *Extension) otherRestart(ctx context.Context, d *deployment, m *clusterv1.Machine) (string, error) {
	machines, err := d.members(ctx, e.live)
	for i := range machines {
		other := &machines[i]
		if change, _ := restart.RecordOf(other); change.Step == model.StepSwitch && other.DeletionTimestamp.IsZero() && setOf(other) != setOf(m) {
			return "the restart of Machine " + other.Name + " has not ended", nil
		}
	}
	return "", err
}

// skew returns why a worker must not run a release yet.
func (e *Extension) skew(ctx context.Context, d *deployment, release string) (string, error) {
	servers, _, err := scope.Machines(ctx, e.live, d.controlPlane, d.cluster.Name)
	if err != nil {
		return "", err
	}
	if len(servers) == 0 {
		return "RKE2ControlPlane " + d.controlPlane.Name + " has no server", nil
	}
	return desired.Skew(release, servers), nil
}

// runs returns why the Node is not Ready with a release, empty if the Node is.
func (s surroundings) runs(release string) string {
	if s.node == nil {
		return s.noNode
	}
	if !restart.IsReady(s.node) {
		return "Node " + s.node.Name + " is not Ready"
	}
	if !restart.Runs(s.node, release) {
		kubelet := s.node.Status.NodeInfo.KubeletVersion
		return fmt.Sprintf("Node %s reports version %s, but the host should run %s. If the version stays, delete the Machine", s.node.Name, kubelet, release)
	}
	return ""
}

// frozen returns why the Machine must not be written, empty if the Machine may be.
func (u *update) frozen() string {
	m := u.w.machine
	switch why := cmp.Or(u.d.frozen(m), workers.Worker{Machine: m}.Leaving()); {
	case why != "":
		return why
	case !hookPending(m) || !marked(m):
		return "Cluster API has not requested an update of the Machine"
	default:
		return ""
	}
}

// Facts implements restart.Worker.
func (u *update) Facts() engine.Facts {
	w := u.w
	f := engine.Facts{Purpose: model.ForChange, Frozen: u.frozen(), Marked: restart.SkipsRemediation(w.machine)}
	if f.Frozen != "" {
		return f
	}
	f.Update = u.d.compare(w)
	described := workers.Worker{Machine: w.machine, Node: u.around.node}
	f.Update.Paused = cmp.Or(f.Update.Paused, u.around.pausedSet)
	// Cluster API may replace such a worker in any other rollout too.
	if why := described.Protected(); why != "" && f.Update.Problem == "" && f.Update.Mode != model.InPlaceNever {
		f.Update.Paused = cmp.Or(f.Update.Paused, "the worker is protected from restarts ("+why+"): remove the annotation, or delete the Machine")
	}
	f.Update.ClosedWindow = u.d.closedWindow(u.Now())
	if r, ok := restart.RecordOf(w.machine); r.BelongsToRollout() {
		f.Marked = false
		f.Rival = "the worker reboots or renews its certificates"
	} else if ok {
		lasted := u.changer.Lasted(r)
		f.Attempt = model.Change{
			Step: r.Step, State: r.State, Message: r.Message, Refusal: r.Refusal, NeedsDrain: r.NeedsDrain, Retries: r.Retries,
			For: lasted, Overdue: lasted > r.OverdueAfter(), Desired: r.LeadsTo(w.spec(), u.d.controlPlane),
		}
		f.Unproven = u.around.runs(r.Version)
	}
	if w.host != nil {
		f.Unfit = cmp.Or(u.around.skew, u.around.other, u.around.runs(w.host.Version))
	}
	if f.Unfit == "" && described.Node != nil {
		f.Unfit = described.Unfit()
	}
	if name := restart.Claimant(w.machine); name != "" {
		f.Rival = "RKE2Rotation " + name + " restarts the worker"
	}
	return f
}

// compare returns what the MachineDeployment asks of a worker.
func (d *deployment) compare(w *worker) engine.UpdateFacts {
	f := engine.UpdateFacts{HasSpec: w.hasSpec(), Superseded: w.superseded(d), Paused: d.paused()}
	switch mode, invalid := d.mode(); {
	case invalid != nil:
		f.Mode = model.InPlaceRequire // a typing error drops no record and deletes no Machine
		f.Paused = invalid.Error()
	case mode.Enabled():
		f.Mode = model.InPlaceMode(mode)
	}
	if w.host == nil {
		f.Problem = "the state of the host is unknown (Secret " + w.machine.Name + hostSuffix + ")"
	} else {
		f.Problem = strings.Join(d.replacementReasonsBetween(*w.host, w.spec()), "; ")
	}
	return f
}

// replacementReasonsBetween returns why a worker needs a replacement. An air-gapped worker may have a version without a release:
// only its image determines what the host runs.
func (d *deployment) replacementReasonsBetween(from, to desired.State) []string {
	for _, text := range []string{from.Version, to.Version} {
		if _, err := version.Parse(text); err != nil {
			return []string{fmt.Sprintf("version %q is no release of RKE2 and needs a replacement", text)}
		}
	}
	return desired.ReplacementReasons(from, to, d.controlPlane.Spec.Rollout.InPlace.ExtraPaths...)
}

// closedWindow returns why a worker waits for a maintenance window, empty if the worker does not.
func (d *deployment) closedWindow(now time.Time) string {
	rollout := d.controlPlane.Spec.Rollout
	if !rollout.InPlace.WorkersFollowWindows {
		return ""
	}
	next, err := window.ClosedUntil(rollout.Windows, now)
	if err != nil {
		return fmt.Sprintf("RKE2ControlPlane %s: %v", d.controlPlane.Name, err)
	}
	if !next.IsZero() {
		return "the worker waits for the next maintenance window, which opens on " + window.Describe(next)
	}
	return ""
}
