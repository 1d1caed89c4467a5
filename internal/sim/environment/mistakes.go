package environment

// Defect is what a bad change of the spec does to each server that is created with
// the change, or gets the change in place.
type Defect uint8

// The defects, in the order of their steps.
const (
	NoDefect Defect = iota
	// NoJoin: RKE2 does not start.
	NoJoin
	// NoEtcd: the member is added and does not start.
	NoEtcd
	// NoAPIServer: the member votes, and no Node registers. A kubelet that does not
	// register has the same signs.
	NoAPIServer
	// NoScheduler: the Node registers, and a component crashes.
	NoScheduler
	// KubeletCrash: the kubelet fails after the Node has registered.
	KubeletCrash
	// Harmless: the server works, and the user sets the spec back all the same.
	Harmless
)

func (d Defect) harms() bool { return d != NoDefect && d != Harmless }

// mistakeSteps appends the mistakes of users, and their corrections.
func (r Assumptions) mistakeSteps(out []Step, w *World) []Step {
	if w.WholeDeleted {
		return out
	}
	if w.VersionLowered {
		out = add(out, UserRaisesVersion, -1)
	}
	if w.FaultsLeft.allows(SurgeChange) && (w.Replicas > 1 || r.Observed) {
		out = add(out, UserChangesSurge, -1)
	}
	if r.Observed {
		return observedReverts(out, w)
	}
	if w.Defect != NoDefect {
		out = add(out, UserReverts, -1)
	} else if w.FaultsLeft.allows(BadChange) {
		first, last := UserBreaksJoin, UserBreaksKubelet
		if w.InPlace != Never {
			first, last = UserBreaksEtcd, UserTriesChange // a server that has joined runs no etcd without RKE2
		}
		for k := first; k <= last; k++ {
			out = add(out, k, -1)
		}
	}
	if w.FaultsLeft.allows(FirewallRule) && !w.Firewall {
		out = add(out, FirewallRefuses, -1)
	}
	// A missing server must be replaced without a repair.
	_, staying := w.machines()
	repairs := staying >= int(w.Replicas)
	if w.Firewall && repairs {
		out = add(out, FirewallAccepts, -1)
	}
	for i := range w.Servers {
		s := &w.Servers[i]
		switch {
		case s.ComponentFailed:
			if repairs && !s.Defect.harms() {
				out = add(out, ComponentRepaired, int8(i))
			}
		case w.FaultsLeft.allows(ComponentFailure) && s.Machine == Staying && s.Node == Ready:
			out = add(out, ComponentFails, int8(i))
		}
	}
	return out
}

// observedReverts lets any outdated Machine match the spec again: a trace does not
// show with which spec a Machine was created.
func observedReverts(out []Step, w *World) []Step {
	for i := range w.Servers {
		s := &w.Servers[i]
		if w.FaultsLeft.allows(BadChange) && s.Machine == Staying && s.Outdated {
			out = add(out, SpecMatchesAgain, int8(i))
		}
	}
	return out
}

// breakSpec applies a bad change.
func (w *World) breakSpec(d Defect) {
	before := w.Servers
	w.outdateAll()
	w.Defect = d
	for i, s := range before {
		if s.Machine == Staying && !s.Outdated {
			w.Servers[i].MatchedSpec = true
		}
	}
}

// revertSpec takes the bad change back.
func (w *World) revertSpec() {
	w.Defect = NoDefect
	for i := range w.Servers {
		s := &w.Servers[i]
		s.changeSpecDuringRenewal()
		keepsSpec := s.RestartDue || s.isRequested()
		if s.Record != NoRecord && !keepsSpec {
			s.Undesired = true
		}
		switch {
		case s.MatchedSpec:
			s.MatchedSpec = false
			s.Outdated = false
		case s.Defect != NoDefect && (!s.hasNewState() || keepsSpec):
			w.supersede(s)
		}
	}
}

// supersede marks a Machine that has a change which is reverted. No minor version is lowered in place.
func (w *World) supersede(s *Server) {
	s.Outdated = true
	s.Superseded = true
	if w.MinorChange {
		s.NeedsReplacement = true
	}
}
