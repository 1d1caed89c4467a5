package plan

import "github.com/drover-project/drover/internal/model"

// CreateMissingServer is the name of the rule below.
const CreateMissingServer = "create_missing_server"

// createMissingServer creates servers up to the desired number.
var createMissingServer = Rule{
	Name:     CreateMissingServer,
	Activity: Adding,
	Runbook:  model.RunbookNoJoin,
	Why:      "Fewer servers than desired tolerate fewer failures.",
	Next:     "the new server joins etcd as a learner and becomes a voter",
	Options:  []Option{{text: "correct the blockers: until then no server can be created"}},
	decide: func(v *view) (model.Decision, bool) {
		if len(v.staying) >= v.ControlPlane.Replicas {
			return pass()
		}
		return v.create(model.ScaleUp)
	},
}
