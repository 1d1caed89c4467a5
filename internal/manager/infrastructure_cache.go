package manager

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// splitCache keeps unstructured objects apart, because users choose their kinds. The informer of a kind that the manager
// may not list never syncs. In the manager's own cache, that informer would block each read of the kind, and each
// controller that has not started yet.
type splitCache struct {
	cache.Cache
	infrastructure cache.Cache
	live           client.Reader
}

// newCache implements cache.NewCacheFunc.
func newCache(config *rest.Config, options cache.Options) (cache.Cache, error) {
	options.NewInformer = customWatches{config: config, options: options}.newInformer
	plain := options
	plain.ByObject = nil
	plain.DefaultNamespaces = maps.Clone(options.DefaultNamespaces)
	infrastructure, errInfrastructure := cache.New(config, plain)
	own, errOwn := cache.New(config, options)
	live, errLive := client.New(config, client.Options{HTTPClient: options.HTTPClient, Scheme: options.Scheme, Mapper: options.Mapper})
	if err := errors.Join(errInfrastructure, errOwn, errLive); err != nil {
		return nil, fmt.Errorf("failed to create the cache: %w", err)
	}
	return splitCache{Cache: own, infrastructure: infrastructure, live: live}, nil
}

// Start implements cache.Informers.
func (c splitCache) Start(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error)
	go func() { ended <- c.infrastructure.Start(ctx) }()
	err := c.Cache.Start(ctx)
	cancel()
	return errors.Join(err, <-ended)
}

// Get implements client.Reader. The API server answers for the hosts of workers, and until the informer of an
// unstructured kind has synced.
func (c splitCache) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	if _, ok := obj.(*unstructured.Unstructured); !ok {
		return c.Cache.Get(ctx, key, obj, opts...)
	}
	informer, err := c.infrastructure.GetInformer(ctx, obj, cache.BlockUntilSynced(false))
	if err != nil {
		return err
	}
	if informer.HasSynced() {
		if err := c.infrastructure.Get(ctx, key, obj, opts...); err != nil || !isOnlyName(obj) {
			return err
		}
	}
	return c.live.Get(ctx, key, obj, opts...)
}
