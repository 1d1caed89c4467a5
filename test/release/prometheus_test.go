package release

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/test/support/loopback"
	"github.com/drover-project/drover/test/support/need"
)

// podMonitor has the fields of monitoring.coreos.com/v1 that scrapeConfig translates. Any other field fails the test.
type podMonitor struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Selector            metav1.LabelSelector
		PodMetricsEndpoints []struct {
			Port, Interval, Scheme string
			HonorLabels            bool
			TLSConfig              struct{ InsecureSkipVerify bool }
			Authorization          struct{ Credentials corev1.SecretKeySelector }
			Relabelings            []struct{ Action, TargetLabel, Replacement string }
		}
	}
}

// scrapeConfig translates a PodMonitor as the Prometheus Operator does (generatePodMonitorConfig in version 0.93), with
// given addresses instead of the discovery of pods. The pods are named pod-0, pod-1 and so on.
func scrapeConfig(t *testing.T, monitor *podMonitor, deployment *appsv1.Deployment, token string, urls ...string) map[string]any {
	t.Helper()
	g := NewWithT(t)
	selector, err := metav1.LabelSelectorAsSelector(&monitor.Spec.Selector)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(monitor.Namespace).To(Equal(deployment.Namespace))
	g.Expect(selector.Matches(labels.Set(deployment.Spec.Template.Labels))).To(BeTrue())
	g.Expect(monitor.Spec.PodMetricsEndpoints).To(HaveLen(1))
	endpoint, container := monitor.Spec.PodMetricsEndpoints[0], deployment.Spec.Template.Spec.Containers[0]
	g.Expect(container.Ports).To(ContainElement(And(HaveField("Name", endpoint.Port), HaveField("ContainerPort", BeEquivalentTo(8443)))))
	g.Expect(container.Args).To(ContainElement("--diagnostics-address=:8443"))

	var targets, relabelings []map[string]any
	for n, address := range urls {
		parsed, err := url.Parse(address)
		g.Expect(err).NotTo(HaveOccurred())
		targets = append(targets, map[string]any{"targets": []string{parsed.Host}, "labels": map[string]string{
			"namespace": deployment.Namespace, "container": container.Name, "pod": fmt.Sprint("pod-", n),
			"job": monitor.Namespace + "/" + monitor.Name, "endpoint": endpoint.Port,
		}})
	}
	for _, r := range endpoint.Relabelings {
		relabelings = append(relabelings, map[string]any{"action": r.Action, "target_label": r.TargetLabel, "replacement": r.Replacement})
	}
	return map[string]any{
		"job_name": monitor.Name, "scheme": endpoint.Scheme, "honor_labels": endpoint.HonorLabels, "scrape_interval": "2s",
		"tls_config":     map[string]any{"insecure_skip_verify": endpoint.TLSConfig.InsecureSkipVerify},
		"authorization":  map[string]any{"credentials": token},
		"static_configs": targets, "relabel_configs": relabelings,
	}
}

// prometheus is the address of a running Prometheus.
type prometheus string

func startPrometheus(t *testing.T, scrapeConfigs ...map[string]any) prometheus {
	t.Helper()
	g, folder, address := NewWithT(t), t.TempDir(), loopback.Address().String()
	writeYAML(t, filepath.Join(folder, "config"), map[string]any{"scrape_configs": scrapeConfigs})
	cmd := exec.CommandContext(t.Context(), need.Program(t, "prometheus", "prometheus"), "--log.level=warn",
		"--config.file="+filepath.Join(folder, "config"), "--storage.tsdb.path="+filepath.Join(folder, "data"), "--web.listen-address="+address)
	cmd.Stderr = t.Output()
	g.Expect(cmd.Start()).To(Succeed())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the context kills the program
	return prometheus("http://" + address)
}

func writeYAML(t *testing.T, file string, value any) {
	t.Helper()
	data, err := yaml.Marshal(value)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	NewWithT(t).Expect(os.WriteFile(file, data, 0o600)).To(Succeed())
}

// query returns the labels of each series in the result. An empty result is an error.
func (p prometheus) query(ctx context.Context, expression string) ([]map[string]string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, string(p)+"/api/v1/query?query="+url.QueryEscape(expression), nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close() //nolint:errcheck // only read
	var answer struct {
		Error string
		Data  struct {
			Result []struct{ Metric map[string]string }
		}
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return nil, err
	}
	if len(answer.Data.Result) == 0 {
		return nil, fmt.Errorf("no result for %s %s", expression, answer.Error)
	}
	var out []map[string]string
	for _, series := range answer.Data.Result {
		out = append(out, series.Metric)
	}
	return out, nil
}

// await waits until a query has a result.
func (p prometheus) await(t *testing.T, expression string) (result []map[string]string) {
	t.Helper()
	poll(t, func(ctx context.Context) (err error) {
		result, err = p.query(ctx, expression)
		return err
	})
	return result
}
