package operate

import (
	"context"
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

var rewrite = flag.Bool("rewrite", false, "write the output into the documentation")

const (
	certificates = controlplanev1.RotateCertificates
	keys         = controlplanev1.RotateEncryptionKeys
	token        = controlplanev1.RotateToken
)

// rotatable returns a world with a healthy control plane, after changes of the control plane.
func rotatable(t *testing.T, changes ...func(*controlplanev1.RKE2ControlPlane)) *world {
	w := newWorld(t)
	w.operator.lag = 0
	for _, change := range changes {
		change(w.cp)
	}
	w.update(w.cp)
	s, n := &w.cp.Status, w.cp.Spec.Replicas
	s.ObservedGeneration, s.Initialization.ControlPlaneInitialized = w.cp.Generation, new(true)
	s.Replicas, s.ReadyReplicas, s.UpToDateReplicas, s.Conditions = n, n, n, nil
	w.condition(controlplanev1.AvailableCondition, metav1.ConditionTrue, "")
	return w
}

func servers(n int32) func(*controlplanev1.RKE2ControlPlane) {
	return func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Replicas = &n }
}

func secretbox(cp *controlplanev1.RKE2ControlPlane) {
	cp.Spec.ServerConfig.SecretsEncryption = &controlplanev1.SecretsEncryption{Provider: "secretbox"}
}

func (w *world) condition(kind string, status metav1.ConditionStatus, message string) {
	conditions.Set(w.cp, metav1.Condition{Type: kind, Status: status, Reason: "Test", Message: message})
	w.Expect(api.Status().Update(w.t.Context(), w.cp)).To(Succeed())
}

func (w *world) rotate(options RotateOptions) {
	options.Wait = true
	w.run(func(ctx context.Context) error { return w.operator.Rotate(ctx, options) })
}

func (w *world) rotations() []controlplanev1.RKE2Rotation {
	list := &controlplanev1.RKE2RotationList{}
	w.Expect(api.List(w.t.Context(), list, client.InNamespace(w.cluster.Namespace))).To(Succeed())
	return list.Items
}

// onlyRotation waits for a rotation, and expects no second one.
func (w *world) onlyRotation() *controlplanev1.RKE2Rotation {
	w.t.Helper()
	w.Eventually(func() int { return len(w.rotations()) + len(w.result) }).ShouldNot(BeZero())
	w.Expect(w.rotations()).To(HaveLen(1), w.output)
	return &w.rotations()[0]
}

// rotating stores the status of a rotation.
func (w *world) rotating(r *controlplanev1.RKE2Rotation, reason, message string) {
	status := metav1.ConditionFalse
	if reason == controlplanev1.RotationCompletedReason {
		status = metav1.ConditionTrue
	}
	conditions.Set(r, metav1.Condition{Type: controlplanev1.RotationCompletedCondition, Status: status, Reason: reason, Message: message})
	w.Expect(api.Status().Update(w.t.Context(), r)).To(Succeed())
}

func (w *world) stalls(r *controlplanev1.RKE2Rotation, step, reason, message string) {
	r.Status.Step = step
	w.cp.Status.Waits = []controlplanev1.Wait{{Rule: plan.StartRotationWhenSettled, Message: message, Since: taken, NeedsOperator: true}}
	w.Expect(api.Status().Update(w.t.Context(), w.cp)).To(Succeed())
	w.rotating(r, reason, message)
}

// started returns a rotation of the token that the command follows, and that has started.
func (w *world) started() *controlplanev1.RKE2Rotation {
	w.rotate(RotateOptions{What: token, Yes: true})
	r := w.onlyRotation()
	w.cp.Annotations = map[string]string{controlplanev1.RotationAnnotation: r.Name}
	w.update(w.cp)
	w.rotating(r, controlplanev1.RotationInProgressReason, "RKE2 restarts on cp-a")
	w.shows("s  RKE2 restarts on cp-a\n")
	return r
}

func TestRotationIsAsInThePage(t *testing.T) {
	w := rotatable(t)
	w.rotate(RotateOptions{What: certificates})
	w.shows(question)
	w.Expect(w.creations()).To(BeZero())
	const path = "../../../docs/operate/certificates.md"
	want := "$ kubectl drover rotate prod certificates -n shop\n" + strings.ReplaceAll(strings.TrimSpace(w.output()), w.cluster.Namespace, "shop") + "\n```"
	page, err := os.ReadFile(path)
	w.Expect(err).NotTo(HaveOccurred())
	if *rewrite {
		page = regexp.MustCompile("(?s)\\$ kubectl drover rotate prod certificates.*?```").ReplaceAllLiteral(page, []byte(want))
		w.Expect(os.WriteFile(path, page, 0o644)).To(Succeed())
	}
	w.Expect(strings.Contains(string(page), want)).To(BeTrue(), "run the test with -rewrite:\n%s", want)

	w.answer(question, "prod")
	r := w.onlyRotation()
	w.Expect(r.Spec).To(Equal(controlplanev1.RKE2RotationSpec{ClusterName: "prod", What: certificates}))
	w.rotating(r, controlplanev1.RotationCompletedReason, "One worker was left out")
	w.Expect(w.end()).To(Succeed())
	w.Expect(w.output()).To(HaveSuffix("One worker was left out\nRKE2Rotation " + r.Name + " is completed.\n"))
}

func TestEffectsOfRotations(t *testing.T) {
	type changes = []func(*controlplanev1.RKE2ControlPlane)
	external := func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.ServerConfig.ExternalDatastoreSecret = &corev1.ObjectReference{Name: "database"}
	}
	noBucket := func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = nil }
	for name, c := range map[string]struct {
		options RotateOptions
		changes changes
		want    []string
		// outage is true if the summary names an outage, confirmation if the outage needs a flag.
		outage, confirmation bool
	}{
		"aescbc":              {options: RotateOptions{What: keys}, want: []string{"3 times on each of the 3 servers", "Workers     no restart\n", "is taken first"}},
		"secretbox":           {RotateOptions{What: keys}, changes{secretbox}, []string{"once on each", "can't read Secrets", "writes of Secrets are refused"}, true, true},
		"secretbox, alone":    {RotateOptions{What: keys}, changes{secretbox, servers(1)}, []string{"once on the only server"}, true, false},
		"secretbox and token": {RotateOptions{What: token, SkipSnapshot: true}, changes{secretbox}, []string{"the agent token", "prod-token", "none, because of --skip-snapshot"}, false, false},
		"two members":         {RotateOptions{What: token}, changes{servers(2), noBucket}, []string{"quorum", "has no bucket"}, true, true},
		"two and a database":  {RotateOptions{What: certificates}, changes{servers(2), external}, []string{"back up the external datastore"}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := rotatable(t, c.changes...)
			c.options.Yes = true
			err := w.operator.Rotate(t.Context(), c.options)
			if c.confirmation {
				w.Expect(err).To(MatchError(ContainSubstring("use --accept-outage; nothing was rotated")))
				w.Expect(w.creations()).To(BeZero())
				c.options.AcceptOutage = true
				err = w.operator.Rotate(t.Context(), c.options)
			}
			w.Expect(err).NotTo(HaveOccurred())
			for _, text := range c.want {
				w.Expect(w.output()).To(ContainSubstring(text))
			}
			w.Expect(strings.Contains(w.output(), "kubectl drover export prod -n "+w.cluster.Namespace+" --output-file")).To(Equal(c.options.What == token))
			w.Expect(strings.Contains(w.output(), "\nOutage")).To(Equal(c.outage))
			w.Expect(w.onlyRotation().Spec).To(Equal(controlplanev1.RKE2RotationSpec{
				ClusterName: "prod", What: c.options.What, AcceptOutage: c.confirmation, SkipSnapshot: c.options.SkipSnapshot,
			}))
		})
	}
}

func (w *world) finds(found Finding) {
	w.operator.Inspect = func(context.Context, model.RotationSubject) Finding { return found }
}

func TestSummaryCountsTheRoundsThatWereFound(t *testing.T) {
	w := rotatable(t)
	w.finds(Finding{Calls: []model.Call{model.NoCall, model.Reencrypt, model.AddKey, model.UseKey, model.Reencrypt}})
	w.Expect(w.operator.Rotate(t.Context(), RotateOptions{What: keys, Yes: true})).To(Succeed())
	w.shows("RKE2 restarts 5 times")
}

// withoutRotations is a management cluster with the CRDs of an earlier release.
type withoutRotations struct{ client.Client }

func (withoutRotations) List(context.Context, client.ObjectList, ...client.ListOption) error {
	return &meta.NoKindMatchError{}
}

func TestImpossibleRotationCreatesNothing(t *testing.T) {
	other := func(name string, what controlplanev1.RotationSubject) func(*world) {
		return func(w *world) { w.create(w.operator.rotation(name, RotateOptions{What: what})) }
	}
	sick := func(w *world) { w.condition(controlplanev1.EtcdClusterHealthyCondition, "False", "member a is down") }
	for want, change := range map[string]func(*world){
		"does not exist":                   func(w *world) { w.delete(w.cluster) },
		"is paused":                        func(w *world) { w.cluster.Spec.Paused = new(true); w.update(w.cluster) },
		"is unhealthy: member a is down":   sick,
		"is rolling-out; details":          func(w *world) { sick(w); w.condition(controlplanev1.RollingOutCondition, "True", "") },
		"is stale":                         func(w *world) { w.cp.Spec.Version = previous; w.update(w.cp) },
		"has not ended: RKE2Restore back":  func(w *world) { w.other("back", "prod", controlplanev1.RestoreInProgressReason) },
		"rotate prod encryption-keys":      other("audit", keys),
		"RKE2Rotation another rotates the": other("another", token),
		"upgrade Drover":                   func(w *world) { w.operator.client = withoutRotations{w.operator.client} },
		"can't be rotated: it is off":      func(w *world) { w.finds(Finding{Problem: "it is off"}) },
		"no terminal":                      func(w *world) { w.operator.console = NewConsole(nil, w) },
		"audit has already started or ended": func(w *world) {
			record.Rotations.ListEnd(w.cp, "audit", "Token", record.Completed)
			w.update(w.cp)
		},
	} {
		t.Run(want, func(t *testing.T) {
			w := rotatable(t)
			change(w)
			w.rotate(RotateOptions{Options: Options{Name: "audit"}, What: token})
			w.fails(want)
			w.Expect(w.creations()).To(BeZero())
		})
	}
}

func TestNoRotationWithoutConfirmation(t *testing.T) {
	for want, user := range map[string]func(*world){
		`the answer is not "prod"`: func(w *world) { w.answer(question, "yes") },
		"interrupted":              func(w *world) { w.interrupt() },
		"has changed meanwhile": func(w *world) {
			w.cp.Annotations = map[string]string{controlplanev1.RotationAnnotation: "faster"}
			record.Rotations.ListEnd(w.cp, "faster", "Token", record.Completed)
			w.update(w.cp)
			w.answer(question, "prod")
		},
		"has not ended: RKE2Rotation faster": func(w *world) {
			w.create(w.operator.rotation("faster", RotateOptions{What: token}))
			w.answer(question, "prod")
		},
	} {
		w := rotatable(t)
		w.rotate(RotateOptions{What: token})
		w.shows(question)
		user(w)
		w.fails(want, "nothing was rotated")
		w.Expect(w.creations()).To(BeZero())
	}
}

func TestRotationWaitsForANewerStatusAndIgnoresWarnings(t *testing.T) {
	w := rotatable(t)
	w.operator.lag = time.Hour
	w.cp.Status.CertificatesExpireAt = metav1.NewTime(time.Now().Add(time.Hour))
	w.condition(controlplanev1.MachinesReadyCondition, "False", "")
	w.rotate(RotateOptions{What: certificates, Yes: true})
	w.shows("is unhealthy. Waiting")
	w.condition(controlplanev1.MachinesReadyCondition, "True", "")
	w.onlyRotation()
}

func TestRotationThatCannotStartIsDeleted(t *testing.T) {
	for want, manager := range map[string]func(*world, *controlplanev1.RKE2Rotation){
		"can't start: encryption is off; the object is deleted": func(w *world, r *controlplanev1.RKE2Rotation) {
			w.rotating(r, controlplanev1.RotationRefusedReason, "encryption is off.")
		},
		"other words (or run the command again with --accept-outage); the": func(w *world, r *controlplanev1.RKE2Rotation) {
			r.Status.Step = "Pending"
			w.cp.Status.Verdict = &controlplanev1.Verdict{State: controlplanev1.VerdictNeedsOperator}
			w.cp.Status.Waits = []controlplanev1.Wait{{
				Rule: plan.StartRotationWhenSettled, Since: taken, NeedsOperator: true, Remedies: []controlplanev1.WaitRemedy{"AcceptOutage"},
			}}
			w.Expect(api.Status().Update(w.t.Context(), w.cp)).To(Succeed())
			w.rotating(r, controlplanev1.RotationPendingReason, "other words")
		},
		"again with --accept-outage); the rotation is canceled": func(w *world, r *controlplanev1.RKE2Rotation) {
			w.stalls(r, "Pending", controlplanev1.RotationPendingReason, "set spec.acceptOutage")
		},
	} {
		w := rotatable(t)
		w.rotate(RotateOptions{What: keys, Yes: true})
		manager(w, w.onlyRotation())
		w.fails(want)
		w.Expect(w.rotations()).To(BeEmpty())
	}
	w := rotatable(t)
	w.operator.patience = 0
	w.rotate(RotateOptions{What: keys, Yes: true})
	w.fails("no manager has observed", "canceled before its start")
	w.Expect(w.rotations()).To(BeEmpty())
}

func TestRetryFollowsTheSameRotation(t *testing.T) {
	w := rotatable(t)
	r := w.started()
	w.stalls(r, "Restart", controlplanev1.RotationInProgressReason, "set spec.acceptOutage")
	w.shows("again with --accept-outage")
	w.interrupt()
	w.fails("interrupted; the rotation has started and goes on")

	w.condition(controlplanev1.AvailableCondition, "False", "")
	w.rotate(RotateOptions{What: token, AcceptOutage: true})
	w.shows("acceptOutage is true")
	w.interrupt()
	w.fails("goes on")
	w.rotate(RotateOptions{What: token})
	r = w.onlyRotation()
	w.rotating(r, controlplanev1.RotationInProgressReason, "RKE2 restarts on cp-b")
	w.shows("cp-b")
	w.rotating(r, controlplanev1.RotationSupersededReason, "restore back has started")
	w.fails("has ended (Superseded): restore back has started")
	w.Expect(w.onlyRotation().Spec.AcceptOutage).To(BeTrue())
	w.Expect(w.creations()).To(Equal(1))
}

func TestRetryKeepsAWaitingRotationOfAnotherAuthor(t *testing.T) {
	w := rotatable(t)
	w.create(w.operator.rotation("from-git", RotateOptions{What: token}))
	w.stalls(w.onlyRotation(), "Pending", controlplanev1.RotationPendingReason, "Machine cp-a is paused")
	w.rotate(RotateOptions{What: token})
	w.shows("Machine cp-a is paused")
	w.interrupt()
	w.fails("the rotation goes on", "kubectl delete rke2rotation from-git")
	w.onlyRotation()
}

func TestConfirmationHasAFieldManagerThatFluxLeavesAlone(t *testing.T) {
	w := rotatable(t)
	w.create(w.operator.rotation("from-git", RotateOptions{What: token}))
	w.Expect(w.operator.Rotate(t.Context(), RotateOptions{What: token, AcceptOutage: true})).To(Succeed())
	r := w.onlyRotation()
	w.Expect(r.Spec.AcceptOutage).To(BeTrue())
	w.Expect(r.ManagedFields).To(HaveEach(HaveField("Manager", Not(HavePrefix("kubectl")))))
}

func TestRetryShowsADeletedRotationAgain(t *testing.T) {
	w := rotatable(t)
	name := w.started().Name
	w.delete(w.onlyRotation())
	w.fails("was deleted; the rotation has started and goes on")

	w.rotate(RotateOptions{Options: Options{Name: "new"}, What: token, Yes: true})
	w.fails("remove --name")
	w.rotate(RotateOptions{What: keys})
	w.rotating(w.onlyRotation(), controlplanev1.RotationRefusedReason, "a rotation with another spec.what has used this name")
	w.fails("another operation is in progress", "has another subject", "the object is deleted")

	w.rotate(RotateOptions{What: token, AcceptOutage: true})
	r := w.onlyRotation()
	w.Expect(r).To(And(HaveField("Name", name), HaveField("Spec.AcceptOutage", true)))
	w.rotating(r, controlplanev1.RotationCompletedReason, "")
	w.Expect(w.end()).To(Succeed())

	// After the end, the same command is a new rotation.
	record.Rotations.ListEnd(w.cp, name, "Token", record.Completed)
	w.update(w.cp)
	w.Expect(w.operator.Rotate(t.Context(), RotateOptions{What: token, Yes: true})).To(Succeed())
	w.Expect(w.rotations()).To(HaveLen(2))
}

func TestWrongSubjectOfADeletedRotationFailsWithoutWait(t *testing.T) {
	w := rotatable(t)
	r := w.started()
	w.delete(r)
	w.fails("was deleted")
	withoutWait := func(what controlplanev1.RotationSubject) {
		w.run(func(ctx context.Context) error { return w.operator.Rotate(ctx, RotateOptions{What: what, Yes: true}) })
	}
	withoutWait(keys)
	w.rotating(w.onlyRotation(), controlplanev1.RotationRefusedReason, "a rotation with another spec.what has used this name")
	w.fails("has another subject", "the object is deleted")

	// A refused object that the user has created does not hide the rotation.
	wrong := w.operator.rotation(r.Name, RotateOptions{What: keys})
	w.Expect(api.Create(t.Context(), wrong)).To(Succeed())
	w.rotating(wrong, controlplanev1.RotationRefusedReason, "")
	withoutWait(token)
	w.fails("has another subject", "first run: kubectl delete")
	w.delete(w.onlyRotation())

	withoutWait(token)
	w.rotating(w.onlyRotation(), controlplanev1.RotationInProgressReason, "")
	w.Expect(w.end()).To(Succeed())
	w.Expect(w.onlyRotation().Name).To(Equal(r.Name))
}

func TestGeneratedNamesFitIntoALabel(t *testing.T) {
	o := &Operator{cluster: client.ObjectKey{Name: strings.Repeat("c", 63)}}
	for _, word := range Subjects() {
		NewWithT(t).Expect(validation.IsDNS1123Label(o.uniqueName(word))).To(BeEmpty())
	}
}
