package ui

import (
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/restart"
)

// server is a Machine of the control plane.
type server struct {
	Name          string    `json:"name"`
	Node          string    `json:"node,omitzero"`
	Version       string    `json:"version,omitzero"`
	FailureDomain string    `json:"failureDomain,omitzero"`
	Created       time.Time `json:"created"`
	// Ready is the status of the condition Ready, and NotReady its message unless the status is true.
	Ready    metav1.ConditionStatus `json:"ready"`
	NotReady string                 `json:"notReady,omitzero"`
	// NotOwned is true if the Machine has the labels of a server, and another owner or none.
	NotOwned bool `json:"notOwned,omitzero"`
	// Outdated are the differences from the spec.
	Outdated []string  `json:"outdated,omitzero"`
	Progress *progress `json:"progress,omitzero"`
}

// progress is how far a server has left or restarted.
type progress struct {
	// Activity is "Leaving", "Changing in place" or a purpose, as in "Restarting for a rotation".
	Activity string `json:"activity"`
	// Step counts from 1 to Steps. Step is 0 if the server follows no steps.
	Step  int `json:"step"`
	Steps int `json:"steps"`
	// Title describes the step, and Detail is the message of the Machine controller or of the host.
	Title  string    `json:"title"`
	Detail string    `json:"detail,omitzero"`
	Since  time.Time `json:"since,omitzero"`
}

func readServers(ctx context.Context, r client.Reader, cp *controlplanev1.RKE2ControlPlane, cluster string) part[server] {
	machines, foreign, err := scope.Machines(ctx, r, cp, cluster)
	if err != nil {
		return part[server]{Problem: problem("machines", cp.Namespace, err)}
	}
	var out []server
	for _, m := range machines.SortedByCreationTimestamp() {
		out = append(out, serverOf(cp, m))
	}
	// Such a Machine may run a server, as after a restore of the management cluster.
	for _, m := range foreign.SortedByCreationTimestamp() {
		s := serverOf(cp, m)
		s.NotOwned, s.Progress = true, nil
		out = append(out, s)
	}
	return partOf(out)
}

func serverOf(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) server {
	s := server{
		Name: m.Name, Node: m.Status.NodeRef.Name, Version: m.Spec.Version, FailureDomain: m.Spec.FailureDomain,
		Created: m.CreationTimestamp.Time, Ready: metav1.ConditionUnknown,
	}
	if c := conditions.Get(m, clusterv1.MachineReadyCondition); c != nil {
		s.Ready = c.Status
		if c.Status != metav1.ConditionTrue {
			s.NotReady = c.Message
		}
	}
	for _, p := range ptr.Deref(cp.Status.Rollout, controlplanev1.RolloutStatus{}).Pending {
		if p.Machine == m.Name {
			s.Outdated = p.Reasons
		}
	}
	if !m.DeletionTimestamp.IsZero() {
		s.Progress = leaving(cp, m)
	} else if record, ok := restart.RecordOf(m); ok {
		s.Progress = changing(record)
	}
	return s
}

func leaving(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) *progress {
	p := &progress{Activity: "Leaving", Steps: plan.Steps, Since: m.DeletionTimestamp.Time}
	observed := model.Machine{Name: m.Name, Deleting: true}
	_, observed.PreDrainHook = m.Annotations[controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation]
	if c := conditions.Get(m, clusterv1.MachineDeletingCondition); c != nil {
		observed.Phase = model.Phase(c.Reason)
		p.Detail = c.Message
	}
	var waits []model.Wait
	for _, w := range cp.Status.Waits {
		if w.Rule == plan.RemovePreviousServersBeforeRestore {
			p.Title = "a restore deletes all servers"
			return p
		}
		if w.Machine == m.Name {
			waits = append(waits, model.Wait{Rule: w.Rule, Machine: w.Machine})
		}
	}
	if !cp.DeletionTimestamp.IsZero() {
		p.Title = "the control plane is being deleted"
		return p
	}
	step := explain.ReportedStep(observed, waits)
	if isSurplus := ptr.Deref(cp.Status.ReadyReplicas, 0) >= cp.Spec.ReplicasOrDefault(); isSurplus && len(waits) == 0 {
		step = max(step, plan.LoadBalancers) // the server waits for no replacement
	}
	p.Step = int(step)
	p.Title = "waits until " + step.String()
	return p
}

func changing(r restart.ChangeRecord) *progress {
	steps := []model.ChangeStep{model.StepPrepare, model.StepAnnounce, model.StepDrain, model.StepSwitch}
	activity := "Changing in place"
	if traits := r.Purpose().Traits(); !traits.FollowsSpec {
		activity = "Restarting for a " + traits.Name
	}
	return &progress{
		Activity: activity, Step: slices.Index(steps, r.Step) + 1, Steps: len(steps),
		Title: explain.Change{Step: r.Step, State: r.State, Purpose: r.Purpose()}.Meaning(), Detail: r.Message, Since: r.Since.Time,
	}
}
