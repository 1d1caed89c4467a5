package manager

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/restore"
	"github.com/drover-project/drover/internal/rotation"
	"github.com/drover-project/drover/internal/snapshot"
)

// installed returns the kinds of operations whose CustomResourceDefinitions exist: a Deployment of the previous provider,
// or of an earlier release, may run this image. Each kind needs snapshots and the kinds before it.
func installed(mapper meta.RESTMapper, log logr.Logger) ([]record.Kind, error) {
	var out []record.Kind
	for _, k := range record.Kinds() {
		for _, kind := range []string{k.String(), "RKE2Snapshot"} {
			_, err := mapper.RESTMapping(controlplanev1.GroupVersion.WithKind(kind).GroupKind(), controlplanev1.GroupVersion.Version)
			switch {
			case meta.IsNoMatchError(err) && len(out) == 0:
				log.Info("Snapshots, restores and rotations are not available, because a kind is not installed", "kind", kind)
				return nil, nil
			case meta.IsNoMatchError(err):
				log.Info("An operation is not available, because its kind is not installed", "kind", kind)
				return out, nil
			case err != nil:
				return nil, fmt.Errorf("failed to look for kind %s: %w", kind, err)
			}
		}
		out = append(out, k)
	}
	return out, nil
}

// addOperations adds the controllers of snapshots and operations, and returns the installed kinds of operations.
func addOperations(mgr ctrl.Manager, o Options, observing observe.Options) ([]record.Kind, error) {
	kinds, err := installed(mgr.GetRESTMapper(), mgr.GetLogger())
	if len(kinds) == 0 {
		return nil, err
	}
	if err := removeCopies(o.ScratchDir); err != nil {
		return nil, err
	}
	buckets, members := *observing.Storage, observing.Connector
	transfers := &transfer.Queue{Dir: o.ScratchDir, Limit: o.ScratchLimit}
	verifier := &restore.Reconciler{
		Lifecycle: operation.Lifecycle{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), WatchFilter: o.WatchFilter, Transfers: transfers},
		Verifier:  &restore.Verifier{Live: mgr.GetAPIReader(), Storage: buckets, Members: members, Clusters: members.Clusters},
		Observe: func(ctx context.Context, s *scope.Scope) (model.Observation, error) {
			return observe.New(observing).Observe(ctx, s)
		},
	}
	taker := &snapshot.Reconciler{Lifecycle: verifier.Lifecycle, Storage: buckets, Members: members}
	if slices.Contains(kinds, record.Rotations) {
		err = (&rotation.Reconciler{Lifecycle: verifier.Lifecycle}).SetupWithManager(mgr)
	}
	return kinds, errors.Join(err, verifier.SetupWithManager(mgr), taker.SetupWithManager(mgr))
}
