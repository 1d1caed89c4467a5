package manager

import (
	"context"
	"fmt"

	"sigs.k8s.io/cluster-api/controllers/clustercache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// responding is a ClusterCache without uncached clients for clusters that do not respond.
// The ClusterCache keeps a connection for almost a minute after the last response.
// During that time every request would occupy a worker until the timeout.
type responding struct{ clustercache.ClusterCache }

// failedProbes is the number of consecutive health probes that must fail. The
// ClusterCache probes every 10 seconds. A single probe can fail while a load balancer
// selects another server.
const failedProbes = 2

// GetUncachedClient implements clustercache.ClusterCache.
func (r responding) GetUncachedClient(ctx context.Context, cluster client.ObjectKey) (client.Client, error) {
	if r.GetHealthCheckingState(ctx, cluster).ConsecutiveFailures >= failedProbes {
		// The text becomes part of the status, and therefore must not contain the number.
		return nil, fmt.Errorf("the last health probes failed: %w", clustercache.ErrClusterNotConnected)
	}
	c, err := r.ClusterCache.GetUncachedClient(ctx, cluster)
	if err != nil {
		return nil, err
	}
	return reconnectingClient{c, hangTime}, nil
}
