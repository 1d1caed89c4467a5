package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/plugin/manifest"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/test/support/clustertest"
)

const manifestHead = "apiVersion: controlplane.cluster.x-k8s.io/v1beta2\nkind: RKE2ControlPlane\nmetadata: {name: cp}\n"

// planned returns the JSON of a plan.
func (w *fixture) planned(t *testing.T, p inspect.Proposal, text string) (inspect.Outlook, error) {
	g := NewWithT(t)
	var err error
	if text != "" {
		p.Manifest, err = manifest.Read(strings.NewReader(text), "input")
		g.Expect(err).NotTo(HaveOccurred())
	}
	var out bytes.Buffer
	var got inspect.Outlook
	err = (&planning{proposal: p, clusterFlags: clusterFlags{output: output{format: "json"}}}).run(t.Context(), w.session(), &out)
	g.Expect(json.Unmarshal(out.Bytes(), &got)).To(Succeed(), "%v", err)
	return got, err
}

// edit changes an object until the end of a test.
func edit[T client.Object](t *testing.T, w *fixture, object T, change func(T)) {
	g := NewWithT(t)
	g.Expect(w.api.Get(t.Context(), client.ObjectKeyFromObject(object), object)).To(Succeed())
	before := object.DeepCopyObject().(T)
	change(object)
	after := object.DeepCopyObject().(T)
	g.Expect(w.api.Patch(t.Context(), object, client.MergeFrom(before))).To(Succeed())
	t.Cleanup(func() { g.Expect(w.api.Patch(w.Context(), before, client.MergeFrom(after))).To(Succeed()) })
}

func (w *fixture) planInPlace(t *testing.T) {
	g := NewWithT(t)
	got, err := w.planned(t, inspect.Proposal{InPlace: "Prefer"}, "")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(got.Changes).To(ConsistOf("spec.rollout.inPlace.mode: Never -> Prefer"))
	g.Expect(got.Totals).To(And(HaveField("ChangedInPlace", 3), HaveField("Deleted", 0)))
	g.Expect(got.Servers).To(And(HaveLen(3), HaveEach(HaveField("Restart", Equal(&forecast.Restart{Reversible: true})))))

	const newTemplate = "spec: {machineTemplate: {spec: {infrastructureRef: {name: t2}}}}\n"
	got, err = w.planned(t, inspect.Proposal{InPlace: "Prefer"}, manifestHead+newTemplate)
	g.Expect(err).To(MatchError(errBlocked))
	g.Expect(got.Waits[0].Message).To(ContainSubstring("LabMachineTemplate/t2 does not exist"))
	got, err = w.planned(t, inspect.Proposal{InPlace: "Prefer"}, manifestHead+newTemplate+"---\napiVersion: "+clustertest.InfraAPIVersion+"\nkind: LabMachineTemplate\nmetadata: {name: t2}\n")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(got.Totals).To(And(HaveField("ChangedInPlace", 0), HaveField("Replaced", 3)))
	g.Expect(got.Servers).To(HaveEach(And(HaveField("Method", forecast.Replacement), HaveField("Reasons", ConsistOf(ContainSubstring("infrastructureRef"))))))

	sc, err := w.session().Load(t.Context())
	g.Expect(err).NotTo(HaveOccurred())
	sc.Machines["m1"].Annotations[clusterv1.ExcludeNodeDrainingAnnotation] = ""
	servers := []forecast.Server{{Machine: "m0", Restart: &forecast.Restart{Drained: true}}, {Machine: "m1", Restart: &forecast.Restart{Drained: true}}}
	w.session().SkipDrains(t.Context(), sc, &forecast.Forecast{Servers: servers})
	g.Expect(servers).To(HaveExactElements(HaveField("Restart.Drained", true), HaveField("Restart", Equal(&forecast.Restart{DrainSkipped: "the Machine is excluded from drains"}))))

	kubeconfig, file := w.operator("planner", reading...), filepath.Join(t.TempDir(), "cp.yaml")
	g.Expect(os.WriteFile(file, []byte(manifestHead+"spec: {release: v1}"), 0o600)).To(Succeed())
	for flag, want := range map[string]string{
		"--version=": "--version is empty", "--version=1.36": "is not an RKE2 version",
		"--in-place=prefer": "choose Never, Prefer or Require", "--filename=" + file: `unknown field "spec.release"`, "--filename=": "--filename is empty",
	} {
		_, err := command(t, "plan", "c", "-n", clustertest.Namespace, "--kubeconfig", kubeconfig, flag)
		g.Expect(err).To(MatchError(ContainSubstring(want)))
	}
}

// record gives a Machine a desired change that has lasted for a while.
func (w *fixture) record(t *testing.T, machine int, step model.ChangeStep, state model.ChangeState, age time.Duration, message string) {
	sc, err := w.session().Load(t.Context())
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	edit(t, w, w.servers[machine], func(m *clusterv1.Machine) {
		_, to := desired.ServerStates(sc.ControlPlane, m, sc.Configs[m.Name])
		m.Annotations[controlplanev1.ChangeAnnotation] = encoded(t, restart.ChangeRecord{
			ID: "a", Step: step, State: state, Message: message, Since: metav1.NewTime(time.Now().Add(-age)), Version: newVersion, Digest: to.Digest(), HealthTimeoutSeconds: 600,
		})
	})
}

func encoded(t *testing.T, r restart.ChangeRecord) string {
	text, err := json.Marshal(r)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return string(text)
}

func (w *fixture) explainInPlace(t *testing.T) {
	edit(t, w, w.cp, func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlacePrefer })
	w.say(nil)
	secrets := rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"get"}}
	kubeconfigs := []string{w.operator("viewer", reading...), w.operator("secret-viewer", append([]rbacv1.PolicyRule{secrets}, reading...)...)}

	t.Run("replacement reasons without RKE2Configs", func(t *testing.T) {
		g := NewWithT(t)
		w.cp.Status.Rollout = &controlplanev1.RolloutStatus{Pending: []controlplanev1.PendingReplacement{{Machine: "m2", Obstacles: []string{"spec.x needs a replacement"}}}}
		w.status(w.cp)
		e, err := w.sessionWith(kubeconfigs[0]).Explain(t.Context())
		w.cp.Status.Rollout = nil
		w.status(w.cp)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(e.NotInPlace).To(Equal([]explain.NotInPlace{{Machine: "m2", Reasons: []string{"spec.x needs a replacement"}}}))
	})
	t.Run("a restart", func(t *testing.T) {
		g := NewWithT(t)
		w.record(t, 1, model.StepSwitch, model.ChangeRunning, 5*time.Minute, "")
		e, err := w.session().Explain(t.Context())
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(e.State).To(Equal(explain.InProgress))
		g.Expect(e.Now.Sub(e.Changes[0].Since)).To(BeNumerically(">=", 5*time.Minute))
		out, err := command(t, "explain", "c", "-n", clustertest.Namespace, "--kubeconfig", kubeconfigs[0])
		g.Expect(err).To(MatchError(errInProgress), out)
		g.Expect(out).To(And(ContainSubstring("In place    Machine m1, step Switch: RKE2 restarts (for "), ContainSubstring("[rule wait_for_restart]")))
		got, err := w.planned(t, inspect.Proposal{InPlace: "Never"}, "")
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(got.Totals).To(And(HaveField("ChangedInPlace", 1), HaveField("Replaced", 2)))
	})
	t.Run("an overdue restart", func(t *testing.T) {
		g := NewWithT(t)
		w.record(t, 1, model.StepSwitch, model.ChangeRunning, time.Hour, "")
		e, err := w.session().Explain(t.Context())
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(e).To(And(HaveField("State", explain.Blocked), HaveField("Changes", ConsistOf(HaveField("Overdue", true)))))
	})
	t.Run("a revert", func(t *testing.T) {
		g := NewWithT(t)
		w.record(t, 0, model.StepEnded, model.ChangeReverted, time.Minute, "bad flag\x1b[2J")
		w.say([]controlplanev1.Wait{{
			Rule: "never_repeat_reverted_change", Machine: "m0", Message: "reverted: bad flag\x1b[2J", NeedsOperator: true, Since: metav1.Now(),
			Blockers: []controlplanev1.Blocker{{Kind: "RKE2ControlPlane", Name: "cp", Unblock: "correct the spec"}},
		}})
		defer w.say(nil)
		for _, kubeconfig := range kubeconfigs {
			s := w.sessionWith(kubeconfig)
			var out bytes.Buffer
			g.Expect((&explaining{}).once(t.Context(), s, &out)).To(MatchError(errBlocked), out.String())
			g.Expect(out.String()).To(And(ContainSubstring("blocked by! Node n0: bad flag\ufffd[2J\n"), ContainSubstring("limited view"), ContainSubstring("rke2configs")))
		}
		var out bytes.Buffer
		g.Expect((&planning{}).run(t.Context(), w.sessionWith(kubeconfigs[1]), &out)).To(MatchError(errBlocked))
		g.Expect(out.String()).To(ContainSubstring("Warning: The plan may lack differences"))
		// Without the RKE2Config, the digest of the desired state can't be computed.
		v, err := w.sessionWith(kubeconfigs[1]).See(t.Context(), func(sc *scope.Scope) error {
			sc.ControlPlane.Spec.AgentConfig.NodeLabels = []string{"a=b"}
			return nil
		})
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(v.Observation.Machines[0].Change.Desired).To(BeTrue())
		got, err := w.planned(t, inspect.Proposal{}, "")
		g.Expect(err).To(MatchError(errBlocked))
		g.Expect(got.Waits[0].Message).To(ContainSubstring("bad flag"))
		got, err = w.planned(t, inspect.Proposal{Version: "v1.36.4+rke2r1"}, "")
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(got.Totals.ChangedInPlace).To(Equal(3))
	})
}
