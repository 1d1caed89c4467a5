package main

import (
	"os"
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/clustertest"
)

// TestOperations runs snapshot and restore with the permissions that the documentation lists, and with fewer.
func TestOperations(t *testing.T) {
	w := newFixture(t)
	g := w.g
	w.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "s3.example.com"}
	g.Expect(w.api.Update(t.Context(), w.cp)).To(Succeed())
	rules := documentedRules(t, "snapshot and restore")
	without := func(verb string) string {
		fewer := slices.Clone(rules)
		for i := range fewer {
			fewer[i].Verbs = slices.DeleteFunc(slices.Clone(fewer[i].Verbs), func(v string) bool { return v == verb })
		}
		return w.operator("without-"+verb, fewer...)
	}
	all, noCreate, noDelete := without("nothing"), without("create"), without("delete")
	run := func(kubeconfig string, args ...string) error {
		_, err := w.commandWithController(append(args, "c", "-n", clustertest.Namespace, "--kubeconfig", kubeconfig)...)
		return err
	}
	// The API server needs a moment to know new roles.
	g.Eventually(func() error {
		return run(noDelete, "snapshot", "--name", "s", "--deletion-policy", "Delete", "--wait=false")
	}).WithTimeout(time.Minute).Should(Succeed())
	s := &controlplanev1.RKE2Snapshot{}
	g.Expect(w.api.Get(t.Context(), client.ObjectKey{Namespace: clustertest.Namespace, Name: "s"}, s)).To(Succeed())
	g.Expect(s.Spec.DeletionPolicy).To(Equal(controlplanev1.SnapshotDelete))

	g.Expect(run(noCreate, "snapshot")).To(MatchError(ContainSubstring("missing permission: create rke2snapshots")))
	g.Expect(run(noCreate, "restore", "--file", "f", "--yes")).To(MatchError(ContainSubstring("missing permission: create rke2restores")))
	g.Expect(run(all, "restore", "--file", "f")).To(MatchError(ContainSubstring("no terminal")))
	g.Expect(run(all, "restore")).To(MatchError("choose the data with --snapshot, --file or --newest-member"))
	g.Expect(run(all, "restore", "--newest-member", "--verify-only")).To(Succeed())
	g.Expect(w.restores()).To(BeEmpty())

	// A user who could not cancel a restore gets none.
	g.Expect(run(noDelete, "restore", "--file", "f", "--yes")).To(MatchError(And(ContainSubstring("failed to delete the dry run"), ContainSubstring("missing permission: delete rke2restores"))))
	g.Expect(w.restores()).To(ConsistOf(HaveField("Spec.VerifyOnly", true)))

	g.Expect(run(all, "restore", "--file", "f", "--yes", "--restore-version")).To(Succeed())
	g.Expect(w.restores()).To(ContainElement(HaveField("Spec", And(HaveField("VerifyOnly", false), HaveField("RestoreVersion", true), HaveField("Source.File", "f")))))
}

func (w *fixture) restores() []controlplanev1.RKE2Restore {
	list := &controlplanev1.RKE2RestoreList{}
	w.g.Expect(w.api.List(w.Context(), list)).To(Succeed())
	return list.Items
}

// commandWithController runs a command without input, and completes each RKE2Restore meanwhile.
func (w *fixture) commandWithController(args ...string) (string, error) {
	null, err := os.Open(os.DevNull)
	w.g.Expect(err).NotTo(HaveOccurred())
	defer func() { _ = null.Close() }()
	c, out, ended := root(), &printed{}, make(chan error, 1)
	c.SetIn(null)
	c.SetOut(out)
	c.SetArgs(args)
	go func() { ended <- c.ExecuteContext(w.Context()) }()
	w.g.Eventually(func() int {
		for _, r := range w.restores() {
			if conditions.Has(&r, controlplanev1.RestoreCompletedCondition) {
				continue
			}
			done := metav1.Condition{Type: controlplanev1.RestoreCompletedCondition, Status: metav1.ConditionTrue, Reason: controlplanev1.RestoreCompletedReason}
			if r.Spec.VerifyOnly {
				done.Reason = controlplanev1.RestoreDrillPassedReason
			}
			r.Status.Snapshot = controlplanev1.RestoredSnapshot{TakenAt: r.CreationTimestamp, Version: oldVersion}
			conditions.Set(&r, done)
			w.status(&r)
		}
		return len(ended)
	}).WithTimeout(5*time.Minute).WithPolling(100*time.Millisecond).Should(Equal(1), out.String)
	return out.String(), <-ended
}

func TestBadFlagsOfOperations(t *testing.T) {
	for want, args := range map[string][]string{
		"none of the others can be": {"restore", "c", "--file", "f", "--newest-member"},
		"must not be negative":      {"restore", "c", "--timeout", "-1s"},
		`choose "Retain" or`:        {"snapshot", "c", "--deletion-policy", "keep"},
		"accepts 1 arg(s)":          {"snapshot"},
	} {
		_, err := command(t, append(args, "--kubeconfig", "/no/such/file")...)
		NewWithT(t).Expect(err).To(MatchError(ContainSubstring(want)))
	}
}
