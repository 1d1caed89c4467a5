package operation_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/restore"
	"github.com/drover-project/drover/internal/snapshot"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/test/support/apiserver"
)

const filter = "ours"

var (
	// api talks to the API server without a cache.
	api client.Client
	// cached reads the manager's cache.
	cached client.Reader
	// live is the reader of the controllers.
	live = &counting{}
	// transfers is the queue of the controllers.
	transfers = &transfer.Queue{Limit: 64 << 20}
)

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	var err error
	if transfers.Dir, err = os.MkdirTemp("", "scratch-"); err != nil {
		panic(err)
	}
	code := apiserver.Main(m, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}, Arguments: apiserver.StrictOwners}, apiserver.WithControlPlaneManager(prepare))
	_ = os.RemoveAll(transfers.Dir)
	os.Exit(code)
}

// prepare runs the controllers of all kinds.
func prepare(_ context.Context, mgr ctrl.Manager, admin client.Client) error {
	api = admin
	cached, live.Reader = mgr.GetClient(), mgr.GetAPIReader()
	lifecycle, buckets := operation.Lifecycle{Client: mgr.GetClient(), Live: live, WatchFilter: filter, Transfers: transfers}, storage.Storage{Reader: api}
	snapshots := &snapshot.Reconciler{Lifecycle: lifecycle, Storage: buckets}
	restores := &restore.Reconciler{Lifecycle: lifecycle, Verifier: &restore.Verifier{Live: api, Storage: buckets}}
	restores.Observe = func(context.Context, *scope.Scope) (model.Observation, error) { return model.Observation{}, nil }
	return errors.Join(snapshots.SetupWithManager(mgr), restores.SetupWithManager(mgr))
}

// counting counts the reads of each object. Each reconcile begins with one.
type counting struct {
	client.Reader
	counts sync.Map
}

func (c *counting) of(key client.ObjectKey, obj client.Object) *atomic.Int64 {
	count, _ := c.counts.LoadOrStore(fmt.Sprintf("%T %s", obj, key), &atomic.Int64{})
	return count.(*atomic.Int64)
}

func (c *counting) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	c.of(key, obj).Add(1)
	return c.Reader.Get(ctx, key, obj, opts...)
}
