package rolloutlimit

import (
	"context"
	"errors"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

const soak = time.Hour

// writer counts the patches, which succeed unless err is set.
type writer struct {
	client.Client
	patches int
	err     error
}

func (w *writer) Patch(context.Context, client.Object, client.Patch, ...client.PatchOption) error {
	w.patches++
	return w.err
}

func (w *writer) Status() client.SubResourceWriter { return statusWriter{of: w} }

type statusWriter struct {
	client.SubResourceWriter
	of *writer
}

func (w statusWriter) Patch(ctx context.Context, o client.Object, p client.Patch, _ ...client.SubResourcePatchOption) error {
	return w.of.Patch(ctx, o, p)
}

// waves is a fleet whose clusters have one healthy server, and a command as their only setting.
type waves struct {
	*fleet
	api  *writer
	runs map[string][]string
}

func newWaves(t *testing.T, limit int) *waves {
	w := &waves{fleet: newFleet(t, limit), api: &writer{}, runs: map[string][]string{}}
	w.Soak = soak
	w.add("canary", "0", Idle)
	w.add("prod", "1", Idle)
	w.pass(0)
	return w
}

func (w *waves) restartManager() {
	w.restart(w.Limit)
	w.Soak = soak
}

func (w *waves) scope(name string) *scope.Scope {
	return &scope.Scope{
		Cluster: &clusterv1.Cluster{}, ControlPlane: w.planes[name], Machines: collections.FromMachines(&clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: "m"}}),
		Configs: map[string]*bootstrapv1.RKE2Config{"m": {Spec: bootstrapv1.RKE2ConfigSpec{PreRKE2Commands: w.runs[name]}}},
	}
}

// reconcile observes a cluster as the controller does, and returns its standing.
func (w *waves) reconcile(name string) model.Place {
	s := w.scope(name)
	cp := s.ControlPlane
	m := model.Machine{
		Name: "m", NodeName: "m", InfrastructureReady: true, Node: model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, w.now),
		Components: map[string]model.Fact[bool]{"kube-apiserver": model.Known(true, w.now)},
	}
	o := model.Observation{Now: w.now, ControlPlane: model.ControlPlane{Replicas: 1, Initialized: true, Datastore: model.External}}
	o.Watched, o.HealthyFor, o.ControlPlane.Waves = w.Watched(cp), 100*soak, w.Waves(cp)
	use := Idle
	if len(runningSettings(s, []model.Machine{{Name: "m", Outdated: []string{"?"}}}, w.now)) > 0 {
		m.Outdated = []string{"command"}
		if o.ControlPlane.Place = w.Standing(cp); o.ControlPlane.Place != model.PlaceTaken {
			use = Waiting
		}
	}
	o.Machines = []model.Machine{m}
	w.Note(cp, use)
	_, err := w.Record(w.ctx, w.api, s, Outcome{Observation: o})
	if !errors.Is(err, w.api.err) {
		w.g.Expect(err).NotTo(HaveOccurred())
	}
	w.planes[name] = s.ControlPlane
	return o.ControlPlane.Place
}

// pass lets the queue and the reconciles react before and after a time.
func (w *waves) pass(d time.Duration) {
	for _, d := range []time.Duration{0, 0, d, quiet, quiet} {
		w.after(d)
		for name := range w.planes {
			w.reconcile(name)
		}
	}
}

func (w *waves) edit(name string, commands ...string) {
	w.planes[name].Spec.PreRKE2Commands = commands
	w.planes[name].Generation++
	w.reconcile(name)
}

func (w *waves) takePlace(name string) {
	w.take(name)
	w.planes[name].Annotations[controlplanev1.RolloutChangeAnnotation] = ChangeOf(w.planes[name])
	w.planes[name].ResourceVersion = "11"
}

func (w *waves) rollOut(name string) {
	w.pass(0)
	w.takePlace(name)
	w.pass(0)
	w.runs[name] = w.planes[name].Spec.PreRKE2Commands
	w.release(name)
	w.planes[name].ResourceVersion = "9"
}

func (w *waves) expectWait(part string) {
	w.pass(soak)
	w.g.Expect(w.reconcile("prod")).To(Equal(model.PlaceQueued))
	w.g.Expect(w.Waves(w.planes["prod"]).WaitsFor.Message).To(ContainSubstring(part))
}

func (w *waves) expectStanding(want model.Place) {
	w.pass(soak)
	w.g.Expect(w.reconcile("prod")).To(Equal(want), "%v", w.Waves(w.planes["prod"]))
}

// rolledBack returns a fleet in which only the canary has lost a bad change.
func rolledBack(t *testing.T) *waves {
	w := newWaves(t, 0)
	w.edit("prod", "bad")
	w.edit("canary", "bad")
	w.edit("canary")
	w.expectWait("control plane /canary of wave 0 had the same change of preRKE2Commands")
	return w
}

func TestRollbackIsRemembered(t *testing.T) {
	for name, lose := range map[string]func(*plane){
		"restart":        func(*plane) {},
		"replace":        func(cp *plane) { delete(cp.Annotations, controlplanev1.WaveRecordAnnotation) },
		"old annotation": func(cp *plane) { cp.Annotations[controlplanev1.WaveRecordAnnotation] = `{"revision":9}` },
		"move":           func(cp *plane) { cp.Status.Wave, cp.Generation = nil, 1 },
		"unreadable":     func(cp *plane) { cp.Status.Wave.Record = "{" },
	} {
		t.Run(name, func(t *testing.T) {
			w := rolledBack(t)
			lose(w.planes["canary"])
			w.restartManager()
			w.expectWait("rolled")
			cp := w.planes["canary"]
			w.g.Expect(cp.Annotations).To(HaveKeyWithValue(controlplanev1.WaveRecordAnnotation, cp.Status.Wave.Record))
			w.g.Expect(w.Waves(cp).Stops.Message).To(HavePrefix("later waves are stopped because control plane /canary"))
		})
	}
}

func TestRollbackDuringAPause(t *testing.T) {
	w := newWaves(t, 0)
	w.edit("prod", "own bad")
	w.api.patches = 0
	for _, commands := range [][]string{{"bad"}, nil} {
		w.planes["canary"].Spec.PreRKE2Commands = commands
		w.planes["canary"].Generation++
		w.Pause(w.scope("canary"))
	}
	w.g.Expect(w.api.patches).To(BeZero())
	w.expectWait("has rolled back its last change of preRKE2Commands")
}

func TestOtherEditsDuringAPauseAreNoGap(t *testing.T) {
	w := newWaves(t, 0)
	for range 2 {
		w.planes["canary"].Generation++
		w.Pause(w.scope("canary"))
	}
	w.edit("prod", "only here")
	w.pass(soak)
	w.expectStanding(model.PlaceOffered)
}

func TestAControlPlaneWithoutAClusterStopsNoWave(t *testing.T) {
	w := newWaves(t, 0)
	w.edit("prod", "new")
	w.pass(soak)
	orphan := w.add("orphan", "0", Idle)
	waitsFor := func() string {
		w.after(waveInterval)
		return w.Waves(w.planes["prod"]).WaitsFor.ControlPlane
	}
	w.g.Expect(waitsFor()).To(Equal("/orphan"))
	w.NoteNoCluster(orphan)
	w.g.Expect(waitsFor()).NotTo(Equal("/orphan"))
}

func TestWaysPastACanary(t *testing.T) {
	for name, pass := range map[string]func(*waves, *plane){
		"pass": func(w *waves, cp *plane) {
			w.g.Expect(w.Waves(w.planes["prod"]).WaitsFor.Unblock).To(HaveSuffix(" canary " + controlplanev1.PassWaveAnnotation + "=3"))
			cp.Annotations[controlplanev1.PassWaveAnnotation] = "2"
			w.expectWait("rolled")
			w.planes["canary"].Annotations[controlplanev1.PassWaveAnnotation] = "3"
		},
		"unlimited": func(_ *waves, cp *plane) { cp.Annotations[controlplanev1.RolloutOrderAnnotation] = "unlimited" },
		"invalid":   func(_ *waves, cp *plane) { cp.Annotations[controlplanev1.RolloutOrderAnnotation] = "first" },
		"deleted":   func(w *waves, _ *plane) { delete(w.planes, "canary") },
		"good change": func(w *waves, _ *plane) {
			w.edit("prod", "good")
			w.edit("canary", "good")
			w.rollOut("canary")
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := rolledBack(t)
			pass(w, w.planes["canary"])
			w.pass(soak)
			w.pass(0)
			w.g.Expect(w.reconcile("prod")).To(Equal(model.PlaceOffered))
			if cp := w.planes["canary"]; cp != nil {
				w.g.Expect(w.Waves(cp).Stops).To(BeZero())
			}
		})
	}
}

func TestUnstoredRecordKeepsTheBarrierClosed(t *testing.T) {
	w := newWaves(t, 0)
	w.edit("prod", "good")
	w.api.err = errors.New("refused")
	w.runs["canary"] = []string{"good"}
	w.edit("canary", "good")
	w.expectWait("has not been observed")
}

func TestOfferIsOnlyForOneChange(t *testing.T) {
	w := newWaves(t, 0)
	w.edit("prod", "good")
	w.expectStanding(model.PlaceOffered)
	w.planes["prod"].Spec.PreRKE2Commands = []string{"bad"}
	w.g.Expect(w.Standing(w.planes["prod"])).To(Equal(model.PlaceQueued))
	w.g.Expect(w.Claim(w.planes["prod"])).To(BeFalse())
}

// The only place belongs to the later wave, which needs the canary to get a place.
func TestFurtherChangePassesTheCanaryFirst(t *testing.T) {
	w := newWaves(t, 1)
	w.edit("prod", "first")
	w.expectStanding(model.PlaceOffered)
	w.takePlace("prod")
	w.restartManager()
	w.g.Expect(w.reconcile("prod")).To(Equal(model.PlaceTaken))

	w.edit("prod", "second")
	w.edit("canary", "second")
	w.expectWait("has not completed its rollout")
	w.rollOut("canary")
	w.expectStanding(model.PlaceTaken)
}

func TestNothingHappensAtRest(t *testing.T) {
	w := newWaves(t, 0)
	w.pass(soak)
	w.api.patches = 0
	w.pass(soak)
	w.g.Expect(w.api.patches).To(BeZero())
	w.g.Expect(w.after(soak)).To(BeEmpty())
	w.g.Expect(w.Watched(w.planes["canary"])).To(BeFalse())

	w.edit("prod", "new")
	w.g.Expect(w.after(0)).To(ConsistOf("canary", "prod"), "the watch begins, and the wait gets its blocker")
	w.g.Expect(w.after(waveInterval)).To(BeEmpty())
}

func TestTemplateCountsByItsContent(t *testing.T) {
	g, s := NewWithT(t), &scope.Scope{ControlPlane: &plane{}}
	value := func(name, image string) string {
		s.ControlPlane.Spec.MachineTemplate.Spec.InfrastructureRef.Name = name
		s.Template.Object = &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"image": image}}}
		return recordedSettings(s, storedRecord(s.ControlPlane))[templateField]
	}
	g.Expect(value("a", "old")).To(And(Equal(value("c", "old")), Not(Equal(value("b", "new")))))
}

func TestHalfDoneAndLongestWaitComeFirst(t *testing.T) {
	f := newFleet(t, 1)
	for name, days := range map[string]int{"a-new": 1, "b-old": 20, "c-half-done": 0} {
		f.add(name, "", Waiting).Status.Conditions = []metav1.Condition{{
			Type: controlplanev1.RollingOutCondition, Status: metav1.ConditionTrue, LastTransitionTime: metav1.NewTime(f.now.AddDate(0, 0, -days)),
		}}
	}
	f.planes["c-half-done"].Status.UpToDateReplicas = ptr.To[int32](1)
	for _, want := range []string{"c-half-done", "b-old", "a-new"} {
		f.g.Expect(f.after(quiet)).To(Equal([]string{want}))
		f.take(want)
		f.release(want)
	}
}

func TestOnlyAVersionBelowTheMinorOfTheTopologyIsAStep(t *testing.T) {
	for goal, want := range map[string]bool{"": false, "v1.35.1+rke2r1": false, "v1.35.2+rke2r1": false, "v1.36.1+rke2r1": true} {
		s := &scope.Scope{Cluster: &clusterv1.Cluster{}, ControlPlane: &plane{}}
		s.Cluster.Spec.Topology.Version, s.ControlPlane.Spec.Version = goal, "v1.35.1+rke2r1"
		NewWithT(t).Expect(sighting(s, Outcome{}).IsStep).To(Equal(want), goal)
	}
}
