package timeline

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func golden(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v (run with -update to make it)", err)
	}
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("%s differs (-want +got):\n%s", name, diff)
	}
}

func TestBuildAndText(t *testing.T) {
	var out bytes.Buffer
	Text(&out, Build(upgrade().events, at(420), "writer", "reader"))
	golden(t, "upgrade.txt", out.Bytes())
}

func TestPhasesOnlyGoForward(t *testing.T) {
	chart := Build(upgrade().events, at(420))
	if len(chart.Rows) != 7 {
		t.Fatalf("rows: %d, want 7", len(chart.Rows))
	}
	for _, r := range chart.Rows {
		for i, p := range r.Phases {
			if p.To.Before(p.From) {
				t.Errorf("%s %s ends before it starts", r.Machine, p.Kind)
			}
			if i > 0 && !r.Phases[i-1].To.Equal(p.From) {
				t.Errorf("%s: hole before %s", r.Machine, p.Kind)
			}
		}
	}
	old := chart.Rows[0]
	var kinds []PhaseKind
	for _, p := range old.Phases {
		kinds = append(kinds, p.Kind)
	}
	if !slices.Equal(kinds, Phases()) || !old.Gone {
		t.Errorf("first server passed through %v, gone %v", kinds, old.Gone)
	}
}

// expectOrder fails the test if the checks find a fault.
func expectOrder(t *testing.T, s *script) {
	t.Helper()
	for _, f := range Violations(CheckLeaving(sorted(s))) {
		t.Errorf("%s: %s: %s", f.Subject, f.Rule, f.Measured)
	}
}

func TestCheckLeavingAcceptsTheRightOrder(t *testing.T) {
	expectOrder(t, upgrade())
	if n := len(CheckLeaving(upgrade().events)); n != 3*5+2 {
		t.Errorf("%d findings, want 17", n)
	}
	if n := len(Departures(upgrade().events)); n != 3 {
		t.Errorf("%d departures, want 3", n)
	}
}

func TestThePlaceholderIsAMemberThatWent(t *testing.T) {
	s := upgrade()
	s.add(300, Event{Kind: UnstartedMemberGone})
	s.add(301, Event{Kind: RemoveRPC, Object: "OK", Detail: "1"})
	expectOrder(t, s)
}

// breaks reports whether the checks find that a rule was broken.
func breaks(s *script, rule string) bool {
	return slices.ContainsFunc(Violations(CheckLeaving(sorted(s))), func(f Finding) bool { return f.Rule == rule })
}

func TestCheckLeavingFindsFaults(t *testing.T) {
	drop := func(kind Kind, node string) func(*script) {
		return func(s *script) {
			s.events = slices.DeleteFunc(s.events, func(e Event) bool { return e.Kind == kind && e.Node == node })
		}
	}
	add := func(seconds float64, e Event) func(*script) { return func(s *script) { s.add(seconds, e) } }
	for name, tc := range map[string]struct {
		change func(*script)
		rule   string
	}{
		"a pod never left": {drop(PodGone, "cp-old2"), RulePodsFirst},
		"pod left after the call by revision": {func(s *script) {
			s.change(PodGone, func(e *Event) { e.Revision += 1 << 40 })
		}, RulePodsFirst},
		"still in the load balancer":                  {drop(NodeExcluded, "cp-old1"), RuleExcluded},
		"nothing watched":                             {func(s *script) { drop(PodRunning, "cp-old1")(s); drop(PodTerminating, "cp-old1")(s) }, RulePodsFirst},
		"annotated twice":                             {add(300, Event{Kind: NodeRemoveAsked, Node: "cp-old1"}), "exactly one member call"},
		"etcd called directly, annotation afterwards": {later(NodeRemoveAsked, 5), "exactly one member call"},
		"no call at all":                              {func(s *script) { drop(NodeRemoveAsked, "cp-old3")(s); drop(MemberGone, "cp-old3")(s) }, "exactly one member call"},
		"node lost while draining": {func(s *script) {
			s.add(140, Event{Kind: NodeNotReady, Node: "cp-old1", Detail: "NodeStatusUnknown"})
			lost := &s.events[len(s.events)-1]
			for _, e := range s.events {
				if e.Kind == PodGone && e.Node == "cp-old1" {
					lost.Revision = e.Revision - 1
				}
			}
		}, RuleNodeReady},
		"call during the drain": {func(s *script) {
			s.events = slices.DeleteFunc(s.events, func(e Event) bool {
				return e.Kind == MachineStep && e.Machine == "cp-old1" && e.Object == "WaitingForPreTerminateHook"
			})
		}, RuleStep},
		"two at once": {func(s *script) {
			s.add(130, Event{Kind: MachineDeleting, Machine: "cp-old3"})
			s.add(135, Event{Kind: MachineStep, Machine: "cp-old3", Object: "DrainingNode"})
		}, "one server leaves at a time"},
		"two at once, both passed over by the drain": {func(s *script) {
			s.events = slices.DeleteFunc(s.events, func(e Event) bool { return e.Machine == "cp-old3" && e.Object == stepBeforeDrain })
			s.add(130, Event{Kind: MachineDeleting, Machine: "cp-old3"})
			s.add(131, Event{Kind: MachineStep, Machine: "cp-old3", Object: stepBeforeTerminate})
		}, "one server leaves at a time"},
		"called again and again for a member already gone": {add(300, Event{Kind: RemoveRPC, Object: "NotFound", Detail: "4"}), "no MemberRemove beyond the members that went"},
		"called more often than members went":              {add(300, Event{Kind: RemoveRPC, Object: "OK", Detail: "1"}), "no MemberRemove beyond the members that went"},
	} {
		t.Run(name, func(t *testing.T) {
			s := upgrade()
			tc.change(s)
			if !breaks(s, tc.rule) {
				t.Errorf("not found: %q in %v", tc.rule, Violations(CheckLeaving(s.events)))
			}
		})
	}
}

func TestCheckLeavingRejectsTheReversedOrder(t *testing.T) {
	for _, rule := range []string{RulePodsFirst, RuleNodeReady, RuleStep} {
		if !breaks(reversed(), rule) {
			t.Errorf("not reported: %s", rule)
		}
	}
}

func TestHookTimes(t *testing.T) {
	got := HookTimes(upgrade().events, "pre-terminate.example/ours")
	if len(got) != 3 || Median(got) != 1500*time.Millisecond {
		t.Errorf("hook times %v", got)
	}
	if m := Median([]time.Duration{4, 1, 3, 2}); m != 2 {
		t.Errorf("median of four: %v", m)
	}
}

func TestLogRoundTrip(t *testing.T) {
	var l Log
	heard := 0
	l.Listen(func(Event) { heard++ })
	for _, e := range upgrade().events {
		l.Append(e)
	}
	var buf bytes.Buffer
	if err := l.WriteJSON(&buf); err != nil {
		t.Fatal(err)
	}
	var back []Event
	for d := json.NewDecoder(&buf); d.More(); {
		var e Event
		if err := d.Decode(&e); err != nil {
			t.Fatal(err)
		}
		back = append(back, e)
	}
	if diff := cmp.Diff(l.Events(), back); diff != "" || heard != len(back) {
		t.Errorf("heard %d, diff %s", heard, diff)
	}
}

func samplePage() Page {
	s := upgrade()
	return Page{
		Title: "A rolling upgrade", Subtitle: "three servers, v1.36.3+rke2r1 to v1.36.3+rke2r2",
		Chart: Build(s.events, at(420), "writer", "reader"), Events: s.events,
		Findings: append(CheckLeaving(s.events), Finding{Subject: "writer", Rule: "no acknowledged write is lost", Measured: "1 lost"}),
		Figures: []Figure{
			AtMost("three servers and a worker ready", 110*time.Second, 3*time.Minute),
			AtMost("whole upgrade", 300*time.Second, 330*time.Second),
			AtMost("hook released after (median)", 1500*time.Millisecond, 2*time.Second),
			AtMost("longest write gap", 6*time.Second, 5*time.Second),
		},
	}
}

func TestHTMLIsSelfContained(t *testing.T) {
	var out bytes.Buffer
	if err := HTML(&out, samplePage()); err != nil {
		t.Fatal(err)
	}
	page := out.String()
	for _, outside := range []string{"http://", "https://", "<script", "@import", "url(", "ZgotmplZ"} {
		if strings.Contains(page, outside) {
			t.Errorf("the page contains %q", outside)
		}
	}
	for _, want := range []string{"cp-old1", "cp-new3", "md-worker1", "1 of the checks failed", "prefers-color-scheme", "member removal", "longest gap 1.2s"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	golden(t, "upgrade.html", out.Bytes())
}

// Core passes over drains while every server is being deleted, and comes back when there is another one.
func TestAServerThatIsHeldAgainHasNotBegunToLeave(t *testing.T) {
	s := upgrade()
	s.add(130, Event{Kind: MachineDeleting, Machine: "cp-old3"})
	s.add(131, Event{Kind: MachineStep, Machine: "cp-old3", Object: stepBeforeTerminate})
	if breaks(s, "one server leaves at a time") {
		t.Error("a wait that is followed by a wait for the pre-drain hooks counts")
	}
}

func TestOnlyTheExclusionAtTheCallCounts(t *testing.T) {
	restart := []Event{
		{Kind: NodeExcluded, Node: "cp-old1", At: at(50), Revision: 1}, {Kind: NodeIncluded, Node: "cp-old1", At: at(60), Revision: 2},
	}
	events := slices.Concat(upgrade().events, restart)
	d := Departures(events)[0]
	if ok, measured := excludedFirst(Dated(events), d); !ok || measured != "1m10.3s before the call" {
		t.Errorf("after a restart and a second exclusion: %t, %s", ok, measured)
	}
	events = slices.DeleteFunc(events, func(e Event) bool { return e.Kind == NodeExcluded && e.Revision > 2 })
	if ok, measured := excludedFirst(Dated(events), d); ok {
		t.Errorf("the exclusion of the restart counts: %s", measured)
	}
}
