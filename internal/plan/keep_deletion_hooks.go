package plan

import "github.com/drover-project/drover/internal/model"

// KeepDeletionHooks is the name of the rule below.
const KeepDeletionHooks = "keep_deletion_hooks"

// keepDeletionHooks restores deletion hooks that were removed by mistake, and the
// pre-drain hook of a Machine that has to leave from the first step again.
var keepDeletionHooks = Rule{
	Name:     KeepDeletionHooks,
	Activity: Repairing,
	Runbook:  model.RunbookActionFails,
	Why:      "The host of a Machine without Drover's hooks can be deleted while etcd still lists the member, and that member then counts against the quorum permanently.",
	Next:     "the rollout or removal goes on once the hooks are restored",
	Options:  []Option{{text: "find out who removes the hook annotations from Machines: kubectl get machine NAME -o yaml --show-managed-fields"}},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range v.staying {
			if !m.Paused && (!m.PreDrainHook || !m.PreTerminateHook) {
				return do(model.RestoreHooks{Machine: m.Name})
			}
		}
		for _, m := range v.leaving {
			if !m.Paused && !m.PreDrainHook && v.leavesAgain(m) {
				return do(model.RestoreHooks{Machine: m.Name})
			}
			if !m.Paused && v.lacksHook(m) {
				return do(model.RestoreHooks{Machine: m.Name, PreTerminateOnly: true})
			}
		}
		return pass()
	},
}

// leavesAgain reports whether the Machine controller has given up the drain, or whether
// a drained server has become the last healthy one. Unhealthy servers then leave first.
func (v *view) leavesAgain(m *model.Machine) bool {
	s := v.stageOf(m)
	becameLastHealthy := s == drained && v.anotherLeavesUnhealthy(m) && v.isLastHealthy(m)
	return s == beforeDrain || becameLastHealthy
}

// lacksHook reports whether a leaving Machine lost its pre-terminate hook by
// mistake. Drover releases the hook only when etcd no longer lists the member.
// Once the Machine controller deletes the host, the hook has no effect.
func (v *view) lacksHook(m *model.Machine) bool {
	if m.PreTerminateHook || m.Phase.PastHooks() {
		return false
	}
	_, listed := v.MemberOf(m.Name)
	return v.Etcd.Members.Known && listed
}
