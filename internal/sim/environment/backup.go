package environment

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// Claim is whether Drover sees the Machine of a server as one of the control plane. Cluster API works on the Machine in
// any case, which is harsher than a Machine that does not exist.
type Claim uint8

// The claims.
const (
	Owned Claim = iota
	// Foreign: the Machine has lost its owner, and its label does not name the control plane.
	Foreign
	// NotInBackup: the management cluster was restored from a backup that is older than the Machine.
	NotInBackup
)

// backupSteps appends the steps by which Drover loses sight of a Machine, and by which a user follows the advice.
func backupSteps(out []Step, w *World) []Step {
	mayLose := w.FaultsLeft.allows(OwnerLoss) && w.Initialized && !w.WholeDeleted
	if mayLose && !w.FromBackup {
		out = add(out, BackupRestored, -1)
	}
	for i := range w.Servers {
		switch s := &w.Servers[i]; {
		case s.Claim != Owned:
			out = add(out, UserRestoresMachine, int8(i))
		case mayLose && s.Machine == Staying && s.NodeRef:
			out = add(add(out, MachineLosesOwner, int8(i)), OlderBackupRestored, int8(i))
		}
	}
	if w.FromBackup && !w.hasUnclaimed() {
		out = add(out, UserAcceptsBackup, -1)
	}
	return out
}

func (w *World) applyBackup(k Kind, s *Server) {
	switch k {
	case MachineLosesOwner:
		s.Claim = Foreign
	case OlderBackupRestored:
		s.Claim = NotInBackup
		w.applyBackup(BackupRestored, s)
	case BackupRestored:
		w.FromBackup = true
		w.forgetTimes()
	case UserRestoresMachine:
		s.Claim = Owned
	case UserAcceptsBackup:
		w.FromBackup = false
	default:
		panic(noEffect(k))
	}
}

func (w *World) hasUnclaimed() bool {
	for i := range w.Servers {
		if w.Servers[i].Claim != Owned {
			return true
		}
	}
	return false
}

// confirmBackup ends the comparison. A server that has ended without a trace can't be missed.
func (w *World) confirmBackup() outcome {
	out := outcome{done: w.FromBackup}
	if slices.ContainsFunc(w.Servers[:], func(s Server) bool { return s.Claim == NotInBackup && w.nodeHealthy(s) }) {
		out.breach = "I47: a backup is confirmed that lacks a running server"
	}
	w.FromBackup = false
	return out
}

// accountBreach checks I46 and I47 in the World before an action.
func (w *World) accountBreach(c Choice) string {
	if w.WholeDeleted || c.Verb == ConfirmBackup {
		return ""
	}
	if w.FromBackup {
		return "I47: Drover acts on a backup that it has not compared with the cluster"
	}
	switch c.Verb {
	case Create, Delete, ReleasePreDrain, RequestRemoval, RemoveMember, ReleasePreTerminate, StartRestore:
		if w.hasUnclaimed() && slices.ContainsFunc(w.Servers[:], func(s Server) bool { return s.Claim != Owned && w.nodeHealthy(s) }) {
			return "I46: a server is created or removed while a server without a Machine runs"
		}
	default:
	}
	return ""
}

// adviceBreach checks the advice of I46.
func (v *View) adviceBreach(d *model.Decision) string {
	rebuilds := slices.ContainsFunc(d.Waits, func(w model.Wait) bool { return w.Offers(model.RemedyRebuild) })
	if rebuilds && v.hasServer(func(s VisibleServer) bool { return s.Claim != Owned }) {
		return "I46: Drover advises a new cluster although a server may have the data"
	}
	return ""
}

// addUnclaimed adds the servers whose Machines Drover does not count.
func (v *View) addUnclaimed(s *model.Observation, n *Names, nodeOf func(machine string) string) {
	if v.FromBackup {
		s.Backup = &model.Backup{TokenWorks: model.Known(true, Now)}
		if v.WorkloadUnknown {
			s.Backup.NodesUnread = unreadWorkload
		}
	}
	for i := range v.Servers {
		switch server := &v.Servers[i]; {
		case server.Claim == Foreign:
			s.ControlPlane.ForeignMachines = append(s.ControlPlane.ForeignMachines, n.Machine[i])
		case server.Claim == NotInBackup && v.showsOnlyNodes() && server.nodeReports():
			s.UnmatchedNodes = append(s.UnmatchedNodes, model.UnmatchedNode{Name: nodeOf(n.Machine[i]), Machine: n.Machine[i], For: longAgo})
		}
	}
}

func (v *View) showsOnlyNodes() bool { return v.EtcdUnknown && !v.WorkloadUnknown }
