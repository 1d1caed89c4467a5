package environment

// datastoreSteps are the steps of a server with an external datastore. Such a
// server has no etcd member.
func datastoreSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	if s.Provisioned && w.canRegister(s) {
		out = add(out, NodeRegisters, n)
	}
	if w.Quorum() {
		out = nodeSteps(out, w, n)
	}
	return out
}

// looksHealthy reports whether Drover can take a server for healthy. Without
// access to etcd members, only the Node is evidence: a Node remains Ready for a
// while after its server has failed, and becomes Ready some time after the
// server is back.
func (w *World) looksHealthy(s Server) bool {
	if w.membersHidden() {
		return s.Listed() && s.Node == Ready
	}
	return s.healthyVoter()
}

// lastServerBreach checks I12 for a release without access to etcd members: the
// last healthy server stays until another server is healthy. If there are more
// Machines than replicas and surge, one of the Machines has to leave first.
func (w *World) lastServerBreach(on int) string {
	all, _ := w.machines()
	s := w.Servers[on]
	if !w.membersHidden() || !w.knownHealthy(s) {
		return ""
	}
	if w.WholeDeleted || all > int(w.Replicas+w.Surge) {
		return ""
	}
	for i, other := range &w.Servers {
		if i != on && other.remains() && w.looksHealthy(other) {
			return ""
		}
	}
	return earlyLeave
}
