// Package forecasttest compares a forecast with the planner.
package forecasttest

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/sim/environment"
)

// Disagreement returns how the begin of a forecast differs from the planner's decision, empty if it does not.
func Disagreement(s model.Observation) string {
	// A forecast assumes the health of workloads, the Nodes of removed servers and the steps of workers.
	s.Health, s.ControlPlane.HealthPolicy, s.PreviousNodes = model.Health{}, model.HealthPolicy{}, nil
	s.Workers, s.WorkerRestarts = model.Workers{}, model.WorkerRestarts{}
	d := plan.Decide(s)
	f, err := forecast.Make(s)
	switch {
	case errors.Is(err, forecast.ErrMembersUnknown), errors.Is(err, environment.ErrNotModelled), errors.Is(err, forecast.ErrUnusualRotation):
		return ""
	case err != nil:
		return fmt.Sprintf("the planner decides %+v, and the forecast fails: %v", d, err)
	}
	agrees := true
	switch {
	case d.Settled():
		agrees = f.Settled && len(f.Events) == 0
	case d.Action != nil:
		agrees = len(f.Events) > 0 && f.Events[0].Rule == d.Rule
	case d.Waits[0].NeedsOperator && d.Rule != plan.WaitForRolloutSlot:
		agrees = f.Confirmation != nil || reflect.DeepEqual(f.Waits, d.Waits)
	}
	if agrees {
		return ""
	}
	return fmt.Sprintf("the planner decides %+v, and the forecast begins with %+v and ends with %+v", d, f.Events[:min(len(f.Events), 1)], f.Waits)
}
