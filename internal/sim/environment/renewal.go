package environment

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// The renewal of a server's certificates in place, beside a change of the spec that may wait.

const expiring = "certificates expire"

func (s *Server) addRenewal(m *model.Machine) {
	if s.RenewalDue {
		m.Renewal = expiring
		m.Outdated = append(slices.Clip(m.Outdated), expiring)
		m.OutdatedParts = append(slices.Clip(m.OutdatedParts), model.PartCertificates)
	}
}

// lacksOnlyCertificates reports whether a change of the server would only renew.
func (s *Server) lacksOnlyCertificates() bool { return s.RenewalDue && !s.Outdated && !s.RestartDue }

// keepsRevert reports whether the Record shows that the host has reverted the change to the current spec.
func (s *Server) keepsRevert() bool {
	return s.AfterRevert || (s.revertedDesiredChange() && !s.isRequested())
}

// repetitionBreach checks I28 for a preparation that replaces a renewal.
func (s *Server) repetitionBreach(p model.RestartPurpose) string {
	if s.AfterRevert && p == model.ForChange && !s.RestartDue {
		return repeated
	}
	return ""
}

func (s *Server) endRenewal(how model.Outcome) {
	s.RenewalDue = s.RenewalDue && how != model.Applied
	s.putRevertBack()
}

func (s *Server) putRevertBack() {
	if s.AfterRevert {
		s.forgetRecord()
		s.Record = Ended
	}
}

func (s *Server) changeSpecDuringRenewal() {
	s.Undesired = s.Undesired || s.OnlyRenews
	s.AfterRevert = false
}

// renewalGateBreach is gateBreach for a renewal.
func (w *World) renewalGateBreach(s Server) string {
	hasFailed := func(other Server) bool { return other.Machine == Staying && other.ComponentFailed }
	switch {
	case !s.RenewalDue, w.Held, w.InPlace == Never:
		return "I27: a server restarts for a renewal that is held or not due"
	case s.Record.unprepared():
		return unprepared
	case w.fullyHealthy(s) && slices.ContainsFunc(w.Servers[:], hasFailed):
		return "I16: a healthy server restarts while an unhealthy server stays"
	default:
		return ""
	}
}

// renewalBreach checks I43. It names no rule and no cause of the change, so that it also finds a new wait. I3 finds
// a renewal that is forgotten.
func (v *View) renewalBreach(d *model.Decision) string {
	isDue := v.Worker == WorkerAwaitsRenewal || v.hasServer(func(s VisibleServer) bool { return s.RenewalDue })
	waits := d.Action == nil && len(d.Waits) > 0
	if !isDue || !waits || !v.allowsRenewal() {
		return ""
	}
	// Work ends, and a health check has its timeout.
	passes := !d.Waits[0].NeedsOperator && slices.Contains([]model.WaitCause{model.CauseWork, model.CauseHealth}, d.Waits[0].Cause)
	if passes {
		return ""
	}
	return "I43: certificates are due, and their renewal waits for the rule " + d.Rule
}

// allowsRenewal reports whether nothing speaks against the restart itself.
func (v *View) allowsRenewal() bool {
	isStopped := v.Paused || v.Held || v.Schedule.WindowClosed
	if v.FromBackup || v.hasServer(func(s VisibleServer) bool { return s.Claim != Owned }) {
		return false // a restart needs to know all servers
	}
	hasOperation := v.WholeDeleted || v.Operation != (Operation{}) || v.Rotation.Subject != NoSubject
	keepsQuorum := v.InPlace != Never && v.Replicas != 2 && !v.Inaccessible
	if isStopped || hasOperation || !keepsQuorum || !v.steady() {
		return false
	}
	isStuck := func(s VisibleServer) bool { return s.OnlyRenews && (s.Record == PrepareBlocked || s.Overdue) }
	stopsAll := func(s VisibleServer) bool { return s.Paused || (s.OnlyRenews && s.Record == Ended) }
	mayRenew := func(s VisibleServer) bool { return s.RenewalDue && !isStuck(s) }
	return !v.hasServer(stopsAll) && (v.Worker == WorkerAwaitsRenewal || v.hasServer(mayRenew))
}
