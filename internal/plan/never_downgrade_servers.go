package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// neverDowngradeServers changes nothing while spec.version has a lower minor version than all
// servers, or skips a minor version. The webhook admits such a version for a restore, and the user may cancel the
// restore afterwards.
var neverDowngradeServers = Rule{
	Name: "never_downgrade_servers",
	Why:  "An earlier release of etcd or of the API server may not be able to read the data, and Kubernetes supports one minor version at a time. Only a restore brings back an earlier version.",
	Next: "missing and failed servers are replaced again",
	Options: []string{
		"set spec.version back to the version of the servers",
		"to bring back the earlier version, restore a snapshot of that version (docs/operate/restore.md)",
	},
	decide: func(v *view) (model.Decision, bool) {
		if w, lower := v.downgrade(); lower {
			return wait(w)
		}
		return pass()
	},
}

// downgrade returns a wait if the desired version has a lower minor version than every Machine, or
// skips a minor version.
// As long as one Machine has that minor version, the user may be reverting a rollout. Unknown
// versions do not block.
func (v *view) downgrade() (model.Wait, bool) {
	if !v.ControlPlane.Initialized || len(v.machines) == 0 || v.machines[0].Version == v.ControlPlane.Version {
		return model.Wait{}, false
	}
	desired, err := version.Parse(v.ControlPlane.Version)
	if err != nil {
		return model.Wait{}, false
	}
	var lowest version.Version
	known := true
	for _, m := range v.machines {
		runs, err := version.Parse(m.Version)
		known = known && err == nil
		if lowest.IsZero() || runs.Compare(lowest) < 0 {
			lowest = runs
		}
	}
	relation := "is lower than"
	switch {
	case !known:
		return model.Wait{}, false
	case version.SkipsMinor(lowest, desired) && len(v.differing()) > 0:
		relation = "is more than one minor version ahead of"
	case lowest.Major != desired.Major || lowest.Minor <= desired.Minor:
		return model.Wait{}, false
	}
	return model.Wait{
		NeedsOperator: true,
		Message:       fmt.Sprintf("spec.version %s %s version %s of the servers, and no server is created or replaced", desired, relation, lowest),
		Blockers:      []model.Blocker{v.controlPlaneBlocker(fmt.Sprintf("set spec.version back to %s", lowest))},
	}, true
}
