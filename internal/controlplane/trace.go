package controlplane

import (
	"context"
	"errors"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/trace"
)

// Trace records observations, decisions and results.
type Trace interface {
	// Begin records a decision before its action is carried out.
	Begin(r trace.DecisionRecord) error
	// Write records a decision and its result.
	Write(r trace.DecisionRecord) error
	// Forget ends the records of a control plane, given as namespace/name.
	Forget(controlPlane string) error
}

// traceDecision records the decision of a run, with the error of its action. A
// failure to write the trace does not affect the reconcile.
func (r *Reconciler) traceDecision(ctx context.Context, run run, err error) {
	if r.Trace == nil {
		return
	}
	record := run.record()
	if run.decision.Action != nil {
		record.Result = result(err)
	}
	r.logTraceError(ctx, r.Trace.Write(record))
}

// traceBegin records an action before it is carried out, because the process may
// end before the result is known.
func (r *Reconciler) traceBegin(ctx context.Context, run run) {
	if r.Trace != nil {
		r.logTraceError(ctx, r.Trace.Begin(run.record()))
	}
}

func (run run) record() trace.DecisionRecord {
	cp := run.scope.ControlPlane
	return trace.DecisionRecord{
		Time: time.Now(), ControlPlane: client.ObjectKeyFromObject(cp).String(), UID: string(cp.UID),
		Observation: run.observation, Decision: run.decision, Result: trace.Result{State: trace.None},
	}
}

// result returns the result of an action.
func result(err error) trace.Result {
	var refused act.Refused
	switch {
	case err == nil:
		return trace.Result{State: trace.Done}
	case errors.As(err, &refused):
		return trace.Result{State: trace.Refused, Reason: refused.Reason}
	default:
		return trace.Result{State: trace.Failed, Reason: err.Error()}
	}
}

// logTraceError logs only the first of several consecutive write failures, and
// the next success. Otherwise a full disk would also fill the log.
func (r *Reconciler) logTraceError(ctx context.Context, err error) {
	log := ctrl.LoggerFrom(ctx)
	switch {
	case err != nil && r.traceFails.CompareAndSwap(false, true):
		log.Error(err, "Failed to write the decision trace, records are lost until the next successful write")
	case err == nil && r.traceFails.CompareAndSwap(true, false):
		log.Info("The decision trace is written again")
	}
}

func (r *Reconciler) forget(ctx context.Context, key client.ObjectKey) {
	r.memory.forget(key)
	measured.gauges.forget(key)
	if r.Trace != nil {
		if err := r.Trace.Forget(key.String()); err != nil {
			r.logTraceError(ctx, err)
		}
	}
}
