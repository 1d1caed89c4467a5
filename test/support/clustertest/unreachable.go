package clustertest

import (
	"context"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// Unreachable is a Monitor without a connection.
type Unreachable struct{}

// GetUncachedClient fails.
func (Unreachable) GetUncachedClient(context.Context, client.ObjectKey) (client.Client, error) {
	return nil, workload.ErrNotConnected
}

// GetRESTConfig fails.
func (Unreachable) GetRESTConfig(context.Context, client.ObjectKey) (*rest.Config, error) {
	return nil, workload.ErrNotConnected
}

// Probes reports that no probe has succeeded.
func (Unreachable) Probes(client.ObjectKey) workload.Probes {
	return workload.Probes{}
}
