package controlplane

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
	"github.com/drover-project/drover/test/support/need"
)

// etcdSeries returns the series of etcd in a namespace, in the notation of Prometheus.
func etcdSeries(g Gomega, from prometheus.Gatherer, namespace string) map[string]string {
	families, err := from.Gather()
	g.Expect(err).NotTo(HaveOccurred())
	out := map[string]string{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			var labels []string
			for _, l := range m.GetLabel() {
				labels = append(labels, fmt.Sprintf("%s=%q", l.GetName(), l.GetValue()))
			}
			if strings.HasPrefix(f.GetName(), "drover_etcd_") && slices.Contains(labels, fmt.Sprintf("namespace=%q", namespace)) {
				out[f.GetName()+"{"+strings.Join(labels, ",")+"}"] = fmt.Sprint(m.GetGauge().GetValue())
			}
		}
	}
	return out
}

func TestEtcdSeriesAndAlerts(t *testing.T) {
	yes := model.Known(true, time.Now())
	works, unreachable := model.Member{Name: "m", Answers: yes}, model.Member{Name: "m"}
	full, learner := model.Member{Name: "m", Answers: yes, Alarms: []string{"NOSPACE"}}, model.Member{Learner: true}
	list := func(path model.Path, members ...model.Member) model.Etcd {
		return model.Etcd{Path: path, Members: model.Known(members, time.Now())}
	}
	for name, test := range map[string]struct {
		etcd            model.Etcd
		starts, deleted bool
		// Empty values mean that there is no series.
		tolerance, mayFail, confirmed, alarm, alerts string
	}{
		"healthy":             {etcd: list(model.PortForward, works, works, works), tolerance: "1", mayFail: "1", confirmed: "1"},
		"one host is down":    {etcd: list(model.ClientPort, works, works, unreachable), tolerance: "0", mayFail: "0", confirmed: "1", alerts: "WithoutTolerance"},
		"a voter has no Node": {etcd: list(model.PortForward, works, unreachable), tolerance: "0", mayFail: "-1", confirmed: "1"},
		"a third joins":       {etcd: list(model.PortForward, works, works, learner), tolerance: "0", mayFail: "0", confirmed: "1"},
		"no space":            {etcd: list(model.PortForward, full, full, full), tolerance: "1", mayFail: "-2", confirmed: "1", alarm: "1", alerts: "Alarm"},
		"no leader":           {etcd: model.Etcd{Leaderless: []string{"n"}}, tolerance: "-1", mayFail: "-1", confirmed: "0", alerts: "QuorumLost QuorumUnconfirmed"},
		"no response":         {confirmed: "0", alerts: "QuorumUnconfirmed"},
		"only RKE2 responds":  {etcd: list(model.Supervisor, unreachable), mayFail: "-1", confirmed: "0", alerts: "QuorumUnconfirmed"},
		"new":                 {starts: true},
		"deleted":             {deleted: true},
	} {
		t.Run(name, func(t *testing.T) {
			g, registry := NewWithT(t), prometheus.NewRegistry()
			s := model.Observation{Etcd: test.etcd, ControlPlane: model.ControlPlane{Initialized: !test.starts, Deleting: test.deleted}}
			newInstruments(registry).show(client.ObjectKey{Namespace: "demo", Name: "cp"}, s, model.Decision{}, verdict.Result{}, nil, nil)
			series := etcdSeries(g, registry, "demo")
			t.Run("alerts", func(t *testing.T) { expectAlerts(t, series, strings.Fields(test.alerts)) })
			const labels = `name="cp",namespace="demo"}`
			g.Expect(series["drover_etcd_failure_tolerance{"+labels]).To(Equal(test.tolerance))
			g.Expect(series["drover_etcd_members_may_fail{"+labels]).To(Equal(test.mayFail))
			g.Expect(series["drover_etcd_quorum_confirmed{"+labels]).To(Equal(test.confirmed))
			g.Expect(series[`drover_etcd_alarm{alarm="NOSPACE",`+labels]).To(Equal(test.alarm))
		})
	}
}

// expectAlerts has promtool evaluate the shipped rules after 20 minutes of constant series.
func expectAlerts(t *testing.T, series map[string]string, want []string) {
	promtool := need.Program(t, "promtool", "prometheus")
	g, dir := NewWithT(t), t.TempDir()
	manifest, err := os.ReadFile("../../config/monitoring/rules.yaml")
	g.Expect(err).NotTo(HaveOccurred())
	type object = map[string]any
	var shipped struct{ Spec object }
	g.Expect(yaml.Unmarshal(manifest, &shipped)).To(Succeed())
	rules, err := yaml.Marshal(shipped.Spec)
	g.Expect(err).NotTo(HaveOccurred())
	var input, firing []object
	for name, value := range series {
		input = append(input, object{"series": name, "values": value + "+0x20"})
	}
	for _, name := range want {
		firing = append(firing, object{"labels": `{alertname="DroverEtcd` + name + `"}`, "value": 1})
	}
	test, err := yaml.Marshal(object{"rule_files": []string{"rules"}, "tests": []object{{
		"interval": "1m", "input_series": input,
		"promql_expr_test": []object{{"expr": `count by (alertname) (ALERTS{alertstate="firing",alertname=~"DroverEtcd.*"})`, "eval_time": "20m", "exp_samples": firing}},
	}}})
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(os.WriteFile(filepath.Join(dir, "test"), test, 0o600)).To(Succeed())
	g.Expect(os.WriteFile(filepath.Join(dir, "rules"), rules, 0o600)).To(Succeed())
	out, err := exec.CommandContext(t.Context(), promtool, "test", "rules", filepath.Join(dir, "test")).CombinedOutput()
	g.Expect(err).NotTo(HaveOccurred(), "%s", out)
}

func TestPausedControlPlaneHasNoEtcdSeries(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	series := func(g Gomega) map[string]string { return etcdSeries(g, metrics.Registry, w.namespace) }
	w.g.Eventually(series, patience, time.Second).ShouldNot(BeEmpty())
	w.update(func(cp *controlplanev1.RKE2ControlPlane) {
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, clusterv1.PausedAnnotation, "")
	})
	w.g.Eventually(series, patience, time.Second).Should(BeEmpty())
}
