package forecast

import (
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
	// renewed is true after a restart that has only renewed the certificates.
	renewed bool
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
		if h.version == "" && !h.renewed {
			f.out.Totals.ChangedInPlace++
		}
		if h.purpose == model.ForRenewal {
			h.renewed = true
			break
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

// addRenewal separates the expiry of certificates from the other differences. A renewal may pass a change that waits.
func addRenewal(s *environment.Server, m model.Machine) {
	s.RenewalDue = m.Renewal != "" && !m.Deleting
	s.Outdated = !m.UpToDate() && (!s.RenewalDue || len(m.Outdated) > 1)
	s.OnlyRenews = s.RenewalDue && m.Change != nil && m.Change.Purpose == model.ForRenewal
}

// completeChange adds to a Machine what the model does not know of changes in place.
func (f *forecaster) completeChange(m *model.Machine, was, modelled model.Machine) {
	h := f.history[m.Name]
	if h.version != "" {
		m.Version, m.Runs = h.version, ""
	}
	switch i := slices.Index(was.Outdated, was.Renewal); {
	case m.UpToDate():
	case h.version != "" && was.UpToDate():
		m.Outdated = []string{previousChange}
	case i >= 0 && m.Renewal == "":
		m.Outdated = slices.Delete(slices.Clone(was.Outdated), i, i+1)
		m.OutdatedParts = slices.DeleteFunc(slices.Clone(was.OutdatedParts), func(p model.Part) bool { return p == model.PartCertificates })
	}
	if len(m.ReplacementReasons) > 0 {
		m.ReplacementReasons = was.ReplacementReasons
	}
	if m.Change == nil || modelled.Change == nil {
		return
	}
	c := new(*m.Change)
	m.Change = c
	c.For = max(c.For, modelled.Change.For)
	switch {
	case h.prepared && h.purpose == model.ForChange:
		c.NeedsDrain = version.ChangesMinor(m.Version, f.first.ControlPlane.Version)
	case c.State == model.ChangeBlocked && c.Purpose.Traits().FollowsSpec:
		c.For = 0 // another attempt has the same result until an operator acts
	}
	if c.Step == model.StepEnded && was.Change != nil {
		c.Message = was.Change.Message // a renewal in between leaves the revert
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
