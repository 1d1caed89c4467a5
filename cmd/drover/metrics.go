package main

import (
	"context"
	"fmt"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/metrics"
)

// workloadHost is the label "host" of all workload clusters in rest_client_requests_total.
const workloadHost = "workload"

// mergeWorkloadHosts makes client-go count the requests to all workload clusters in the
// same series. client-go never removes the series of a host, so each deleted cluster would
// stay in memory and in Prometheus. Call mergeWorkloadHosts before the first request.
func mergeWorkloadHosts(management *rest.Config) error {
	address, _, err := rest.DefaultServerUrlFor(management)
	if err != nil {
		return fmt.Errorf("failed to parse the address of the management cluster: %w", err)
	}
	metrics.RequestResult = mergedHosts{metrics.RequestResult, address.Host}
	return nil
}

type mergedHosts struct {
	counter    metrics.ResultMetric
	management string
}

// Increment implements metrics.ResultMetric.
func (m mergedHosts) Increment(ctx context.Context, code, method, host string) {
	if host != m.management {
		host = workloadHost
	}
	m.counter.Increment(ctx, code, method, host)
}
