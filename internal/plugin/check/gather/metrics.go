package gather

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/plugin/check"
)

// Metrics of kube-apiserver (k8s.io/apiserver: pkg/endpoints/metrics; k8s.io/component-base: metrics).
const (
	// deprecatedMetric has a series for each deprecated API that was called since the start of the process.
	deprecatedMetric = "apiserver_requested_deprecated_apis"
	// disabledMetric is the number of metrics that the flag --disabled-metrics has removed.
	disabledMetric = "disabled_metrics_total"
	// startMetric comes after the other two, because metrics are sorted by name.
	startMetric = "process_start_time_seconds"
)

// maxMetricsSize limits a response. An API server with many CRDs sends tens of MiB.
const maxMetricsSize = 512 << 20

var label = regexp.MustCompile(`(\w+)="((?:[^"\\]|\\.)*)"`)

// usageIn reads a response in the text format of Prometheus. A response without the time of the start proves nothing.
func usageIn(response *http.Response) (check.Usage, error) {
	if response.StatusCode == http.StatusForbidden {
		return check.Usage{}, errors.New(`the request is forbidden; sufficient RBAC rule in the workload cluster: {nonResourceURLs: ["/metrics"], verbs: ["get"]}`)
	}
	if response.StatusCode != http.StatusOK {
		return check.Usage{}, fmt.Errorf("GET /metrics has the status %d", response.StatusCode)
	}
	now, err := http.ParseTime(response.Header.Get("Date"))
	if err != nil {
		return check.Usage{}, errors.New("the response has no valid header Date")
	}
	var out check.Usage
	lines := bufio.NewScanner(io.LimitReader(response.Body, maxMetricsSize))
	for lines.Scan() {
		if labels, found := strings.CutPrefix(lines.Text(), deprecatedMetric+"{"); found {
			out.Deprecated = append(out.Deprecated, apiOf(labels))
			continue
		}
		name, text, _ := strings.Cut(lines.Text(), " ")
		if name != disabledMetric && name != startMetric {
			continue
		}
		value, err := strconv.ParseFloat(text, 64)
		switch {
		case err != nil:
			return check.Usage{}, fmt.Errorf("the metric %s is not a number", name)
		case name == disabledMetric:
			out.DisablesMetrics = value > 0
		default:
			out.Uptime = max(now.Sub(time.Unix(int64(value), 0)), 0)
			return out, nil
		}
	}
	if err := lines.Err(); err != nil {
		return check.Usage{}, fmt.Errorf("failed to read the response: %w", err)
	}
	return check.Usage{}, errors.New("the response lacks the metric " + startMetric)
}

// apiOf ignores the subresource, which is removed with its resource.
func apiOf(labels string) check.API {
	values := map[string]string{}
	for _, match := range label.FindAllStringSubmatch(labels, -1) {
		values[match[1]] = match[2]
	}
	groupVersion := strings.TrimPrefix(values["group"]+"/"+values["version"], "/")
	return check.API{Name: groupVersion + " " + values["resource"], RemovedIn: values["removed_release"]}
}
