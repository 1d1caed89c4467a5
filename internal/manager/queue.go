package manager

import (
	"context"
	"fmt"
	"time"

	"k8s.io/client-go/metadata"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
)

// queue returns the queue of rollouts, nil without a limit and without waves. The observer gets its view of the queue.
func (o Options) queue(_ context.Context, mgr ctrl.Manager, observing *observe.Options) (*rolloutlimit.Queue, error) {
	if o.MaxConcurrentRollouts == 0 && o.WaveSoakTime == 0 {
		return nil, nil
	}
	fleetOf, err := o.fleets(mgr)
	if err != nil {
		return nil, fmt.Errorf("failed to set up the fleets: %w", err)
	}
	q := &rolloutlimit.Queue{
		Limit: o.MaxConcurrentRollouts, Soak: o.WaveSoakTime, Cache: mgr.GetCache(), Clusters: mgr.GetCache(),
		FleetOf: fleetOf, WatchFilter: o.WatchFilter, Now: time.Now,
	}
	observing.SlotState, observing.Waves = q.SlotState, q.Waves
	if q.Soak > 0 {
		observing.Watched = q.Watched
	}
	return q, nil
}

// fleets returns the value of Queue.FleetOf. Only several fleets need the permission to read Namespaces.
func (o Options) fleets(mgr ctrl.Manager) (func(namespace string) (string, error), error) {
	if o.FleetLabel == "" {
		return nil, nil
	}
	if o.Namespace != "" {
		return func(namespace string) (string, error) {
			return rolloutlimit.FleetOfItsOwn(namespace), nil
		}, nil
	}
	c, err := metadata.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, err
	}
	namespaces := rolloutlimit.NewNamespaces(c, o.FleetLabel)
	return namespaces.FleetOf, mgr.Add(namespaces)
}
