package controlplane

import (
	"errors"
	"flag"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/snapshot"
	"github.com/drover-project/drover/internal/verdict"
	"github.com/drover-project/drover/test/support/reporttest"
)

var updateFleet = flag.Bool("update", false, "Write the golden file with the metrics of a fleet.")

// exposed returns the lines that a scrape gets for a namespace, and those without a namespace.
func exposed(from prometheus.Gatherer, namespace string) []string {
	response := httptest.NewRecorder()
	promhttp.HandlerFor(from, promhttp.HandlerOpts{}).ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return slices.DeleteFunc(strings.Split(strings.TrimSpace(response.Body.String()), "\n"), func(line string) bool {
		return !strings.HasPrefix(line, "drover_") || (strings.Contains(line, "namespace=") && !strings.Contains(line, `namespace="`+namespace+`"`))
	})
}

// The tests of alerts and dashboard in test/release need states that a manager reaches only with workload clusters and
// buckets. Their Prometheus scrapes the golden file, which this test keeps equal to the output of the collectors.
func TestSeriesOfAFleet(t *testing.T) {
	const golden = "../../test/release/testdata/fleet.prom"
	g, registry := NewWithT(t), prometheus.NewRegistry()
	i, now := newInstruments(registry), time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	works := model.Member{Name: "m", Answers: model.Known(true, now)}
	full := model.Member{Name: "m", Answers: model.Known(true, now), Alarms: []string{"NOSPACE"}}
	full.Database = model.Database{SizeBytes: 2 << 30, InUseBytes: 1 << 30, QuotaBytes: 2 << 30}
	list := func(members ...model.Member) model.Etcd {
		return model.Etcd{Path: model.PortForward, Members: model.Known(members, now)}
	}
	current, old := model.Machine{Version: "v1.36.3+rke2r1"}, model.Machine{Version: "v1.35.7+rke2r1", Outdated: []string{"version"}}
	show := func(name string, etcd model.Etcd, slot model.Slot, wait model.Wait, machines ...model.Machine) {
		g.Expect(plan.Rules()).To(ContainElement(HaveField("Name", wait.Rule)))
		cp := model.ControlPlane{Initialized: true, Replicas: 3, Version: current.Version, Slot: slot}
		in := verdict.Input{Observation: model.Observation{Now: now, ControlPlane: cp, Etcd: etcd, Machines: machines}, Decision: model.Decision{Waits: []model.Wait{wait, wait}}}
		i.show(client.ObjectKey{Namespace: "shop", Name: name}, in.Observation, in.Decision, verdict.Judge(in), nil, nil)
	}
	show("stuck", list(works, works, model.Member{Name: "m"}), model.SlotTaken, model.Wait{Rule: "join_one_server_at_a_time", Cause: model.CauseJoin, NeedsOperator: true}, old, old, old, current)
	show("queued", list(works, works, works), model.SlotQueued, model.Wait{Rule: "wait_for_rollout_place", Cause: model.CauseQueue}, old, old, old)
	show("full", list(full, full, full), model.SlotNotNeeded, model.Wait{Rule: "require_healthy_control_plane", Cause: model.CauseUnhealthy}, old, old, old)
	show("nightly", list(works, works, works), model.SlotNotNeeded, model.Wait{Rule: "wait_for_maintenance_window", Cause: model.CauseWindow}, old, current, current)
	show("lost", model.Etcd{Leaderless: []string{"n"}}, model.SlotNotNeeded, model.Wait{Rule: "keep_quorum"}, current)
	for name, workers := range map[string]model.Workers{
		"down":  {Desired: 1, AreDown: true},
		"large": {Desired: 50, Available: 50, Groups: []model.WorkerGroup{{Kind: "MachineDeployment", Name: "a", Stage: model.GroupUpgrading}}},
	} {
		p := reporttest.Healthy(now, "shop", name, "a")
		p.Workers = workers
		judged := p.After(5 * time.Minute).Verdict
		i.show(client.ObjectKey{Namespace: "shop", Name: name}, p.Observation, plan.Decide(p.Observation), judged, nil, nil)
	}
	i.gauges.update(client.ObjectKey{Namespace: "shop", Name: "lost"}, func(s *state) { s.upkeep = []string{"update the kubeconfig"} })
	expiring := func(at time.Time) *clusterv1.Machine {
		return &clusterv1.Machine{Status: clusterv1.MachineStatus{CertificatesExpiryDate: metav1.NewTime(at)}}
	}
	i.showObjects(&scope.Scope{
		ControlPlane: &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{
			Namespace: "shop", Name: "paused", Annotations: map[string]string{controlplanev1.RolloutPlaceAnnotation: ""},
		}},
		Machines: map[string]*clusterv1.Machine{"a": expiring(now.Add(time.Hour)), "b": expiring(now), "unknown": {}},
	}, true)
	i.showWorkers(client.ObjectKey{Namespace: "shop", Name: "paused"},
		&controlplanev1.WorkerCertificatesStatus{ExpireAt: metav1.NewTime(now.Add(time.Minute)), Machine: "worker-a", Unknown: 1})
	i.count(model.CreateMachine{}, model.Observation{}, errors.New("no connection"))
	i.count(model.CreateMachine{}, model.Observation{}, nil)
	for n, value := range []float64{float64(now.Unix()), 0} {
		gauge, labels := snapshot.Collectors()[n].(*prometheus.GaugeVec), prometheus.Labels{"namespace": "shop", "name": "lost"}
		registry.MustRegister(gauge)
		gauge.With(labels).Set(value)
		t.Cleanup(func() { gauge.Delete(labels) })
	}

	got := strings.Join(exposed(registry, "shop"), "\n") + "\n"
	if *updateFleet {
		g.Expect(os.WriteFile(golden, []byte(got), 0o644)).To(Succeed())
	}
	want, err := os.ReadFile(golden)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(got).To(Equal(string(want)), "if the change is intended, run the test with -update")
}

func TestGaugesFollowTheControlPlane(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	labels := `{name="demo-cp",namespace="` + w.namespace + `"`
	series := func() []string { return exposed(metrics.Registry, w.namespace) }
	await := func(want ...string) {
		w.g.Eventually(series, patience, 100*time.Millisecond).Should(ContainElements(want))
	}
	await("drover_paused"+labels+"} 0", "drover_rollout_place_taken"+labels+"} 0", "drover_servers"+labels+`,version="v1.36.3+rke2r1"} 1`)

	machine := w.machines()[0]
	before := machine.DeepCopy()
	machine.Status.CertificatesExpiryDate = metav1.Unix(4e9, 0)
	w.g.Expect(api.Status().Patch(w.ctx, &machine, client.MergeFrom(before))).To(Succeed())
	w.update(func(cp *controlplanev1.RKE2ControlPlane) {
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.HoldRolloutAnnotation, "freeze")
		cp.Spec.Version = "v1.36.4+rke2r1"
	})
	await(`drover_verdict{cause="Hold",` + labels[1:] + `,state="NeedsOperator"} 1`)
	await("drover_needs_operator"+labels+`,rule="hold_rollout"} 1`, "drover_servers_outdated"+labels+"} 1",
		"drover_desired_version_info"+labels+`,version="v1.36.4+rke2r1"} 1`, "drover_certificates_expiry_timestamp_seconds"+labels+"} 4e+09")

	w.update(func(cp *controlplanev1.RKE2ControlPlane) {
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, clusterv1.PausedAnnotation, "")
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RolloutPlaceAnnotation, "true")
	})
	await("drover_paused"+labels+"} 1", "drover_rollout_place_taken"+labels+"} 1")
	w.g.Expect(series()).NotTo(ContainElement(HavePrefix("drover_needs_operator")))
	w.g.Expect(series()).NotTo(ContainElement(ContainSubstring(`state="NeedsOperator"`)))

	w.update(func(cp *controlplanev1.RKE2ControlPlane) { cp.Finalizers = nil })
	w.g.Expect(api.Delete(w.ctx, w.get())).To(Succeed())
	w.g.Eventually(series, patience, 100*time.Millisecond).ShouldNot(ContainElement(ContainSubstring(labels)))
}
