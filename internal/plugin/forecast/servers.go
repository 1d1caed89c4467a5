package forecast

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/version"
)

// Method is what happens to a server.
type Method string

// The methods.
const (
	InPlace     Method = "in place"
	Replacement Method = "replacement"
	// Removal is a deletion without a replacement.
	Removal Method = "removal"
	// None means that the mode Require leaves the server outdated.
	None Method = "none"
)

// Server is what happens to one server that exists now, when all waits have ended.
type Server struct {
	Machine string `json:"machine"`
	Method  Method `json:"method"`
	// Differences are the ways in which the server differs from the spec.
	Differences []string `json:"differences,omitzero"`
	// Reasons are why the server is not changed in place.
	Reasons []string `json:"reasons,omitzero"`
	// Restart describes a change in place, nil for the other methods.
	Restart *Restart `json:"restart,omitzero"`
}

// Restart is what a change in place costs.
type Restart struct {
	// Drained is true if the pods of the Node are evicted.
	Drained bool `json:"drained"`
	// DrainSkipped is why the pods stay although the minor version changes.
	DrainSkipped string `json:"drainSkipped,omitzero"`
	// APIUnreachable is true if no other server serves the API meanwhile.
	APIUnreachable bool `json:"apiUnreachable"`
	// Reversible is true if the host reverts the change when RKE2 is not healthy in time.
	Reversible bool `json:"reversible"`
	// RollsBack is true if the host restores a snapshot instead, and so loses the writes since the restart.
	RollsBack bool `json:"rollsBack,omitzero"`
	// RenewsOnly is true if the restart renews the certificates and changes nothing else.
	RenewsOnly bool `json:"renewsOnly,omitzero"`
}

// SkipDrain removes the drain before the restart of a server, for a reason that an Observation does not contain.
func (f *Forecast) SkipDrain(machine, why string) {
	f.Events = slices.DeleteFunc(f.Events, func(e Event) bool { return e.drains && e.Server == machine })
	for _, s := range f.Servers {
		if s.Machine == machine && s.Restart != nil {
			s.Restart.Drained = false
			s.Restart.DrainSkipped = why
		}
	}
}

// previousChange is the difference of a server whose host applies a change that was taken back.
const previousChange = "the host gets a change that is no longer desired"

// servers returns the servers that are outdated, restart or leave.
func (f *forecaster) servers() []Server {
	var out []Server
	for _, m := range f.first.Machines {
		if m.UpToDate() && f.history[m.Name].version != "" {
			m.Outdated = []string{previousChange}
		}
		if !m.UpToDate() || m.Deleting || f.history[m.Name].deleted != "" {
			out = append(out, f.server(m))
		}
	}
	return out
}

func (f *forecaster) server(m model.Machine) Server {
	out := Server{Machine: m.Name, Method: Replacement, Differences: m.Outdated, Reasons: plan.ReplacementReasons(f.first, m)}
	mode, deleted := f.first.ControlPlane.InPlace, f.history[m.Name].deleted
	if m.Deleting {
		deleted = "the Machine is being deleted"
	}
	switch {
	case mode == model.InPlaceNever && !m.UpToDate():
		out.Reasons = []string{"spec.rollout.inPlace.mode is Never"}
	case mode == model.InPlacePrefer && len(out.Reasons) > 0:
	case deleted != "":
		out.Reasons = []string{deleted}
		if f.out.Totals.Created == 0 {
			out.Method = Removal
		}
	case len(out.Reasons) > 0:
		out.Method = None
	default:
		out.Method = InPlace
		out.Restart = f.restart(m)
	}
	return out
}

func (f *forecaster) restart(m model.Machine) *Restart {
	cp := f.first.ControlPlane
	if h := f.history[m.Name]; h.renewed && h.version == "" {
		return &Restart{APIUnreachable: cp.Replicas == 1, RenewsOnly: true}
	}
	c := m.Change
	appliesPreviousChange := c != nil && !c.Desired && c.Step == model.StepSwitch
	if appliesPreviousChange && f.history[m.Name].version != "" {
		m.Version = c.Version // that change comes first
	}
	from, fromErr := version.Parse(m.Version)
	to, toErr := version.Parse(cp.Version)
	return &Restart{
		Drained: version.ChangesMinor(m.Version, cp.Version), APIUnreachable: cp.Replicas == 1,
		Reversible: fromErr == nil && toErr == nil && version.Reversible(from, to, cp.Datastore != model.External),
	}
}
