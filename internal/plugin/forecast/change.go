package forecast

import (
	"cmp"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/internal/version"
)

// history is what a Forecast has done to a server so far.
type history struct {
	// prepared is true once a change has replaced the change of the Observation.
	prepared bool
	// purpose is that of the last change.
	purpose model.RestartPurpose
	// version is the release after the last applied change, empty if no change was applied.
	version string
	// deleted is why Drover has deleted the Machine.
	deleted string
}

// remember adds an action that was carried out on a server to the history. rotates is true if the server
// had to restart for a rotation, which changes neither the version nor the settings.
func (f *forecaster) remember(a model.Action, on int, rotates bool) {
	name := f.names.Machine[on]
	h := f.history[name]
	was, _ := f.first.MachineByName(name)
	switch a := a.(type) {
	case model.PrepareChange:
		h.prepared = !rotates
		h.purpose = a.Purpose
	case model.DeleteMachine:
		h.deleted = a.Why
	case model.EndChange:
		if a.Outcome != model.Applied {
			break
		}
		if c := was.Change; c != nil && !h.prepared && h.purpose != model.ForRotation {
			h.purpose = c.Purpose
		}
		if h.purpose == model.ForReboot {
			f.out.Totals.Rebooted++
		} else if rotates {
			f.out.Totals.RotationRestarts++
		}
		if rotates || !h.purpose.Traits().FollowsSpec {
			break
		}
		if h.version == "" {
			f.out.Totals.ChangedInPlace++
		}
		h.version = f.first.ControlPlane.Version
		if !h.prepared {
			h.version = was.Change.Version
		}
		if len(was.ReplacementReasons) > 0 { // the change had begun before the spec needed a replacement
			f.world.Servers[on].Outdated = true
			f.world.Servers[on].NeedsReplacement = true
		}
	}
	f.history[name] = h
}

// completeChange adds to a Machine what the model does not know of changes in place.
func (f *forecaster) completeChange(m *model.Machine, was model.Machine) {
	h := f.history[m.Name]
	m.Version = cmp.Or(h.version, m.Version)
	if h.version != "" && was.UpToDate() && f.world.Servers[slices.Index(f.names.Machine[:], m.Name)].Outdated {
		m.Outdated = []string{previousChange}
	}
	if len(m.ReplacementReasons) > 0 {
		m.ReplacementReasons = was.ReplacementReasons
	}
	switch c := m.Change; {
	case c == nil, !h.purpose.Traits().FollowsSpec:
	case h.prepared:
		c.NeedsDrain = version.ChangesMinor(m.Version, f.first.ControlPlane.Version)
	default:
		c.NeedsDrain = was.Change.NeedsDrain
		if c.State == was.Change.State && (c.Step == was.Change.Step || c.Step == model.StepEnded) {
			c.Message = was.Change.Message
		}
		if c.State == model.ChangeBlocked {
			c.For = 0 // another attempt has the same result until an operator acts
		}
	}
}

// Recovers reports whether a Forecast takes the faults of a server for effects of its restart.
func Recovers(m model.Machine) bool {
	return m.MayBeDownForRestart() && m.Change.State != model.ChangeFailed && m.Change.State != model.ChangeCanceled
}

// withRestartingServer adds the Node and the etcd member of the only server to an Observation. Neither can be read
// while that server restarts.
func withRestartingServer(s model.Observation) model.Observation {
	if len(s.Machines) != 1 || !Recovers(s.Machines[0]) || s.Etcd.Members.Known {
		return s
	}
	s.Machines = slices.Clone(s.Machines)
	s.Machines[0].Node = model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, s.Now)
	return withMembers(s)
}

// restarting returns the Server for a server that recovers.
func restarting(s environment.VisibleServer, apiDown bool) environment.Server {
	out := s.Candidates()[0]
	down := apiDown || s.Response == environment.Fails || out.Node != environment.Ready
	if down && out.Task == environment.TaskPending {
		out.Task = environment.TaskStopped
	}
	return out
}
