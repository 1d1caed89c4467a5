package plan

import "github.com/drover-project/drover/internal/model"

// RequireAvailableWorkers is the rule under which the verdict reports workers. The rule is not in the list of rules,
// because no server waits for a worker.
const RequireAvailableWorkers = "require_available_workers"

var requireAvailableWorkers = Rule{
	Name:           RequireAvailableWorkers,
	Activity:       Repairing,
	SubjectRunbook: model.RunbookWorkersUnavailable,
	Why:            "Applications run on workers, so a cluster without them is not healthy, and proves nothing to later waves.",
	Next:           "the cluster is settled when its workers are available; the servers do not wait",
	Options:        []Option{{text: "find the worker with kubectl get machines, and repair the worker", deletion: ", or delete its Machine"}},
}
