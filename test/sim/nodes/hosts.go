package nodes

import "github.com/drover-project/drover/internal/plan/node"

// The invariants of a worker's host (ADR 22).
const (
	HostIsDrained   Invariant = "no host of a worker is deleted before its drain"
	BudgetHolds     Invariant = "no drain that has begun before the end of a restore trusts a budget with lost pods"
	ServerKeepsNode Invariant = "no worker takes the Node of the restored server with it"
	HostGoes        Invariant = "each deleted worker goes, and each other one loses the hooks"
)

type deletion uint8

const (
	notDeleted deletion = iota
	deleted
	// pastDrain means that Cluster API has recorded its wait for pre-terminate hooks, and so drains no more.
	pastDrain
	// hostDeleted means that only the deletion of the Node remains.
	hostDeleted
	gone
)

// site is a worker, the deletion of its Machine as Cluster API does it, and the servers of its cluster.
type site struct {
	deletion            deletion
	hasHooks, isDrained bool
	// isGivenUp is true if a user has excluded the drain.
	paused, isGivenUp bool
	// hasUniqueNode is true if no other Machine gets the name of the worker's Node.
	hasUniqueNode bool
	// metRestore is true if the worker was deleted before a restore had ended.
	metRestore bool

	hasServer, restores bool
	// hasLostPods is true while a budget counts the pods of previous servers.
	hasLostPods bool
	// serverNeedsHost is true until the restored server has a host, and hostIsTaken if that is the one of the worker.
	serverNeedsHost, hostIsTaken bool
}

// ExploreHosts is Explore for the rules of a worker's host.
func ExploreHosts(rules node.Rules[node.HostFacts], edits uint8) (states int, violations map[Invariant]string) {
	return model[site]{
		starts:   []site{{hasServer: true}, {hasServer: true, hasUniqueNode: true}},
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
		Restores: s.restores, HasServer: s.hasServer, HasDeletedServer: s.serverNeedsHost && !s.hasServer,
		Paused: s.paused, Deleted: s.deletion != notDeleted, HasNode: true,
		IsGivenUp: s.isGivenUp || s.deletion == hostDeleted, HasHooks: s.hasHooks, BudgetsAreTrue: !s.hasLostPods,
		FreesOnlyHost: s.hasUniqueNode && s.deletion == hostDeleted,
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
		s.hasHooks = false
		if s.deletion == pastDrain {
			s.deletion = deleted
		}
	default:
	}
	return withoutAnyProblems
}

func (s *site) harm() (Invariant, string) {
	switch {
	case s.hostIsTaken && s.deletion == hostDeleted && !s.hasUniqueNode:
		return ServerKeepsNode, "Cluster API deletes the Node by its name"
	case s.isGivenUp:
		return withoutAnyProblems, ""
	case s.deletion == hostDeleted && !s.isDrained:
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
	// Drover looks at the hooks before it deletes or creates a server.
	isPrepared := next != node.AddHooks && !s.paused
	facts := s.facts()
	goesFirst := s.restores && facts.HoldsRestoredServer()
	mayCreate := isPrepared && !s.serverNeedsHost && !goesFirst
	isAtRest := s.isCalm() && !s.paused
	isFree := !s.paused && !s.hasHooks
	skipsDrain := !s.hasServer || (!s.hasHooks && (s.isDrained || s.isGivenUp))
	return []move[site]{
		{"a user deletes the worker", true, s.deletion == notDeleted && (s.hasServer || isPrepared), func(s *site) { s.deletion = deleted }},
		{"a user deletes the servers", true, isAtRest && s.deletion == notDeleted, func(s *site) { s.hasServer = false }},
		{"a restore starts", true, isAtRest && !s.hasLostPods, func(s *site) { s.restores = true }},
		{"Drover deletes the last server", false, s.restores && !s.hasLostPods && isPrepared, func(s *site) { s.hasServer = false }},
		{"Drover creates a server", false, !s.hasServer && mayCreate, func(s *site) {
			s.hasServer, s.hasLostPods, s.serverNeedsHost = true, s.restores, s.restores
		}},
		{"a user deletes the server without a host", true, s.serverNeedsHost && !s.paused, func(s *site) { s.hasServer = false }},
		{"the deleted server goes", false, s.serverNeedsHost && !s.hasServer, func(s *site) { s.serverNeedsHost = false }},
		{"the server takes another host", false, s.serverNeedsHost && s.hasServer, func(s *site) { s.serverNeedsHost = false }},
		{"the server takes the host of the worker", false, s.serverNeedsHost && s.deletion >= hostDeleted, func(s *site) {
			s.serverNeedsHost, s.hostIsTaken, s.hasServer = false, true, true // a server that answers gets a replacement
		}},
		{"the restore ends", false, s.restores && s.hasServer && s.hasLostPods && !s.serverNeedsHost, func(s *site) {
			s.restores, s.metRestore = false, s.deletion != notDeleted
		}},
		{"Kubernetes deletes the lost pods", false, s.isCalm(), func(s *site) { s.hasLostPods, s.metRestore = false, false }},
		{"the drain ends", false, s.drains(), func(s *site) { s.isDrained = true }},
		{"Cluster API goes past the drain", false, s.deletion == deleted && !s.paused && skipsDrain, func(s *site) { s.deletion = pastDrain }},
		{"Cluster API deletes the host", false, s.deletion == pastDrain && isFree, func(s *site) { s.deletion = hostDeleted }},
		{"the Machine goes", false, s.deletion == hostDeleted && isFree && (s.isCalm() || !s.hasServer), func(s *site) { s.deletion = gone }},
		{"a user gives the pods up", true, s.deletion != gone, func(s *site) { s.isGivenUp = true }},
		{"a user pauses the Machine", true, s.deletion != gone && (s.isCalm() || s.hasHooks), func(s *site) { s.paused = true }},
		{"the pause ends", false, s.paused, func(s *site) { s.paused = false }},
	}
}
