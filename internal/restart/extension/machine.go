package extension

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	hooksv1 "sigs.k8s.io/cluster-api/api/runtime/hooks/v1alpha1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/model"
	engine "github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/restart"
)

const (
	// The seconds until Cluster API calls again. Cluster API does not call earlier, also if an object changes.
	runningRetry = 3
	waitingRetry = 10
	windowRetry  = 60
)

var errNotWatched = errors.New(notWatched)

// answer is the state of an update. The update is complete if retry is zero.
type answer struct {
	retry   int32
	message string
}

// updateMachine continues the update of a worker. Cluster API hides the text of a failure, and shows the text of a
// retry in the Machine's condition Updating. So only a Machine that is not Drover's gets a failure.
func (e *Extension) updateMachine(ctx context.Context, req *hooksv1.UpdateMachineRequest) hooksv1.UpdateMachineResponse {
	key := client.ObjectKeyFromObject(&req.Desired.Machine)
	log := ctrl.LoggerFrom(ctx).WithValues("Machine", key)
	a, err := e.update(ctrl.LoggerInto(ctx, log), key)
	var response hooksv1.UpdateMachineResponse
	switch {
	case errors.Is(err, errForeign) || errors.Is(err, errNotWatched):
		response.CommonResponse = failure(err.Error())
		return response
	case apierrors.IsConflict(err):
		a = answer{1, "the Machine has changed meanwhile"}
	case err != nil:
		log.Error(err, "Failed to update a worker in place")
		a = answer{waitingRetry, err.Error()}
	}
	response.CommonResponse = success(a.message)
	response.RetryAfterSeconds = a.retry
	return response
}

func (e *Extension) update(ctx context.Context, key client.ObjectKey) (answer, error) {
	d, err := restart.Drive(ctx, &update{Extension: e, key: key})
	switch {
	case err != nil, d.Step == engine.Complete:
		return answer{}, err
	case d.Step == engine.Replace:
		return answer{waitingRetry, "the Machine is replaced: " + d.Message}, nil
	case d.Blocker == engine.Progress:
		return answer{runningRetry, d.Message}, nil
	case d.Blocker == engine.Window:
		return answer{windowRetry, d.Message}, nil
	case d.Blocker == engine.Host, d.Blocker == engine.Spec:
		return answer{waitingRetry, d.Message + model.SeeRunbook(model.RunbookWorkerWaits)}, nil
	default:
		return answer{waitingRetry, d.Message}, nil
	}
}
