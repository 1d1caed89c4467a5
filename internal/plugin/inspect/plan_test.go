package inspect

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/plugin/manifest"
	admission "github.com/drover-project/drover/internal/webhook/admission/controlplane"
	"github.com/drover-project/drover/test/support/pages"
)

// single returns a control plane with one healthy server cp-a.
func single() (*scope.Scope, model.Observation) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	sc := &scope.Scope{
		Cluster: &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "prod"}},
		ControlPlane: &controlplanev1.RKE2ControlPlane{
			ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "prod-cp"},
			Spec:       controlplanev1.RKE2ControlPlaneSpec{Version: "v1.35.7+rke2r1", Replicas: ptr.To[int32](1)},
		},
	}
	sc.ControlPlane.Status.Version = "v1.35.7+rke2r1"
	sc.ControlPlane.Spec.MachineTemplate.Spec.InfrastructureRef = clusterv1.ContractVersionedObjectReference{APIGroup: "example.com", Kind: "MetalMachineTemplate", Name: "prod"}
	sc.ControlPlane.Status.Initialization.ControlPlaneInitialized = ptr.To(true)
	s := model.Observation{
		Now:          now,
		ControlPlane: model.ControlPlane{Namespace: "shop", Name: "prod-cp", Replicas: 1, MaxSurge: 1, Initialized: true, ExcludeFromLoadBalancers: true, LoadBalancerSettle: 5 * time.Second},
		Cluster: model.Cluster{
			Name: "prod", InfrastructureReady: true, Endpoint: "192.0.2.1:6443", Template: model.Known(true, now), TemplateName: "MetalMachineTemplate/prod",
			Certificates: model.Known(true, now), Registration: model.Known(true, now),
		},
		Machines: []model.Machine{{
			Name: "cp-a", UID: "cp-a", Created: now.Add(-time.Hour), PreDrainHook: true, PreTerminateHook: true, InfrastructureReady: true,
			InfrastructureGone: model.Known(false, now), NodeName: "node-cp-a", Addresses: []string{"192.0.2.10"},
			Node: model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, now),
		}},
	}
	s.Etcd.Members = model.Known([]model.Member{{ID: 0xa0, Name: "node-cp-a-0123abcd", Machine: "cp-a", Leader: true, Answers: model.Known(true, now), NodeReady: model.ConditionTrue}}, now)
	return sc, s
}

// TestPlanTexts compares the output of plan. The flag -rewrite updates the
// expected texts and the page that shows them.
func TestPlanTexts(t *testing.T) {
	datadriven.RunTest(t, "testdata/plans", func(t *testing.T, d *datadriven.TestData) string {
		sc, s := single()
		var p Proposal
		for name, flag := range map[string]*string{"version": &p.Version, "in-place": &p.InPlace} {
			if d.HasArg(name) {
				d.ScanArgs(t, name, flag)
			}
		}
		if d.HasArg("replicas") {
			var replicas int
			d.ScanArgs(t, "replicas", &replicas)
			p.Replicas, s.ControlPlane.Replicas = new(int32(replicas)), replicas
		}
		if d.Input != "" {
			var err error
			if p.Manifest, err = manifest.Read(strings.NewReader(d.Input), "input"); err != nil {
				t.Fatal(err)
			}
			sc.ControlPlane.Annotations = map[string]string{corev1.LastAppliedConfigAnnotation: "{}"}
		}
		admission.Default(&sc.ControlPlane.Spec)
		machine := &clusterv1.Machine{Spec: clusterv1.MachineSpec{Version: sc.ControlPlane.Spec.Version}}
		machine.Annotations = map[string]string{controlplanev1.ServerConfigurationAnnotation: "{}"}
		config := &bootstrapv1.RKE2Config{Spec: sc.ControlPlane.Spec.RKE2ConfigSpec}
		result := Outlook{}
		if err := result.change(t.Context(), sc, p); err == nil {
			cp, m := sc.ControlPlane, &s.Machines[0]
			differences := desired.Differences(cp, machine, config, nil, s.Now)
			s.ControlPlane.Version, m.Version, m.Outdated = cp.Spec.Version, machine.Spec.Version, desired.Texts(differences)
			if mode := cp.Spec.Rollout.InPlace.Mode; mode.Enabled() {
				s.ControlPlane.InPlace = model.InPlaceMode(mode)
				for _, difference := range differences {
					m.ReplacementReasons = append(m.ReplacementReasons, difference.ReplacementReasons...)
				}
			}
			s.Cluster.Template.Value = !d.HasArg("without-template")
			if d.HasArg("out-of-turn") {
				s.ControlPlane.Slot = model.SlotQueued
				s.ControlPlane.ClosedWindow = &model.ClosedWindow{OpensAt: s.Now.Add(43 * time.Hour), Opening: "Saturday 2026-01-03 22:00 UTC"}
			}
			if d.HasArg("gated") {
				s.ControlPlane.Slot = model.SlotQueued
				s.ControlPlane.Waves.WaitsFor.Message = "the rollout waits because control plane shop/canary of wave -1 is unreachable"
				s.FailingChecks = []model.FailingCheck{{Name: "cart", Problem: "Deployment shop/cart has 0 of 2 available pods"}}
			}
			steps, err := forecast.Make(s)
			if err != nil {
				t.Fatal(err)
			}
			if d.HasArg("one-node") {
				steps.SkipDrain("cp-a", "the cluster has no other Node")
			}
			result.Forecast = *steps
		}
		out := result.Text()
		pages.Rewrite(t, "../../../docs/operate", d.Expected, out)
		return out
	})
}

// The pages for operators show the texts that are marked with "shown", and no other plan.
func TestPagesShowPlans(t *testing.T) {
	files, err := filepath.Glob("../../../docs/operate/*.md")
	if err != nil {
		t.Fatal(err)
	}
	var shown, pinned []string
	for _, file := range files {
		for _, block := range pages.Read(t, file).Left() {
			if command, text, _ := strings.Cut(block.Text, "\n"); strings.HasPrefix(command, "$ kubectl drover plan") {
				shown = append(shown, text)
			}
		}
	}
	datadriven.RunTest(t, "testdata/plans", func(t *testing.T, d *datadriven.TestData) string {
		pinned = append(pinned, d.Expected)
		if d.HasArg("shown") && !slices.Contains(shown, d.Expected) {
			t.Errorf("no page shows this:\n%s", d.Expected)
		}
		return d.Expected
	})
	for _, text := range shown {
		if !slices.Contains(pinned, text) {
			t.Errorf("a page shows a plan that is not in testdata/plans:\n%s", text)
		}
	}
}

// The plan lists the steps after a missing confirmation, but does not succeed.
func TestPlanOfARestore(t *testing.T) {
	taken := time.Date(2026, 1, 1, 21, 4, 5, 0, time.UTC)
	verified := model.Known(true, taken)
	for name, tc := range map[string]struct {
		restore  model.Restore
		accepted time.Time
		blocked  bool
		says     string
	}{
		"no confirmation":    {model.Restore{TakenAt: taken, Copy: verified}, time.Time{}, true, `set spec.acceptLossSince to "2026-01-01T21:04:05Z"`},
		"wrong confirmation": {model.Restore{TakenAt: taken, Copy: verified}, taken.Add(time.Hour), true, "does not start without your confirmation"},
		"another cluster":    {model.Restore{TakenAt: taken, Copy: verified, LossAccepted: true, OtherCluster: "0f9a"}, taken, true, "spec.acceptOtherCluster"},
		"confirmation":       {model.Restore{TakenAt: taken, Copy: verified, LossAccepted: true}, taken, false, "matches the spec"},
		"unverified":         {model.Restore{}, time.Time{}, true, "set spec.acceptLossSince to status.snapshot.takenAt"},
		"early confirmation": {model.Restore{}, taken, false, "The plan assumes that spec.acceptLossSince"},
	} {
		sc, s := single()
		object := &controlplanev1.RKE2Restore{Spec: controlplanev1.RKE2RestoreSpec{AcceptLossSince: metav1.NewTime(tc.accepted)}}
		sc.Operation = &record.Operation{Request: record.Request{Object: object}}
		tc.restore.Name, tc.restore.Source = "back", "snapshot nightly"
		s.Restore, s.Cluster.BootstrapData = &tc.restore, verified
		result := Outlook{}
		result.assumeConfirmation(sc, s.Restore)
		steps, err := forecast.Make(s)
		if err != nil {
			t.Fatal(name, err)
		}
		result.Forecast = *steps
		if got, text := result.Blocked(), result.Text(); got != tc.blocked || !strings.Contains(text, tc.says) || !strings.Contains(text, "start restore back") {
			t.Errorf("%s: blocked %t, want %t and %q:\n%s", name, got, tc.blocked, tc.says, text)
		}
	}
}

// The plugin sends no dry run, so its own steps would begin with the start.
func TestPlanWarnsAboutARefusedDryRun(t *testing.T) {
	_, s := single()
	admitted := model.Known(true, s.Now)
	s.Cluster.BootstrapData = admitted
	s.Restore = &model.Restore{Name: "back", Copy: admitted, LossAccepted: true, Writes: &model.Fact[bool]{Known: true, Reason: "denied by the site"}}
	manager := plan.Decide(s).Waits[0]
	s.Restore.Writes = nil
	v, result := &Seen{Observation: s}, Outlook{}
	if result.warnAboutProblem(v) {
		t.Errorf("warnings without a report: %q", result.Warnings)
	}
	v.reported.Waits = []explain.Wait{{Wait: manager}}
	if held := result.warnAboutProblem(v); !held || !strings.Contains(result.Text(), "denied by the site") {
		t.Errorf("held %t:\n%s", held, result.Text())
	}
}
