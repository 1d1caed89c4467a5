package explain

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// prepared returns n servers that have prepared a patch release. The first server leads.
func prepared(n int) *Input {
	in := healthy(n)
	in.Observation.ControlPlane.InPlace = model.InPlacePrefer
	for i := range in.Observation.Machines {
		m := &in.Observation.Machines[i]
		m.Version, m.Outdated = "v1.36.2+rke2r1", []string{"version v1.36.2+rke2r1, desired v1.36.3+rke2r1"}
		in.at(m.Name, model.StepPrepare, model.ChangeSucceeded, 2*time.Minute, "")
	}
	return in
}

// at sets the change of a Machine.
func (in *Input) at(name string, step model.ChangeStep, state model.ChangeState, age time.Duration, message string) *Input {
	in.machine(name).Change = &model.Change{Step: step, State: state, For: age, Message: message, Version: "v1.36.3+rke2r1", Desired: true}
	return in
}

// withReplacementReason returns three servers whose commands have changed.
func withReplacementReason(mode model.InPlaceMode) *Input {
	in := healthy(3)
	in.Observation.ControlPlane.InPlace = mode
	for i := range in.Observation.Machines {
		m := &in.Observation.Machines[i]
		m.Outdated, m.ReplacementReasons = []string{"bootstrap configuration changed: preRKE2Commands"}, []string{"spec.preRKE2Commands needs a replacement"}
	}
	return in
}

func onlyServerIsDown() *Input {
	in := prepared(1).at("cp-a", model.StepSwitch, model.ChangeRunning, 12*time.Second, "")
	in.disconnect()
	in.Reported.Health, in.Reported.AvailableUnknown = []string{"Available is Unknown: ConnectionDown"}, true
	return in
}

const revertMessage = "RKE2 was not healthy within 600 seconds: kube-apiserver is not ready."

var inPlaceSituations = map[string]func() *Input{
	"hosts prepare": func() *Input {
		return prepared(3).at("cp-b", model.StepPrepare, model.ChangeRunning, 2*time.Minute, "")
	},
	"a full disk and a policy block the preparation": func() *Input {
		return prepared(3).at("cp-b", model.StepPrepare, model.ChangeBlocked, time.Minute, "The disk of /var/lib/rancher/drover has less than 512 MiB of free space.").
			at("cp-c", model.StepPrepare, model.ChangeBlocked, time.Minute, "the workload cluster refuses the task's pod for Node node-cp-c: privileged pods are not allowed")
	},
	"seven hosts are blocked": func() *Input {
		in := prepared(7)
		for _, m := range in.Observation.Machines {
			in.at(m.Name, model.StepPrepare, model.ChangeBlocked, time.Minute, "The directory /usr/local/bin is read-only.")
		}
		return in
	},
	"a budget blocks the drain before a restart": func() *Input {
		in := prepared(3).at("cp-b", model.StepDrain, model.ChangeRunning, 6*time.Minute, "pod shop/cart-0 can't be evicted: the budget cart needs 1 healthy pod")
		m := in.machine("cp-b")
		m.Change.NeedsDrain, m.Node.Value.Excluded, m.Node.Value.ExcludedFor = true, true, time.Minute
		in.BlockingObjects = []BlockingObject{{Machine: "cp-b", Kind: "Pod", Name: "shop/cart-0", Why: "PodDisruptionBudget cart allows 0 disruptions: 1 healthy pod, 1 required", Stuck: true}}
		return in
	},
	"a server restarts": func() *Input {
		in := prepared(3).at("cp-c", model.StepSwitch, model.ChangeRunning, 20*time.Second, "")
		m := in.machine("cp-b")
		m.Version, m.Outdated, m.Change = "v1.36.3+rke2r1", nil, nil
		in.silent("cp-c")
		return in
	},
	"the only server restarts": onlyServerIsDown,
	"the only server is overdue": func() *Input {
		in := onlyServerIsDown()
		c := in.machine("cp-a").Change
		c.For, c.Overdue = 25*time.Minute, true
		return in
	},
	"a host has reverted the change": func() *Input {
		return prepared(1).at("cp-a", model.StepEnded, model.ChangeReverted, 5*time.Minute, revertMessage)
	},
	"a change has failed": func() *Input {
		in := prepared(3).at("cp-b", model.StepSwitch, model.ChangeFailed, time.Minute, revertMessage)
		in.silent("cp-b")
		return in
	},
	"an unhealthy server has reverted its repair": func() *Input {
		in := prepared(1).at("cp-a", model.StepEnded, model.ChangeReverted, time.Minute, revertMessage)
		m := in.machine("cp-a")
		m.Components, m.UnhealthyFor = map[string]model.Fact[bool]{"kube-scheduler": {Known: true, Reason: "not ready"}}, time.Hour
		in.Reported.Waits = []Wait{{Wait: plan.Decide(in.Observation).Waits[0]}}
		m.UnhealthyFor = 0 // the plugin has just started
		return in
	},
	"Prefer can't replace the only server": func() *Input {
		in := prepared(1)
		m := in.machine("cp-a")
		m.Change, m.ReplacementReasons = nil, []string{"spec.preRKE2Commands needs a replacement"}
		in.Observation.ControlPlane.MaxSurge, in.Observation.ControlPlane.Problems = 0, []string{"maxSurge of the rollout strategy is 0"}
		return in
	},
	"Require names the field": func() *Input { return withReplacementReason(model.InPlaceRequire) },
	"Prefer names the field":  func() *Input { return withReplacementReason(model.InPlacePrefer) },
}

func explained(in *Input) Explanation {
	in.Decision = plan.Decide(in.Observation)
	return Explain(*in)
}

// Only the restart of the only server, within its time, hides an outage.
func TestDownForRestart(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Input)
		calm   bool
	}{
		"the API is away":    {func(*Input) {}, true},
		"etcd has no leader": {func(in *Input) { in.Observation.Etcd.Leaderless, in.Reported.QuorumLost = []string{"node-cp-a"}, true }, true},
		"an older status": {func(in *Input) {
			in.Reported.Waits = []Wait{{Wait: model.Wait{Rule: "keep_quorum", NeedsOperator: true}}}
		}, true},
		"no right to Secrets": {func(in *Input) {
			in.Limited, in.Observation.Etcd.Members.Reason, in.Denied = "forbidden", "forbidden", []Denied{{Verb: "get", Resource: "secrets"}}
		}, true},
		"overdue":            {func(in *Input) { in.machine("cp-a").Change.Overdue = true }, false},
		"before the restart": {func(in *Input) { in.at("cp-a", model.StepAnnounce, model.ChangeSucceeded, 0, "") }, false},
		"after the restart":  {func(in *Input) { in.at("cp-a", model.StepSwitch, model.ChangeFailed, 0, "") }, false},
		"three servers": {func(in *Input) {
			in.Observation = prepared(3).at("cp-a", model.StepSwitch, model.ChangeRunning, 0, "").Observation
			in.disconnect()
		}, false},
	} {
		in := onlyServerIsDown()
		test.change(in)
		e := explained(in)
		text := e.Text()
		if strings.HasPrefix(text, "The only server restarts. Nothing needs you.") != test.calm || e.DownForRestart != test.calm ||
			strings.Contains(text, "no connection") == test.calm || strings.Contains(text, "ConnectionDown") == test.calm {
			t.Errorf("%s:\n%s", name, text)
		}
		if e.Limited == "" || len(e.Health) == 0 {
			t.Errorf("%s: the JSON has lost facts: %+v", name, e)
		}
	}
}

func TestARenewalAfterARevertIsNoOutage(t *testing.T) {
	in := onlyServerIsDown()
	m := in.machine("cp-a")
	m.Renewal, m.Change.Purpose, m.Change.AfterRevert = "certificates expire soon", model.ForRenewal, true
	text, err := json.Marshal(explained(in))
	if err != nil || !strings.Contains(string(text), "never_repeat_reverted_change") || !strings.Contains(string(text), "the only server restarts") {
		t.Errorf("%s, %v", text, err)
	}
}

func TestJSONOfChanges(t *testing.T) {
	for name, wants := range map[string][]string{
		"a server restarts": {
			`"rollout":2,"method":"in place"`,
			`"changes":[{"machine":"cp-c","step":"Switch","state":"Running","since":"2026-01-02T03:03:45Z","version":"v1.36.3+rke2r1"},{"machine":"cp-a","step":"Prepare"`,
		},
		"a host has reverted the change": {`"state":"blocked"`, `"step":"Ended","state":"Reverted"`, `"message":"` + revertMessage + `"`},
		"Prefer names the field":         {`"method":"replacement"`, `"notInPlace":[{"machine":"cp-a","reasons":["spec.preRKE2Commands needs a replacement"]}`},
		"the only server restarts":       {`"downForRestart":true`},
	} {
		text, err := json.Marshal(explained(situations[name]()))
		for _, want := range wants {
			if err != nil || !strings.Contains(string(text), want) {
				t.Errorf("%s lacks %s: %s, %v", name, want, text, err)
			}
		}
	}
}

// A host can neither control the terminal nor add a line.
func TestMessagesStayText(t *testing.T) {
	const message = "red\x1b[31m\a\r\x7f\u009b2J\u202e\xff\nYou can     - end"
	for _, step := range []model.ChangeStep{model.StepPrepare, model.StepAnnounce, model.StepDrain, model.StepSwitch, model.StepEnded} {
		for _, state := range []model.ChangeState{model.ChangeRunning, model.ChangeBlocked, model.ChangeReverted, model.ChangeFailed, message} {
			in := prepared(3).at("cp-b", step, state, time.Second, message)
			in.silent("cp-b")
			in.member("cp-b").Answers.Reason = message
			e := explained(in)
			for _, text := range []string{e.Text(), MembersOf(in.Observation, nil).Text()} {
				controls := strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !unicode.IsGraphic(r) })
				if controls || strings.Contains(text, "\nYou can     - end") || !strings.Contains(text, "red\ufffd[31m") {
					t.Errorf("%s, %q: %q", step, state, text)
				}
			}
		}
	}
}
