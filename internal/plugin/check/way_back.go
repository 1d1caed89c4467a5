package check

// The checks protect a working cluster from a new release. This file keeps them from blocking the end of a failed upgrade.

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/quorum"
	"github.com/drover-project/drover/internal/version"
)

// goesBack reports whether the target is what the servers run, and ends an upgrade to a later version.
func (u *upgrade) goesBack() bool {
	isLater := func(m model.Machine) bool { return recorded(m).Compare(u.Target) > 0 }
	hasLater := u.Asked.Compare(u.Target) > 0 || slices.ContainsFunc(u.Observation.Machines, isLater)
	return hasLater && Lowest(&u.Observation) == u.Target
}

// isRemedy reports whether the target is the only way out of a wrong spec.version, so that no finding about the state of
// the cluster may stop it.
func (u *upgrade) isRemedy() bool {
	s := &u.Observation
	switch {
	case s.IsDeleted():
		return false
	case u.goesBack():
		return true
	case u.Asked.IsZero(), u.Asked == u.Target, s.Restore != nil:
		return false
	default:
		// Either another tool has upgraded the servers, and Drover repairs none until the spec follows, or none has started.
		hasNode := func(m model.Machine) bool { return m.NodeName != "" }
		return Lowest(s) == u.Target || (!s.ControlPlane.Initialized && !slices.ContainsFunc(s.Machines, hasNode))
	}
}

// asRemedy returns the findings of a check as warnings, except for what admission or the planner refuses about the target.
func asRemedy(name Name, findings []Finding) []Finding {
	for i, f := range findings {
		isRefusal := f.Result == Blocked && (name == Version || name == RemovedFlags)
		if !isRefusal && Worse(f.Result, Warning) != Warning {
			findings[i].Result = Warning
		}
	}
	return findings
}

// setFailedAside moves the servers that do not work with the version of an earlier upgrade out of the facts. The target
// is their remedy, so neither their problems nor what is unknown about them count.
func (u *upgrade) setFailedAside() {
	s, lowest := &u.Observation, Lowest(&u.Observation)
	if u.Target.Compare(lowest) < 0 {
		return
	}
	if members := s.Etcd.Members; s.ControlPlane.HasMembers() && members.Known && !quorum.Has(members.Value).OK {
		return // no version brings the quorum back
	}
	var names []string
	for _, m := range s.Machines {
		tried := recorded(m)
		if m.Change != nil && m.Change.Version != "" {
			tried, _ = version.Parse(m.Change.Version)
		}
		if tried.Compare(lowest) <= 0 || tried == u.Target {
			continue
		}
		if m.NodeName == "" || s.IsUnhealthy(&m) {
			names = append(names, m.Name)
			u.failed = append(u.failed, finding(Warning, "Machine %s does not work with %s so far, and this version replaces that one", m.Name, tried))
		}
	}
	if len(names) == 0 {
		return
	}
	u.failedNames = names
	s.Machines = slices.DeleteFunc(slices.Clone(s.Machines), func(m model.Machine) bool { return slices.Contains(names, m.Name) })
	s.Etcd.Members.Value = slices.DeleteFunc(slices.Clone(s.Etcd.Members.Value), func(m model.Member) bool {
		// A member that has not started has no name yet, and an alarm is a problem of the whole cluster.
		isNew := m.Machine == "" && !m.Started()
		return len(m.Alarms) == 0 && (isNew || slices.Contains(names, m.Machine))
	})
	u.Expiries = slices.DeleteFunc(slices.Clone(u.Expiries), func(e Expiry) bool { return slices.Contains(names, e.Machine) })
}

// isAboutFailed reports whether a wait names a server that is set aside.
func (u *upgrade) isAboutFailed(w model.Wait) bool {
	isFailed := func(b model.Blocker) bool { return slices.Contains(u.failedNames, b.Name) }
	return slices.Contains(u.failedNames, w.Machine) || slices.ContainsFunc(w.Blockers, isFailed)
}

// recorded returns the version in the spec of a Machine, zero if the version is invalid.
func recorded(m model.Machine) version.Version {
	v, _ := version.Parse(m.Version)
	return v
}

// joinAdvice returns the advice about a server that has not joined. The join may never end.
func (u *upgrade) joinAdvice(m model.Machine) string {
	const advice = "wait for the current change: see kubectl drover explain"
	if lowest := Lowest(&u.Observation); recorded(m).Compare(lowest) > 0 {
		return advice + "; to go back, run " + plan.WayBack(u.Namespace, u.Name, lowest.String())
	}
	return advice
}
