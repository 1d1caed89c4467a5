package environment

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// The restore of a cluster without a bucket. It deletes no server, and is a restart with the Purpose ForRestore.

// isSingle reports whether one server is the whole control plane.
func (w *World) isSingle() bool {
	machines, _ := w.machines()
	voters, _ := w.runningVoters()
	return machines == 1 && voters <= 1
}

// restoringServer returns the server whose restart belongs to the current restore, the zero Server for none.
func (w *World) restoringServer() Server {
	for _, s := range &w.Servers {
		if s.Purpose == model.ForRestore && !s.Undesired {
			return s
		}
	}
	return Server{}
}

// startOnHost checks I42 in addition to the checks of every start.
func (w *World) startOnHost() outcome {
	out := outcome{done: true, breach: w.startBreach()}
	if out.breach == "" && w.restoringServer().Record != Prepared {
		out.breach = "I42: a restore starts before the host has checked the data"
	}
	w.Operation = Operation{Kind: Restore, Stage: Started, OnHost: true}
	w.yieldToRestore()
	return out
}

// hostRestoreBreach is gateBreach for the restart that replaces the data.
func (w *World) hostRestoreBreach(s Server) string {
	if w.Operation.Stage != Started || s.Undesired {
		return "I20: data are lost without the confirmation of the user"
	}
	return ""
}

// resetBreach checks the restart of a host that resets etcd, or may do so.
func (w *World) resetBreach(s Server) string {
	if (s.Purpose == model.ForRestore || s.RestoresOnFailure) && !w.isSingle() {
		return "I42: a host may restore a snapshot beside another server"
	}
	if s.RestoresOnFailure && w.MinorChange && w.ManagesItself {
		return "I42: a host may roll back the management cluster"
	}
	return ""
}

// awaitsEndOfRollback reports whether an upgrade waits until the user removes restoreOnFailure.
func (w *World) awaitsEndOfRollback() bool {
	mayRollBack := func(s Server) bool { return s.RestoresOnFailure && !s.RenewalDue }
	return w.ManagesItself && w.MinorChange && slices.ContainsFunc(w.Servers[:], mayRollBack)
}

// endOnHost ends the restore, which has to report what the host has done.
func (w *World) endOnHost(completed bool) outcome {
	out, s := outcome{done: true}, w.restoringServer()
	isRestored := s.Record == SwitchSucceeded
	if s.Host != Deleted && (s.mayStop() || completed != isRestored) {
		out.breach = "I42: a restore ends, and does not show what the host has done"
	}
	w.Operation = Operation{}
	return out
}
