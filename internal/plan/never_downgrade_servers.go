package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// NeverDowngradeServers is the name of the rule below.
const NeverDowngradeServers = "never_downgrade_servers"

// neverDowngradeServers changes nothing while spec.version has a lower minor version than the servers
// run, or skips a minor version. Another tool may have upgraded the hosts. The webhook also admits
// such a version for a restore, and the user may cancel the restore afterwards.
var neverDowngradeServers = Rule{
	Name:           NeverDowngradeServers,
	Activity:       RollingOut,
	SubjectRunbook: model.RunbookUpgradedByOther,
	Why:            "An earlier release of etcd or of the API server may not be able to read the data, and Kubernetes supports one minor version at a time. Only a restore brings back an earlier version.",
	Next:           "missing and failed servers are replaced again",
	Options: []Option{
		{text: "set spec.version to the version that the servers run"},
		{text: "to bring back the earlier version, restore a snapshot of that version (" + model.Manual + "operate/restore.md)"},
	},
	decide: func(v *view) (model.Decision, bool) {
		if w, lower := v.downgrade(); lower {
			return wait(w)
		}
		return pass()
	},
}

// downgrade returns a wait if no server of the desired version may be created or changed.
// Unknown versions do not block.
func (v *view) downgrade() (model.Wait, bool) {
	if !v.ControlPlane.Initialized || v.allRunDesiredVersion() {
		return model.Wait{}, false
	}
	desired, err := version.Parse(v.ControlPlane.Version)
	if err != nil {
		return model.Wait{}, false
	}
	if m := v.upgradedBeyond(desired); m != nil {
		return v.versionWait(fmt.Sprintf("is lower than version %s that Node %s of Machine %s runs", m.Runs, m.NodeName, m.Name),
			"set spec.version to "+m.Runs), true
	}
	// As long as one server has the desired minor version, the user may be reverting Drover's own rollout.
	switch text, lowest := v.lowestRunning(); {
	case lowest.IsZero():
		return model.Wait{}, false
	case version.SkipsMinor(lowest, desired) && len(v.differing()) > 0:
		return v.versionWait("is more than one minor version ahead of version "+text+" of the servers", "set spec.version back to "+text), true
	case lowest.HasNewerMinor(desired):
		return v.versionWait("is lower than version "+text+" of the servers", "set spec.version back to "+text), true
	default:
		return model.Wait{}, false
	}
}

func (v *view) allRunDesiredVersion() bool {
	for _, m := range v.machines {
		if m.Runs != "" || m.Version != v.ControlPlane.Version {
			return false
		}
	}
	return true
}

// upgradedBeyond returns a server that another tool has upgraded to a higher minor version than the
// desired one, nil for none. Drover does not know how far that upgrade has got, so one server is enough.
func (v *view) upgradedBeyond(desired version.Version) *model.Machine {
	for _, m := range v.machines {
		runs, known := version.OfKubernetes(m.Runs)
		if !known || !runs.HasNewerMinor(desired) || m.HostGone() {
			continue
		}
		byDrover := m.Restarting() && version.SameKubernetes(m.Runs, m.Change.Version)
		if recorded, _ := version.Parse(m.Version); !byDrover && runs.HasNewerMinor(recorded) {
			return m
		}
	}
	return nil
}

// lowestRunning returns the lowest version that a server runs, zero if any version is unknown.
func (v *view) lowestRunning() (text string, lowest version.Version) {
	for _, m := range v.machines {
		runs, known := version.OfKubernetes(m.RunningVersion())
		if !known {
			return "", version.Version{}
		}
		if lowest.IsZero() || runs.Compare(lowest) < 0 {
			text = m.RunningVersion()
			lowest = runs
		}
	}
	return text, lowest
}

func (v *view) versionWait(relation, unblock string) model.Wait {
	return model.Wait{
		Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyChangeSpec},
		NeedsOperator: true,
		Message:       fmt.Sprintf("spec.version %s %s, and no server is created or replaced", v.ControlPlane.Version, relation),
		Blockers:      []model.Blocker{v.controlPlaneBlocker(unblock)},
	}
}
