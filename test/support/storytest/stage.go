package storytest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
)

// Breach is the error for a broken invariant.
type Breach string

// Error implements error.
func (b Breach) Error() string { return string(b) }

// Stage plays one story: a World whose servers have names, with the planner's own
// decisions and with steps that are chosen by their text.
type Stage struct {
	World environment.World

	environment.Assumptions
	names environment.Names
	made  int
}

// NewStage returns a Stage with the first World of a Start. Each fault may happen as
// often as the budget allows.
func NewStage(o environment.Start) *Stage {
	s := &Stage{World: o.Worlds()[0], Assumptions: environment.Assumptions{FailuresDuringRemoval: true, Restarts: true, WholeActions: true}}
	s.name()
	return s
}

// name names new servers cp-1, cp-2 and so on.
func (s *Stage) name() {
	for i, server := range s.World.Servers {
		switch {
		case !server.Exists():
			s.names.Machine[i] = ""
		case s.names.Machine[i] == "":
			s.made++
			s.names.Machine[i], s.names.Member[i], s.names.Age[i] = fmt.Sprintf("cp-%d", s.made), uint64(s.made), s.made
		}
	}
}

// Servers returns a line for each server.
func (s *Stage) Servers() []string {
	var out []string
	for i, server := range s.World.Servers {
		if server.Exists() {
			out = append(out, s.names.Machine[i]+": "+server.String())
		}
	}
	slices.Sort(out)
	if !s.World.Quorum() {
		out = append(out, "etcd has no quorum")
	}
	if r := s.World.Rotation; r.Subject != environment.NoSubject {
		out = append(out, r.String())
	}
	return out
}

// Steps returns the steps that may happen now, with their texts.
func (s *Stage) Steps() ([]environment.Step, []string) {
	steps := s.Assumptions.Steps(nil, &s.World)
	texts := make([]string, 0, len(steps))
	for _, st := range steps {
		texts = append(texts, st.Text(&s.names.Machine))
	}
	return steps, texts
}

// Happens carries out the step with exactly this text. The error is a Breach, or
// lists the steps that may happen instead.
func (s *Stage) Happens(sentence string) error {
	steps, texts := s.Steps()
	at := slices.Index(texts, sentence)
	if at < 0 {
		return fmt.Errorf("%q can't happen now; possible steps: %s", sentence, strings.Join(texts, "; "))
	}
	return s.Apply(steps[at])
}

// Apply carries out a step. The error is a Breach.
func (s *Stage) Apply(st environment.Step) error {
	before := s.World
	s.HooksGetLost = s.HooksGetLost || st.Kind == environment.HooksRemoved
	s.World.Apply(st)
	s.name()
	if breach := s.StepBreach(st, &before, &s.World); breach != "" && !before.Lost() {
		return Breach(breach)
	}
	return nil
}

// Observation returns what the planner sees now.
func (s *Stage) Observation() model.Observation {
	v := environment.Look(&s.World)
	return v.Observation(&s.names)
}

// Drover decides and acts once. The second result is true when the action was
// carried out. The error is a Breach.
func (s *Stage) Drover() (model.Decision, bool, error) {
	v := environment.Look(&s.World)
	d := plan.Decide(v.Observation(&s.names))
	if fault := environment.DecisionBreach(&d, &v); fault != "" {
		return d, false, Breach(fault)
	}
	order := environment.InstructionOf(d.Action)
	if order.Verb == environment.Nothing {
		return d, false, nil
	}
	on, to := order.Indices(&s.names)
	done, breach := s.Act(&s.World, order.Choice, on, to)
	s.name()
	if breach != "" {
		return d, done, Breach(breach)
	}
	return d, done, nil
}

// Run lets Drover and its surroundings take turns: Drover acts as long as there is
// an action, then the first step happens that is progress. Run calls tell for each
// step. Run returns when the text of a step contains until, or when no step is
// left. After limit steps, Run returns an error.
func (s *Stage) Run(until string, limit int, tell func(string)) error {
	for range limit {
		d, done, err := s.Drover()
		if err != nil {
			return err
		}
		var line string
		if done {
			line = "Drover: " + d.Action.Describe() + " (" + d.Rule + ")"
		} else {
			steps, texts := s.Steps()
			v := environment.Look(&s.World)
			var advice environment.Advice
			advice.Add(&d, &v)
			at := slices.IndexFunc(steps, func(st environment.Step) bool { return st.Progress() && !endsPause(st) && advice.Allows(st) })
			if at < 0 {
				at = slices.IndexFunc(steps, endsPause) // a pause ends last
			}
			if at < 0 {
				return nil
			}
			line = texts[at]
			if err := s.Apply(steps[at]); err != nil {
				return err
			}
		}
		tell(line)
		if until != "" && strings.Contains(line, until) {
			return nil
		}
	}
	return fmt.Errorf("nothing is settled after %d steps", limit)
}

// Reached reports whether the servers match the spec.
func (s *Stage) Reached() bool { return s.World.AtGoal() }

// endsPause reports whether the step ends a pause or a hold.
func endsPause(s environment.Step) bool {
	return s.Kind == environment.PauseEnds || s.Kind == environment.MachineUnpaused || s.Kind == environment.HoldEnds
}
