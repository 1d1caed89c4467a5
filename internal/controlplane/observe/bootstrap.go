package observe

import (
	"context"
	"errors"
	"fmt"

	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restore"
	admission "github.com/drover-project/drover/internal/webhook/admission/controlplane"
)

// bootstrapData reports whether the bootstrap data of the next server can be
// rendered. An error in the spec or in a referenced object is a known fact.
// After a failed read, the fact is unknown.
func (o *Observer) bootstrapData(ctx context.Context, s *scope.Scope) model.Fact[bool] {
	renderer := bootstrapdata.Renderer{Reader: o.Client, Settings: o.BootstrapData}
	_, err := renderer.NextServer(ctx, s)
	var fault *bootstrapdata.Wait
	if err != nil && !errors.As(err, &fault) {
		return model.Unknown[bool](err.Error(), o.Now())
	}
	if fault != nil {
		return unhealthy(fault.Message, o.Now())
	}
	return model.Known(true, o.Now())
}

// restoredBootstrapData is bootstrapData for the version that the restored server gets.
func (o *Observer) restoredBootstrapData(ctx context.Context, s *scope.Scope) model.Fact[bool] {
	afterwards := *s
	afterwards.ControlPlane = restore.ControlPlane(s)
	// The previous servers leave before the new one shows that it can't start.
	if fatal := admission.FatalValues(afterwards.ControlPlane); len(fatal) > 0 {
		return unhealthy(fatal.ToAggregate().Error(), o.Now())
	}
	if !s.InitializedOnRecord() {
		if fact, fatal := o.fatalForFirstServer(ctx, &afterwards); fatal {
			return fact
		}
	}
	return o.bootstrapData(ctx, &afterwards)
}

// fatalForFirstServer returns the settings with which a new cluster can't start, if there are any. A cluster that has
// run is never judged by these rules, so that no rule can stop its repair.
func (o *Observer) fatalForFirstServer(ctx context.Context, s *scope.Scope) (model.Fact[bool], bool) {
	renderer := bootstrapdata.Renderer{Reader: o.Client, Settings: o.BootstrapData}
	first := renderer.FirstServerSettings(ctx, s)
	fatal := admission.FatalForFirstServer(s.ControlPlane, &first)
	if len(fatal) == 0 {
		return model.Fact[bool]{}, false
	}
	return unhealthy(fatal.ToAggregate().Error(), o.Now()), true
}

// awaitsFirstServer reports whether the next Machine would start a new cluster.
func awaitsFirstServer(observed model.Observation) bool {
	return !observed.ControlPlane.Initialized && len(observed.Machines) == 0 && !observed.IsDeleted()
}

// recentBootstrapData remembers a success for the same spec, because a rollout
// observes often.
func (o *Observer) recentBootstrapData(ctx context.Context, s *scope.Scope) model.Fact[bool] {
	key := fmt.Sprintf("%s generation %d", s.ControlPlane.UID, s.ControlPlane.Generation)
	fact, recent := o.memory.recent(key, o.Now())
	if recent {
		return fact
	}
	fact = o.bootstrapData(ctx, s)
	if fact.Known && fact.Value {
		o.memory.remember(key, fact)
	}
	return fact
}
