package report

import (
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/model"
)

// maxLagging is the limit of the status schema.
const maxLagging = 8

// workers returns status.workers. A group lags only behind servers that have the version.
func (r reporter) workers() *controlplanev1.WorkersStatus {
	w := &r.Observation.Workers
	if w.Unread != "" {
		return r.ControlPlane.Status.Workers.DeepCopy()
	}
	if w.Desired == 0 && len(w.Groups) == 0 {
		return nil
	}
	out := &controlplanev1.WorkersStatus{Desired: int32(w.Desired), Available: int32(w.Available)}
	for _, g := range r.Observation.LaggingGroups() {
		if len(out.Lagging) < maxLagging {
			out.Lagging = append(out.Lagging, controlplanev1.LaggingGroup{Kind: g.Kind, Name: g.Name, Message: shorten.To(maxWaitText, g.Wait.Message)})
		}
	}
	return out
}

// isOnlyAboutWorkers reports whether the servers need nothing, and the verdict reports workers that do not work.
func (r reporter) isOnlyAboutWorkers() bool {
	return r.Decision.Settled() && (r.verdict.Cause == model.CauseWorker || r.verdict.Cause == model.CauseWorkersUnavailable)
}
