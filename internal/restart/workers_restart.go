package restart

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/input/window"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/worker"
)

// rolloutWorker is the Worker of a reboot or of a renewal of certificates. The record is on the Machine, as for an update.
type rolloutWorker struct {
	*Changer
	scope   *scope.Scope
	subject *Subject
	// restart is that of the record, or the one to begin.
	restart desired.Restart
	// node is nil if the Node does not exist, or with a readErr.
	node    *corev1.Node
	readErr error
	// group is nil without a MachineDeployment.
	group *workers.Group
	// delaysRenewal is set by Read.
	delaysRenewal bool
}

func (c *Changer) rolloutWorker(s *scope.Scope, m *clusterv1.Machine) *rolloutWorker {
	r, _ := RecordOf(m)
	return &rolloutWorker{
		Changer: c, scope: s, restart: r.Restart,
		subject: &Subject{Target: bootstrapdata.Target{Machine: m, Cluster: s.Cluster}, ControlPlane: s.ControlPlane},
	}
}

// candidate returns a worker that may begin a restart.
func (c *Changer) candidate(s *scope.Scope, m *clusterv1.Machine, p model.RestartPurpose) *rolloutWorker {
	w := c.rolloutWorker(s, m)
	w.restart = Request(s, p)
	return w
}

// purpose is never that of an update or a rotation: the record of a worker has no mark of a round.
func (w *rolloutWorker) purpose() model.RestartPurpose { return w.restart.Purpose(true) }

// Read implements Worker. An unreachable cluster is no error, because a restart that has not begun must be dropped then too.
func (w *rolloutWorker) Read(ctx context.Context) error {
	m := &clusterv1.Machine{}
	if err := w.Live.Get(ctx, client.ObjectKeyFromObject(w.subject.Machine), m); err != nil {
		return fmt.Errorf("failed to read Machine %s: %w", w.subject.Machine.Name, err)
	}
	*w = *w.rolloutWorker(w.scope, m)
	w.look(ctx)
	var err error
	w.delaysRenewal, err = w.isStuckBeforeRenewal(ctx)
	return err
}

// look reads the MachineDeployment and the Node.
func (w *rolloutWorker) look(ctx context.Context) *rolloutWorker {
	w.group, w.readErr = workers.DeploymentOf(ctx, w.Client, w.subject.Machine)
	if w.readErr != nil || w.subject.node() == "" {
		return w
	}
	cluster, err := w.Clusters.Connect(ctx, w.scope.ClusterKey())
	if err == nil {
		w.node, err = cluster.Node(ctx, w.subject.node())
	}
	w.readErr = err
	return w
}

// Facts implements Worker.
func (w *rolloutWorker) Facts() worker.Facts {
	m, cp := w.subject.Machine, w.scope.ControlPlane
	f := worker.Facts{Purpose: w.purpose(), Frozen: w.frozen(), Rival: w.rival(), Unfit: w.unfit(), Unproven: w.unready()}
	f.Update = worker.UpdateFacts{Mode: model.InPlaceRequire, Paused: w.paused(), ClosedWindow: w.closedWindow()}
	r, recorded := RecordOf(m)
	if !r.BelongsToRollout() {
		f.Marked = !recorded && SkipsRemediation(m) && f.Rival == ""
		return f
	}
	lasted := w.Lasted(r)
	f.Marked = SkipsRemediation(m)
	f.Attempt = model.Change{
		Step: r.Step, State: r.State, Message: r.Message, Refusal: r.Refusal, NeedsDrain: r.NeedsDrain,
		For: lasted, Overdue: lasted > r.OverdueAfter(), Desired: w.purpose() != model.ForReboot || r.IsRequestedReboot(cp, m),
	}
	if w.isOnlyAsked(r) {
		f.Update.ClosedWindow = ""
	}
	if w.delaysRenewal || w.hasAnswered(r) {
		f.Attempt.Desired = false
	}
	f.Update.HasSpec = !w.isDue()
	f.Update.Superseded = w.isWithdrawn()
	return f
}

// isDue reports whether the worker still needs the restart.
func (w *rolloutWorker) isDue() bool {
	if w.isWithdrawn() {
		return false
	}
	if w.purpose() == model.ForReboot {
		return desired.IsRebootDue(w.scope.ControlPlane, w.subject.Machine, w.now())
	}
	return desired.IsWorkerRenewalDue(w.scope.ControlPlane, w.subject.Machine, w.now())
}

// isWithdrawn reports whether the user no longer asks for the restart.
func (w *rolloutWorker) isWithdrawn() bool {
	if w.described().Protected() != "" {
		return true
	}
	if w.purpose() == model.ForReboot {
		return w.restart != Request(w.scope, model.ForReboot)
	}
	return !desired.RenewsWorkers(w.scope.ControlPlane)
}

func (w *rolloutWorker) described() workers.Worker {
	return workers.Worker{Machine: w.subject.Machine, Node: w.node, Group: w.group}
}

func (w *rolloutWorker) frozen() string {
	return cmp.Or(w.described().Frozen(), w.described().Leaving())
}

// rival names the update or the rotation that the host belongs to. Both come first, but an update may wait for
// months, so a renewal passes one that has not begun, is blocked or was reverted.
func (w *rolloutWorker) rival() string {
	m := w.subject.Machine
	r, recorded := RecordOf(m)
	_, requested := m.Annotations[clusterv1.UpdateInProgressAnnotation]
	updates := requested || (recorded && !r.BelongsToRollout())
	isAtRest := !recorded || r.BelongsToRollout() || r.State == model.ChangeBlocked || r.Step == model.StepEnded
	switch {
	case updates && (!w.restart.Certificates || !isAtRest):
		return "the Machine has a change in place"
	case Claimant(m) != "":
		return "RKE2Rotation " + Claimant(m) + " restarts the worker"
	default:
		return ""
	}
}

// paused returns why no drain and no restart may begin.
func (w *rolloutWorker) paused() string {
	if reason, _ := desired.Hold(w.scope.ControlPlane); reason != "" {
		return "rollouts are held: " + reason
	}
	if op := w.scope.Operation; op.Is(record.Restores) || op.Rotating() != nil {
		return fmt.Sprintf("%s %s is active", op.Kind, op.Name)
	}
	return w.described().Paused()
}

func (w *rolloutWorker) closedWindow() string {
	next, err := window.ClosedUntil(w.scope.ControlPlane.Spec.Rollout.Windows, w.now())
	if err == nil && next.IsZero() {
		return ""
	}
	return "no maintenance window is open"
}

func (w *rolloutWorker) unready() string {
	switch {
	case w.readErr != nil:
		return w.readErr.Error()
	case w.node == nil:
		return "the Machine has no Node"
	case !IsReady(w.node):
		return "Node " + w.node.Name + " is not Ready"
	default:
		return ""
	}
}

func (w *rolloutWorker) unfit() string {
	if why := w.unready(); why != "" {
		return why
	}
	return w.described().Unfit()
}

// Do implements Worker.
func (w *rolloutWorker) Do(ctx context.Context, d worker.Decision) error {
	s := w.subject
	r, _ := RecordOf(s.Machine)
	switch d.Step {
	case worker.Prepare:
		return w.prepare(ctx)
	case worker.Follow:
		return w.Follow(ctx, s)
	case worker.Announce:
		return w.Announce(ctx, s)
	case worker.Drain:
		return w.Drain(ctx, s)
	case worker.Switch:
		_, to := s.StatesFor(r.Restart, r.Version)
		return w.Switch(ctx, s, to)
	case worker.Accept:
		return w.End(ctx, s, model.Applied)
	case worker.Drop, worker.ForgetHost, worker.GiveUp:
		return w.drop(ctx, r)
	default:
		return fmt.Errorf("the restart of a worker for a rollout has no step %s", d.Step)
	}
}

func (w *rolloutWorker) prepare(ctx context.Context) error {
	s := w.subject
	config, key := &bootstrapv1.RKE2Config{}, client.ObjectKey{Namespace: s.Machine.Namespace, Name: s.Machine.Spec.Bootstrap.ConfigRef.Name}
	if err := w.Client.Get(ctx, key, config); err == nil {
		s.Config = config
	} else if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to read RKE2Config %s: %w", key, err)
	}
	from, to := s.StatesFor(w.restart, cmp.Or(s.Machine.Spec.Version, w.node.Status.NodeInfo.KubeletVersion))
	return w.Prepare(ctx, s, from, to)
}
