package explain

import (
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// disconnect makes the workload cluster unknown.
func (in *Input) disconnect() {
	const why = "no connection to the workload cluster"
	in.Limited, in.Observation.Etcd = "etcd members are unreachable: "+why, model.Etcd{Members: model.Unknown[[]model.Member](why, now)}
	for i := range in.Observation.Machines {
		in.Observation.Machines[i].Node = model.Unknown[model.Node](why, now)
	}
}

// The first line names a fault of the cluster instead of the pending scale up.
func TestHeadline(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Input)
		want   string
		quorum bool
	}{
		"healthy":     {func(*Input) {}, "Scaling up. Nothing needs you.", true},
		"unreachable": {(*Input).disconnect, "the workload cluster is unreachable", false},
		"no endpoint": {func(in *Input) { in.Observation.Cluster.EndpointOutage = &model.EndpointOutage{Through: "cp-a"} }, "the control-plane endpoint does not respond", true},
		"a refused kubeconfig": {func(in *Input) {
			in.disconnect()
			in.Observation.Cluster.Refusal = "Drover refuses Secret prod-kubeconfig"
		}, "Needs you: Drover refuses Secret prod-kubeconfig", false},
		"no leader": {func(in *Input) {
			in.disconnect()
			in.Observation.Etcd.Leaderless = []string{"node-cp-a"}
		}, "Needs you: etcd has no quorum.", false},
		"only the manager reaches etcd": {func(in *Input) {
			in.disconnect()
			in.Reported.QuorumLost = true
		}, "Needs you: etcd has no quorum.", false},
		"a marked server has its replacement": {func(in *Input) {
			in.Observation.ControlPlane.Replicas = 2
			in.marked("cp-a")
		}, "Replacing an unhealthy server", true},
		"no list": {func(in *Input) { in.Observation.Etcd = model.Etcd{} }, "the quorum of etcd is unknown", false},
		"no space": {func(in *Input) {
			in.member("cp-a").Alarms, in.member("cp-b").Alarms = []string{"NOSPACE"}, []string{"NOSPACE"}
		}, "Needs you: etcd has the alarm NOSPACE.", true},
		"unreachable voters": {func(in *Input) {
			in.member("cp-b").Answers, in.member("cp-c").Answers = model.Fact[bool]{}, model.Fact[bool]{}
		}, "Needs you: a server is unhealthy (Machine cp-b).", true},
		"deleted Node": {func(in *Input) {
			in.unlist("cp-c")
			in.Observation.ControlPlane.Replicas = 3 // missing servers would be created first
			in.machine("cp-c").Node, in.machine("cp-c").Created = model.Known(model.Node{}, now), ago(time.Minute)
		}, "Needs you: the Node of a server was deleted.", true},
	} {
		in := healthy(3)
		in.Observation.ControlPlane.Replicas, in.Observation.Etcd.Path = 5, model.PortForward
		test.change(in)
		in.Decision = plan.Decide(in.Observation)
		if got, _, _ := strings.Cut(Explain(*in).Text(), "\n"); !strings.Contains(got, test.want) {
			t.Errorf("%s: %q, want %q", name, got, test.want)
		}
		if got := MembersOf(in.Observation, nil); got.Has != test.quorum || strings.Contains(got.Quorum, "failure tolerance") != test.quorum {
			t.Errorf("%s: quorum is %v: %s", name, got.Has, got.Quorum)
		}
	}
}

// Only the downtime that a restore causes is left out.
func TestDownForRestore(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Input)
		quiet  bool
	}{
		"previous servers are deleted": {func(*Input) {}, true},
		"no server":                    {func(in *Input) { in.Observation.Machines = nil }, true},
		"an outdated status":           {func(in *Input) { in.Reported.Settled = true }, true},
		"not started":                  {func(in *Input) { in.Observation.Restore.Started = false }, false},
		"blocked":                      {func(in *Input) { in.machine("cp-a").Paused = true }, false},
		"a missing permission":         {func(in *Input) { in.Denied = []Denied{{Verb: "get", Resource: "secrets"}} }, false},
		"the server had responded":     {func(in *Input) { m := in.machine("cp-a"); m.Restored, m.Deleting = true, false }, false},
	} {
		in := situations["restore deletes the only server"]()
		test.change(in)
		in.Decision = plan.Decide(in.Observation)
		e := Explain(*in)
		text := e.Text()
		if strings.Contains(text, "down as expected") != test.quiet || strings.Contains(text, "no connection") == test.quiet || strings.Contains(text, "NotAvailable") == test.quiet {
			t.Errorf("%s:\n%s", name, text)
		}
		if e.Limited == "" || len(e.Health) == 0 {
			t.Errorf("%s: the JSON has lost facts: %+v", name, e)
		}
	}
}
