package environment

import "github.com/drover-project/drover/internal/model"

// SnapshotState is the progress of the snapshot that a rollout requires.
type SnapshotState uint8

// The stages of the snapshot.
const (
	// NotRequired: rollouts require no snapshot.
	NotRequired SnapshotState = iota
	// SnapshotMissing: the next rollout has no snapshot yet.
	SnapshotMissing
	// SnapshotRequested: the RKE2Snapshot exists, and the data are being copied.
	SnapshotRequested
	// SnapshotAvailable: the data are in the bucket.
	SnapshotAvailable
)

// awaited reports whether a snapshot is required, and is not available yet.
func (s SnapshotState) awaited() bool { return s == SnapshotMissing || s == SnapshotRequested }

// takeSnapshot requests the snapshot. A replay does not know that rollouts require a
// snapshot before the first one is requested.
func (w *World) takeSnapshot() outcome {
	if w.RolloutSnapshot > SnapshotMissing {
		return outcome{}
	}
	w.RolloutSnapshot = SnapshotRequested
	return outcome{done: true}
}

// normalizeSnapshot removes the snapshot of a rollout that is over.
func (w *World) normalizeSnapshot() {
	if w.RolloutSnapshot == NotRequired {
		return
	}
	for _, s := range &w.Servers {
		if s.Machine == Staying && s.Outdated {
			return
		}
	}
	w.RolloutSnapshot = SnapshotMissing
}

// snapshotBreach checks I22: no server is replaced for a change before the required
// snapshot is available. The argument is the server that is deleted, the zero Server for the creation
// of a server.
func (w *World) snapshotBreach(deleted Server) string {
	all, staying := w.machines()
	hasDesiredCount := all == staying && staying == int(w.Replicas)
	if !w.RolloutSnapshot.awaited() || w.WholeDeleted || !hasDesiredCount {
		return "" // the server is missing, surplus or a rescue
	}
	showsProblem := deleted.Node != Ready || deleted.Marked
	if deleted.Exists() && (showsProblem || !w.knownHealthy(deleted)) {
		return "" // a repair needs no snapshot
	}
	return "I22: a server is replaced before the snapshot is available"
}

// observation returns the snapshot for the planner, nil for none.
func (s SnapshotState) observation() *model.RolloutSnapshot {
	switch s {
	case SnapshotMissing:
		return &model.RolloutSnapshot{Name: "before", Available: model.Known(false, Now)}
	case SnapshotRequested:
		return &model.RolloutSnapshot{Name: "before", Requested: true, Available: model.Unknown[bool]("the snapshot is being taken", Now)}
	case SnapshotAvailable:
		return &model.RolloutSnapshot{Name: "before", Requested: true, Available: model.Known(true, Now)}
	default:
		return nil
	}
}

// snapshotStateOf is the reverse of observation.
func snapshotStateOf(s *model.RolloutSnapshot) SnapshotState {
	switch {
	case s == nil:
		return NotRequired
	case s.Available.Known && s.Available.Value:
		return SnapshotAvailable
	case s.Requested:
		return SnapshotRequested
	default:
		return SnapshotMissing
	}
}

// snapshotMayAge reports whether the snapshot may become too old: the rollout has begun no server.
func (w *World) snapshotMayAge() bool {
	if w.RolloutSnapshot != SnapshotAvailable {
		return false
	}
	v := Look(w)
	return !v.inTransit() && !v.hasServer(func(s VisibleServer) bool { return !s.Outdated })
}
