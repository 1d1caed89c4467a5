// Package metrics reads the metrics that programs serve in Prometheus' text format.
package metrics

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// Timeout is a sufficient limit for one Read.
const Timeout = 10 * time.Second

// Families are the metrics of a program, by name.
type Families map[string]*dto.MetricFamily

// Read reads the metrics of the program at an address (IP:PORT). If dial is nil, the program must be in the network of
// this process.
func Read(ctx context.Context, dial func(ctx context.Context, network, address string) (net.Conn, error), address string, timeout time.Duration) (Families, error) {
	httpClient := &http.Client{Timeout: timeout, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/metrics", nil)
	if err != nil {
		return nil, fmt.Errorf("metrics of %s: %w", address, err)
	}
	response, err := httpClient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("metrics of %s: %w", address, err)
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("metrics of %s: %s", address, response.Status)
	}
	return Parse(response.Body)
}

// Parse reads metrics in the text format.
func Parse(text io.Reader) (Families, error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	return parser.TextToMetricFamilies(text)
}

// Each calls do for each series of a counter or gauge.
func (f Families) Each(name string, do func(labels map[string]string, value float64)) {
	for _, series := range f[name].GetMetric() {
		labels := map[string]string{}
		for _, l := range series.GetLabel() {
			labels[l.GetName()] = l.GetValue()
		}
		do(labels, series.GetCounter().GetValue()+series.GetGauge().GetValue())
	}
}

// Sum returns the sum of all series of a counter or gauge.
func (f Families) Sum(name string) (total float64) {
	f.Each(name, func(_ map[string]string, value float64) { total += value })
	return total
}

// Requests returns the numbers of reads and writes that a program sent to the API server at host (NAME:PORT as in its
// kubeconfig).
func (f Families) Requests(host string) (reads, writes float64) {
	f.Each("rest_client_requests_total", func(labels map[string]string, n float64) {
		switch {
		case labels["host"] != host:
		case labels["method"] == http.MethodGet:
			reads += n
		default:
			writes += n
		}
	})
	return reads, writes
}
