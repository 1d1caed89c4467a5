package explain

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// HeadlineWidth is the maximum length of the first line of an answer.
const HeadlineWidth = 80

// steps describe the waits that end without an operator.
var steps = map[model.WaitCause]string{
	model.CauseJoin:               "a new server is starting",
	model.CauseDrain:              "a Node is being drained",
	model.CauseHostDeletion:       "a host is being deleted",
	model.CauseWindow:             "no maintenance window is open",
	model.CauseQueue:              "other clusters come first",
	model.CauseTopology:           "the topology sets the version",
	model.CauseUnhealthy:          "a server is not healthy",
	model.CauseHealth:             "a health check does not pass",
	model.CauseUnreachable:        "a server does not respond",
	model.CauseEndpoint:           "the endpoint is not ready",
	model.CauseFailing:            "a failed step is repeated",
	model.CauseWorkersUnavailable: unavailableWorkers,
}

// problems describe the waits that need an operator.
var problems = map[model.WaitCause]string{
	model.CauseJoin:               "a new server does not join",
	model.CauseDrain:              "a drain does not end",
	model.CauseHostDeletion:       "a deletion does not end",
	model.CauseHold:               "a hold or a pause stops the change",
	model.CauseConfirmation:       "a loss or a downtime is not confirmed",
	model.CauseForeignHook:        "a foreign hook stops a deletion",
	model.CausePrerequisite:       "an object or a setting is missing or wrong",
	model.CauseUnhealthy:          "a server is unhealthy",
	model.CauseHealth:             "the cluster fails a health check",
	model.CauseUnreachable:        "the cluster or a server is unreachable",
	model.CauseEndpoint:           "the control-plane endpoint is not ready",
	model.CauseQuorumLost:         "etcd has lost quorum",
	model.CauseAlarm:              "etcd has an alarm",
	model.CauseOverdue:            "a step takes too long",
	model.CauseFailing:            "a step keeps failing",
	model.CauseFailed:             "a step has failed",
	model.CauseWave:               "a wave has stopped the change",
	model.CauseQueue:              "a wave has stopped the change",
	model.CauseWorker:             "a worker can't find the servers",
	model.CauseWorkersUnavailable: unavailableWorkers,
}

const unavailableWorkers = "workers are not available"

// namedByMessage are the causes whose messages describe the problem, and not the step that waits.
var namedByMessage = []model.WaitCause{model.CauseHold, model.CausePrerequisite, model.CauseUnhealthy, model.CauseFailed, model.CauseWorkersUnavailable}

// ordinary are the causes that each healthy change has.
var ordinary = []model.WaitCause{
	"", model.CauseWork, model.CauseJoin, model.CauseDrain, model.CauseHostDeletion, model.CauseWindow, model.CauseQueue, model.CauseTopology,
}

const unfitWorker = "a worker is not Ready, or is cordoned"

func awaitsUnfitWorker(w model.Wait) bool {
	return w.Rule == plan.RebootWorkersAfterServers && w.Cause == model.CauseUnhealthy
}

// NeedsYou returns the first line for a wait that needs an operator. blocker is an object, empty if none is known.
func NeedsYou(w model.Wait, blocker string) string {
	problem := cmp.Or(problems[w.Cause], "a step does not end")
	if awaitsUnfitWorker(w) {
		problem = unfitWorker
	}
	if w.Rule == plan.UpgradeWorkersAfterServers && w.Cause == model.CauseOverdue {
		problem = "the upgrade of the workers makes no progress"
	}
	var candidates []string
	if slices.Contains(namedByMessage, w.Cause) && w.Message != "" {
		candidates = append(candidates, "Needs you: "+w.Message+".")
	}
	if blocker != "" {
		candidates = append(candidates, "Needs you: "+problem+" ("+blocker+").")
	}
	return FirstThatFits(append(candidates, "Needs you: "+problem+".")...)
}

// FirstThatFits returns the first text that fits into HeadlineWidth, or else the beginning of the last one.
func FirstThatFits(texts ...string) string {
	for _, text := range texts {
		if len([]rune(text)) <= HeadlineWidth {
			return Printable(text)
		}
	}
	return Printable(cut(texts[len(texts)-1], HeadlineWidth))
}

// headline says what happens, and whether an operator is needed. The Explanation is Quiet.
func (e Explanation) headline() string {
	cannotSee := slices.ContainsFunc(e.Waits, func(w Wait) bool { return w.Rule == "" && w.Cause == model.CausePrerequisite })
	switch {
	case e.State == Paused:
		return "Needs you: the control plane is paused."
	case e.State == Blocked && e.isOutage:
		return FirstThatFits("Needs you: " + e.Doing + ".")
	case e.State == Blocked && cannotSee:
		return "Needs you: you lack a permission, and the manager reports nothing."
	case e.State == Blocked:
		return NeedsYou(e.problem())
	case e.NeedsOperator:
		return FirstThatFits("Needs you, at-risk: " + e.Warnings[0] + ".")
	}
	doing, end := Capital(e.Doing), ". Nothing needs you."
	if !e.isOrdinary() || len(e.UnhealthyComponents)+len(e.UnhealthyMembers) > 0 {
		end = ". Nothing needs you yet."
	}
	if step := e.step(); step != "" && step != e.Doing {
		return FirstThatFits(doing+": "+step+end, Capital(step)+end)
	}
	return FirstThatFits(doing + end)
}

// cause returns what the control plane waits for. The manager knows better whether a new server is still starting.
func (e Explanation) cause() model.WaitCause {
	switch awaitsJoin := e.State == InProgress && e.Verdict != nil && e.Verdict.Cause == model.CauseJoin; {
	case awaitsJoin && len(e.Waits) > 0 && e.Waits[0].Cause == model.CauseUnhealthy:
		return model.CauseJoin
	case len(e.Waits) > 0:
		return e.Waits[0].Cause
	case e.Action == "" && e.Verdict != nil:
		return e.Verdict.Cause
	default:
		return ""
	}
}

func (e Explanation) awaitsLastingHealth() bool {
	return len(e.Waits) > 0 && e.Waits[0].Rule == plan.WaitForLastingHealth
}

// isOrdinary reports whether nothing hints at a problem.
func (e Explanation) isOrdinary() bool {
	switch {
	case e.DownForRestart, e.DownForRestore:
		return true
	case e.isOutage, e.obstacle != "", len(e.Failures) > 0:
		return false
	default:
		return slices.Contains(ordinary, e.cause()) || e.awaitsLastingHealth()
	}
}

// step describes the current wait, empty if Doing says enough.
func (e Explanation) step() string {
	switching := slices.IndexFunc(e.Changes, func(c Change) bool { return c.Step == model.StepSwitch })
	switch {
	case e.State == Settled, e.isOutage, e.awaitsLastingHealth(), e.Servers.Desired == 0:
		return ""
	case len(e.Waits) > 0 && awaitsUnfitWorker(e.Waits[0].Wait):
		return unfitWorker
	case e.obstacle != "" && e.cause() == model.CauseDrain:
		return "a drain waits for " + e.obstacle
	case e.cause() == model.CauseWork && switching >= 0:
		return e.Changes[switching].Purpose.Traits().Work
	default:
		return steps[e.cause()]
	}
}

// problem returns the wait that needs an operator, and its first blocker.
func (e Explanation) problem() (model.Wait, string) {
	var w model.Wait
	blocker := ""
	if i := slices.IndexFunc(e.Waits, func(w Wait) bool { return w.NeedsOperator || len(w.Stuck) > 0 }); i >= 0 {
		w = e.Waits[i].Wait
		if len(w.Blockers) > 0 {
			blocker = w.Blockers[0].Kind + " " + w.Blockers[0].Name
		}
	}
	blocker = cmp.Or(firstStuck(e.BlockingObjects), blocker)
	if v := e.Verdict; v != nil {
		if v.Rule != w.Rule {
			blocker = ""
		}
		w = model.Wait{Rule: v.Rule, Cause: v.Cause, Message: v.Message}
	}
	return w, blocker
}

// Capital returns a phrase as the beginning of a sentence.
func Capital(text string) string {
	if text == "" || strings.HasPrefix(text, "etcd") {
		return text
	}
	return string(unicode.ToUpper(rune(text[0]))) + text[1:]
}
