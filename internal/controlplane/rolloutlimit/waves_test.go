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
	"github.com/drover-project/drover/internal/wave"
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
	api *writer
	// observe changes the observations of the canary, nil for no change.
	observe func(*model.Observation)
	runs    map[string][]string
}

func newWaves(t testing.TB, limit int) *waves {
	w := &waves{fleet: newFleet(t, limit), api: &writer{}, runs: map[string][]string{}}
	w.Soak = soak
	w.add("canary", "0", Idle).Annotations[controlplanev1.InitializedAnnotation] = "true"
	w.add("prod", "1", Idle).Annotations[controlplanev1.InitializedAnnotation] = "true"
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

// reconcile observes a cluster as the controller does, and returns its Slot.
func (w *waves) reconcile(name string) model.Slot {
	s := w.scope(name)
	cp := s.ControlPlane
	m := model.Machine{
		Name: "m", NodeName: "m", InfrastructureReady: true, Node: model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, w.now),
		Components: map[string]model.Fact[bool]{"kube-apiserver": model.Known(true, w.now)},
	}
	o := model.Observation{Now: w.now, ControlPlane: model.ControlPlane{Replicas: 1, Initialized: true, Datastore: model.External}}
	o.Watched, o.HealthyFor, o.ControlPlane.Waves = w.Watched(cp), 100*soak, w.Waves(cp)
	use := Idle
	if len(runningSettings(s, []model.Machine{{Name: "m", Outdated: []string{"?"}}})) > 0 {
		m.Outdated = []string{"command"}
		o.ControlPlane.Slot = w.SlotState(cp)
		if o.ControlPlane.Slot != model.SlotTaken {
			use = Waiting
		}
	}
	o.Machines = []model.Machine{m}
	if name == "canary" && w.observe != nil {
		w.observe(&o)
	}
	w.Note(cp, use)
	_, err := w.Record(w.ctx, w.api, s, Outcome{Observation: o})
	if !errors.Is(err, w.api.err) {
		w.g.Expect(err).NotTo(HaveOccurred())
	}
	w.planes[name] = s.ControlPlane
	return o.ControlPlane.Slot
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

func (w *waves) takeSlot(name string) {
	w.take(name)
	w.planes[name].Annotations[controlplanev1.RolloutChangeAnnotation] = ChangeOf(w.planes[name])
	w.planes[name].ResourceVersion = "11"
}

func (w *waves) rollOut(name string) {
	w.pass(0)
	w.takeSlot(name)
	w.pass(0)
	w.runs[name] = w.planes[name].Spec.PreRKE2Commands
	w.release(name)
	w.planes[name].ResourceVersion = "9"
}

func (w *waves) expectWait(part string) {
	w.pass(soak)
	w.g.Expect(w.reconcile("prod")).To(Equal(model.SlotQueued))
	w.g.Expect(w.Waves(w.planes["prod"]).WaitsFor.Message).To(ContainSubstring(part))
}

func (w *waves) expectSlotState(want model.Slot) {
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
	w.expectWait("has rolled back or corrected a change of preRKE2Commands")
}

func TestOtherEditsDuringAPauseAreNoGap(t *testing.T) {
	w := newWaves(t, 0)
	for range 2 {
		w.planes["canary"].Generation++
		w.Pause(w.scope("canary"))
	}
	w.edit("prod", "only here")
	w.pass(soak)
	w.expectSlotState(model.SlotOffered)
}

func TestTwoEditsBetweenTwoReconciles(t *testing.T) {
	for name, c := range map[string]struct {
		areSeen bool
		after   time.Duration
		want    model.Slot
	}{
		"the manager has seen that they are harmless": {true, 0, model.SlotOffered},
		"they may be this change and its rollback":    {false, 0, model.SlotQueued},
		"they are older than this change":             {false, 2 * soak, model.SlotOffered},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWaves(t, 0)
			for range 2 {
				before := w.planes["canary"].DeepCopy()
				w.planes["canary"].Generation++
				if c.areSeen {
					w.NoteEdit(before, w.planes["canary"])
				}
			}
			w.pass(c.after)
			w.edit("prod", "only here")
			w.pass(soak)
			w.expectSlotState(c.want)
		})
	}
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
	w.g.Expect(waitsFor()).To(BeEmpty(), "a new control plane")
	orphan.Annotations[controlplanev1.InitializedAnnotation] = "true"
	w.g.Expect(waitsFor()).To(Equal("/orphan"))
	w.NoteNoCluster(orphan)
	w.g.Expect(waitsFor()).To(BeEmpty())
}

func TestAClusterThatIsCreatedAfterTheChangeStopsNoWave(t *testing.T) {
	w := newWaves(t, 0)
	w.edit("prod", "new")
	w.pass(soak / 2)
	w.add("young", "", Idle)
	w.pass(0)
	w.planes["young"].Annotations[controlplanev1.InitializedAnnotation] = "true"
	w.restartManager()
	w.pass(soak)
	w.planes["young"].Generation++
	w.after(waveInterval)
	w.g.Expect(w.reconcile("prod")).To(Equal(model.SlotOffered))
}

func TestNextCommitDoesNotCarryARejectedItem(t *testing.T) {
	w := rolledBack(t)
	w.edit("prod", "bad", "ntp")
	w.edit("canary", "ntp")
	w.rollOut("canary")
	w.pass(soak)
	w.expectWait("has rolled back or corrected a change of preRKE2Commands")
	w.g.Expect(w.Waves(w.planes["canary"]).Stops.Message).To(ContainSubstring("preRKE2Commands"))
	w.g.Expect(w.Waves(w.planes["prod"]).WaitsFor).To(And(HaveField("IsStopped", true), HaveField("NeedsOperator", false)))

	w.edit("prod", "ntp")
	w.expectSlotState(model.SlotOffered)
}

func TestAStoppedClusterStaysStoppedWithoutItsCanary(t *testing.T) {
	order := func(value string) func(*waves) {
		return func(w *waves) { w.planes["canary"].Annotations[controlplanev1.RolloutOrderAnnotation] = value }
	}
	for name, separate := range map[string]func(*waves){
		"the canary is deleted or moved": func(w *waves) { delete(w.planes, "canary") },
		"production is moved": func(w *waves) {
			delete(w.planes, "canary")
			w.planes["prod"].Status.Wave, w.planes["prod"].Generation = nil, 1
			w.restartManager()
		},
		"the canary is unlimited":      order("unlimited"),
		"the canary is in a last wave": order("first"),
	} {
		t.Run(name, func(t *testing.T) {
			w := rolledBack(t)
			separate(w)
			w.expectWait("control plane /canary, which is in no earlier wave now")
			w.g.Expect(w.Waves(w.planes["prod"]).WaitsFor).To(And(
				HaveField("NeedsOperator", true), HaveField("Unblock", HaveSuffix(" prod "+controlplanev1.PassStopAnnotation+"=2"))))

			w.planes["prod"].Annotations[controlplanev1.PassStopAnnotation] = "2"
			w.expectSlotState(model.SlotOffered)
			w.edit("prod", "bad", "more")
			w.expectWait("no earlier wave")
		})
	}
}

func TestWaysPastACanary(t *testing.T) {
	for name, pass := range map[string]func(*waves, *plane){
		"pass": func(w *waves, cp *plane) {
			w.g.Expect(w.Waves(w.planes["prod"]).WaitsFor.Unblock).To(HaveSuffix(" canary " + controlplanev1.PassWaveAnnotation + "=3"))
			cp.Annotations[controlplanev1.PassWaveAnnotation] = "2"
			w.expectWait("rolled")
			w.planes["canary"].Annotations[controlplanev1.PassWaveAnnotation] = "3"
		},
		"pass of the stop": func(w *waves, _ *plane) { w.planes["prod"].Annotations[controlplanev1.PassStopAnnotation] = "2" },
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
			w.g.Expect(w.reconcile("prod")).To(Equal(model.SlotOffered))
			w.g.Expect(w.Waves(w.planes["canary"]).Stops).To(BeZero())
		})
	}
}

func TestWhatKeepsACanaryFromSoaking(t *testing.T) {
	failing := func(progressing bool) func(*waves) {
		return func(w *waves) {
			w.observe = func(o *model.Observation) {
				if o.Watched {
					o.FailingChecks = []model.FailingCheck{{Name: "shop", Problem: "no pods", Progressing: progressing}}
				}
			}
		}
	}
	withWorkers := func(workers model.Workers) func(*waves) {
		return func(w *waves) { w.observe = func(o *model.Observation) { o.Workers = workers } }
	}
	for name, c := range map[string]struct {
		begin func(*waves)
		want  string
	}{
		"a slot": {func(w *waves) { w.planes["canary"].Annotations[controlplanev1.RolloutPlaceAnnotation] = "true" }, "has not completed its rollout"},
		"a version of its topology": {func(w *waves) {
			w.observe = func(o *model.Observation) { o.Cluster.PendingVersion = "v1.36.3+rke2r1" }
		}, "has not completed its rollout"},
		"workers that are upgraded": {withWorkers(model.Workers{Groups: []model.WorkerGroup{{Stage: model.GroupUpgrading}}}), "has not completed its rollout"},
		"an unavailable group":      {withWorkers(model.Workers{Groups: []model.WorkerGroup{{Unavailable: "1 of 3"}}}), "has not been observed healthy"},
		"no running worker":         {withWorkers(model.Workers{AreDown: true}), "has a problem: no worker is available"},
		"a failing check":           {failing(false), "has a problem: health check shop fails: no pods"},
		"a rollout of a workload":   {failing(true), "has not been observed healthy"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWaves(t, 0)
			c.begin(w)
			w.edit("prod", "new")
			w.pass(soak)
			w.expectWait(c.want)
		})
	}
}

func TestAnOfferEndsWhenTheBarrierCloses(t *testing.T) {
	w := newWaves(t, 0)
	w.edit("prod", "new")
	w.expectSlotState(model.SlotOffered)
	w.Pause(w.scope("canary"))
	w.after(time.Second)
	w.g.Expect(w.SlotState(w.planes["prod"])).To(Equal(model.SlotQueued))
	w.g.Expect(w.Claim(w.planes["prod"])).To(BeFalse())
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
	w.expectSlotState(model.SlotOffered)
	w.planes["prod"].Spec.PreRKE2Commands = []string{"bad"}
	w.g.Expect(w.SlotState(w.planes["prod"])).To(Equal(model.SlotQueued))
	w.g.Expect(w.Claim(w.planes["prod"])).To(BeFalse())
}

// The only slot belongs to the later wave, which needs the canary to get a slot.
func TestFurtherChangePassesTheCanaryFirst(t *testing.T) {
	w := newWaves(t, 1)
	w.edit("prod", "first")
	w.expectSlotState(model.SlotOffered)
	w.takeSlot("prod")
	w.restartManager()
	w.g.Expect(w.reconcile("prod")).To(Equal(model.SlotTaken))

	w.edit("prod", "second")
	w.edit("canary", "second")
	w.expectWait("has not completed its rollout")
	w.rollOut("canary")
	w.expectSlotState(model.SlotTaken)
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

func TestWhichRollbackOfATemplateStops(t *testing.T) {
	for name, c := range map[string]struct {
		inTopology bool
		// Each template is a name and an image. Both clusters get the second, and the canary then gets the third.
		templates [3][2]string
		want      wave.Reason
	}{
		"a new name for the same image": {false, [3][2]string{{"march", "a"}, {"april", "a"}, {"march", "a"}}, wave.Stopped},
		"a copy of the good template":   {false, [3][2]string{{"v1", "good"}, {"v2", "bad"}, {"v3", "good"}}, wave.Stopped},
		"a topology":                    {true, [3][2]string{{"x", "good"}, {"y", "bad"}, {"z", "good"}}, wave.Stopped},
		"a new name in a topology":      {true, [3][2]string{{"x", "a"}, {"y", "b"}, {"z", "b"}}, wave.Open},
	} {
		now, s := time.Now(), &scope.Scope{ControlPlane: &plane{}}
		if c.inTopology {
			s.ControlPlane.Labels = map[string]string{clusterv1.ClusterTopologyOwnedLabel: ""}
		}
		settings := func(i int) wave.Settings {
			s.ControlPlane.Spec.MachineTemplate.Spec.InfrastructureRef.Name = c.templates[i][0]
			s.Template.Object = &unstructured.Unstructured{Object: map[string]any{"spec": c.templates[i][1]}}
			return recordedSettings(s, &wave.SettingsRecord{})
		}
		canary := wave.Member{Name: "canary", Current: true, Record: wave.NewRecord(settings(0), 1, time.Time{})}
		prod := wave.Member{Name: "prod", Wave: 1, Record: canary.Record}
		prod.See(settings(1), wave.Sample{At: now, Running: wave.Settings{templateField: previous, templateNameField: previous}, Waits: true}, soak)
		for _, i := range []int{1, 1, 2, 2} {
			now = now.Add(soak)
			canary.See(settings(i), wave.Sample{At: now, Complete: true, Watched: true, Health: wave.Healthy, HealthyFor: soak}, soak)
		}
		NewWithT(t).Expect(wave.Barrier{Soak: soak}.Judge([]wave.Member{canary, prod}, now)[1].Hold.Reason).To(Equal(c.want), name)
	}
}

func TestARecordWithoutTheNameOfTheTemplateKeepsItsRevision(t *testing.T) {
	w := newWaves(t, 0)
	record := storedRecord(w.planes["canary"], w.now)
	w.g.Expect(record.Fields).To(HaveKey(templateNameField))
	delete(record.Fields, templateNameField)
	s := w.scope("canary")
	w.g.Expect(store(w.ctx, w.api, s, record)).To(Succeed())
	w.planes["canary"] = s.ControlPlane
	w.restartManager()
	w.pass(0)
	w.g.Expect(w.planes["canary"].Status.Wave.Revision).To(Equal(record.Revision))
}

func TestAPassFromAPauseDoesNotCoverTheNextCommit(t *testing.T) {
	w := newWaves(t, 0)
	for _, command := range []string{"first", "second"} {
		w.planes["canary"].Spec.PreRKE2Commands = []string{command}
		w.planes["canary"].Generation++
		w.Pause(w.scope("canary"))
	}
	w.planes["canary"].Annotations[controlplanev1.PassWaveAnnotation] = "3"
	w.restartManager()
	w.pass(2 * soak)
	w.edit("canary", "bad")
	w.edit("prod", "bad")
	w.expectWait("has not completed its rollout")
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
		NewWithT(t).Expect(sample(s, Outcome{}).IsStep).To(Equal(want), goal)
	}
}
