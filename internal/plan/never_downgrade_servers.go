package plan

import "github.com/drover-project/drover/internal/model"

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
