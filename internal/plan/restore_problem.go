package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// RestoreProblem returns the first wait that would stop the restore of the observation
// before its start, apart from confirmation. A refusal counts as such a wait. The second result
// is false if there is no problem, or no restore that has yet to start.
func RestoreProblem(s model.Observation) (model.Wait, bool) {
	if s.Restore == nil || s.Restore.Started {
		return model.Wait{}, false
	}
	d := DecideWith([]Rule{
		respectPause, deleteWholeControlPlane, compareBackupWithCluster, refuseNeedlessRestore, refuseImpossibleRestoreOnHost,
		verifyDataBeforeRestore, removePreviousServersBeforeRestore,
	}, s)
	v := newView(&s)
	var w model.Wait
	switch refusal, refused := d.Action.(model.RefuseRestore); {
	case refused && s.Restore.OnHost:
		w = v.restoreWait(refusal.Why, "delete the RKE2Restore")
	case d.Rule == deleteWholeControlPlane.Name:
		w = v.restoreWait("the control plane is being deleted", "create the Cluster again after its deletion")
	case refused:
		cause, _ := v.needless() // a dry run uses up no name
		w = v.restoreWait(cause, "delete the RKE2Restore")
	case d.Action == nil:
		return d.Waits[0], true
	default:
		return model.Wait{}, false
	}
	w.Rule = d.Rule
	return w, true
}

// HoldsOperation reports whether a wait keeps the operation of an observation from its start until an operator acts. The
// confirmation of a restore is no such wait.
func HoldsOperation(s model.Observation, w model.Wait) bool {
	isFor := func(kind model.OperationKind, name string) bool {
		return w.NeedsOperator && slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool { return b.Kind == string(kind) && b.Name == name })
	}
	if r := s.Restore; r != nil {
		return !r.Started && w.Rule != AcceptLossBeforeRestore && isFor(model.RestoreOperation, r.Name)
	}
	return s.Rotation != nil && !s.Rotation.Started && isFor(model.RotationOperation, s.Rotation.Name)
}

// restoreBlocker returns what would stop the restore after its start, as far as that can be
// known before. No server is deleted as long as there is something.
func (v *view) restoreBlocker() (model.Wait, bool) {
	r := v.Restore
	if m := v.restoredServer(); m != nil {
		return v.restoreWait(fmt.Sprintf("Machine %s was created by a restore with this name, but no start is recorded", m.Name),
			"if the wait lasts, delete the RKE2Restore; a further restore needs another name"), true
	}
	for _, m := range v.machines {
		if m.Paused {
			w := v.restoreWait(fmt.Sprintf("Machine %s is paused and can't be deleted", m.Name), unpause)
			w.Blockers[0].Kind = "Machine"
			w.Blockers[0].Name = m.Name
			return w.Because(model.CauseHold, model.RemedyResume), true
		}
	}
	lacksServer := v.lacksNewServer
	if r.OnHost {
		lacksServer = v.lacksOnlyServer
	}
	if w, blocked := lacksServer(); blocked {
		return w, true
	}
	switch writes := r.Writes; {
	case writes == nil:
	case !writes.Known:
		w := v.restoreWait("a dry run of the writes of the restore has failed: "+writes.Reason, "wait until the management cluster and its webhooks respond")
		w.NeedsOperator = false
		return w.Because(model.CauseUnreachable, model.RemedyReconnect), true
	case !writes.Value:
		return v.restoreWait("the management cluster refuses a write that the restore needs: "+writes.Reason, "allow the write, or delete the RKE2Restore"), true
	}
	if r.Survivors != nil && !r.Survivors.Known {
		return v.restoreWait("it is unknown whether an etcd member has newer data than the copy: "+r.Survivors.Reason,
			"correct what the message names, or delete the RKE2Restore"), true
	}
	return model.Wait{}, false
}

// lacksNewServer returns what would prevent the server that starts with the restored data.
func (v *view) lacksNewServer() (model.Wait, bool) {
	if i := slices.IndexFunc(v.staying, hasRevertedSpec); i >= 0 && v.ControlPlane.InPlace != model.InPlaceNever {
		m := v.staying[i]
		w := v.restoreWait(fmt.Sprintf("the new server would get the change that the host of Machine %s has reverted", m.Name), "correct the spec, or set the spec back")
		return w.Because(model.CausePrerequisite, model.RemedyChangeSpec), true
	}
	if w, blocked := v.cannotCreateRestored(); blocked {
		w.NeedsOperator = true
		return w.Because(model.CausePrerequisite, model.RemedyCorrectBlocker), true
	}
	if data := v.Cluster.BootstrapData; !data.Known {
		return v.prerequisiteWait("the bootstrap data of the new server could not be rendered: "+data.Reason, "wait until everything that the spec refers to can be read"), true
	}
	return model.Wait{}, false
}

// hasRevertedSpec reports whether a host has reverted the change that the spec still asks for. The record need not have
// ended: that takes the API of the cluster, which a restore may lack.
func hasRevertedSpec(m *model.Machine) bool {
	c := m.Change
	if c == nil {
		return false
	}
	isRevertedChange := c.Purpose == model.ForChange && c.State == model.ChangeReverted
	return c.AfterRevert || (isRevertedChange && c.Desired)
}
