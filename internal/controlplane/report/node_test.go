package report

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

func TestConditionsOfTheNode(t *testing.T) {
	for name, c := range map[string]struct {
		node            model.Fact[model.Node]
		agent, metadata metav1.ConditionStatus
	}{
		"ready":               {model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, now), isTrue, isTrue},
		"not ready":           {model.Known(model.Node{Exists: true, Ready: model.ConditionFalse}, now), isFalse, isTrue},
		"no report":           {model.Known(model.Node{Exists: true, Ready: model.ConditionUnknown}, now), isUnknown, isTrue},
		"without annotations": {model.Known(model.Node{Exists: true, Ready: model.ConditionTrue, AnnotationsOutdated: true}, now), isTrue, isFalse},
		"deleted":             {model.Known(model.Node{}, now), isFalse, isUnknown},
		"not read":            {model.Unknown[model.Node]("no connection", now), isUnknown, isUnknown},
	} {
		in := healthy(3)
		in.Observation.Machines[0].Node = c.node
		conditions := Make(in).MachineConditions["cp-a"]
		if !is(conditions, "AgentHealthy", c.agent) || !is(conditions, "NodeMetadataUpToDate", c.metadata) {
			t.Errorf("%s: %+v", name, conditions)
		}
	}
}

func TestGateOnTheMemberOpensWithAnExternalDatastore(t *testing.T) {
	in := healthy(2)
	in.Observation.ControlPlane.Datastore = model.External
	in.Machines[0].Spec.ReadinessGates = []clusterv1.MachineReadinessGate{{ConditionType: "EtcdMemberHealthy"}}
	conditions := Make(in).MachineConditions
	if !is(conditions["cp-a"], "EtcdMemberHealthy", isTrue) {
		t.Errorf("with the gate: %+v", conditions["cp-a"])
	}
	if c, found := find(conditions["cp-b"], "EtcdMemberHealthy"); found {
		t.Errorf("without the gate: %+v", c)
	}
}

func TestTheReasonOfAnUnhealthyPodDoesNotDependOnItsMessage(t *testing.T) {
	for state, want := range map[model.PodState]string{
		model.PodMissing:  controlplanev1.MachinePodDoesNotExistReason,
		model.PodStarting: controlplanev1.MachinePodProvisioningReason,
		"":                controlplanev1.MachinePodFailedReason,
	} {
		m := model.Machine{
			Components:  map[string]model.Fact[bool]{"etcd": {Known: true, Reason: "a file does not exist"}},
			PendingPods: map[string]model.PodState{"etcd": state},
		}
		if got := pod(m, "etcd", "EtcdPodHealthy").Reason; got != want {
			t.Errorf("%q: the reason is %s, want %s", state, got, want)
		}
	}
}

func TestInheritedNodeIsNeverSettled(t *testing.T) {
	in := healthy(3)
	in.Observation.Machines[0].InheritedNode = "old"
	in.Decision = plan.Decide(in.Observation)
	r := Make(in)
	v := r.Verdict.Verdict
	if v.State != verdict.NeedsOperator || v.Runbook() != model.RunbookNodeRemains || !strings.Contains(v.Message, "Node old") {
		t.Errorf("the verdict is %+v", v)
	}
	if c := condition(t, r, "ControlPlaneComponentsHealthy"); c.Status != isFalse || !strings.Contains(c.Message, "Node old") {
		t.Errorf("the control plane has %+v", c)
	}
	if !is(r.MachineConditions["cp-a"], "AgentHealthy", isFalse) {
		t.Errorf("the Machine has %+v", r.MachineConditions["cp-a"])
	}
}

func TestNodeThatStaysNeedsAnOperator(t *testing.T) {
	in := healthy(3)
	in.Observation.PreviousNodes = []model.PreviousNode{{Name: "old", Machine: "cp-0", Deleting: true}}
	for _, want := range []verdict.State{verdict.Progressing, verdict.NeedsOperator} {
		verdictAfter(t, &in, plan.Of(plan.DeleteNodeOfRemovedServer).Patience)
		if v := Make(in).Verdict; v.State != want || v.Rule != plan.DeleteNodeOfRemovedServer {
			t.Errorf("the verdict is %+v, want %s", v, want)
		}
	}
}
