package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// riskyUpgrade returns a wait while a server of the desired version must not
// join the existing members. Unknown versions do not block.
func (v *view) riskyUpgrade() (model.Wait, bool) {
	target, err := version.Parse(v.ControlPlane.Version)
	if err != nil || !v.ControlPlane.HasMembers() {
		return model.Wait{}, false
	}
	joining := version.EtcdIn(target)
	for i := range v.Etcd.Members.Value {
		member := &v.Etcd.Members.Value[i]
		release, runs := v.etcdOf(member)
		if !runs.TooOldFor(joining) {
			continue
		}
		bridge := cmp.Or(version.EtcdBridge(release, joining), "an RKE2 release with etcd "+joining.Requires().String())
		return model.Wait{
			Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyChangeSpec},
			NeedsOperator: true,
			Message: fmt.Sprintf("%s has etcd %s, which must not join members before %s, and member %s runs etcd %s",
				target, joining, joining.Requires(), member.Label(), runs),
			Blockers: []model.Blocker{v.controlPlaneBlocker(fmt.Sprintf("set spec.version to %s first, and go on when all servers run that release", bridge))},
		}, true
	}
	return model.Wait{}, false
}

// etcdOf returns the RKE2 release of a member's Machine, and the etcd of the member: as reported by the member or, if
// the member is unreachable, by the release.
func (v *view) etcdOf(member *model.Member) (version.Version, version.Etcd) {
	machine, _ := v.MachineByName(member.Machine)
	release, err := version.Parse(machine.RunningVersion())
	if member.Version != "" || err != nil {
		return release, version.ParseEtcd(member.Version)
	}
	return release, version.EtcdIn(release)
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
	return !slices.ContainsFunc(v.machines, func(m *model.Machine) bool { return m.Runs != "" || m.Version != v.ControlPlane.Version })
}

// upgradedBeyond returns a server that another tool has upgraded to a higher minor version than the
// desired one, nil for none. Drover does not know how far that upgrade has got, so one server is enough.
func (v *view) upgradedBeyond(desired version.Version) *model.Machine {
	for _, m := range v.machines {
		runs, known := version.OfKubernetes(m.Runs)
		if !known || !runs.HasNewerMinor(desired) || m.HostGone().IsYes() {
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
