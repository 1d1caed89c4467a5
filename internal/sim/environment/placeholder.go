package environment

import "slices"

// blockJoins adds the placeholder, if etcd accepts a learner.
func (w *World) blockJoins() outcome {
	if !w.canJoin() {
		return outcome{}
	}
	w.Placeholder = true
	return outcome{done: true}
}

func (w *World) allowJoins() outcome {
	if !w.Placeholder || !w.Quorum() {
		return outcome{}
	}
	w.Placeholder = false
	return outcome{done: true}
}

// placeholderMayExpire reports whether RKE2 may remove the placeholder as a stalled
// learner. A released host stops before (docs/safety.md).
func (r Assumptions) placeholderMayExpire(w *World) bool {
	return w.Placeholder && (r.Observed || !slices.ContainsFunc(w.Servers[:], func(s Server) bool { return s.hostDeletionPending() && s.canStillJoin() }))
}
