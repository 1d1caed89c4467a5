package explain

import "github.com/drover-project/drover/internal/plan"

// nextOfOnlyServer replaces the texts of the rules that speak of other servers.
var nextOfOnlyServer = map[string]string{
	plan.StartFirstServerAlone:      "the control plane is ready when the server is healthy",
	plan.StartRestoredServer:        "the Nodes of the previous servers are deleted",
	plan.DeletePreviousNodes:        "the restore ends",
	plan.PrepareChangeBeforeRestart: "the server restarts",
	plan.ChangeSharedSecretAlone:    "the server restarts",
	plan.DrainBeforeRestart:         "RKE2 restarts",
	plan.WaitForRestartedServer:     "the change ends",
	plan.EndChangeAfterRestart:      "the change ends",
}

// Next returns what follows a rule in a control plane that has, or is to have, this number of servers.
func Next(rule string, servers int) string {
	if text, differs := nextOfOnlyServer[rule]; differs && servers == 1 {
		return text
	}
	return plan.Of(rule).Next
}
