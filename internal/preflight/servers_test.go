package preflight_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/preflight"
)

func TestARolloutOverTwoWindows(t *testing.T) {
	w := waiting(t)
	w.applySet("raised", newRelease, nil)
	for _, step := range [][2]string{{"cp-c", "cp-a"}, {"cp-d", "cp-b"}} {
		w.awaitSkipped("pool", stable)
		w.expectNoWrite()
		w.awaitChecked("raised")

		replacement := w.addServer(step[0], newRelease)
		w.awaitChecked("pool")
		w.expectNoWrite(func() { w.join(replacement, newRelease) })
		w.expectNoWrite(func() { w.must(api.Delete(w.Context(), w.server(step[1]))) })
		w.removeServer(step[1])
	}
	w.expectNoWrite()
	w.awaitChecked("pool")
	w.Expect(w.set("pool").ManagedFields).To(HaveExactElements(HaveField("Manager", "capi-machinedeployment")))
}

func TestAChangingServerEndsTheSkip(t *testing.T) {
	w := waiting(t)
	change := func(step model.ChangeStep) func() {
		return func() {
			w.annotate(w.server("cp-a"), controlplanev1.ChangeAnnotation, fmt.Sprintf(`{"id":"1","step":%q,"state":"Running"}`, step))
		}
	}
	onServer := func(key, value string) [2]func() {
		return [2]func(){func() { w.annotate(w.server("cp-a"), key, value) }, func() { w.unannotate(w.server("cp-a"), key) }}
	}
	for name, steps := range map[string][2]func(){
		"announced restart": {change(model.StepAnnounce), change(model.StepPrepare)},
		"drain":             {change(model.StepDrain), change(model.StepPrepare)},
		"restart":           {change(model.StepSwitch), change(model.StepEnded)},
		"undone deletion":   onServer(controlplanev1.DeletedAtAnnotation, "2026-01-02T03:04:05Z"),
		"lost record": {func() {
			w.unannotate(w.server("cp-a"), controlplanev1.ChangeAnnotation)
			w.annotate(w.server("cp-a"), clusterv1.MachineSkipRemediationAnnotation, "drover: the node restarts")
		}, func() { w.unannotate(w.server("cp-a"), clusterv1.MachineSkipRemediationAnnotation) }},
		"replacement without surge": {
			func() { w.must(api.Delete(w.Context(), w.server("cp-b"))) },
			func() {
				w.removeServer("cp-b")
				w.awaitSkipped("pool", stable) // a server that can't be created does not change
				replacement := w.addServer("cp-b", newRelease)
				w.awaitChecked("pool")
				w.join(replacement, newRelease)
			},
		},
		"server of another owner": {
			func() { w.patch(w.server("cp-b"), `{"metadata":{"ownerReferences":null}}`) },
			func() {
				w.removeServer("cp-b")
				w.join(w.addServer("cp-b", oldRelease), oldRelease)
			},
		},
		"restore": {
			func() { w.annotate(w.cp, controlplanev1.RestoreAnnotation, "back") },
			func() {
				w.annotate(w.cp, controlplanev1.EndedOperationsAnnotation, `[{"kind":"RKE2Restore","name":"back","phase":"Completed"}]`)
			},
		},
		"no first server": {
			func() { w.unannotate(w.cp, controlplanev1.InitializedAnnotation) },
			func() { w.annotate(w.cp, controlplanev1.InitializedAnnotation, "true") },
		},
		"version set back": {func() { w.setVersion(oldRelease) }, func() { w.setVersion(newRelease) }},
	} {
		t.Log(name)
		steps[0]()
		w.awaitChecked("pool")
		steps[1]()
		w.awaitSkipped("pool", stable)
	}
}

func TestOnlyWorkersThatAreNotNewerThanAnyServerAreCreated(t *testing.T) {
	w := waiting(t)
	for name, release := range map[string]string{"same": oldRelease, "older-patch": "v1.35.1+rke2r3", "older-minor": "v1.34.9+rke2r1"} {
		w.applySet(name, release, nil)
		w.awaitSkipped(name, stable)
	}
	for name, release := range map[string]string{"minor": newRelease, "patch": "v1.35.8+rke2r1", "revision": "v1.35.7+rke2r2", "none": "", "no-release": "v1.35.7"} {
		w.applySet(name, release, nil)
		w.reconcile()
		w.awaitChecked(name)
	}
	w.applySet("same", newRelease, nil)
	w.awaitChecked("same")
}

func TestWhatAHostRunsCounts(t *testing.T) {
	w := waiting(t)
	w.applySet("patch", "v1.35.8+rke2r1", nil)
	w.expectNoWrite(func() { w.join(w.server("cp-a"), "v1.35.8+rke2r1") })
	w.join(w.server("cp-b"), "v1.35.8+rke2r1")
	w.awaitSkipped("patch", stable)
	w.join(w.server("cp-b"), "v1.35.1+rke2r1")
	w.awaitChecked("patch")
	w.awaitChecked("pool")
}

func TestPendingVersions(t *testing.T) {
	w := waiting(t)
	// Cluster API counts each other rke2rN as an upgrade, but no lower version of Kubernetes.
	for _, pending := range []string{"v1.35.7+rke2r2", "v1.35.7+rke2r0"} {
		w.setVersion("v1.35.6+rke2r1")
		w.awaitChecked("pool")
		w.setVersion(pending)
		w.awaitSkipped("pool", stable)
	}
}

func TestATopologyNeedsASecondCheckSkipped(t *testing.T) {
	w := waiting(t)
	w.patch(w.cluster, `{"spec":{"topology":{"classRef":{"name":"class"},"version":%q}}}`, newRelease)
	w.awaitSkipped("pool", "ControlPlaneIsStable,ControlPlaneVersionSkew")
	w.setVersion(oldRelease) // Cluster API itself holds this version back
	w.awaitChecked("pool")
}

func TestAShortPauseBetweenServersWritesNothing(t *testing.T) {
	const delay = 50 * time.Millisecond
	w := newWorld(t)
	var passed atomic.Int64
	slow := func(r *preflight.Reconciler) {
		r.Delay, r.Now = delay, func() time.Time { return time.Unix(0, passed.Load()) }
	}
	w.start(slow)
	w.expectNoWrite(func() { w.setVersion(newRelease) })
	w.expectNoWrite(func() { passed.Add(int64(delay - 1)) })
	w.expectNoWrite(func() { w.addServer("cp-c", newRelease) })
	passed.Add(1)
	w.join(w.server("cp-c"), newRelease)
	w.removeServer("cp-a")
	w.Eventually(func() time.Duration { return w.reconcile().RequeueAfter }).Should(Equal(delay), "the time begins anew")
	w.awaitChecked("pool")

	passed.Add(int64(delay))
	w.awaitSkipped("pool", stable)
	// The next manager has not waited yet, and must not take the annotation away for that reason.
	w.expectNoWrite(w.stop, func() { w.start(slow) })
}
