package release

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/test/support/need"
	"github.com/drover-project/drover/test/support/pages"
)

// prometheusRule has the fields of monitoring.coreos.com/v1 that the release uses.
type prometheusRule struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Groups []struct {
			Name  string
			Rules []alert
		}
	}
}

type alert struct {
	Alert, Expr, For    string
	Labels, Annotations map[string]string
}

func shippedAlerts(t *testing.T) (alerts []alert) {
	t.Helper()
	for _, group := range one[prometheusRule](t, released(t, monitoringFile, nil), "PrometheusRule").Spec.Groups {
		alerts = append(alerts, group.Rules...)
	}
	NewWithT(t).Expect(alerts).NotTo(BeEmpty())
	return alerts
}

// alertCase is a test in the format of promtool.
type alertCase struct {
	Input  []struct{ Series string } `json:"input_series"`
	Checks []struct {
		Alertname string
		Firing    []any `json:"exp_alerts"`
	} `json:"alert_rule_test"`
}

func alertCases(t *testing.T) []alertCase {
	t.Helper()
	var file struct{ Tests []alertCase }
	NewWithT(t).Expect(yaml.Unmarshal([]byte(readText(t, "testdata/alerts.yaml")), &file)).To(Succeed())
	return file.Tests
}

func readText(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return string(data)
}

func TestAlertsPassTheirCases(t *testing.T) {
	promtool := need.Program(t, "promtool", "prometheus")
	g, folder := NewWithT(t), t.TempDir()
	writeYAML(t, filepath.Join(folder, "rules.yaml"), ofKind(released(t, monitoringFile, nil), "PrometheusRule")[0].Object["spec"])
	g.Expect(os.WriteFile(filepath.Join(folder, "alerts.yaml"), []byte(readText(t, "testdata/alerts.yaml")), 0o600)).To(Succeed())
	if err := command(t.Context(), folder, promtool, "test", "rules", "alerts.yaml"); err != nil {
		t.Error(err)
	}
}

func TestEveryAlertHasCases(t *testing.T) {
	type outcome struct {
		alert string
		fires bool
	}
	tested, want := map[outcome]bool{}, map[outcome]bool{}
	for _, c := range alertCases(t) {
		for _, check := range c.Checks {
			tested[outcome{check.Alertname, len(check.Firing) > 0}] = true
		}
	}
	for _, a := range shippedAlerts(t) {
		want[outcome{a.Alert, true}], want[outcome{a.Alert, false}] = true, true
	}
	NewWithT(t).Expect(tested).To(Equal(want))
}

func TestEveryAlertHasAPage(t *testing.T) {
	g, manual := NewWithT(t), readText(t, root, "docs", "operate", "metrics.md")
	alerts := shippedAlerts(t)
	g.Expect(strings.Count(manual, "\n| [`Drover")).To(Equal(len(alerts)), "rows in metrics.md")
	for _, a := range alerts {
		g.Expect(a.Labels["severity"]).To(BeElementOf("critical", "warning"), a.Alert)
		link, found := strings.CutPrefix(a.Annotations["runbook_url"], "https://github.com/drover-project/drover/blob/main/docs/operate/")
		g.Expect(found).To(BeTrue(), a.Alert)
		pages.ExpectTarget(t, filepath.Join(root, "docs", "operate", link))
		row := "| [`" + a.Alert + "`](" + link + ") | " + a.Labels["severity"] + " |"
		g.Expect(strings.Contains(manual, row)).To(BeTrue(), "metrics.md lacks %s", row)
	}
}

// hasSeriesOfCases looks for each series of the cases in Prometheus. Name and labels must be the same, except for the
// values that name an object or a pod.
func (p prometheus) hasSeriesOfCases(t *testing.T) {
	g := NewWithT(t)
	masked := func(labels map[string]string) map[string]string {
		for _, name := range []string{"namespace", "name", "machine", "pod", "instance"} {
			if _, has := labels[name]; has {
				labels[name] = "any"
			}
		}
		return labels
	}
	for _, c := range alertCases(t) {
		for _, input := range c.Input {
			name, _, _ := strings.Cut(input.Series, "{")
			labels := map[string]string{"__name__": name}
			for _, pair := range regexp.MustCompile(`(\w+)="([^"]*)"`).FindAllStringSubmatch(input.Series, -1) {
				labels[pair[1]] = pair[2]
			}
			scraped, err := p.query(t.Context(), name)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(scraped).To(ContainElement(WithTransform(masked, Equal(masked(labels)))), input.Series)
		}
	}
}
