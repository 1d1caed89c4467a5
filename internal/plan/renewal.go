package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Certificates expire while a change waits, possibly for months. No rule has to know that: the rules are asked again as
// if the spec had not changed. A wait that remains protects the restart itself, or is a hold or a closed window.

// withRenewal returns the step of a due renewal instead of d, the decision with the pending change, if d keeps the renewal
// waiting.
func (v *view) withRenewal(rules []Rule, d model.Decision) model.Decision {
	isFirst := v.renewsFirst()
	if !isFirst && !v.mayLast(d) {
		return d
	}
	renewal := v.withoutPendingChange().decide(rules)
	_, renewsWorker := renewal.Action.(model.PrepareWorker)
	_, releasesSlot := d.Action.(model.ReleaseSlot)
	switch {
	case renewsWorker, renewal.Action != nil && (isFirst || v.mayPassChange()):
		return renewal
	case !isFirst, releasesSlot:
		return d
	}
	if m := v.reverted(); m != nil && renewal.Rule != NeverRepeatRevertedChange {
		w := v.revertedWait(m)
		w.Rule = NeverRepeatRevertedChange
		renewal.Waits = append(renewal.Waits, w)
	}
	return renewal
}

// mayLast reports whether a decision is a wait that may not end by itself. A wait with a new cause counts as such.
func (v *view) mayLast(d model.Decision) bool {
	if d.Action != nil || len(d.Waits) == 0 {
		return false
	}
	switch w := d.Waits[0]; {
	case w.NeedsOperator:
		return true
	case w.Cause == model.CauseHealth:
		return len(v.FailingChecks) == 0 && v.LastRestart != "" // a check has its timeout, and a crash loop has none
	default:
		return w.Cause != model.CauseWork && w.Cause != model.CauseWindow
	}
}

// firstToExpire returns the server with the most urgent renewal, nil if none is due.
func (v *view) firstToExpire() *model.Machine {
	var first *model.Machine
	for _, m := range v.machines {
		if m.Renewal != "" && (first == nil || m.CertificatesExpireAt.Before(first.CertificatesExpireAt)) {
			first = m
		}
	}
	return first
}

// mayRenewServer reports whether a server is due, and no operation and no other restart has begun.
func (v *view) mayRenewServer() bool {
	restartsOtherwise := func(m *model.Machine) bool { return m.Restarting() && !hasRenewal(m) }
	isDue := func(m *model.Machine) bool { return m.Renewal != "" && !m.Paused }
	return slices.ContainsFunc(v.machines, isDue) && v.operationStep() == noOperation && !slices.ContainsFunc(v.machines, restartsOtherwise)
}

func hasRenewal(m *model.Machine) bool {
	return m.Change != nil && m.Change.Purpose == model.ForRenewal
}

// withoutStuckRenewals lets the other servers go first if a host does not prepare its renewal. Unlike a change, renewals
// leave no servers that differ.
func withoutStuckRenewals(servers []*model.Machine) []*model.Machine {
	if slices.ContainsFunc(servers, func(m *model.Machine) bool { return !hasRenewal(m) }) {
		return servers
	}
	others := slices.DeleteFunc(slices.Clone(servers), isStuckInPreparation)
	if len(others) == 0 {
		return servers
	}
	return others
}

func (v *view) renewsInPlace() bool {
	return v.ControlPlane.InPlace != model.InPlaceNever && v.problemOfAll() == ""
}

func (v *view) hasSuperseded() bool {
	return slices.ContainsFunc(v.machines, func(m *model.Machine) bool { return m.Superseded })
}

// mayPassChange reports whether the renewal of a server can be finished without the pending change. Without a surge,
// nothing would record why the server is missing, and its replacement would get the change or wait with it.
func (v *view) mayPassChange() bool {
	if !v.mayRenewServer() {
		return false
	}
	if v.renewsInPlace() {
		return !v.serversComeOrGo()
	}
	isComplete := v.leaver == nil && len(v.staying) >= v.ControlPlane.Replicas
	return isComplete && v.ControlPlane.MaxSurge > 0 && !v.hasSuperseded()
}

// renewsFirst reports whether the renewal of a server comes before the next step of the change, even if that step is no wait.
func (v *view) renewsFirst() bool {
	if !v.mayRenewServer() {
		return false
	}
	// A check also fails for a while after each server of a good rollout.
	stuck := failsCheck(v.Observation) && v.FailingFor >= v.ControlPlane.HealthPolicy.Timeout
	if (stuck || v.ControlPlane.Slot == model.SlotQueued) && !v.hasSuperseded() {
		return true
	}
	if !v.mayPassChange() || v.repairsBeforeRenewal() {
		return false
	}
	if v.renewsInPlace() {
		return v.isRenewalUrgent() || slices.ContainsFunc(v.staying, v.hasBegunRenewal)
	}
	// The surplus server may be a copy for the renewal, which the change would delete as outdated.
	neverJoins := func(m *model.Machine) bool { return m.NodeName == "" && m.SeenFor >= model.JoinTime }
	return len(v.staying) == v.ControlPlane.Replicas+1 && !slices.ContainsFunc(v.staying, neverJoins)
}

func (v *view) repairsBeforeRenewal() bool {
	return slices.ContainsFunc(v.outdated(), func(m *model.Machine) bool { return !v.hasBegunRenewal(m) && v.isRepairedByChange(m) })
}

// hasBegunRenewal reports whether a server keeps its renewal, whose record may have replaced that of a change that waits.
// A newer spec gets its chance if the renewal does not advance.
func (v *view) hasBegunRenewal(m *model.Machine) bool {
	if !hasRenewal(m) || m.Renewal == "" || m.Paused {
		return false
	}
	hasFailed := m.Change.Step == model.StepEnded || m.Change.State == model.ChangeBlocked
	advances := !hasFailed && v.ControlPlane.ClosedWindow == nil
	return m.Change.Desired || advances
}

// isRenewalUrgent reports whether a renewal in place has no time left for a change that only seems to advance, such as
// a drain that a PDB blocks.
func (v *view) isRenewalUrgent() bool {
	isUrgent := func(m *model.Machine) bool {
		isDue := m.Renewal != "" && !m.Paused && !m.CertificatesExpireAt.IsZero()
		return isDue && m.CertificatesExpireAt.Sub(v.Now) < model.LastRenewalDays*24*time.Hour
	}
	return slices.ContainsFunc(v.staying, isUrgent) && v.renewsInPlace() && !v.repairsBeforeRenewal()
}

// withoutPendingChange returns the view that there would be if the spec had not changed. The rules then renew the
// certificates as in any other control plane.
func (v *view) withoutPendingChange() *view {
	s := *v.Observation
	s.ControlPlane.Slot = model.SlotNotNeeded
	s.ControlPlane.HealthPolicy.Waived = true
	s.Cluster.PendingVersion = ""
	*s.WorkerRestarts.AfterChanges() = model.WorkerQueue{}
	s.Workers.Groups = nil
	if v.awaitsSnapshot() && s.RolloutSnapshot.Available.Known {
		s.RolloutSnapshot = nil
	}
	if s.PendingChart != nil && s.PendingChart.For >= SlowCharts {
		s.PendingChart = nil
	}
	s.Machines = slices.Clone(s.Machines)
	for i := range s.Machines {
		keepOnlyRenewal(&s.Machines[i])
	}
	out := newView(&s)
	out.onlyRenews = true
	switch example := v.exampleForRenewal(); {
	case !out.replacesAny() && !out.serversComeOrGo():
		// No host gets the version or the settings of the spec.
		s.ControlPlane.Version = ""
		if !s.ControlPlane.InvalidWindows {
			s.ControlPlane.Problems = nil
		}
	case example != nil && s.ControlPlane.MaxSurge > 0:
		out.renewalCopies = example.Name
		s.ControlPlane.Version = example.Version
	}
	return out
}

// keepOnlyRenewal removes all other causes to change a server. A host that may be down stays visible.
func keepOnlyRenewal(m *model.Machine) {
	m.Outdated = nil
	m.ReplacementReasons = nil
	m.Irreversible = false
	m.Due = slices.DeleteFunc(slices.Clone(m.Due), model.RestartPurpose.ComesAfterChanges)
	if m.Renewal != "" {
		m.Outdated = []string{m.Renewal}
	}
	switch {
	case hasRenewal(m):
		renewal := *m.Change
		renewal.Desired = m.Renewal != "" || renewal.Step == model.StepSwitch
		renewal.AfterRevert = false
		m.Change = &renewal
	case m.Change != nil && m.Change.Step != model.StepSwitch:
		m.Change = nil
	}
}

// exampleForRenewal returns the expiring server for its replacement to copy, because the newest server may have the change
// that waits. The result is nil if the data may need the release of another server.
func (v *view) exampleForRenewal() *model.Machine {
	m := v.firstToExpire()
	if m == nil || m.NodeName == "" || m.Superseded {
		return nil
	}
	upgradedByOther := slices.ContainsFunc(v.machines, func(m *model.Machine) bool { return m.Runs != "" })
	if upgradedByOther || (m.Irreversible && !v.noneIsUpgraded()) {
		return nil
	}
	return m
}

// withExpiry adds to the deciding wait which certificates are due meanwhile, and names a worker that holds their renewal.
func (v *view) withExpiry(d model.Decision) model.Decision {
	if d.Action != nil || len(d.Waits) == 0 || v.IsDeleted() {
		return d
	}
	w := &d.Waits[0]
	if m := v.firstToExpire(); m != nil && !m.Deleting && !isOwnRestart(m, w) {
		w.Message += fmt.Sprintf("; Machine %s needs new certificates (%s)", m.Name, m.Renewal)
	}
	switch {
	case v.WorkerRestarts.Renewals.Left == 0:
	case v.WorkersExpireAt.IsZero():
		w.Message += "; certificates expire soon on workers"
	default:
		w.Message += "; the first certificates of workers expire at " + v.WorkersExpireAt.UTC().Format(time.RFC3339)
	}
	if !v.WorkerRestarts.IsBusy() || d.Rule == RebootWorkersAfterServers {
		return d
	}
	if worker := v.workerWait(v.WorkerRestarts.Current); worker.NeedsOperator {
		worker.Rule = RebootWorkersAfterServers
		d.Waits = slices.Insert(d.Waits, 1, worker)
	}
	return d
}

// isOwnRestart reports whether a wait is an ordinary step of the renewal of a server.
func isOwnRestart(m *model.Machine, w *model.Wait) bool {
	return hasRenewal(m) && w.Cause == model.CauseWork
}
