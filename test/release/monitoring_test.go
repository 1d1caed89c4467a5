package release

import (
	"crypto/tls"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/drover-project/drover/test/support/loopback"
	"github.com/drover-project/drover/test/support/need"
	"github.com/drover-project/drover/test/support/pages"
)

const monitoringFile = "drover-monitoring.yaml"

// TestMonitoring has a real Prometheus scrape the managers as the PodMonitors say. The managers are those for one
// namespace, which have the fewest permissions. The control-plane manager has two replicas.
func TestMonitoring(t *testing.T) {
	t.Parallel()
	need.Program(t, "prometheus", "prometheus")
	g, p, monitoring := NewWithT(t), startPlane(t), released(t, monitoringFile, nil)
	bootstrap, controlPlane := kustomized(t, "config/namespaced/bootstrap"), kustomized(t, "config/namespaced/control-plane")
	i := p.installRelease(t, bootstrap, controlPlane)
	p.newCluster(t, "default", "first", nil).firstServer(t)
	standby := p.start(t, controlPlane, loopback.Address())

	p.install(t, append(ofKind(monitoring, "ServiceAccount"), ofKind(monitoring, "Secret")...))
	monitors := all[podMonitor](t, monitoring, "PodMonitor")
	g.Expect(monitors).To(HaveLen(2))
	tokens := []string{p.tokenOf(t, monitors[0], monitoring), p.tokenOf(t, monitors[1], monitoring)}
	g.Expect(statusOf(t, i.bootstrap.diagnostics, tokens[0])).To(Equal(http.StatusForbidden))
	g.Expect(statusOf(t, i.controlPlane.diagnostics, tokens[1])).To(Equal(http.StatusForbidden))
	p.install(t, append(ofKind(monitoring, "ClusterRole"), ofKind(monitoring, "ClusterRoleBinding")...))

	prom := startPrometheus(t,
		scrapeConfig(t, monitors[0], one[appsv1.Deployment](t, bootstrap, "Deployment"), tokens[0], i.bootstrap.diagnostics),
		scrapeConfig(t, monitors[1], one[appsv1.Deployment](t, controlPlane, "Deployment"), tokens[1],
			i.controlPlane.diagnostics, standby.diagnostics, serveFleet(t)))
	prom.await(t, `sum(up) == 4`) // a manager remembers a refusal for 30 seconds
	g.Expect(statusOf(t, strings.Replace(standby.diagnostics, "/metrics", "/debug/pprof/", 1), tokens[1])).To(Equal(http.StatusForbidden))

	const first = `drover_paused{namespace="default",name="first"`
	g.Expect(prom.await(t, first+`}`)).To(ConsistOf(HaveKeyWithValue("pod", "pod-0")))
	t.Run("the cases of alerts have real series", prom.hasSeriesOfCases)
	t.Run("every query of the dashboard has a result", prom.answersDashboard)

	i.controlPlane.stop()
	prom.await(t, first+`,pod="pod-1"} and on (job, pod) leader_election_master_status == 1`)
}

func ofKind(objects []*unstructured.Unstructured, kind string) (found []*unstructured.Unstructured) {
	for _, object := range objects {
		if object.GetKind() == kind {
			found = append(found, object)
		}
	}
	return found
}

// tokenOf returns a token of the account for which Kubernetes would fill the Secret of a PodMonitor.
func (p *plane) tokenOf(t *testing.T, monitor *podMonitor, objects []*unstructured.Unstructured) string {
	t.Helper()
	g, credentials := NewWithT(t), monitor.Spec.PodMetricsEndpoints[0].Authorization.Credentials
	var secret *corev1.Secret
	g.Expect(all[corev1.Secret](t, objects, "Secret")).To(ContainElement(And(HaveField("Namespace", monitor.Namespace), HaveField("Name", credentials.Name)), &secret))
	g.Expect(secret.Type).To(Equal(corev1.SecretTypeServiceAccountToken))
	g.Expect(credentials.Key).To(Equal(corev1.ServiceAccountTokenKey))
	return p.token(t, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: secret.Namespace, Name: secret.Annotations[corev1.ServiceAccountNameKey]}})
}

func statusOf(t *testing.T, url, token string) int {
	t.Helper()
	g := NewWithT(t)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	g.Expect(err).NotTo(HaveOccurred())
	request.Header.Set("Authorization", "Bearer "+token)
	c := http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	response, err := c.Do(request)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(response.Body.Close()).To(Succeed())
	return response.StatusCode
}

// serveFleet serves what the manager's collectors expose for clusters in trouble. TestSeriesOfAFleet in
// internal/controlplane writes and checks the file.
func serveFleet(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", loopback.Address().String())
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		http.ServeFile(w, r, "testdata/fleet.prom")
	})}}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.URL
}

func (p prometheus) answersDashboard(t *testing.T) {
	g := NewWithT(t)
	configMap := one[corev1.ConfigMap](t, released(t, monitoringFile, nil), "ConfigMap")
	g.Expect(configMap.Labels).To(HaveKeyWithValue("grafana_dashboard", "1"))
	var dashboard struct {
		Templating struct {
			List []struct{ Type, Query string }
		}
		Panels []struct {
			Type, Title string
			Panels      []any
			Targets     []struct{ Expr, LegendFormat string }
		}
	}
	g.Expect(json.Unmarshal([]byte(configMap.Data["drover.json"]), &dashboard)).To(Succeed())
	g.Expect(dashboard.Panels).NotTo(BeEmpty())
	for _, variable := range dashboard.Templating.List {
		if variable.Type != "datasource" {
			parts := regexp.MustCompile(`^label_values\((.+), (\w+)\)$`).FindStringSubmatch(variable.Query)
			g.Expect(parts).NotTo(BeEmpty(), variable.Query)
			g.Expect(p.await(t, parts[1])).To(ContainElement(HaveKeyWithValue(parts[2], "shop")))
		}
	}
	variables := strings.NewReplacer("$namespace", "shop", "$__rate_interval", "5m")
	for _, panel := range dashboard.Panels {
		g.Expect(panel.Panels).To(BeEmpty(), "this test does not look into collapsed rows")
		g.Expect(len(panel.Targets) == 0).To(Equal(panel.Type == "row"), panel.Title)
		for _, target := range panel.Targets {
			expression := variables.Replace(target.Expr)
			result := p.await(t, expression)
			if label := strings.Trim(target.LegendFormat, "{}"); label != target.LegendFormat {
				g.Expect(result).To(HaveEach(HaveKey(label)), panel.Title)
			}
			// A total falls back to zero, which would hide a wrong name.
			if total, _, found := strings.Cut(expression, " or 0 * "); found {
				p.await(t, total)
			}
		}
	}
}

func TestRoleMayOnlyReadMetrics(t *testing.T) {
	role := one[rbacv1.ClusterRole](t, released(t, monitoringFile, nil), "ClusterRole")
	NewWithT(t).Expect(role.Rules).To(ConsistOf(rbacv1.PolicyRule{NonResourceURLs: []string{"/metrics"}, Verbs: []string{"get"}}))
}

// The kustomization of the page moves all objects and the subjects of the binding.
func TestMonitoringInAnotherNamespace(t *testing.T) {
	g, folder := NewWithT(t), t.TempDir()
	block := pages.Read(t, filepath.Join(root, "docs", "operate", "monitoring.md")).Take(t, "Adapt the objects", "resources:")
	save(t, filepath.Join(folder, monitoringFile), readText(t, dist, "release", monitoringFile))
	g.Expect(os.WriteFile(filepath.Join(folder, "kustomization.yaml"), []byte(block.Text), 0o600)).To(Succeed())
	relative, err := filepath.Rel(root, folder)
	g.Expect(err).NotTo(HaveOccurred())
	objects := kustomized(t, relative)

	moved := HaveEach(HaveField("Namespace", "capi-providers"))
	g.Expect(one[rbacv1.ClusterRoleBinding](t, objects, "ClusterRoleBinding").Subjects).To(moved)
	g.Expect(all[corev1.Secret](t, objects, "Secret")).To(moved)
	g.Expect(all[podMonitor](t, objects, "PodMonitor")).To(And(moved, HaveEach(And(
		HaveField("Labels", HaveKey("release")), HaveField("Spec.Selector.MatchLabels", Not(HaveKey("release")))))))
}
