package main

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/buildinfo"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/plugin/inspect"
)

func TestPreviousFlagsSetTodaysFlags(t *testing.T) {
	for _, test := range []struct {
		previous, current, value, other string
		replay                          bool
	}{
		{"deaths", "host-failures", "2", "1", true},
		{"freezes", "host-outages", "2", "0", true},
		{"kubelet-deaths", "kubelet-failures", "2", "1", true},
		{"rke2-silences", "removal-outages", "1", "0", true},
		{"whole-deletes", "control-plane-deletes", "1", "0", true},
		{"blackouts", "read-failures", "true", "false", false},
		{"deaths-in-removal", "failures-during-removal", "true", "false", false},
		{"hidden-etcd", "inaccessible-etcd", "true", "false", false},
		{"whole", "unreduced", "true", "false", false},
	} {
		commands := []func() *cobra.Command{simulateCommand}
		if test.replay {
			commands = append(commands, replayCommand)
		}
		for _, command := range commands {
			t.Run(command().Name()+" "+test.previous, func(t *testing.T) {
				g := NewWithT(t)
				previous := "--" + test.previous + "=" + test.value
				same, other := "--"+test.current+"="+test.value, "--"+test.current+"="+test.other
				for _, args := range [][]string{{strings.TrimSuffix(previous, "=true")}, {previous, same}, {same, previous}} {
					c := command()
					var warnings bytes.Buffer
					c.SetOut(&warnings) // without SetOut, cobra prints to stderr
					g.Expect(c.ParseFlags(args)).To(Succeed())
					g.Expect(c.Flags().Lookup(test.current).Value.String()).To(Equal(test.value))
					g.Expect(warnings.String()).To(Equal("Flag --" + test.previous + " has been deprecated, use --" + test.current + "\n"))
				}
				for _, args := range [][]string{{previous, other}, {other, previous}} {
					g.Expect(command().ParseFlags(args)).To(MatchError(And(
						ContainSubstring("--"+test.previous), ContainSubstring("--"+test.current), ContainSubstring("same flag with another value"))))
				}
				g.Expect(command().UsageString()).NotTo(ContainSubstring("--" + test.previous + " "))
			})
		}
	}
}

func TestCommandLinesOfTheFirstRelease(t *testing.T) {
	g := NewWithT(t)
	out, err := call(t, strings.Fields("--servers 3 --surge 0 --deaths 1 --without-rule dead_member_goes_first")...)
	g.Expect(err).To(MatchError(errViolation))
	g.Expect(out).To(And(ContainSubstring("dead_member_goes_first has been deprecated, use remove_failed_member_first"), ContainSubstring("BROKEN I3: ")))

	out, err = call(t, strings.Fields("--servers 1 --stale --without-rule strange_member_is_settled_first")...)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(out).To(And(ContainSubstring("--stale has been deprecated"), ContainSubstring("has been removed"), ContainSubstring("All guarantees hold")))
}

// asJSON returns what -o json prints.
func asJSON(g Gomega, result interface{ Text() string }) map[string]json.RawMessage {
	var out bytes.Buffer
	g.Expect((&output{format: "json"}).write(&out, result)).To(Succeed())
	var object map[string]json.RawMessage
	g.Expect(json.Unmarshal(out.Bytes(), &object)).To(Succeed())
	return object
}

func TestPreviousKeysStandBesideTodays(t *testing.T) {
	g := NewWithT(t)
	wait := model.Wait{Rule: "r", Message: "m", NeedsOperator: true}
	const waits = `[{"rule": "r", "message": "m", "needsOperator": true, "operator": true}]`
	got := asJSON(g, explanationWithPreviousKeys(explain.Explanation{
		Servers: explain.Servers{Desired: 3, Current: 4}, Leaving: &explain.Leaving{Machine: "a", Queued: []string{"b"}}, Waits: []explain.Wait{{Wait: wait}},
		UnhealthyMembers: []explain.Row{{Name: "c"}}, UnhealthyComponents: []string{"d"}, Limited: "e",
	}))
	for key, want := range map[string]string{
		"servers":         `{"desired": 3, "wished": 3, "current": 4, "present": 4, "upToDate": 0, "leaving": 0}`,
		"leaving":         `{"machine": "a", "step": 0, "steps": 0, "title": "", "queued": ["b"], "behind": ["b"]}`,
		"troubledMembers": string(got["unhealthyMembers"]),
		"waits":           waits, "unhealthyComponents": `["d"]`, "broken": `["d"]`, "limited": `"e"`, "blind": `"e"`,
	} {
		g.Expect(string(got[key])).To(MatchJSON(want), key)
	}
	empty := asJSON(g, explanationWithPreviousKeys(explain.Explanation{}))
	for _, key := range []string{"leaving", "waits", "troubledMembers", "broken", "blind"} {
		g.Expect(empty).NotTo(HaveKey(key))
	}

	got = asJSON(g, outlookWithPreviousKeys(inspect.Outlook{Forecast: forecast.Forecast{Totals: forecast.Totals{RemovedByRKE2: 2, RemovedByCall: 1}, Waits: []model.Wait{wait}}}))
	g.Expect(string(got["waits"])).To(MatchJSON(waits))
	g.Expect(string(got["totals"])).To(MatchJSON(
		`{"created": 0, "deleted": 0, "replaced": 0, "leaderMoves": 0, "removedByRKE2": 2, "askedRKE2": 2, "removedByCall": 1, "memberCalls": 1}`))
}

func TestJSONHasASchemaVersion(t *testing.T) {
	g := NewWithT(t)
	for _, result := range []interface{ Text() string }{explanationJSON{}, outlookJSON{}, explain.Members{}, buildinfo.Get()} {
		g.Expect(string(asJSON(g, result)["schemaVersion"])).To(Equal("1"))
	}
}
