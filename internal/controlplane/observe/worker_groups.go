package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/input/window"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/version"
)

const (
	// mostWithoutNode limits the workers that an Observation names, and maxWorkerText what it quotes of Cluster API.
	mostWithoutNode = 8
	maxWorkerText   = 600
)

// workerGroups describes the workers from the objects of the management cluster, which the manager has in its cache.
// The Machines of the Observation must be complete.
func (o *Observer) workerGroups(ctx context.Context, s *scope.Scope, observed *model.Observation) model.Workers {
	if observed.IsDeleted() {
		return model.Workers{}
	}
	machines, err := s.CachedMachines(ctx, o.Client)
	var groups []*workers.Group
	if err == nil {
		groups, err = s.CachedGroups(ctx, o.Client)
	}
	if err != nil {
		return model.Workers{Unread: err.Error()}
	}
	machines = slices.DeleteFunc(slices.Clone(machines), func(m clusterv1.Machine) bool { return !workers.Is(&m) })
	slices.SortFunc(machines, func(a, b clusterv1.Machine) int { return cmp.Compare(a.Name, b.Name) })
	out := countWorkersOf(groups, machines)
	if o.Nodes != nil {
		out.Leftover = quoted(o.Nodes.Leftover(s))
	}
	for _, g := range groups {
		group := model.WorkerGroup{Kind: g.Kind, Name: g.GetName()}
		if g.IsUnavailable() {
			available := ptr.Deref(g.Available, 0)
			group.Unavailable = fmt.Sprintf("%s has %d of %d workers available", g.Title(), available, g.Desired)
			group.UnavailableAt = g.Availability.LastTransitionTime.UTC()
			group.Machine = firstUnavailable(g, machines)
			group.Missing = int(max(0, g.Desired-available))
		}
		o.addStage(s, observed, g, machines, &group)
		if group.Stage != "" || group.Unavailable != "" {
			out.Groups = append(out.Groups, group)
		}
	}
	return out
}

// firstUnavailable returns the name of a Machine of the group that is not available, empty for none.
func firstUnavailable(g *workers.Group, machines []clusterv1.Machine) string {
	for i := range machines {
		if m := &machines[i]; g.Has(m) && !conditions.IsTrue(m, clusterv1.MachineAvailableCondition) {
			return m.Name
		}
	}
	return ""
}

func countWorkersOf(groups []*workers.Group, machines []clusterv1.Machine) model.Workers {
	var out model.Workers
	for _, g := range groups {
		out.Desired += int(g.Desired)
		out.Available += int(ptr.Deref(g.Available, 0))
	}
	isOneDown := false
	for i := range machines {
		m := &machines[i]
		if !m.DeletionTimestamp.IsZero() && workers.HasHostHooks(m) {
			out.KeptHost = cmp.Or(out.KeptHost, m.Name)
		}
		if !workers.Stays(m) {
			continue
		}
		if m.Labels[clusterv1.MachineDeploymentNameLabel]+m.Labels[clusterv1.MachinePoolNameLabel] == "" {
			out.Desired++
			if conditions.IsTrue(m, clusterv1.MachineAvailableCondition) {
				out.Available++
			}
		}
		isOneDown = isOneDown || isDown(m)
		if w := workers.NodeWaitOf(m); w.Problem != "" && len(out.WithoutNode) < mostWithoutNode {
			out.WithoutNode = append(out.WithoutNode, model.WorkerWithoutNode{Machine: m.Name, Problem: quoted(w.Problem), Remedy: quoted(w.Remedy)})
		}
	}
	out.AreDown = isOneDown && out.Available == 0 && out.Desired > 0
	return out
}

// isDown reports whether a worker has no kubelet that reports, although Drover neither restarts it nor waits for its Node.
func isDown(m *clusterv1.Machine) bool {
	record, _ := restart.RecordOf(m)
	isExpected := record.Step == model.StepSwitch || restart.Claimant(m) != "" || workers.AwaitsNode(m)
	lacksNode := conditions.GetReason(m, clusterv1.MachineNodeReadyCondition) == clusterv1.MachineNodeDeletedReason
	return (workers.IsUnreachable(m) || lacksNode) && !isExpected
}

// addStage sets how far a group is on its way to the version of the spec.
func (o *Observer) addStage(s *scope.Scope, observed *model.Observation, g *workers.Group, machines []clusterv1.Machine, out *model.WorkerGroup) {
	target, err := version.Parse(s.ControlPlane.Spec.Version)
	if err != nil {
		return
	}
	lags := func(stage model.GroupStage, why string) {
		out.Stage = stage
		out.Wait.Message = fmt.Sprintf("%s keeps %s: %s", g.Title(), cmp.Or(g.Template.Version, "no version"), why)
	}
	topology := &s.Cluster.Spec.Topology
	switch course, reason := g.CourseTo(target, topology); course {
	case workers.HasVersion:
		rollout := s.ControlPlane.Spec.Rollout
		opens, _ := window.ClosedUntil(rollout.Windows, o.Now())
		addProgress(g, machines, rollout.InPlace.WorkersFollowWindows && !opens.IsZero(), out)
	case workers.LeftOut:
		if has, known := version.OfKubernetes(g.Template.Version); known && has.HasNewerMinor(target) {
			lags(model.GroupLags, "a kubelet must not be newer than the servers, so set the group back")
		}
	case workers.ByTopology:
		// On the way over several minor versions, workers may skip a step.
		if topology.Version == target.String() {
			out.Stage = model.GroupAwaitsTopology
			out.Left = int(g.Desired)
			out.Wait.Message = cmp.Or(quoted(conditions.GetMessage(s.Cluster, clusterv1.ClusterTopologyReconciledCondition)), "the topology of the Cluster sets the version")
		}
	case workers.SetBack:
		lags(model.GroupSetBack, "the group "+reason)
	case workers.Deferred, workers.OwnedByTool, workers.InvalidConsent, workers.LacksConsent:
		// The image of an air-gapped worker has the release, and its version names only Kubernetes.
		if g.Template.Version != target.Kubernetes() {
			lags(model.GroupLags, "the group "+reason)
		}
	case workers.ByDrover:
		out.Stage = model.GroupDue
		if g.Paused() != "" {
			lags(model.GroupLags, "the group is paused")
		} else if why := otherRelease(observed); why != "" {
			lags(model.GroupLags, why)
		}
	}
}

// otherRelease names a server whose host does not run the release of its Machine, empty for none.
func otherRelease(observed *model.Observation) string {
	for _, m := range observed.Machines {
		if m.Runs != "" {
			return "Machine " + m.Name + " runs " + m.Runs
		}
	}
	return ""
}

// addProgress describes a group that has the version.
func addProgress(g *workers.Group, machines []clusterv1.Machine, awaitsWindow bool, out *model.WorkerGroup) {
	outdated := g.Outdated(machines)
	switch {
	case g.AwaitsDeletions(machines):
		out.Stage = model.GroupLags
		out.Wait.Message = fmt.Sprintf("%s has the strategy OnDelete (workers left: %d): delete its Machines, one after the other", g.Title(), outdated)
		return
	case !g.IsUnderWay(machines):
		return
	case outdated > 0:
		out.Stage = model.GroupUpgrading
		out.Left = outdated
	default:
		out.Stage = model.GroupUnproven
	}
	out.Wait = model.WorkerWait{Message: cmp.Or(quoted(g.ScalingUp), "Cluster API changes the workers; if nothing happens, read the events of the group")}
	var waits []model.WorkerWait
	for i := range machines {
		if !g.Has(&machines[i]) {
			continue
		}
		if w := stepOfWorker(&machines[i], awaitsWindow); w.Message != "" {
			w.Message = "Machine " + w.Machine + ": " + quoted(w.Message)
			waits = append(waits, w)
		}
	}
	urgency := []model.WaitCause{model.CauseFailed, model.CauseDrain, model.CauseHostDeletion, model.CauseWork, model.CauseWindow}
	switch {
	case g.Paused() != "":
		out.Wait = model.WorkerWait{Cause: model.CauseHold, Message: g.Paused()}
	case len(waits) > 0:
		out.Wait = slices.MinFunc(waits, func(a, b model.WorkerWait) int {
			return cmp.Compare(slices.Index(urgency, a.Cause), slices.Index(urgency, b.Cause))
		})
	}
}

// stepOfWorker returns what happens to a Machine, without a Message for nothing.
func stepOfWorker(m *clusterv1.Machine, awaitsWindow bool) model.WorkerWait {
	record, _ := restart.RecordOf(m)
	step := func(cause model.WaitCause, condition, otherwise string) model.WorkerWait {
		return model.WorkerWait{Machine: m.Name, Cause: cause, Message: cmp.Or(conditions.GetMessage(m, condition), otherwise)}
	}
	hasFailed := slices.Contains([]model.ChangeState{model.ChangeBlocked, model.ChangeFailed, model.ChangeReverted}, record.State)
	switch phase := model.Phase(conditions.GetReason(m, clusterv1.MachineDeletingCondition)); {
	case !m.DeletionTimestamp.IsZero() && phase.PastHooks():
		return step(model.CauseHostDeletion, clusterv1.MachineDeletingCondition, "is being deleted")
	case !m.DeletionTimestamp.IsZero():
		return step(model.CauseDrain, clusterv1.MachineDeletingCondition, "is being deleted")
	case !record.BelongsToRollout() && (hasFailed || record.Refusal != ""):
		return model.WorkerWait{Machine: m.Name, Cause: model.CauseFailed, Message: cmp.Or(record.Refusal, record.Message, "the change in place has failed")}
	case workers.IsUpdating(m) && awaitsWindow && record.Step != model.StepSwitch:
		return step(model.CauseWindow, clusterv1.MachineUpdatingCondition, "waits for a maintenance window")
	case workers.IsUpdating(m):
		return step(model.CauseWork, clusterv1.MachineUpdatingCondition, "is being changed in place")
	case !m.Status.NodeRef.IsDefined():
		return model.WorkerWait{Machine: m.Name, Cause: model.CauseWork, Message: "has no Node yet"}
	case !conditions.IsTrue(m, clusterv1.MachineAvailableCondition):
		return step(model.CauseWork, clusterv1.MachineReadyCondition, "is not available yet")
	default:
		return model.WorkerWait{}
	}
}

// quoted returns the text of another object as one line of a limited length.
func quoted(text string) string {
	return shorten.To(maxWorkerText, strings.Join(strings.Fields(text), " "))
}
