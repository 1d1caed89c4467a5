package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/inspect"
)

func reportedWait(rule string, cause model.WaitCause, blocker, message string, remedies ...controlplanev1.WaitRemedy) controlplanev1.Wait {
	return controlplanev1.Wait{
		Rule: rule, Cause: controlplanev1.WaitCause(cause), Message: message, Remedies: remedies, Since: metav1.Now(),
		Blockers: []controlplanev1.Blocker{{Kind: blocker, Name: "demo/other", Unblock: "the advice"}},
	}
}

// gates asks check and plan about a rollout that is pending.
func (w *checked) gates(t *testing.T) {
	needing := func(wait controlplanev1.Wait) controlplanev1.Wait { wait.NeedsOperator = true; return wait }
	stopped := reportedWait(plan.WaitForRolloutSlot, model.CauseQueue, model.BlockerEarlierWave, "a canary has stopped the rollout", "ChangeSpec")
	drain := needing(reportedWait(plan.DrainBeforeMemberRemoval, model.CauseDrain, "Machine", "the drain is stuck", "UnblockDrain"))
	crashes := needing(reportedWait(plan.WaitForLastingHealth, model.CauseHealth, "Cluster", "containers restart", "ChangeSpec"))
	closed := []controlplanev1.MaintenanceWindow{{Start: time.Now().UTC().Add(6 * time.Hour).Format("15:04"), Length: "1h"}}
	cart := []controlplanev1.HealthCheck{{Name: "cart", Kind: "Deployment", Namespace: "shop", ObjectName: "cart"}}
	// No controller runs here, so the rollout of this Deployment never advances.
	labels := map[string]string{"app": "slow"}
	w.create(&appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "slow"}, Spec: appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "a", Image: "a"}}}},
	}})
	slow := []controlplanev1.HealthCheck{{Name: "slow", Kind: "Deployment", Namespace: "default", ObjectName: "slow"}}
	stuck := needing(reportedWait(plan.WaitForHealthChecks, model.CauseHealth, "health check", "no progress", "ChangeSpec"))
	type rollout = controlplanev1.RolloutSpec
	type waits = []controlplanev1.Wait
	const later = "v1.36.4+rke2r1"
	for name, c := range map[string]struct {
		rollout rollout
		waits   waits
		// failure is a verdict without a wait, and version is the proposal.
		failure, version string
		// check begins the result of the check, and plan is before the first step.
		check, plan string
		// warnings is the number of further lines of the check.
		code, warnings int
	}{
		"held":   {rollout: rollout{Hold: new(true)}, check: "blocked: rollouts are held: spec.rollout.hold", plan: "Hold: spec.rollout.hold", code: exitBlocked},
		"window": {rollout: rollout{Windows: closed}, check: "passed: the plan completes after the maintenance window has opened on ", plan: "Window: "},
		"check":  {rollout: rollout{HealthChecks: cart}, check: "blocked: health check cart fails", plan: "BLOCKED: the rollout waits, because health check cart", code: exitBlocked},
		"check behind a window": {
			rollout: rollout{HealthChecks: cart, Windows: closed}, check: "blocked: health check cart fails", plan: "BLOCKED: ", code: exitBlocked,
		},
		"stuck workload, new version": {
			rollout: rollout{HealthChecks: slow}, waits: waits{stuck}, version: later,
			check: "blocked: the rollout waits, because health check slow", plan: "BLOCKED: ", code: exitBlocked, warnings: 1,
		},
		"slot": {waits: waits{reportedWait(plan.WaitForRolloutSlot, model.CauseQueue, "flag", "no slot")}, check: "warning: no slot", plan: "Wait: no slot"},
		"soak": {
			waits: waits{reportedWait(plan.WaitForRolloutSlot, model.CauseQueue, model.BlockerEarlierWave, "soaks")}, check: "warning: soaks", plan: "Wave: soaks",
		},
		"stopped":              {waits: waits{stopped}, check: "blocked: a canary has stopped", plan: "BLOCKED: a canary has stopped", code: exitBlocked},
		"stopped, new version": {waits: waits{needing(stopped)}, version: later, check: "blocked: a canary has stopped", plan: "BLOCKED: a canary", code: exitBlocked},
		"stopped, set back":    {waits: waits{needing(stopped)}, version: oldVersion, check: "passed: the plan completes: 0 servers", plan: "No steps"},
		"drain, new version":   {waits: waits{drain}, version: later, check: "blocked: the drain is stuck", plan: "BLOCKED: the drain is stuck", code: exitBlocked},
		"crashes":              {waits: waits{crashes}, check: "blocked: containers restart", plan: "BLOCKED: containers restart", code: exitBlocked},
		"crashes, new version": {waits: waits{crashes}, version: later, check: "warning: containers restart", plan: "Wait: containers restart"},
		"failing action":       {failure: "quota exceeded", check: "blocked: quota exceeded", plan: "BLOCKED: quota exceeded: run kubectl drover explain", code: exitBlocked},
	} {
		g := NewWithT(t)
		w.edit(w.cp, func() { w.cp.Spec.Version, w.cp.Spec.Rollout = newVersion, c.rollout })
		w.cp.Status.Waits, w.cp.Status.ObservedGeneration, w.cp.Status.Verdict = c.waits, w.cp.Generation, nil
		if c.failure != "" {
			w.cp.Status.Verdict = &controlplanev1.Verdict{State: controlplanev1.VerdictNeedsOperator, Cause: "Failing", Message: c.failure}
		}
		w.status(w.cp)
		a := w.check(t, cmp.Or(c.version, newVersion))
		g.Expect(a.of(check.Rollout)).To(HavePrefix(c.check), name)
		g.Expect(strings.Count(a.of(check.Rollout), "\n")).To(Equal(c.warnings), name)
		g.Expect(a.code).To(Equal(c.code), name)

		var out bytes.Buffer
		err := (&planning{proposal: inspect.Proposal{Version: c.version}}).run(t.Context(), w.session(), &out)
		before, _, _ := strings.Cut(out.String(), "   1. ")
		g.Expect(before).To(ContainSubstring(c.plan), name)
		g.Expect(code(err)).To(Equal(c.code), "%s: %v", name, err)
		g.Expect(c.code != 0 && strings.Contains(out.String(), "matches the spec")).To(BeFalse(), name)
	}
	w.edit(w.cp, func() { w.cp.Spec.Version, w.cp.Spec.Rollout = oldVersion, rollout{} })
	w.cp.Status.Waits, w.cp.Status.Verdict = nil, nil
	w.status(w.cp)
}

func (w *checked) settings(t *testing.T) {
	g := NewWithT(t)
	w.edit(w.cluster, func() { w.cluster.Annotations = map[string]string{controlplanev1.HoldRolloutAnnotation: "freeze"} })
	w.cp.Status.Wave = &controlplanev1.WaveStatus{Revision: 1, Record: "{}"}
	w.status(w.cp)
	g.Expect(strings.Split(w.check(t, newVersion).of(check.Rollout), "\n")).To(HaveExactElements(
		HavePrefix("warning: Cluster c: metadata.annotations["+controlplanev1.HoldRolloutAnnotation+"]: has an effect only on a control plane"),
		HavePrefix("warning: the control plane has no order"), HavePrefix("passed: the plan completes in wave 0: "),
	))
	w.edit(w.cluster, func() { w.cluster.Annotations = nil })
	w.edit(w.cp, func() { w.cp.Spec.Rollout.Order = new(intstr.FromInt32(7)) })
	g.Expect(w.check(t, newVersion).of(check.Rollout)).To(HavePrefix("passed: the plan completes in wave 7: "))
	var out bytes.Buffer
	g.Expect((&planning{proposal: inspect.Proposal{Version: newVersion}}).run(t.Context(), w.session(), &out)).To(Succeed())
	g.Expect(out.String()).To(ContainSubstring("Wave: the control plane is in wave 7."))
	w.cp.Status.Wave = nil
	w.status(w.cp)
}

func (w *checked) topology(t *testing.T) {
	g := NewWithT(t)
	w.edit(w.cluster, func() {
		w.cluster.Spec.Topology = clusterv1.Topology{ClassRef: clusterv1.ClusterClassRef{Name: "class"}, Version: oldVersion}
	})
	g.Expect(w.check(t, newVersion).of(check.Rollout)).To(HavePrefix("passed: the plan completes: 3 servers replaced"))
	g.Expect((&planning{proposal: inspect.Proposal{Version: newVersion}}).run(t.Context(), w.session(), io.Discard)).To(Succeed())
	w.edit(w.cluster, func() { w.cluster.Spec.Topology = clusterv1.Topology{} })
}

func (w statusWorld) settings(t *testing.T) {
	g, cp := NewWithT(t), settledPlane(t, "demo", "typo")
	cp.Status.Wave = &controlplanev1.WaveStatus{Revision: 1, Record: "{}"}
	g.Expect(store(t.Context(), w.api, cp, nil)).To(Succeed())
	cluster := &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "typo"}}
	status := func(kubeconfig string) (string, error) {
		return command(t, "status", "typo", "-n", "demo", "--kubeconfig", kubeconfig)
	}
	g.Expect(status(w.admin)).To(MatchRegexp(`typo +ready .* has no order, and so is in wave 0`))

	patch := `{"spec":{"topology":{"classRef":{"name":"a"},"version":"v1.36.3","controlPlane":{"metadata":{"annotations":{"` + controlplanev1.HoldRolloutAnnotation + `s":"x"}}}}}}`
	g.Expect(w.api.Patch(t.Context(), cluster, client.RawPatch(types.MergePatchType, []byte(patch)))).To(Succeed())
	out, err := status(w.admin)
	g.Expect(err).To(MatchError(errBlocked))
	g.Expect(out).To(MatchRegexp(`typo +at-risk! .* Cluster typo: spec.topology.controlPlane.metadata.annotations.*you probably mean`))

	planes := rbacv1.PolicyRule{APIGroups: []string{controlplanev1.GroupVersion.Group}, Resources: []string{"rke2controlplanes"}, Verbs: []string{"list", "watch"}}
	clusters := rbacv1.PolicyRule{APIGroups: []string{clusterv1.GroupVersion.Group}, Resources: []string{"clusters"}, Verbs: []string{"list"}}
	const unchecked = "Annotations of Clusters are not checked"
	withoutClusters := w.operator("planes", planes)
	g.Expect(status(withoutClusters)).To(ContainSubstring(unchecked))
	for _, kubeconfig := range []string{withoutClusters, w.operator("cluster-lister", planes, clusters)} {
		ctx, interrupt := context.WithCancel(t.Context())
		var seen bytes.Buffer
		c := root()
		c.SetOut(io.MultiWriter(&seen, interrupter(interrupt)))
		c.SetArgs([]string{"status", "typo", "-w", "-n", "demo", "--kubeconfig", kubeconfig})
		g.Expect(c.ExecuteContext(ctx)).To(Succeed())
		g.Expect(seen.String()).To(ContainSubstring(unchecked))
		interrupt()
	}
	g.Expect(errors.Join(w.api.Delete(t.Context(), cp), w.api.Delete(t.Context(), cluster))).To(Succeed())
}

// planKnowsWhatHostsRun asks check and plan about a host that runs an earlier release than its Machine says.
func (w *checked) planKnowsWhatHostsRun(t *testing.T) {
	g, node := NewWithT(t), &corev1.Node{}
	g.Expect(w.api.Get(t.Context(), client.ObjectKey{Name: "n1"}, node)).To(Succeed())
	defer w.kubelet("n1", node.Status.NodeInfo.KubeletVersion)
	w.kubelet("n1", "v1.35.7+rke2r1")
	var out bytes.Buffer
	err := (&planning{proposal: inspect.Proposal{Version: nextMinor}}).run(t.Context(), w.session(), &out)
	g.Expect([]int{code(err), w.check(t, nextMinor).code}).To(HaveEach(exitBlocked))
	g.Expect(out.String()).To(And(HavePrefix("Needs you"), ContainSubstring(plan.NeverDowngradeServers)))
}
