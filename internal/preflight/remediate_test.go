package preflight_test

import (
	"context"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/preflight"
	"github.com/drover-project/drover/test/support/builder"
)

// rollout is a MachineDeployment whose worker "waiting" waits for a window. The old MachineSet has the workers "failed"
// and "healthy". Nothing stands against the deletion of "failed".
type rollout struct {
	*world
	deployment               *clusterv1.MachineDeployment
	old                      *clusterv1.MachineSet
	check                    *clusterv1.MachineHealthCheck
	template                 *unstructured.Unstructured
	waiting, failed, healthy *clusterv1.Machine
}

func newRollout(t *testing.T) *rollout {
	w := &rollout{world: newWorld(t), template: &unstructured.Unstructured{}}
	w.template.SetAPIVersion("infrastructure.cluster.x-k8s.io/v1")
	w.template.SetKind("TestMachineTemplate")
	w.template.SetNamespace(w.namespace)
	w.template.SetName("small")
	w.create(w.template)

	w.old = w.set("pool")
	w.deployment = &clusterv1.MachineDeployment{ObjectMeta: w.meta("pool"), Spec: clusterv1.MachineDeploymentSpec{
		ClusterName: "demo", Replicas: ptr.To[int32](3), Selector: w.old.Spec.Selector, Template: w.old.Spec.Template,
	}}
	w.deployment.Annotations = map[string]string{clusterv1.RevisionAnnotation: "2"}
	w.create(w.deployment)
	w.old.OwnerReferences = builder.ControlledBy(w.deployment)
	w.old.Spec.Replicas = ptr.To[int32](2)
	w.old.Spec.Template.Spec.InfrastructureRef = builder.Ref("TestMachineTemplate", "small")
	w.must(api.Update(w.Context(), w.old))

	w.waiting, w.failed, w.healthy = w.addWorker("waiting", nil), w.addWorker("failed", w.old), w.addWorker("healthy", w.old)
	w.annotate(w.waiting, clusterv1.UpdateInProgressAnnotation, "")
	w.fail(w.failed)
	w.check = w.addHealthCheck("workers", "pool")

	w.follow(true, "Saturday")
	w.report(w.cp, clusterv1.AvailableCondition, metav1.ConditionTrue, "Test")
	w.setStatus(w.cp, func() { w.cp.Status.Version = oldRelease })
	return w
}

func (w *rollout) addWorker(name string, set *clusterv1.MachineSet) *clusterv1.Machine {
	m := &clusterv1.Machine{ObjectMeta: w.meta(name), Spec: builder.MachineSpec("demo", "RKE2Config", name, oldRelease)}
	m.Labels[clusterv1.MachineDeploymentNameLabel], m.Finalizers = "pool", []string{clusterv1.MachineFinalizer}
	if set != nil {
		m.OwnerReferences = builder.ControlledBy(set)
	}
	w.create(m)
	return m
}

// addHealthCheck returns a MachineHealthCheck that its controller has reconciled.
func (w *rollout) addHealthCheck(name, deployment string) *clusterv1.MachineHealthCheck {
	check := &clusterv1.MachineHealthCheck{ObjectMeta: w.meta(name), Spec: clusterv1.MachineHealthCheckSpec{
		ClusterName: "demo", Selector: metav1.LabelSelector{MatchLabels: map[string]string{clusterv1.MachineDeploymentNameLabel: deployment}},
	}}
	w.create(check)
	w.observe(check, "failed", "healthy", "waiting")
	w.report(check, clusterv1.MachineHealthCheckRemediationAllowedCondition, metav1.ConditionTrue, "Test")
	return check
}

func (w *rollout) observe(check *clusterv1.MachineHealthCheck, targets ...string) {
	w.setStatus(check, func() { check.Status.ObservedGeneration, check.Status.Targets = check.Generation, targets })
}

func (w *rollout) follow(follows bool, day string) {
	w.patch(w.cp, `{"spec":{"rollout":{"inPlace":{"workersFollowWindows":%t},"windows":[{"days":[%q],"start":"10:00","length":"4h"}]}}}`, follows, day)
}

// run starts the manager on a Monday at noon.
func (w *rollout) run(changes ...func(*preflight.Reconciler)) {
	w.start(append(changes, func(r *preflight.Reconciler) {
		r.Now = func() time.Time { return time.Date(2026, 1, 5, 12, 0, 0, 0, time.UTC) }
	})...)
}

func (w *world) setStatus(o client.Object, change func()) {
	w.Helper()
	before := o.DeepCopyObject().(client.Object)
	change()
	w.must(api.Status().Patch(w.Context(), o, client.MergeFrom(before)))
}

func (w *world) report(o interface {
	client.Object
	conditions.Setter
}, kind string, status metav1.ConditionStatus, reason string) {
	w.setStatus(o, func() { conditions.Set(o, metav1.Condition{Type: kind, Status: status, Reason: reason}) })
}

// fail reports a worker of an old MachineSet as Cluster API does.
func (w *world) fail(m *clusterv1.Machine) {
	w.report(m, clusterv1.MachineHealthCheckSucceededCondition, metav1.ConditionFalse, clusterv1.MachineHealthCheckUnhealthyNodeReason)
	w.report(m, clusterv1.MachineOwnerRemediatedCondition, metav1.ConditionFalse, clusterv1.MachineSetMachineCannotBeRemediatedReason)
}

func (w *world) pause(o client.Object) { w.annotate(o, clusterv1.PausedAnnotation, "") }

func (w *world) remove(o client.Object) { w.must(api.Delete(w.Context(), o)) }

// beginDeletion leaves an object with a deletion timestamp.
func (w *world) beginDeletion(o client.Object) {
	w.patch(o, `{"metadata":{"finalizers":["example.com/test"]}}`)
	w.remove(o)
	w.must(api.Get(w.Context(), client.ObjectKeyFromObject(o), o))
}

func (w *rollout) setTopology(release string) {
	w.patch(w.cluster, `{"spec":{"topology":{"classRef":{"name":"class"},"version":%q}}}`, release)
}

func (w *rollout) setWorkers(release string) {
	w.patch(w.old, `{"spec":{"template":{"spec":{"version":%q}}}}`, release)
}

func (w *world) isDeleted(name string) bool { return !w.server(name).DeletionTimestamp.IsZero() }

// replacementReasons returns the notes of the events about workers that stay.
func (w *world) replacementReasons() (notes []string) {
	list := &eventsv1.EventList{}
	w.must(api.List(w.Context(), list, client.InNamespace(w.namespace)))
	for _, e := range list.Items {
		if e.Reason == preflight.NotRemediatedEvent {
			notes = append(notes, e.Note)
		}
	}
	return notes
}

func TestFailedWorkersAreDeletedOneAtATime(t *testing.T) {
	w := newRollout(t)
	w.follow(true, "Monday")
	w.fail(w.healthy)
	w.run()
	w.Expect(w.reconcile().RequeueAfter).To(BeNumerically(">", 0), "the window will close")
	w.Expect(w.isDeleted("failed")).To(BeFalse(), "the rollout goes on")

	w.follow(true, "Saturday")
	w.Eventually(w.isDeleted).WithArguments("failed").Should(BeTrue())
	w.reconcile()
	w.Expect(w.isDeleted("healthy")).To(BeFalse(), "the first worker still exists")

	w.patch(w.failed, `{"metadata":{"finalizers":null}}`)
	w.reconcile()
	w.Expect(w.isDeleted("healthy")).To(BeFalse(), "the first worker has no replacement")

	w.addWorker("replacement", w.old)
	w.annotate(w.healthy, "example.com/reconcile", "now")
	w.Eventually(w.isDeleted).WithArguments("healthy").Should(BeTrue())
}

func TestAWorkerThatClusterAPIWouldLeaveStays(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*rollout)
		// reported is a part of the event, empty for no event.
		reported string
	}{
		"recovered": {change: func(w *rollout) {
			w.report(w.failed, clusterv1.MachineHealthCheckSucceededCondition, metav1.ConditionTrue, "Test")
		}},
		"not left to the rollout": {change: func(w *rollout) {
			w.report(w.failed, clusterv1.MachineOwnerRemediatedCondition, metav1.ConditionFalse, clusterv1.MachineSetMachineRemediationDeferredReason)
		}},
		"changed in place":       {change: func(w *rollout) { w.annotate(w.failed, clusterv1.UpdateInProgressAnnotation, "") }},
		"no windows for workers": {change: func(w *rollout) { w.follow(false, "Saturday") }},
		"no worker waits":        {change: func(w *rollout) { w.unannotate(w.waiting, clusterv1.UpdateInProgressAnnotation) }},
		"only another pool waits": {change: func(w *rollout) {
			w.patch(w.waiting, `{"metadata":{"labels":{%q:"x"}}}`, clusterv1.MachineDeploymentNameLabel)
		}},
		"current revision":           {change: func(w *rollout) { w.annotate(w.old, clusterv1.RevisionAnnotation, "2") }},
		"MachineSet scales down":     {change: func(w *rollout) { w.patch(w.old, `{"spec":{"replicas":1}}`) }},
		"MachineSet deleting":        {change: func(w *rollout) { w.beginDeletion(w.old) }},
		"MachineDeployment deleting": {change: func(w *rollout) { w.beginDeletion(w.deployment) }},
		"MachineDeployment missing":  {change: func(w *rollout) { w.remove(w.deployment) }},
		"Cluster deleting":           {change: func(w *rollout) { w.beginDeletion(w.cluster) }},
		"Cluster paused":             {change: func(w *rollout) { w.patch(w.cluster, `{"spec":{"paused":true}}`) }},

		"skip-remediation":         {func(w *rollout) { w.annotate(w.failed, clusterv1.MachineSkipRemediationAnnotation, "") }, "skip-remediation"},
		"Machine paused":           {func(w *rollout) { w.pause(w.failed) }, "Machine failed is paused"},
		"MachineSet paused":        {func(w *rollout) { w.pause(w.old) }, "MachineSet pool is paused"},
		"MachineDeployment paused": {func(w *rollout) { w.pause(w.deployment) }, "MachineDeployment pool is paused"},
		"rollout paused":           {func(w *rollout) { w.patch(w.deployment, `{"spec":{"paused":true}}`) }, "MachineDeployment pool is paused"},
		"servers down":             {func(w *rollout) { w.report(w.cp, clusterv1.AvailableCondition, metav1.ConditionFalse, "Test") }, "not available"},
		"maxInFlight":              {func(w *rollout) { w.patch(w.deployment, `{"spec":{"remediation":{"maxInFlight":"0%%"}}}`) }, "maxInFlight"},

		"check paused":       {func(w *rollout) { w.pause(w.check) }, "MachineHealthCheck workers is paused"},
		"check just resumed": {func(w *rollout) { w.report(w.check, clusterv1.PausedCondition, metav1.ConditionTrue, "Test") }, "workers is paused"},
		"check missing":      {func(w *rollout) { w.remove(w.check); w.addHealthCheck("other", "other") }, "no MachineHealthCheck"},
		"check deleting":     {func(w *rollout) { w.beginDeletion(w.check); w.observe(w.check, "failed") }, "no MachineHealthCheck"},
		"check just changed": {func(w *rollout) { w.patch(w.check, `{"spec":{"checks":{"nodeStartupTimeoutSeconds":900}}}`) }, "no MachineHealthCheck"},
		"check skipped it":   {func(w *rollout) { w.observe(w.check, "healthy") }, "no MachineHealthCheck"},
		"short circuit": {func(w *rollout) {
			w.report(w.addHealthCheck("strict", "pool"), clusterv1.MachineHealthCheckRemediationAllowedCondition, metav1.ConditionFalse, "Test")
		}, "strict allows no remediation"},
		"external remediation": {func(w *rollout) {
			w.patch(w.check, `{"spec":{"remediation":{"templateRef":{"apiVersion":"example.com/v1","kind":"RebootTemplate","name":"reboot"}}}}`)
			w.observe(w.check, "failed")
		}, "remediation template"},

		"own annotation beside a waiting version": {func(w *rollout) {
			w.setVersion(newRelease)
			w.annotate(w.old, skipKey, "KubeadmVersionSkew")
		}, stable},
		"a server with another version": {func(w *rollout) {
			w.setStatus(w.cp, func() { w.cp.Status.Versions = []clusterv1.StatusVersion{{Version: "v1.35.7+rke2r2", Replicas: 1}} })
		}, stable},
		"topology ahead":          {func(w *rollout) { w.setTopology(newRelease) }, stable},
		"topology, older workers": {func(w *rollout) { w.setTopology(oldRelease); w.setWorkers("v1.35.6+rke2r1") }, "ControlPlaneVersionSkew"},
		"newer workers":           {func(w *rollout) { w.setWorkers(newRelease) }, "KubernetesVersionSkew"},
		"much older workers":      {func(w *rollout) { w.setWorkers("v1.31.9+rke2r1") }, "KubernetesVersionSkew"},

		"creation disabled": {func(w *rollout) { w.annotate(w.old, clusterv1.DisableMachineCreateAnnotation, "true") }, "creates no Machines"},
		"OnDelete":          {func(w *rollout) { w.patch(w.deployment, `{"spec":{"rollout":{"strategy":{"type":"OnDelete"}}}}`) }, "creates no Machines"},
		"no host template":  {func(w *rollout) { w.remove(w.template) }, "TestMachineTemplate small"},
		"no config template": {func(w *rollout) {
			w.remove(&bootstrapv1.RKE2ConfigTemplate{ObjectMeta: w.meta("workers")})
		}, "RKE2ConfigTemplate workers"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newRollout(t)
			c.change(w)
			w.run()
			w.reconcile()
			w.Expect(w.isDeleted("failed")).To(BeFalse())
			if c.reported == "" {
				w.Expect(w.replacementReasons()).To(BeEmpty())
				return
			}
			w.Eventually(w.replacementReasons).Should(ContainElement(ContainSubstring(c.reported)))
		})
	}
}

func TestAWorkerIsDeletedIfThePreflightChecksPass(t *testing.T) {
	for name, change := range map[string]func(*rollout){
		"Drover skips the check for a waiting version": func(w *rollout) { w.setVersion(newRelease) },
		"three minor versions behind":                  func(w *rollout) { w.setWorkers("v1.32.9+rke2r1") },
		"a step of a topology's upgrade": func(w *rollout) {
			w.setTopology(newRelease)
			w.annotate(w.cluster, clusterv1.ClusterTopologyUpgradeStepAnnotation, oldRelease)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newRollout(t)
			change(w)
			w.run()
			w.Eventually(w.isDeleted).WithArguments("failed").Should(BeTrue())
		})
	}
}

// interrupted runs a function before each deletion.
type interrupted struct {
	client.Client
	before func()
}

func (c interrupted) Delete(ctx context.Context, o client.Object, options ...client.DeleteOption) error {
	c.before()
	return c.Client.Delete(ctx, o, options...)
}

func TestAWorkerThatRecoversAfterTheDecisionStays(t *testing.T) {
	w := newRollout(t)
	recovers := sync.OnceFunc(func() {
		w.report(w.failed, clusterv1.MachineHealthCheckSucceededCondition, metav1.ConditionTrue, "Test")
	})
	w.run(func(r *preflight.Reconciler) { r.Client = interrupted{r.Client, recovers} })
	w.reconcile()
	w.stop()
	w.Expect(conditions.IsTrue(w.server("failed"), clusterv1.MachineHealthCheckSucceededCondition)).To(BeTrue(), "Drover has decided")
	w.Expect(w.isDeleted("failed")).To(BeFalse())
}

// unpaused is a cache that has not received the pause of the Cluster.
type unpaused struct{ client.Client }

func (c unpaused) Get(ctx context.Context, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	err := c.Client.Get(ctx, key, o)
	if cluster, is := o.(*clusterv1.Cluster); is {
		cluster.Spec.Paused = nil
	}
	return err
}

func TestACacheThatIsBehindDeletesNoWorker(t *testing.T) {
	w := newRollout(t)
	w.patch(w.cluster, `{"spec":{"paused":true}}`)
	w.run(func(r *preflight.Reconciler) { r.Client = unpaused{r.Client} })
	w.Eventually(w.replacementReasons).Should(ContainElement(ContainSubstring("Cluster demo is paused")))
	w.Expect(w.isDeleted("failed")).To(BeFalse())
}
