package workload

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"

	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
)

// maxKubeletMetrics limits a response. A kubelet with many pods sends a few MiB.
const maxKubeletMetrics = 64 << 20

// KubeletGauge returns the value of a metric without labels, which the kubelet of a Node reports through the API server.
func (c *Cluster) KubeletGauge(ctx context.Context, node, metric string) (string, error) {
	ctx, cancel := ForCalls(ctx, 2)
	defer cancel()
	core, err := corev1client.NewForConfig(c.config)
	if err != nil {
		return "", err
	}
	body, err := core.RESTClient().Get().Resource("nodes").Name(node).SubResource("proxy").Suffix("metrics").Stream(ctx)
	if err != nil {
		return "", fmt.Errorf("failed to read the metrics of the kubelet: %w", err)
	}
	defer func() { _ = body.Close() }()
	lines := bufio.NewScanner(io.LimitReader(body, maxKubeletMetrics))
	for lines.Scan() {
		if value, found := strings.CutPrefix(lines.Text(), metric+" "); found {
			return value, nil
		}
	}
	if err := lines.Err(); err != nil {
		return "", fmt.Errorf("failed to read the metrics of the kubelet: %w", err)
	}
	return "", fmt.Errorf("the kubelet does not report the metric %s", metric)
}
