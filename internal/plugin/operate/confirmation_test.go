package operate

import (
	"context"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
)

const question = "type the name of the Cluster (prod):"

// other creates an RKE2Restore that the command has not created.
func (w *world) other(name, cluster, reason string) {
	r := &controlplanev1.RKE2Restore{ObjectMeta: w.named(name), Spec: controlplanev1.RKE2RestoreSpec{ClusterName: cluster, Source: controlplanev1.RestoreSource{File: "f"}}}
	w.create(r)
	w.report(r, data(), reason, "")
}

func TestRestore(t *testing.T) {
	w := newWorld(t)
	w.restore(RestoreOptions{File: "nightly"})
	dryRun := w.next(true)
	conditions.Set(dryRun, metav1.Condition{Type: controlplanev1.SnapshotVerifiedCondition, Status: metav1.ConditionTrue, Reason: "Verified", Message: "replace the workers"})
	w.report(dryRun, data(), controlplanev1.RestoreDrillPassedReason, "")
	w.shows(question)
	w.onlyDryRun()
	w.shows(`/prod, control plane prod-cp
Data        snapshot nightly, 48.0 MiB, revision 90210
Version     v1.36.3+rke2r1 in the data, v1.36.3+rke2r1 in spec.version
Loses       all changes since 2026-01-01T21:04:05Z
Note        replace the workers
Deletes     the Machines of all servers, without a drain: cp-a, cp-b

To delete`)
	w.answer(question, "prod")
	r := w.next(false)
	w.Expect(r.Spec).To(BeComparableTo(controlplanev1.RKE2RestoreSpec{
		ClusterName: "prod", Source: controlplanev1.RestoreSource{File: "nightly"}, AcceptLossSince: taken, ClusterUID: string(w.cluster.UID),
	}))
	for _, message := range []string{"Machine cp-a is being deleted", "Machine cp-d starts"} {
		w.report(r, data(), controlplanev1.RestoreInProgressReason, message)
		w.shows(message)
	}
	w.report(r, data(), controlplanev1.RestoreCompletedReason, "")
	w.Expect(w.end()).To(Succeed())
	w.Expect(w.output()).To(MatchRegexp(`\.\n +\w+s  Machine cp-a is being deleted\n +\w+s  Machine cp-d starts\nRKE2Restore \S+ is completed`))
}

func TestNoRestoreWithoutConfirmation(t *testing.T) {
	for name, c := range map[string]struct {
		user func(*world)
		want string
	}{
		"no":         {func(w *world) { w.answer(question, "no") }, `the answer is not "prod"`},
		"yes":        {func(w *world) { w.answer(question, "yes") }, `the answer is not "prod"`},
		"empty":      {func(w *world) { w.answer(question, "") }, `the answer is not "prod"`},
		"wrong name": {func(w *world) { w.answer(question, "prod-cp") }, `the answer is not "prod"`},
		"EOF":        {func(w *world) { _ = w.keyboard.Close() }, "no answer"},
		"Ctrl-C":     {func(w *world) { w.interrupt() }, "interrupted"},
		"paused":     {func(w *world) { w.cluster.Spec.Paused = ptr.To(true); w.update(w.cluster); w.answer(question, "prod") }, "is paused"},
		"upgraded":   {func(w *world) { w.cp.Spec.Version = "v1.36.4+rke2r1"; w.update(w.cp); w.answer(question, "prod") }, "another version now"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.restore(RestoreOptions{NewestMember: true})
			w.pass(data())
			w.shows(question)
			c.user(w)
			w.fails(c.want, "nothing was restored")
			w.onlyDryRun()
		})
	}
}

func TestRestoreIsRefusedEarly(t *testing.T) {
	w := newWorld(t)
	w.operator.console = NewConsole(nil, w)
	w.restore(RestoreOptions{File: "f"})
	w.fails("no terminal", "--yes")
	w.restore(RestoreOptions{Options: Options{Name: "My/Restore"}, File: "f", Yes: true})
	w.fails(`invalid name "My/Restore"`)
	w.start("first")
	record.Restores.ListEnd(w.cp, "previous", "", record.Completed)
	w.update(w.cp)
	for _, name := range []string{"first", "previous"} {
		w.restore(RestoreOptions{Options: Options{Name: name}, File: "f", Yes: true})
		w.fails("the name " + name + " has already started or ended")
	}
	w.delete(w.cluster)
	w.restore(RestoreOptions{File: "f", Yes: true})
	w.fails("docs/operate/restore.md#disaster-recovery")
	w.Expect(w.creations()).To(BeZero())
}

func TestOtherCluster(t *testing.T) {
	foreign := data()
	foreign.OtherCluster = "4f1c"
	for _, id := range []string{"", "ffff"} {
		w := newWorld(t)
		w.restore(RestoreOptions{File: "f", Yes: true, AcceptOtherCluster: id})
		w.pass(foreign)
		w.fails("--accept-other-cluster 4f1c")
		w.onlyDryRun()
	}
	for _, found := range []controlplanev1.RestoredSnapshot{foreign, data()} {
		w := newWorld(t)
		w.restore(RestoreOptions{File: "f", Yes: true, AcceptOtherCluster: "4f1c"})
		w.pass(found)
		w.Expect(w.next(false).Spec.AcceptOtherCluster).To(Equal(found.OtherCluster))
	}
}

func TestVersion(t *testing.T) {
	old := data()
	old.Version = previous
	for name, c := range map[string]struct {
		options RestoreOptions
		answers []string
		want    bool
		says    string
	}{
		"yes":        {answers: []string{"", "maybe", "Y", "prod"}, want: true, says: "sets spec.version to " + previous},
		"no":         {answers: []string{"no", "prod"}, says: "keeps spec.version " + current},
		"flag":       {options: RestoreOptions{RestoreVersion: ptr.To(true)}, answers: []string{"prod"}, want: true, says: "sets spec.version"},
		"flag false": {options: RestoreOptions{RestoreVersion: ptr.To(false)}, answers: []string{"prod"}, says: "keeps spec.version"},
		"--yes":      {options: RestoreOptions{Yes: true}, says: "keeps spec.version " + current + ", because --restore-version is not set"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			c.options.File = "f"
			w.restore(c.options)
			w.pass(old)
			for _, answer := range c.answers {
				w.answer("", answer)
			}
			w.Expect(w.next(false).Spec.RestoreVersion).To(Equal(c.want))
			w.Expect(w.output()).To(And(ContainSubstring(c.says), ContainSubstring("Workers must not be newer than the servers")))
		})
	}
	t.Run("unknown", func(t *testing.T) {
		w := newWorld(t)
		w.restore(RestoreOptions{File: "f", Yes: true, RestoreVersion: ptr.To(true)})
		w.pass(controlplanev1.RestoredSnapshot{TakenAt: taken})
		w.fails("the version of the data is unknown")
		w.onlyDryRun()
	})
}

func TestDataDifferFromTheDryRun(t *testing.T) {
	type found = controlplanev1.RestoredSnapshot
	file, member := RestoreOptions{File: "f"}, RestoreOptions{NewestMember: true}
	for name, c := range map[string]struct {
		options      RestoreOptions
		dryRun, real found
		accepted     metav1.Time
		want         string
	}{
		"other time":     {file, found{TakenAt: later}, found{TakenAt: taken}, later, "all changes since 2026-01-01T21:04:05Z"},
		"other cluster":  {file, found{TakenAt: taken}, found{TakenAt: taken, OtherCluster: "4f1c"}, taken, "the cluster 4f1c"},
		"other version":  {RestoreOptions{File: "f", RestoreVersion: ptr.To(true)}, data(), found{TakenAt: taken, Version: previous}, taken, "the version " + previous},
		"newer snapshot": {member, found{TakenAt: taken}, found{TakenAt: taken, NewerSnapshot: "n"}, metav1.Time{}, "snapshot n has newer data"},
		"member moves behind a newer snapshot": {
			member, found{TakenAt: taken, NewerSnapshot: "n"}, found{TakenAt: later, NewerSnapshot: "n"}, taken, "all changes since 2026-01-01T21:05:05Z",
		},
		"member moves":   {member, found{TakenAt: taken}, found{TakenAt: later}, metav1.Time{}, ""},
		"same newer one": {member, found{TakenAt: taken, NewerSnapshot: "n"}, found{TakenAt: taken, NewerSnapshot: "n"}, taken, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			c.options.Yes = true
			w.restore(c.options)
			w.pass(c.dryRun)
			r := w.next(false)
			w.Expect(r.Spec.AcceptLossSince.Time).To(BeTemporally("==", c.accepted.Time))
			w.Expect(strings.Contains(w.output(), "Snapshot n has newer data")).To(Equal(c.dryRun.NewerSnapshot != ""))
			w.report(r, c.real, controlplanev1.RestorePendingReason, "verified")
			if c.want != "" {
				w.fails("differ from what you confirmed", c.want, "canceled before its start")
				w.Expect(w.restores()).To(BeEmpty())
				return
			}
			w.shows("verified\n")
			w.report(r, c.real, controlplanev1.RestoreCompletedReason, "")
			w.Expect(w.end()).To(Succeed())
		})
	}
}

func TestOtherRestoresAreNamed(t *testing.T) {
	w := newWorld(t)
	w.other("stuck", "prod", controlplanev1.RestoreInProgressReason)
	w.other("waiting", "prod", controlplanev1.RestorePendingReason)
	w.other("refused", "prod", controlplanev1.RestoreRefusedReason)
	w.other("foreign", "test", controlplanev1.RestoreInProgressReason)
	w.run(func(ctx context.Context) error { return w.operator.Restore(ctx, RestoreOptions{File: "f", Yes: true}) })
	w.pass(data())
	w.Expect(w.end()).To(Succeed())
	w.Expect(w.output()).To(And(ContainSubstring("supersedes stuck"), ContainSubstring("RKE2Restore waiting has not started"), ContainSubstring("Watch the restore")))
	w.Expect(strings.Count(w.output(), "Warning")).To(Equal(2))
	w.Expect(w.restores()).To(HaveLen(5))
}

func TestDryRunNamesAPendingRestore(t *testing.T) {
	w := newWorld(t)
	w.other("waiting", "prod", controlplanev1.RestorePendingReason)
	w.restore(RestoreOptions{File: "f", VerifyOnly: true})
	w.pass(data())
	w.Expect(w.end()).To(Succeed())
	w.Expect(w.output()).To(ContainSubstring("RKE2Restore waiting has not started"))
}

func TestRefusalIsPrintedOnce(t *testing.T) {
	w := newWorld(t)
	w.report(w.confirmed(), data(), controlplanev1.RestoreRefusedReason, "etcd has quorum")
	w.fails("etcd has quorum")
	w.Expect(w.output()).NotTo(ContainSubstring("etcd has quorum"))
}

func TestDryRun(t *testing.T) {
	unusable := func(reason string) func(*world, *controlplanev1.RKE2Restore) {
		return func(w *world, r *controlplanev1.RKE2Restore) {
			conditions.Set(r, metav1.Condition{Type: controlplanev1.SnapshotVerifiedCondition, Status: metav1.ConditionFalse, Reason: reason, Message: "the cause"})
			w.report(r, controlplanev1.RestoredSnapshot{}, controlplanev1.RestorePendingReason, "not verified: the cause")
		}
	}
	for want, controller := range map[string]func(*world, *controlplanev1.RKE2Restore){
		"(Damaged): the cause": unusable(controlplanev1.SnapshotDamagedReason),
		"(VerificationFailed): the cause; to list the newest snapshots: kubectl drover restore prod": unusable(controlplanev1.VerificationFailedReason),
		"(Completed)": func(w *world, r *controlplanev1.RKE2Restore) {
			w.report(r, data(), controlplanev1.RestoreCompletedReason, "")
		},
		"was deleted": func(w *world, r *controlplanev1.RKE2Restore) { w.delete(r) },
		"interrupted": func(w *world, _ *controlplanev1.RKE2Restore) { w.interrupt() },
		"(Refused): too old; to restore the version " + previous: func(w *world, r *controlplanev1.RKE2Restore) {
			w.report(r, controlplanev1.RestoredSnapshot{Version: previous}, controlplanev1.RestoreRefusedReason, "too old")
		},
	} {
		for _, verifyOnly := range []bool{false, true} {
			t.Run(want, func(t *testing.T) {
				w := newWorld(t)
				w.restore(RestoreOptions{File: "f", Yes: true, VerifyOnly: verifyOnly})
				controller(w, w.next(true))
				w.fails(want)
				w.Expect(w.output()).NotTo(MatchRegexp("the cause|too old"), "the error has the message")
				w.onlyDryRun()
			})
		}
	}
	t.Run("timeout", func(t *testing.T) {
		w := newWorld(t)
		w.restore(RestoreOptions{Options: Options{Timeout: time.Millisecond}, File: "f", Yes: true})
		w.fails("timed out")
		w.onlyDryRun()
	})
	t.Run("passes without a terminal", func(t *testing.T) {
		w := newWorld(t)
		w.operator.console = NewConsole(nil, w)
		w.restore(RestoreOptions{File: "f", VerifyOnly: true})
		w.pass(data())
		w.Expect(w.end()).To(Succeed())
		w.Expect(w.output()).To(HaveSuffix("all changes since 2026-01-01T21:04:05Z\n" +
			"Deletes     the Machines of all servers, without a drain: cp-a, cp-b\nThe dry run has passed. Nothing was deleted or restored.\n"))
		w.onlyDryRun()
	})
	t.Run("no wait", func(t *testing.T) {
		w := newWorld(t)
		w.Expect(w.operator.Restore(t.Context(), RestoreOptions{Options: Options{Name: "mine"}, File: "f", VerifyOnly: true})).To(Succeed())
		w.Expect(w.next(true).Name).To(Equal("mine"))
	})
}

// The planner asks for confirmation before a member supersedes a restore, also a deleted one.
func TestMemberSupersedes(t *testing.T) {
	w := newWorld(t)
	cp, err := w.operator.controlPlane(t.Context())
	w.Expect(err).NotTo(HaveOccurred())
	cp.Annotations = map[string]string{controlplanev1.RestoreAnnotation: "stuck"}
	w.Expect(w.operator.client.Update(t.Context(), cp)).To(Succeed())
	w.run(func(ctx context.Context) error {
		return w.operator.Restore(ctx, RestoreOptions{NewestMember: true, Yes: true})
	})
	w.pass(data())
	w.Expect(w.end()).To(Succeed())
	w.Expect(w.restores()).To(ConsistOf(HaveField("Spec.AcceptLossSince.Time", BeTemporally("==", data().TakenAt.Time))))
}
