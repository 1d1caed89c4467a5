package act_test

import (
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/test/support/clustertest"
)

// rotation requests a rotation with a long name.
func (f *fixture) rotation(what controlplanev1.RotationSubject) *controlplanev1.RKE2Rotation {
	object := &controlplanev1.RKE2Rotation{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: strings.Repeat("a.", 60) + "a", UID: "r"},
		Spec:       controlplanev1.RKE2RotationSpec{ClusterName: "c", What: what, AcceptOutage: true},
	}
	f.Create(f.Management, object)
	return object
}

// once carries out an action of a rotation. The same action is then refused, with the previous scope and with a new one.
func (f *fixture) once(action model.Action, calls ...model.Call) *record.Rotation {
	f.t.Helper()
	s, stale := f.Scope(), f.Scope()
	seen := model.Observation{Now: time.Now(), Operation: model.Operation{Rotation: &model.Rotation{Name: s.Operation.Name, Calls: calls}}}
	f.Expect(f.actor.Do(f.t.Context(), s, seen, action)).To(Succeed())
	f.Expect(f.lastEvent()).To(ContainSubstring(model.KindOf(action)))
	f.record(nil)
	f.Expect(f.actor.Do(f.t.Context(), stale, seen, action)).To(beRefused("changed"))
	f.Expect(f.actor.Do(f.t.Context(), f.Scope(), seen, action)).To(beRefused("rotation"))
	f.Expect(f.writes).To(BeEmpty())
	return f.Scope().Operation.Rotating()
}

func to(step model.RotationStep, round int) model.Action {
	return model.AdvanceRotation{Step: step, Round: round}
}

func TestStepsOfARotation(t *testing.T) {
	f := setUp(t, 2, 0)
	object := f.rotation(controlplanev1.RotateToken)
	token := func() string {
		value, err := secrets.LookupToken(t.Context(), f.Management, f.Scope().ClusterKey())
		f.Expect(err).NotTo(HaveOccurred())
		return value
	}
	previous := token()
	// Two rounds show what the end of a round resets.
	r := f.once(to(model.RotationPrepare, 0), model.ReplaceToken, model.NoCall)
	f.Expect(validation.IsDNS1123Subdomain(r.Snapshot)).To(BeEmpty())
	f.Expect(len(r.Snapshot)).To(BeNumerically("<=", 63))
	f.Expect(f.Scope().ControlPlane.Annotations).NotTo(HaveKey(controlplanev1.RotationAnnotation))
	for _, early := range []model.Action{to(model.RotationRestart, 0), model.CallSupervisor{Machine: "m0", Call: model.ReplaceToken}, model.RestartWorker{Node: "w"}, model.CompleteRotation{}} {
		f.Expect(f.do(early)).To(beRefused("has changed"), early.Describe())
	}
	f.Expect(f.once(to(model.RotationCall, 0)).Snapshot).To(BeEmpty(), "there is no bucket")

	f.Expect(f.Management.Delete(t.Context(), object)).To(Succeed())
	f.Expect(f.observe().Rotation).To(And(HaveField("Started", true), HaveField("OutageAccepted", true), HaveField("What", model.Token)))
	f.Expect(f.do(model.RefuseRotation{})).To(beRefused("has changed"))

	now := time.Now()
	observer := observe.New(observe.Options{Client: f.Management, Live: f.Management, Connector: f.Connector(), Now: func() time.Time { return now }})
	ageAfter := func(d time.Duration) time.Duration {
		now = now.Add(d)
		seen, err := observer.Observe(t.Context(), f.Scope())
		f.Expect(err).NotTo(HaveOccurred())
		return seen.Rotation.Attempt.For
	}
	for range 2 { // no supervisor responds
		f.Expect(f.do(model.CallSupervisor{Machine: "m1", Call: model.ReplaceToken})).To(Succeed())
		f.Expect([]time.Duration{ageAfter(time.Hour), ageAfter(time.Hour)}).To(Equal([]time.Duration{0, time.Hour}))
	}
	attempt := And(HaveField("Machine", "m1"), HaveField("Number", 2), HaveField("Failure", Not(BeEmpty())))
	f.Expect(f.once(to(model.RotationPrepare, 0)).Attempt).To(attempt)
	f.Expect(f.once(to(model.RotationCall, 0)).Attempt).To(attempt)
	f.Expect(token()).To(Equal(previous))
	f.Expect(f.once(to(model.RotationRestart, 0)).Servers).To(ConsistOf("m0", "m1"))
	f.Expect(token()).NotTo(Equal(previous))
	f.Expect(f.Scope().ControlPlane.Annotations).To(HaveKeyWithValue(controlplanev1.FormerTokensAnnotation, secrets.TokenHash(previous)))
	f.Expect(f.do(to(model.RotationWorkers, 0))).To(beRefused("has changed"))
	f.Expect(f.once(to(model.RotationPrepare, 1))).To(And(HaveField("Attempt", BeZero()), HaveField("Round", 1)))
	f.once(to(model.RotationRestart, 1))
	f.once(to(model.RotationWorkers, 1))
	f.Expect(f.once(model.CompleteRotation{})).To(BeNil())
}

func TestSkippedOrCanceledSnapshotIsNotTakenLater(t *testing.T) {
	for _, c := range []struct {
		canceled bool
		file     string
	}{{false, ""}, {true, ""}, {false, "taken"}, {true, "taken"}} {
		f := setUp(t, 1, 0)
		f.actor.Workers.Changer = &restart.Changer{Client: f.Management, Live: f.Management, Clusters: f.Connector().Clusters, Now: time.Now}
		object := f.rotation(controlplanev1.RotateToken)
		snapshot := &controlplanev1.RKE2Snapshot{
			ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: f.once(to(model.RotationPrepare, 0), model.ReplaceToken).Snapshot},
			Spec:       controlplanev1.RKE2SnapshotSpec{ClusterName: "c", File: c.file},
		}
		f.Create(f.Management, snapshot)
		if c.canceled {
			f.Expect(f.Management.Delete(t.Context(), object)).To(Succeed())
			f.Expect(f.actor.Continue(t.Context(), f.Scope())).To(Succeed())
		} else {
			f.once(to(model.RotationCall, 0))
		}
		left := &controlplanev1.RKE2SnapshotList{}
		f.Expect(f.Management.List(t.Context(), left)).To(Succeed())
		f.Expect(len(left.Items) == 1).To(Equal(c.file != ""), "%+v", c)
	}
}

// After a crash within the start, the rotation can still be canceled.
func TestCrashWithinTheStartOfARotation(t *testing.T) {
	for writes := range 2 {
		f := setUp(t, 1, 0)
		object := f.rotation(controlplanev1.RotateCertificates)
		f.once(to(model.RotationPrepare, 0), model.NoCall)
		f.record(func(n int) error { return map[bool]error{true: errCrash}[n >= writes] })
		f.Expect(f.do(to(model.RotationRestart, 0))).To(MatchError(errCrash))
		f.record(nil)
		f.Expect(f.Scope().Operation.Phase()).To(Equal(record.Verified))
		f.Expect(f.Management.Delete(t.Context(), object)).To(Succeed())
		f.Expect(f.Scope().Operation).To(BeNil())
		f.Expect(f.actor.Continue(t.Context(), f.Scope())).To(Succeed())
		f.Expect(f.Scope().ControlPlane.Annotations).NotTo(HaveKey(controlplanev1.RotationAnnotation))
	}
}

// An open record of the token keeps the workers of an adopted cluster from joining. No event is needed to close the record.
func TestRecordOfARotationThatDoesNotGoOnIsClosed(t *testing.T) {
	for _, cause := range []string{"none", "deleted", "created again", "created again for another Cluster", "paused", "superseded"} {
		t.Run(cause, func(t *testing.T) {
			f := setUp(t, 1, 0)
			f.actor.Workers.Changer = &restart.Changer{Client: f.Management, Live: f.Management, Clusters: f.Connector().Clusters, Now: time.Now}
			object, want := f.rotation(controlplanev1.RotateToken), record.Canceled
			f.once(to(model.RotationPrepare, 0), model.ReplaceToken)
			switch cause {
			case "none":
				want = record.Verified
			case "paused":
				object.Annotations = map[string]string{clusterv1.PausedAnnotation: ""}
				f.Expect(f.Management.Update(t.Context(), object)).To(Succeed())
			case "superseded":
				want = record.Superseded
				f.once(to(model.RotationCall, 0))
				cp := f.Scope().ControlPlane
				record.Rotations.ListEnd(cp, object.Name, string(model.Token), want)
				f.Expect(f.Management.Update(t.Context(), cp)).To(Succeed())
				fallthrough
			default:
				f.Expect(f.Management.Delete(t.Context(), object)).To(Succeed())
			}
			if cluster := map[string]string{"created again": "c", "created again for another Cluster": "d"}[cause]; cluster != "" {
				object.UID, object.ResourceVersion, object.Spec.ClusterName = "another", "", cluster
				f.Create(f.Management, object)
			}
			f.Expect(f.actor.Continue(t.Context(), f.Scope())).To(Succeed())
			f.Expect(record.Rotations.Lookup(t.Context(), f.Management, client.ObjectKeyFromObject(object))).To(HaveField("Phase", want))
			f.record(nil)
			f.Expect(f.actor.Continue(t.Context(), f.Scope())).To(Succeed())
			f.Expect(f.writes).To(BeEmpty())
		})
	}
}

func TestARotationFollowsTheWindowsOnRequest(t *testing.T) {
	f := setUp(t, 1, 0)
	object := f.rotation(controlplanev1.RotateCertificates)
	f.Expect(f.observe().Rotation.FollowsWindows).To(BeFalse())
	object.Spec.FollowWindows = true
	f.Expect(f.Management.Update(t.Context(), object)).To(Succeed())
	f.Expect(f.observe().Rotation.FollowsWindows).To(BeTrue())
}
