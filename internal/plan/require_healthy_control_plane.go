package plan

import "github.com/drover-project/drover/internal/model"

// RequireHealthyControlPlane is the name of the rule that waits for unhealthy
// servers.
const RequireHealthyControlPlane = "require_healthy_control_plane"

// requireHealthyControlPlane begins nothing new while a server that stays is
// unhealthy: its member, its static pods or its Node. A missing server is created
// whenever etcd accepts a join.
var requireHealthyControlPlane = Rule{
	Name:     RequireHealthyControlPlane,
	Activity: Repairing,
	Runbook:  model.RunbookUnhealthyServers,
	Why:      "Each change lowers the failure tolerance for a while, so all servers must be healthy first.",
	Next:     "the change goes on once the server is healthy or replaced",
	Options: []Option{
		{text: "if the problem persists, repair the server", deletion: ", or delete its Machine: Drover replaces the server, a single server only with a second host"},
		replaceUnreachable,
	},
	decide: func(v *view) (model.Decision, bool) {
		if v.createsMissing() {
			return pass()
		}
		changes := !v.nothingToChange() || v.allowed.worksOn == model.ForRotation
		for _, m := range v.staying {
			if !changes && !v.HasLeft(m) {
				continue
			}
			if w, unhealthy := v.unhealthyWait(m); unhealthy && !v.isRepairedByChange(m) {
				return wait(w)
			}
		}
		return pass()
	},
}
