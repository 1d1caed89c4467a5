package nodes

import "github.com/drover-project/drover/internal/plan/node"

// The invariants of a worker's host (ADR 22).
const (
	HostIsDrained Invariant = "no host of a worker is deleted before its drain"
	BudgetHolds   Invariant = "no drain that has begun before the end of a restore trusts a budget with lost pods"
	HostGoes      Invariant = "each deleted worker goes, and each other one loses the hooks"
)

type deletion uint8

const (
	notDeleted deletion = iota
	deleted
	// pastDrain means that Cluster API has recorded its wait for pre-terminate hooks, and so drains no more.
	pastDrain
	gone
)

// site is a worker, the deletion of its Machine as Cluster API does it, and the servers of its cluster.
type site struct {
	deletion            deletion
	hasHooks, isDrained bool
	// isGivenUp is true if a user has excluded the drain, or has deleted the cluster.
	paused, isGivenUp bool
	// metRestore is true if the worker was deleted before a restore had ended.
	metRestore bool

	hasServer, restores bool
	// hasLostPods is true while a budget counts the pods of previous servers.
	hasLostPods bool
}

// ExploreHosts is Explore for the rules of a worker's host.
func ExploreHosts(rules node.Rules[node.HostFacts], edits uint8) (states int, violations map[Invariant]string) {
	return model[site]{
		starts:   []site{{hasServer: true}},
		next:     func(s *site) node.Step { return rules.Next(s.facts()) },
		carryOut: (*site).carryOut,
		moves:    (*site).moves,
		harm:     (*site).harm,
		isSettled: func(s *site) bool {
			return s.deletion == gone || (s.isCalm() && s.deletion == notDeleted && !s.hasHooks)
		},
		settles: HostGoes,
	}.explore(edits)
}

func (s *site) isCalm() bool { return s.hasServer && !s.restores }

func (s *site) facts() node.HostFacts {
	if s.deletion == gone {
		return node.HostFacts{}
	}
	return node.HostFacts{
		NoDrainPossible: !s.isCalm(), Paused: s.paused, Deleted: s.deletion != notDeleted,
		NeedsDrain: !s.isGivenUp, HasHooks: s.hasHooks, BudgetsAreTrue: !s.hasLostPods,
	}
}

// carryOut takes a step as package nodes does.
func (s *site) carryOut(step node.Step) Invariant {
	if s.paused && step != node.Nothing {
		return UserIsRespected
	}
	switch step {
	case node.AddHooks:
		s.hasHooks = true
	case node.RemoveHooks:
		s.hasHooks, s.deletion = false, min(s.deletion, deleted)
	default:
	}
	return withoutAnyProblems
}

func (s *site) harm() (Invariant, string) {
	switch {
	case s.isGivenUp:
		return withoutAnyProblems, ""
	case s.deletion == gone && !s.isDrained:
		return HostIsDrained, "the pods end"
	case s.metRestore && s.hasLostPods && s.drains():
		return BudgetHolds, "Cluster API evicts a pod"
	default:
		return withoutAnyProblems, ""
	}
}

func (s *site) drains() bool {
	isDue := s.deletion == deleted && !s.isDrained
	isHeld := s.hasHooks || s.paused
	return isDue && s.hasServer && !isHeld
}

// moves leaves out what safety.md does not guarantee: a worker that is paused while the servers go, and a user who
// deletes the servers and the worker before Drover has seen one of them.
func (s *site) moves(next node.Step) []move[site] {
	// Drover sets the hooks before it deletes the last server.
	isPrepared := next != node.AddHooks && !s.paused
	isAtRest := s.isCalm() && !s.paused
	skipsDrain := !s.hasServer || (!s.hasHooks && (s.isDrained || s.isGivenUp))
	return []move[site]{
		{"a user deletes the worker", true, s.deletion == notDeleted && (s.hasServer || isPrepared), func(s *site) { s.deletion = deleted }},
		{"a user deletes the servers", true, isAtRest && s.deletion == notDeleted, func(s *site) { s.hasServer = false }},
		{"a restore starts", true, isAtRest && !s.hasLostPods, func(s *site) { s.restores = true }},
		{"Drover deletes the last server", false, s.restores && !s.hasLostPods && isPrepared, func(s *site) { s.hasServer = false }},
		{"Drover creates a server", false, !s.hasServer && isPrepared, func(s *site) { s.hasServer, s.hasLostPods = true, s.restores }},
		{"the restore ends", false, s.restores && s.hasServer && s.hasLostPods, func(s *site) {
			s.restores, s.metRestore = false, s.deletion != notDeleted
		}},
		{"Kubernetes deletes the lost pods", false, s.isCalm(), func(s *site) { s.hasLostPods, s.metRestore = false, false }},
		{"the drain ends", false, s.drains(), func(s *site) { s.isDrained = true }},
		{"Cluster API goes past the drain", false, s.deletion == deleted && !s.paused && skipsDrain, func(s *site) { s.deletion = pastDrain }},
		{"Cluster API deletes the host", false, s.deletion == pastDrain && !s.paused && !s.hasHooks, func(s *site) { s.deletion = gone }},
		{"a user gives the pods up", true, s.deletion != gone, func(s *site) { s.isGivenUp = true }},
		{"a user pauses the Machine", true, s.deletion != gone && (s.isCalm() || s.hasHooks), func(s *site) { s.paused = true }},
		{"the pause ends", false, s.paused, func(s *site) { s.paused = false }},
	}
}
