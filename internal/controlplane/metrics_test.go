package controlplane

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

// expect compares metrics with the text form of Prometheus.
func expect(t *testing.T, from prometheus.Gatherer, want string, names ...string) {
	t.Helper()
	if err := testutil.GatherAndCompare(from, strings.NewReader(want), names...); err != nil {
		t.Error(err)
	}
}

func TestActionsAreCounted(t *testing.T) {
	registry := prometheus.NewRegistry()
	i := newInstruments(registry)
	now := time.Now()
	s := model.Observation{Now: now, Machines: []model.Machine{{Name: "m", Phase: model.PhaseWaitingForPreTerm, PhaseSince: now.Add(-3 * time.Second)}}}
	i.count(model.RequestMemberRemoval{Machine: "m"}, s, nil)
	i.count(model.RequestMemberRemoval{Machine: "m"}, s, errors.New("no connection"))
	i.count(model.RemoveMember{Machine: "m", Precondition: model.HostFailed}, s, nil)
	i.count(model.RemoveMember{Precondition: model.NoMachine}, s, act.Refused{Reason: "it answers"})
	i.count(model.ReleasePreTerminateHook{Machine: "m"}, s, nil)
	i.count(model.ReleasePreDrainHook{Machine: "m"}, s, nil) // core does not wait for that one
	expect(t, registry, `
# HELP drover_actions_total Actions by kind and outcome: done, refused (a precondition no longer held, and Drover decided again) or failed.
# TYPE drover_actions_total counter
drover_actions_total{kind="RequestMemberRemoval",outcome="done"} 1
drover_actions_total{kind="RequestMemberRemoval",outcome="failed"} 1
drover_actions_total{kind="ReleasePreDrainHook",outcome="done"} 1
drover_actions_total{kind="ReleasePreTerminateHook",outcome="done"} 1
drover_actions_total{kind="RemoveMember",outcome="done"} 1
drover_actions_total{kind="RemoveMember",outcome="refused"} 1
# HELP drover_member_removals_total Removed etcd members by path (rke2: requested from RKE2, call: removed through another voter) and by reason (drained, host_failed or no_machine). A removal that needed both paths counts twice. The label ground is deprecated.
# TYPE drover_member_removals_total counter
drover_member_removals_total{ground="drained",path="rke2",reason="drained"} 1
drover_member_removals_total{ground="host_dead",path="call",reason="host_failed"} 1
`, "drover_actions_total", "drover_member_removals_total")
	if n := testutil.CollectAndCount(i.held); n != 1 {
		t.Errorf("%d hooks were held", n)
	}
}

// Every precondition has a value of its own: an empty label would hide a new
// precondition.
func TestEveryPreconditionHasALabel(t *testing.T) {
	for _, g := range []model.Precondition{model.Drained, model.HostFailed, model.NoMachine} {
		if removalReasons[g] == "" {
			t.Errorf("precondition %q has no label", g)
		}
	}
}

func TestWhatIsTrueNow(t *testing.T) {
	registry := prometheus.NewRegistry()
	i := newInstruments(registry)
	key := client.ObjectKey{Namespace: "demo", Name: "cp"}
	now := time.Now()
	member := func(id uint64, answers bool) model.Member {
		return model.Member{ID: id, Name: "m", Answers: model.Known(answers, now)}
	}
	s := model.Observation{Now: now, Etcd: model.Etcd{Members: model.Known([]model.Member{member(1, true), member(2, true), member(3, false)}, now)}}
	d := model.Decision{Rule: "a", Waits: []model.Wait{{Rule: "a"}, {Rule: "a"}}}
	i.show(key, s, d, verdict.Result{}, []report.LongWait{{Rule: "a"}}, []report.PhaseDuration{{Phase: model.PhaseDraining, Took: time.Minute}})
	i.show(key, s, d, verdict.Result{}, nil, nil)
	names := []string{"drover_wait", "drover_waits_total", "drover_settled", "drover_etcd_members", "drover_etcd_members_known", "drover_etcd_failure_tolerance"}
	expect(t, registry, `
# HELP drover_etcd_failure_tolerance Number of voters that can fail before quorum is lost. Unreachable voters add no tolerance. Negative once quorum is lost, and not exposed while quorum is unknown.
# TYPE drover_etcd_failure_tolerance gauge
drover_etcd_failure_tolerance{name="cp",namespace="demo"} 0
# HELP drover_etcd_members etcd members by state: healthy, unhealthy, unreachable (state unknown) or joining. Not exposed while the member list is unknown.
# TYPE drover_etcd_members gauge
drover_etcd_members{name="cp",namespace="demo",state="healthy"} 2
drover_etcd_members{name="cp",namespace="demo",state="joining"} 0
drover_etcd_members{name="cp",namespace="demo",state="unreachable"} 0
drover_etcd_members{name="cp",namespace="demo",state="unhealthy"} 1
# HELP drover_etcd_members_known 1 while etcd's member list can be read, 0 otherwise.
# TYPE drover_etcd_members_known gauge
drover_etcd_members_known{name="cp",namespace="demo"} 1
# HELP drover_settled 1 while a control plane matches its spec and Drover waits for nothing, 0 otherwise.
# TYPE drover_settled gauge
drover_settled{name="cp",namespace="demo"} 0
# HELP drover_wait 1 for each rule under which a control plane waits.
# TYPE drover_wait gauge
drover_wait{name="cp",namespace="demo",rule="a"} 1
# HELP drover_waits_total Waits that were reported in an event, by rule.
# TYPE drover_waits_total counter
drover_waits_total{rule="a"} 1
`, names...)
	if n := testutil.CollectAndCount(i.phases); n != 1 {
		t.Errorf("%d phases", n)
	}

	// Unknown values must not keep their last value.
	s.Etcd.Members = model.Unknown[[]model.Member]("no voter answered", now)
	i.show(key, s, model.Decision{Rule: "settled"}, verdict.Result{}, nil, nil)
	expect(t, registry, `
# HELP drover_etcd_members_known 1 while etcd's member list can be read, 0 otherwise.
# TYPE drover_etcd_members_known gauge
drover_etcd_members_known{name="cp",namespace="demo"} 0
# HELP drover_settled 1 while a control plane matches its spec and Drover waits for nothing, 0 otherwise.
# TYPE drover_settled gauge
drover_settled{name="cp",namespace="demo"} 1
`, slices.DeleteFunc(names, func(n string) bool { return n == "drover_waits_total" })...)
	i.gauges.forget(key)
	if testutil.CollectAndCount(&i.gauges) != 0 {
		t.Error("a control plane that is gone is still shown")
	}
}
