package reference

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/buildinfo"
	"github.com/drover-project/drover/internal/controlplane"
	"github.com/drover-project/drover/internal/snapshot"
	"github.com/drover-project/drover/test/support/pages"
)

var (
	// description matches the text of a prometheus.Desc, which has no exported fields.
	description = regexp.MustCompile(`fqName: "(\w+)", help: (".+"), unit: "\w*", constLabels: \{(.*)\}, variableLabels: \{(.*)\}\}$`)
	labelName   = regexp.MustCompile(`(\w+)(="[^"]*")?`)
)

type metric struct{ Name, Type, Labels, Help string }

type alert struct{ Name, Severity, Description, Runbook string }

func metricsPage(s *source) (any, error) {
	var page struct {
		Metrics []metric
		Alerts  []alert
	}
	for _, c := range collectors() {
		for _, d := range descriptionsOf(c) {
			m, err := metricOf(d)
			if err != nil {
				return nil, err
			}
			m.Type = typeOf(c)
			page.Metrics = append(page.Metrics, m)
		}
	}
	slices.SortFunc(page.Metrics, func(a, b metric) int { return cmp.Compare(a.Name, b.Name) })
	var err error
	page.Alerts, err = readAlerts(filepath.Join(s.root, "config", "monitoring", "rules.yaml"))
	return page, err
}

func collectors() []prometheus.Collector {
	return append(slices.Concat(controlplane.Collectors(), snapshot.Collectors()), buildinfo.Collector())
}

// descriptionsOf also returns the metrics that have no series yet, unlike Gather.
func descriptionsOf(c prometheus.Collector) (out []*prometheus.Desc) {
	descriptions := make(chan *prometheus.Desc)
	go func() {
		c.Describe(descriptions)
		close(descriptions)
	}()
	for d := range descriptions {
		out = append(out, d)
	}
	return out
}

func metricOf(d *prometheus.Desc) (metric, error) {
	match := description.FindStringSubmatch(d.String())
	if match == nil {
		return metric{}, fmt.Errorf("%s has no help", d)
	}
	var labels []string
	for _, label := range labelName.FindAllStringSubmatch(match[3]+","+match[4], -1) {
		labels = append(labels, "`"+label[1]+"`")
	}
	help, err := strconv.Unquote(match[2])
	return metric{Name: match[1], Labels: strings.Join(labels, ", "), Help: pages.Markdown(help)}, err
}

// typeOf takes Drover's own collectors for gauges, because they show a current state.
func typeOf(c prometheus.Collector) string {
	switch c.(type) {
	case *prometheus.CounterVec:
		return "counter"
	case *prometheus.HistogramVec:
		return "histogram"
	default:
		return "gauge"
	}
}

// readAlerts returns the alerts of a PrometheusRule, with runbooks relative to docs/operate.
func readAlerts(name string) ([]alert, error) {
	content, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	var rule struct {
		Spec struct {
			Groups []struct {
				Rules []struct {
					Alert               string
					Labels, Annotations map[string]string
				}
			}
		}
	}
	if err := yaml.Unmarshal(content, &rule); err != nil {
		return nil, err
	}
	var out []alert
	for _, group := range rule.Spec.Groups {
		for _, r := range group.Rules {
			_, runbook, found := strings.Cut(r.Annotations["runbook_url"], "/docs/operate/")
			if !found || r.Annotations["description"] == "" {
				return nil, fmt.Errorf("%s needs a description, and a runbook_url in docs/operate", r.Alert)
			}
			out = append(out, alert{r.Alert, r.Labels["severity"], pages.Markdown(r.Annotations["description"]), runbook})
		}
	}
	return out, nil
}
