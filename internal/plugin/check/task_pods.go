package check

import (
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
)

// taskPods returns one finding for all Nodes whose pod admission changes in the same way.
func (u *upgrade) taskPods() []Finding {
	page := model.Manual + "node-tasks.md#a-pod-that-does-not-run"
	var found, kinds []Finding
	nodes := map[Finding][]string{}
	for _, pod := range u.TaskPods {
		var kind Finding
		switch trial := pod.Trial.Value; {
		case !pod.Trial.Known:
			kind = finding(Unknown, "%s", pod.Trial.Reason)
		case trial.Refusal != "":
			found = append(found, finding(Blocked, "%s", trial.Refusal).advise("see %s", page))
			continue
		case len(trial.Fatal) > 0:
			kind = finding(Blocked, "a policy changes %s, so the task's pod can't work", strings.Join(trial.Fatal, ", ")).advise("see %s", page)
		case len(trial.Doubtful) > 0:
			kind = finding(Unknown, "a policy changes %s, so the task's pod may not work", some(trial.Doubtful)).advise("see %s", page)
		default:
			continue
		}
		if nodes[kind] == nil {
			kinds = append(kinds, kind)
		}
		nodes[kind] = append(nodes[kind], pod.Node)
	}
	for _, kind := range kinds {
		if names := some(nodes[kind]); names != "" {
			kind.Message = "Node " + names + ": " + kind.Message
		}
		found = append(found, kind)
	}
	if len(u.TaskPods) == 0 {
		return orPassed(nil, "no host is changed in place")
	}
	return orPassed(found, "the task's pod passes a dry run, and has room on %s", explain.Plural(len(u.TaskPods), "Node"))
}
