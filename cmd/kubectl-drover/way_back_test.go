package main

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/rollout"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
)

// TestTheWayBack has an upgrade to newVersion, whose first server never joins.
func TestTheWayBack(t *testing.T) {
	const correction = "v1.36.2+rke2r3"
	g, w := NewWithT(t), &upgraded{checked: newChecked(t)}
	w.kubeconfig = w.operator("upgrader", append(documentedRules(t, "check"), documentedRules(t, "upgrade")...)...)
	g.Expect(w.check(t, newVersion).of(check.Snapshot)).To(ContainSubstring("destroys the only backup"))
	w.edit(w.cp, func() { w.cp.Spec.Version = newVersion })
	server, err := desired.NewServer(w.cp, w.cluster, clustertest.Template("t"), "m3", "")
	g.Expect(err).NotTo(HaveOccurred())
	w.create(server.Infrastructure)
	w.create(server.Config)
	w.create(server.Machine)
	server.Machine.Status.Initialization.InfrastructureProvisioned = new(true)
	w.status(server.Machine)
	w.report(controlplanev1.Verdict{State: controlplanev1.VerdictNeedsOperator, Cause: "Join", Rule: plan.JoinOneServerAtATime, Message: "Machine m3 is joining"})
	join := reportedWait(plan.JoinOneServerAtATime, model.CauseJoin, "Machine", "Machine m3 is joining", "RepairServer", "ChangeSpec")
	join.NeedsOperator = true
	w.cp.Status.Waits = []controlplanev1.Wait{join}
	w.status(w.cp)

	w.start(t, "", rollout.Upgrade{Yes: true}).endsWith(t, exitBlocked, "\n  kubectl drover upgrade c -n demo --version "+oldVersion+" --yes\n")
	w.start(t, "n", rollout.Upgrade{Timeout: time.Second}).endsWith(t, exitBlocked, "\n  kubectl drover upgrade c -n demo --version "+oldVersion+"\n")
	for release, want := range map[string]int{oldVersion: 0, correction: 0, newVersion: exitBlocked, "v1.36.1+rke2r1": exitBlocked} {
		a := w.check(t, release)
		g.Expect(a.code).To(Equal(want), a.Text())
	}
	g.Expect(w.check(t, oldVersion).of(check.Snapshot)).NotTo(ContainSubstring("destroys"))

	// Without a kubelet, the command has no route to etcd, which does not block the way back either.
	out, code := w.run(t, "upgrade", "c", "-n", "demo", "--version", oldVersion, "--yes", "--wait=false")
	g.Expect(code).To(BeZero(), out)
	g.Expect(w.versions()).To(HaveEach(oldVersion))
}

func TestAStopDoesNotBlockTheVersionOfTheCanary(t *testing.T) {
	const corrected = "v1.36.4+rke2r1"
	g, w := NewWithT(t), newChecked(t)
	canary := builder.UnownedControlPlane(builder.Cluster(clustertest.Namespace, "other", "other"), "LabMachineTemplate", "t")
	canary.Spec.Version = newVersion
	w.create(canary)
	w.edit(w.cp, func() { w.cp.Spec.Version = newVersion })
	w.cp.Status.Waits = []controlplanev1.Wait{reportedWait(plan.WaitForRolloutSlot, model.CauseQueue, model.BlockerEarlierWave, "a canary has stopped the rollout", "ChangeSpec")}
	w.status(w.cp)
	g.Expect(w.check(t, newVersion).code).To(Equal(exitBlocked))
	g.Expect(w.check(t, corrected).code).To(Equal(exitBlocked))

	together := question(corrected)
	together.options.Together = []string{"demo/c", "demo/other"}
	g.Expect(w.ask(t, together, w.session()).of(check.Rollout)).To(HavePrefix("warning: a canary has stopped"))
	w.edit(canary, func() { canary.Spec.Version = corrected })
	g.Expect(w.check(t, corrected).of(check.Rollout)).To(HavePrefix("warning: a canary has stopped"))
}
