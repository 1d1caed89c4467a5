package qualify

import (
	"context"
	"errors"
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
)

const stored = "result.json"

var (
	product = Digests{"manager": {"m", "m"}, "plugin": {"p", "p"}, "lab": {All: "l"}}
	inputs  = []Input{{Name: "manager", Product: true}, {Name: "lab"}}
)

// changed returns the digests after a change of one input.
func changed(input string) Digests {
	digests := maps.Clone(product)
	digests[input] = Digest{"2", "2"}
	return digests
}

// check returns a check that notes its name in the file "ran".
func check(name, command string) Check {
	return Check{Name: "test/" + name, Command: "echo " + name + " >>ran; " + command, Inputs: inputs, Size: 1, MaxCores: 1, Estimate: time.Hour}
}

// ran returns the names of the checks since the last call.
func ran() []string {
	text, _ := os.ReadFile("ran")
	_ = os.Remove("ran")
	return strings.Fields(string(text))
}

func read(t *testing.T) *Result {
	t.Helper()
	r, err := Read(stored)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return r
}

func outcomes(t *testing.T) (all []Outcome) {
	for _, r := range read(t).Records {
		all = append(all, r.Outcome())
	}
	return all
}

// newRun continues the stored result, as a new process would.
func newRun(t *testing.T, p Digests, checks []Check) *Run {
	result := read(t).For(p, "c", checks)
	return &Run{
		Result: result, Room: Room{Labs: 1, Cores: 1}, Logs: t.TempDir(), Out: &strings.Builder{},
		Unchanged: func(context.Context, Check) (bool, error) { return true, nil },
		Save:      func() error { return result.Write(stored) },
	}
}

func play(t *testing.T, p Digests, checks ...Check) []string {
	t.Helper()
	NewWithT(t).Expect(newRun(t, p, checks).Do(t.Context(), checks)).To(Succeed())
	return ran()
}

func inEmptyDir(t *testing.T) *WithT {
	t.Chdir(t.TempDir())
	return NewWithT(t)
}

func TestOutcomes(t *testing.T) {
	g := inEmptyDir(t)
	lacking := check("lacks", "true")
	lacking.Lacks = []string{"root"}
	checks := []Check{
		check("fails", `echo x >"$SKIPPED"; false; true`), check("flaky", "! mkdir once"), check("passes", "true"),
		check("skips", `echo "TestA needs helm" >"$SKIPPED"`), lacking,
	}
	g.Expect(play(t, product, checks...)).To(HaveExactElements("fails", "flaky", "passes", "skips", "fails", "flaky"))
	g.Expect(outcomes(t)).To(HaveExactElements(Failed, Flaky, Passed, NotRun, NotRun))
	g.Expect(read(t).Record("test/skips").Why()).To(Equal("Passed only in part: TestA needs helm."))
	g.Expect(read(t).Record("test/lacks").Why()).To(Equal("Needs root."))

	checks[4].Lacks = nil
	g.Expect(play(t, product, checks...)).To(HaveExactElements("lacks", "fails", "skips"), "what has had no turn comes first")
	g.Expect(outcomes(t)).To(HaveExactElements(Failed, Flaky, Passed, NotRun, Passed))
}

func TestAgainKeepsFailures(t *testing.T) {
	g := inEmptyDir(t)
	checks := []Check{check("flaky", "! mkdir once"), check("breaks", "mkdir twice")}
	play(t, product, checks...)
	run := newRun(t, product, checks)
	run.Again = true
	g.Expect(run.Do(t.Context(), checks)).To(Succeed())
	g.Expect(outcomes(t)).To(HaveExactElements(Flaky, Failed))
}

func TestWhatVoidsAPass(t *testing.T) {
	for name, test := range map[string]struct {
		input  string
		change func(*Check)
		runs   int
	}{
		"nothing":               {"", func(*Check) {}, 0},
		"a binary is gone":      {"", func(c *Check) { c.With, c.Lacks = nil, []string{"rke2"} }, 0},
		"the manager":           {"manager", func(*Check) {}, 1},
		"the lab":               {"lab", func(*Check) {}, 1},
		"another check's input": {"plugin", func(*Check) {}, 0},
		"a further input":       {"", func(c *Check) { c.Inputs = append([]Input{{Name: "plugin"}}, inputs...) }, 1},
		"the command":           {"", func(c *Check) { c.Command += " --more" }, 1},
		"the preparation":       {"", func(c *Check) { c.Prepare = "true" }, 1},
		"another user's binary": {"", func(c *Check) { c.With = []string{"rke2: 2"} }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			g := inEmptyDir(t)
			c := check("a", "true")
			c.With = []string{"rke2: 1"}
			play(t, product, c)
			test.change(&c)
			g.Expect(play(t, changed(test.input), c)).To(HaveLen(test.runs))
			g.Expect(outcomes(t)).To(HaveExactElements(Passed))
		})
	}
}

func TestAFailureStaysUntilTheProductOfItsCheckChanges(t *testing.T) {
	g := inEmptyDir(t)
	checks := []Check{check("flaky", "! mkdir once"), check("fails", "false")}
	play(t, product, checks...)
	outcomesFor := func(digests Digests) []Outcome {
		r := read(t).For(digests, "", checks).Of(checks)
		return []Outcome{r.Records[0].Outcome(), r.Records[1].Outcome()}
	}
	g.Expect(outcomesFor(changed("plugin"))).To(HaveExactElements(Flaky, Failed))
	g.Expect(outcomesFor(changed("lab"))).To(HaveExactElements(NotRun, Failed))
	g.Expect(outcomesFor(changed("manager"))).To(HaveExactElements(NotRun, NotRun))

	play(t, changed("lab"), checks...)
	g.Expect(outcomes(t)).To(HaveExactElements(Flaky, Failed))
	play(t, changed("manager"), checks...)
	g.Expect(outcomes(t)).To(HaveExactElements(Passed, Failed))
}

func TestAResultWithoutInputsOpensAndCountsForNoCheckout(t *testing.T) {
	g := inEmptyDir(t)
	c := Check{Name: "a", Command: "true", Inputs: inputs}
	text := `{"product": {"manager": "m"}, "checks": [{"name": "a", "command": "true", "seconds": 7, "attempts": [{"passed": true}]}]}`
	g.Expect(os.WriteFile(stored, []byte(text), 0o600)).To(Succeed())
	g.Expect(outcomes(t)).To(HaveExactElements(Passed))
	g.Expect(read(t).For(product, "", []Check{c}).Records).To(HaveExactElements(And(HaveField("Outcome()", NotRun), HaveField("Seconds", 7))))
}

func TestAPassWithChangedTestsDoesNotCount(t *testing.T) {
	g := inEmptyDir(t)
	checks := []Check{check("passes", "true"), check("fails", "false")}
	run := newRun(t, product, checks)
	run.Unchanged = func(context.Context, Check) (bool, error) { return false, nil }
	g.Expect(run.Do(t.Context(), checks)).To(Succeed())
	g.Expect(outcomes(t)).To(HaveExactElements(NotRun, Failed))
}

func TestAnInterruptionIsNoAttempt(t *testing.T) {
	g := inEmptyDir(t)
	// A process below the shell must get the signal too, and time to clean up.
	checks := []Check{check("a", "true"), check("b", `[ -e began ] || sh -c 'trap "sleep 0.2; touch cleaned; exit" TERM; touch began; while :; do sleep 0.1; done'; true`), check("c", "true")}
	ctx, interrupt := context.WithCancel(t.Context())
	ended, run := make(chan error), newRun(t, product, checks)
	go func() { ended <- run.Do(ctx, checks) }()
	g.Eventually("began").WithTimeout(3 * time.Minute).Should(BeAnExistingFile())
	interrupt()
	g.Expect(<-ended).To(MatchError(ErrInterrupted))
	g.Expect("cleaned").To(BeAnExistingFile())
	g.Expect(ran()).To(HaveExactElements("a", "b"))

	g.Expect(play(t, product, checks...)).To(HaveExactElements("b", "c"))
	g.Expect(outcomes(t)).To(HaveExactElements(Passed, Passed, Passed))
}

func TestAChangeDuringACheckEndsTheRun(t *testing.T) {
	g := inEmptyDir(t)
	checks, errChanged := []Check{check("a", "true"), check("b", "true")}, errors.New("changed")
	run := newRun(t, product, checks)
	run.Unchanged = func(context.Context, Check) (bool, error) { return false, errChanged }
	g.Expect(run.Do(t.Context(), checks)).To(MatchError(errChanged))
	g.Expect(outcomes(t)).To(HaveExactElements(NotRun, NotRun))
}

func TestRoomAndTimeLeft(t *testing.T) {
	g := inEmptyDir(t)
	checks := []Check{check("a", "true"), check("b", "true"), check("alone", "true"), check("c", "true"), check("long", "true")}
	checks[2].Size, checks[4].Estimate = Alone, 100*time.Hour
	run, out := newRun(t, product, checks), &strings.Builder{}
	run.Room, run.Out, run.Until = Room{Labs: 2, Cores: 2}, out, time.Now().Add(50*time.Hour)
	g.Expect(run.timeLeft(time.Now())).To(BeZero())
	g.Expect(run.Do(t.Context(), checks)).To(Succeed())
	g.Expect(out.String()).To(MatchRegexp(`^\[0/4, 3h00m left\] begins  test/a\n.*begins  test/b\n(.*passed.*\n){2}.*begins  test/alone\n.*passed.*\n.*begins  test/c\n\[4/4, 0h00m left\] passed.*\n$`))
	g.Expect(read(t).Record("test/long").IsPending()).To(BeTrue())

	now := time.Now()
	run.Result = read(t).For(nil, "", checks)
	for _, r := range run.Result.Records {
		r.Seconds = 600
	}
	run.queue, run.running = checks[1:3], map[string]started{"a": {run.Result.job(checks[0], run.Room), now.Add(-4 * time.Minute)}}
	g.Expect(run.timeLeft(now)).To(Equal(20 * time.Minute))
}

func TestACauseStaysWithItsAttempt(t *testing.T) {
	g := inEmptyDir(t)
	fails := check("a", "false")
	edits := check("b", `sed -i 's/^ *"passed": false,/& "cause": "A race.",/' `+stored)
	play(t, product, fails, edits)
	g.Expect(read(t).Record("test/a").Why()).To(Equal("A race. The cause of another failure is not known."))
	play(t, changed("manager"), fails)
	g.Expect(read(t).Record("test/a").Why()).To(Equal("The cause is not known."))
}

func TestADamagedResultIsNotReplaced(t *testing.T) {
	g := inEmptyDir(t)
	for _, text := range []string{`{"checks": [`, `{"checks": [null]}`, `{"checks": [{"reason": "x"}]}`, `{"checks": [{"name": "a"}, {"name": "a"}]}`} {
		g.Expect(os.WriteFile(stored, []byte(text), 0o600)).To(Succeed())
		g.Expect(new(Result).Write(stored)).To(MatchError(ContainSubstring("failed to read " + stored)))
		g.Expect(os.ReadFile(stored)).To(BeEquivalentTo(text))
	}
}

func TestAnOutcomeWaitsForAMendedFile(t *testing.T) {
	g := inEmptyDir(t)
	checks := []Check{check("a", "[ -e whole ] || { cp "+stored+" whole; echo '[' >"+stored+"; false; }")}
	ended, run, out := make(chan error, 1), newRun(t, product, checks), gbytes.NewBuffer()
	run.Out = out
	go func() { ended <- errors.Join(run.Do(t.Context(), checks), out.Close()) }()
	g.Eventually(out).WithTimeout(3 * time.Minute).Should(gbytes.Say("waits +until the outcome of test/a can be stored: failed to read"))
	g.Expect(os.Link("whole", "mended")).To(Succeed())
	g.Expect(os.Rename("mended", stored)).To(Succeed())
	g.Expect(<-ended).To(Succeed())
	g.Expect(outcomes(t)).To(HaveExactElements(Flaky))
}

func TestAttemptsOfAnotherWorkstationStay(t *testing.T) {
	g := inEmptyDir(t)
	checks := []Check{check("a", "! mkdir once"), check("b", "true")}
	here, there := newRun(t, product, checks), newRun(t, product, checks)
	g.Expect(there.Do(t.Context(), checks[:1])).To(Succeed())
	g.Expect(here.Do(t.Context(), checks[1:])).To(Succeed())
	g.Expect(outcomes(t)).To(HaveExactElements(Flaky, Passed))
	g.Expect(read(t).Record("test/a").Attempts).To(HaveLen(2))
}

// Without its time, a new failure would merge with an earlier one of that day, and take its cause.
func TestAnAttemptHasItsTime(t *testing.T) {
	g := inEmptyDir(t)
	began := time.Now().Truncate(time.Second)
	play(t, product, check("a", "true"))
	attempt := read(t).Record("test/a").last()
	g.Expect(time.Parse(time.DateTime, attempt.Date+" "+attempt.Time)).To(And(BeTemporally(">=", began), BeTemporally("<=", time.Now())))
}

func TestAPulledPassDoesNotHideANewFailure(t *testing.T) {
	failure := Attempt{Time: "09:00:00"}
	pulled := &Record{Attempts: []Attempt{{Time: "10:00:00", Cause: "A race."}, {Time: "11:00:00", Passed: true}}}
	here := &Record{Attempts: []Attempt{failure}}
	here.merge(pulled)
	NewWithT(t).Expect(here.Attempts).To(HaveExactElements(pulled.Attempts[0], pulled.Attempts[1], failure))
}

func TestAPassThatIsDueAgainDoesNotCount(t *testing.T) {
	g := inEmptyDir(t)
	checks := []Check{check("runs", "true"), check("lacks", "true"), check("skips", `mkdir once || echo TestA >"$SKIPPED"`), check("long", "true")}
	play(t, product, checks...)
	checks[1].Lacks = []string{"root"}
	run := newRun(t, product, checks)
	run.Again, run.Until, run.Result.Record("test/long").Seconds = true, time.Now().Add(time.Hour), 7200
	g.Expect(run.Do(t.Context(), checks)).To(Succeed())
	g.Expect(run.Summary(checks).Records).To(HaveExactElements(
		HaveField("Outcome()", Passed), HaveField("Why()", "Needs root."),
		HaveField("Why()", "Passed only in part: TestA."), HaveField("IsPending()", true)))
	g.Expect(outcomes(t)).To(HaveEach(Passed), "the stored passes stay")

	checks[0].With = []string{"rke2: 2"}
	g.Expect(read(t).Of(checks).Having(NotRun)).To(HaveExactElements(HaveField("Name", "test/runs")))
}
