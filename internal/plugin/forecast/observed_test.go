package forecast

import (
	"reflect"
	"slices"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestAForecastKnowsWhatAHostRuns(t *testing.T) {
	g := NewWithT(t)
	s := upgrade(3, model.InPlaceNever, minor)
	s.Machines[1].Runs = "v1.34.9+rke2r1"
	g.Expect(foresee(t, s)).To(And(HaveField("Settled", false), HaveField("Waits", ConsistOf(HaveField("Rule", plan.NeverDowngradeServers)))))

	// After its change, a host runs what its Machine says.
	s = upgrade(3, model.InPlaceRequire, minor)
	s.Machines[1].Runs = "v1.35.6+rke2r1"
	g.Expect(foresee(t, s)).To(And(HaveField("Settled", true), HaveField("Totals.ChangedInPlace", 3)))
}

// Each field is set in turn, so a new field needs no edit here.
func TestAForecastKeepsEachFieldOfAMachine(t *testing.T) {
	// The model lets time pass, and the other fields need a change, a restore or a deletion that the sample does not have.
	derived := []string{"Name", "SeenFor", "Irreversible", "Outdated", "ReplacementReasons", "Renewal", "Components", "Restored", "DrainSkipped", "MemberForgotten"}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[model.Machine]()) {
		s := fleet(3, 1, false)
		value := reflect.ValueOf(&s.Machines[1]).Elem().FieldByIndex(field.Index)
		switch kind := value.Kind(); {
		case slices.Contains(derived, field.Name):
			continue
		case kind == reflect.String:
			value.SetString("text")
		case kind == reflect.Bool:
			value.SetBool(!value.Bool())
		case value.CanInt():
			value.SetInt(1)
		case kind == reflect.Slice:
			value.Set(reflect.MakeSlice(value.Type(), 1, 1))
		case kind == reflect.Pointer:
			value.Set(reflect.New(value.Type().Elem()))
		}
		f, err := newForecaster(s)
		if err != nil {
			t.Fatal(field.Name, err)
		}
		got := reflect.ValueOf(f.look().Machines[1]).FieldByIndex(field.Index)
		if !reflect.DeepEqual(got.Interface(), value.Interface()) {
			t.Errorf("%s is %+v, and was observed as %+v", field.Name, got, value)
		}
	}
}

func TestAForecastEndsWhereAnOperatorHasToAct(t *testing.T) {
	held := func(s *model.Observation) { *s = fleet(3, 1, false); s.ControlPlane.RolloutHeld = "audit" }
	for name, change := range map[string]func(*model.Observation){
		"a paused Machine": func(s *model.Observation) { s.Machines[1].Paused = true },
		"a refused static pod": func(s *model.Observation) {
			s.Machines[1].Components = map[string]model.Fact[bool]{"etcd": {Reason: "refused"}}
			s.Machines[1].MirrorRefusal = "a policy refuses the pod"
		},
		"held reboots of workers": func(s *model.Observation) { held(s); s.WorkerRestarts.Reboots = model.WorkerQueue{Left: 2, Next: "w"} },
		"a held group of workers": func(s *model.Observation) {
			held(s)
			s.Workers.Groups = []model.WorkerGroup{{Kind: "MachineDeployment", Name: "md", Stage: model.GroupDue}}
		},
	} {
		s := fleet(3, 1, true)
		change(&s)
		NewWithT(t).Expect(foresee(t, s)).To(And(HaveField("Settled", false), HaveField("Waits", Not(BeEmpty()))), name)
	}
}

func TestAForecastRenewsAfterARevert(t *testing.T) {
	for _, n := range []int{1, 3} {
		g := NewWithT(t)
		s := upgrade(n, model.InPlaceRequire, patch)
		s.Machines[0].Change = &model.Change{Step: model.StepEnded, State: model.ChangeReverted, Desired: true, Version: patch, Message: "RKE2 was not healthy"}
		for i := range s.Machines {
			m := &s.Machines[i]
			m.Renewal = "certificates expire soon"
			m.Outdated = append(m.Outdated, m.Renewal)
		}
		f := foresee(t, s)
		g.Expect(f.steps("prepare the renewal")).To(HaveLen(n))
		g.Expect(f.steps("apply the change")).To(HaveLen(n))
		g.Expect(f.Servers).To(HaveEach(HaveField("Restart.RenewsOnly", true)))
		g.Expect(f.Waits).To(ConsistOf(And(HaveField("Rule", plan.NeverRepeatRevertedChange), HaveField("Message", HaveSuffix("RKE2 was not healthy")))))
	}
}

func TestAForecastInventsNothingBesideAnUnmanagedServer(t *testing.T) {
	s := fleet(3, 1, false)
	s.Machines, s.Etcd.Members.Value[2].Machine = s.Machines[:2], ""
	s.ControlPlane.UnmanagedServers = []string{s.Etcd.Members.Value[2].Name}
	NewWithT(t).Expect(foresee(t, s)).To(And(
		HaveField("Unmodelled", true), HaveField("Waits", BeEmpty()), HaveField("Events", ConsistOf(HaveField("Rule", plan.CreateMissingServer)))))
}
