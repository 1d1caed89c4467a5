// Package restart carries out the steps of a change in place, for servers and workers. The package does not decide
// whether a step is safe: the planner does for servers, and package plan/worker for workers.
//
// The progress of a change is a ChangeRecord on the Machine. Every write of a Machine fails with a conflict if the
// Machine has changed since the read.
package restart

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/rand"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// Changer changes nodes in place. A Changer is safe for concurrent use.
type Changer struct {
	// Client writes to the management cluster.
	Client client.Client
	// Live reads the management cluster without a cache.
	Live     client.Reader
	Clusters *workload.Clusters
	Settings bootstrapdata.Settings
	// Now is the clock. Nil means the wall clock.
	Now func() time.Time

	ages          ages
	cancellations cancellations
	turns         turns
}

// Subject is the Machine that is changed, with its objects. Each write replaces Machine or Config by the written object.
type Subject struct {
	bootstrapdata.Target
	ControlPlane *controlplanev1.RKE2ControlPlane
	// Previous is the value of PreviousConfigurationAnnotation that Announce writes, empty for none.
	Previous string
	// sequence is the number of a change that is prepared now, 0 for a worker.
	sequence int
	// restore is the restore that the host may carry out, zero for none.
	restore desired.Restart
}

// Server returns the Subject for a Machine of a control plane.
func Server(s *scope.Scope, machine string) *Subject {
	subject := &Subject{
		Target:       bootstrapdata.Target{Machine: s.Machines[machine], Config: s.Configs[machine], Cluster: s.Cluster},
		ControlPlane: s.ControlPlane,
		sequence:     desired.NextSequence(s.Machines),
	}
	// Until the host begins, nothing is lost if the deletion of the RKE2Restore cancels the restore.
	if op := s.Operation; op.RestoresOnHost() && op.Phase() == record.Started && op.Request.Object != nil && len(s.Machines) == 1 {
		subject.restore = Request(s, model.ForRestore)
	}
	return subject
}

func (s *Subject) node() string {
	r, _ := RecordOf(s.Machine)
	return cmp.Or(s.Machine.Status.NodeRef.Name, r.Node)
}

func (s *Subject) task(r ChangeRecord, verb nodetask.Verb) nodetask.Task {
	return nodetask.Task{ID: r.ID, Verb: verb, Node: s.node()}
}

// Prepare begins a change, and forgets an earlier one. If the change can't be rendered or the task is refused, the
// record has the state Blocked.
func (c *Changer) Prepare(ctx context.Context, s *Subject, from, to desired.State) error {
	r := ChangeRecord{
		ID: rand.String(12), Step: model.StepPrepare, State: model.ChangeRunning, Version: to.Version, Digest: to.Digest(),
		Node: s.node(), HealthTimeoutSeconds: healthTimeoutSeconds(s.ControlPlane),
		Restart: to.Restart, OnlyRestart: desired.OnlyRestarts(from, to), Sequence: s.sequence,
	}
	r.RestoresOnFailure = !r.OnlyRestart && restoresOnFailure(s.ControlPlane, s.sequence)
	if r.Purpose() == model.ForReboot {
		r.BootID = bootID(s.Machine)
	}
	before, _ := RecordOf(s.Machine)
	if r.Purpose() == model.ForRenewal {
		r.Generation = s.ControlPlane.Generation
	}
	if r.Purpose() != model.ForChange {
		r.Reverted = before.revertedChange()
	}
	repeats := before.State == model.ChangeBlocked && before.Digest == r.Digest
	if repeats && from.Version != to.Version {
		r.Retries = before.Retries + 1
	}
	// The task comes first: a task without a record is harmless.
	err := c.startPrepare(ctx, s, &r, from, to)
	var fault *bootstrapdata.Wait
	var refused nodetask.Refused
	switch {
	case errors.As(err, &fault):
		r = r.refused(fault.Message)
	case errors.As(err, &refused):
		r = r.refused(refused.Reason)
	case err != nil:
		return err
	}
	return c.patchMachine(ctx, s, r.store)
}

func (c *Changer) startPrepare(ctx context.Context, s *Subject, r *ChangeRecord, from, to desired.State) error {
	if cause := c.cancellations.block(s.Machine.UID, r.Digest); cause != "" {
		return nodetask.Refused{Reason: cause}
	}
	if s.node() == "" {
		return nodetask.Refused{Reason: "the status of the Machine names no Node"}
	}
	change, err := c.render(ctx, s, from, to)
	if err != nil {
		return err
	}
	r.Empty = change.From == change.To && len(change.Settings)+len(change.Files) == 0 && r.Restart == (desired.Restart{})
	r.Reversible = r.RestoresOnFailure && (change.Reversible || r.Empty)
	if r.Empty {
		r.State = model.ChangeSucceeded
		return nil
	}
	traits := change.Purpose.Traits()
	r.NeedsDrain = traits.Drains || (traits.FollowsSpec && version.ChangesMinor(change.From, change.To))
	if change.Purpose == model.ForReboot {
		change.Age = c.now().Sub(s.ControlPlane.Spec.Rollout.RebootAfter.Time)
	}
	cluster, err := c.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return err
	}
	if err := nodetask.Remove(ctx, cluster.Client(), s.node()); err != nil {
		return err
	}
	task := s.task(*r, nodetask.Prepare)
	task.Change = change
	task.HealthTimeout = s.ControlPlane.Spec.Rollout.InPlace.HealthTimeout()
	return nodetask.Start(ctx, cluster.Client(), task)
}

// render returns what the host changes.
func (c *Changer) render(ctx context.Context, s *Subject, from, to desired.State) (hostchange.Change, error) {
	renderer := bootstrapdata.Renderer{Reader: c.Live, Settings: c.Settings}
	if !desired.OnlyRestarts(from, to) {
		return renderer.Change(ctx, &s.Target, s.ControlPlane, from, to)
	}
	cluster, err := c.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return hostchange.Change{}, err
	}
	node, err := cluster.Node(ctx, s.node())
	if err != nil {
		return hostchange.Change{}, err
	}
	return renderer.Restart(ctx, &s.Target, node, to.Restart)
}

// Announce begins StepAnnounce. Cluster API itself marks the Machine of a worker as updating.
func (c *Changer) Announce(ctx context.Context, s *Subject) error {
	r, _ := RecordOf(s.Machine)
	return c.patchMachine(ctx, s, func(m *clusterv1.Machine) {
		r.at(model.StepAnnounce, model.ChangeSucceeded, "").store(m)
		workers.SkipRemediation(&m.ObjectMeta, ownMark)
		// The end of the restart would make an expired value recent again.
		delete(m.Annotations, controlplanev1.PreviousConfigurationAnnotation)
		if s.Previous != "" {
			m.Annotations[controlplanev1.PreviousConfigurationAnnotation] = s.Previous
		}
		if s.IsServer() {
			// Without a pending hook, the Machine controller only sets the condition Updating.
			m.Annotations[clusterv1.UpdateInProgressAnnotation] = ownMark
		}
	})
}

// Drain begins StepDrain. Follow cordons the Node and evicts the pods.
func (c *Changer) Drain(ctx context.Context, s *Subject) error {
	r, _ := RecordOf(s.Machine)
	return c.patchMachine(ctx, s, r.at(model.StepDrain, model.ChangeRunning, "").store)
}

// Switch begins StepSwitch. to is the state that was prepared. The record comes before the task, so that no host
// restarts without a record. If the task is not created, Follow closes the ID, or sends the task of a restore again.
func (c *Changer) Switch(ctx context.Context, s *Subject, to desired.State) error {
	r, _ := RecordOf(s.Machine)
	if r.Step == model.StepSwitch || r.Digest != to.Digest() {
		return fmt.Errorf("the change of Machine %s has begun already, or was prepared for another spec", s.Machine.Name)
	}
	cluster, err := c.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return err
	}
	if err := c.keep(ctx, s, to); err != nil {
		return err
	}
	if r.Empty {
		return c.patchMachine(ctx, s, r.at(model.StepSwitch, model.ChangeSucceeded, "").store)
	}
	if err := c.patchMachine(ctx, s, r.at(model.StepSwitch, model.ChangeRunning, "").store); err != nil {
		return err
	}
	if r.Purpose() == model.ForRestore && r.Restart != s.restore {
		return nil // Follow closes the ID
	}
	err = nodetask.Start(ctx, cluster.Client(), s.task(r, nodetask.Switch))
	if refused, ok := errors.AsType[nodetask.Refused](err); ok {
		state := model.ChangeCanceled
		if r.Purpose() == model.ForRestore {
			state = model.ChangeRunning // a canceled restore has no further attempt
		}
		return c.patchMachine(ctx, s, r.at(model.StepSwitch, state, "").with(refusedIn(state, refused.Reason)).store)
	}
	return err
}

// AllowRemediation lets MachineHealthChecks mark the Machine again.
func (c *Changer) AllowRemediation(ctx context.Context, s *Subject) error {
	return c.patchMachine(ctx, s, allowRemediation)
}

func allowRemediation(m *clusterv1.Machine) { workers.AllowRemediation(&m.ObjectMeta, ownMark) }

// patchMachine changes the Machine in one request. If nothing changes, no request is sent.
func (c *Changer) patchMachine(ctx context.Context, s *Subject, change func(*clusterv1.Machine)) error {
	updated := s.Machine.DeepCopy()
	if updated.Annotations == nil {
		updated.Annotations = map[string]string{}
	}
	change(updated)
	if equality.Semantic.DeepEqual(updated, s.Machine) {
		return nil
	}
	if err := c.Client.Patch(ctx, updated, optimistic.From(s.Machine)); err != nil {
		return fmt.Errorf("failed to patch Machine %s: %w", updated.Name, err)
	}
	s.Machine = updated
	return nil
}
