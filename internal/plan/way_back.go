package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// WayBack returns the command that ends an unfinished upgrade. running is the version that the servers run.
func WayBack(namespace, cluster, running string) string {
	return fmt.Sprintf("kubectl drover upgrade %s -n %s --version %s", cluster, namespace, running)
}

// withWayBack adds the command that ends a failed upgrade to a wait that a change of the spec ends.
func (v *view) withWayBack(w model.Wait) model.Wait {
	isRoutine := w.Cause == model.CauseQueue || w.Cause == model.CauseWave || w.Cause == model.CauseHealth
	if !w.Offers(model.RemedyChangeSpec) || isRoutine || len(w.Blockers) == 0 {
		return w
	}
	if previous := v.versionOfServers(); previous != "" {
		w.Blockers = slices.Clone(w.Blockers)
		w.Blockers[0].Unblock += "; to go back, run " + WayBack(v.ControlPlane.Namespace, v.Cluster.Name, previous)
	}
	return w
}

// versionOfServers returns the version of all servers that have a Node, if the spec has another one. The result is empty
// once a host may have switched, because its data may need the new version.
func (v *view) versionOfServers() string {
	running := ""
	for _, m := range v.machines {
		mayHaveSwitched := m.Change != nil && m.Change.Step == model.StepSwitch
		switch {
		case m.NodeName == "":
		case mayHaveSwitched, m.Runs != "", m.Version == v.ControlPlane.Version:
			return ""
		case running != "" && m.Version != running:
			return ""
		default:
			running = m.Version
		}
	}
	return running
}
