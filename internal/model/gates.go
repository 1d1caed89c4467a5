package model

import "time"

// This file decides which gates a rollout has to pass. The manager and the model of package sim both fill their
// Observations with these functions, so the explorer checks them.

// HealthFacts are the facts, beside the Machines, from which the HealthPolicy follows.
type HealthFacts struct {
	// MinHealthy, MinHealthyBetweenServers and Timeout are the settings of spec.rollout. Nil means not set.
	MinHealthy, Timeout      time.Duration
	MinHealthyBetweenServers *time.Duration
	// HasChecks is true if the spec has a health check that is not ignored.
	HasChecks bool
	// CrashLoop is true if a static pod of an up-to-date server has restarted CrashLoopRestarts times.
	CrashLoop bool
	// ChangeHasReachedServer is true if a server has another configuration than the others, or than before the present
	// rollout slot was taken.
	ChangeHasReachedServer bool
}

// CrashLoopRestarts is the number of restarts from which a container may be in a crash loop. Up to two restarts are
// usual while a server starts, because programs end when they can't reach the API server.
const CrashLoopRestarts = 3

// HealthPolicyFor returns the health that the rollout of the Machines waits for.
func (s *Observation) HealthPolicyFor(f HealthFacts) HealthPolicy {
	policy := HealthPolicy{BeforeRelease: f.MinHealthy, Timeout: f.Timeout}
	switch {
	case f.MinHealthyBetweenServers != nil:
		policy.BetweenServers = *f.MinHealthyBetweenServers
	case f.HasChecks, f.CrashLoop:
		policy.BetweenServers = f.MinHealthy
	}
	if s.NeedsRollout() {
		policy.Waived = !s.SpreadsChange()
		policy.AfterChange = f.ChangeHasReachedServer
	}
	return policy
}

// SlotFacts are the facts, beside the Machines, from which the Slot follows.
type SlotFacts struct {
	// InQueue is the answer of the manager's queue, SlotNotNeeded if neither a limit nor waves apply.
	InQueue Slot
	// IsTaken is true if the control plane has the annotation of a rollout slot.
	IsTaken bool
	// HasChecks is true if the spec has a health check, even an ignored one.
	HasChecks bool
}

// SlotFor returns the Slot of the control plane. Only a new change waits in the queue.
//
// A new change with health checks takes a slot even without a limit. After the last server, nothing else shows that a
// rollout has taken place: the slot records that the checks are still due, and what a revert would return to.
func (s *Observation) SlotFor(f SlotFacts) Slot {
	switch {
	case f.InQueue != SlotNotNeeded && s.SpreadsChange():
		return f.InQueue
	case f.IsTaken:
		return SlotTaken
	case f.HasChecks && s.SpreadsChange():
		return SlotOffered
	default:
		return SlotNotNeeded
	}
}

// HasOutdated reports whether a Machine differs from the spec.
func (s *Observation) HasOutdated() bool {
	for i := range s.Machines {
		if len(s.Machines[i].Outdated) > 0 {
			return true
		}
	}
	return false
}

// NeedsRollout reports whether a Machine differs from the spec, or the rollout has work after the changes of the servers.
func (s *Observation) NeedsRollout() bool { return s.HasOutdated() || s.HasWorkAfterChanges() }

// HasWorkAfterChanges reports whether a host has to reboot, or a group of workers gets its version from Drover.
func (s *Observation) HasWorkAfterChanges() bool {
	return s.HasRestartAfterChanges() || s.Workers.Next() != nil
}

// SpreadsChange reports whether an outdated server would get a new change, or the next step is a reboot or a group of workers. Only such a rollout waits for health checks,
// a rollout slot and earlier waves.
func (s *Observation) SpreadsChange() bool {
	for i := range s.Machines {
		if s.Machines[i].getsNewChange() {
			return true
		}
	}
	// These come after a repair or a revert, and must not make them wait.
	return !s.HasOutdated() && s.HasWorkAfterChanges()
}

func (m *Machine) getsNewChange() bool {
	if len(m.Outdated) == 0 || m.Superseded {
		return false
	}
	for _, part := range m.OutdatedParts {
		switch part {
		case PartCertificates, PartEndpoint, PartRegistration, PartBoot:
			// Certificates that expire or lack the endpoint, and a server that can't join, need a repair.
		case PartRestart:
			return true // a request for a restart is never a revert
		default:
			if !m.Reverts {
				return true
			}
		}
	}
	return false
}
