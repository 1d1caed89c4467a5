package gitops

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/apiserver"
)

const patience = 3 * time.Minute

// world is a namespace with one cluster, and with a watch of its control plane in each API version.
type world struct {
	*testing.T
	Gomega
	namespace string
	watches   map[string]watch.Interface
	// generation is that of the last applied spec.
	generation int64
}

func newWorld(t *testing.T) *world {
	w := &world{T: t, Gomega: NewWithT(t), watches: map[string]watch.Interface{}, namespace: apiserver.Namespace(t, api)}
	for _, version := range []string{"v1beta1", "v1beta2"} {
		list := &unstructured.UnstructuredList{}
		list.SetAPIVersion("controlplane.cluster.x-k8s.io/" + version)
		list.SetKind("RKE2ControlPlaneList")
		w.Eventually(func() (err error) {
			w.watches[version], err = api.Watch(t.Context(), list, client.InNamespace(w.namespace))
			return err
		}, patience).Should(Succeed())
		t.Cleanup(w.watches[version].Stop)
	}
	return w
}

// apply applies a manifest as Helm and Flux do, and returns the response.
func (w *world) apply(format string, args ...any) *unstructured.Unstructured {
	w.Helper()
	u := &unstructured.Unstructured{}
	w.Expect(yaml.Unmarshal(fmt.Appendf(nil, format, args...), u)).To(Succeed())
	u.SetNamespace(w.namespace)
	w.Expect(api.Apply(w.Context(), client.ApplyConfigurationFromUnstructured(u), client.FieldOwner("gitops"))).To(Succeed())
	return u
}

// controlPlanes are manifests with a version and the name of a template, by API version.
var controlPlanes = map[string]string{
	"v1beta1": `{apiVersion: controlplane.cluster.x-k8s.io/v1beta1, kind: RKE2ControlPlane, metadata: {name: demo}, spec: {replicas: 1, version: %s,
		machineTemplate: {infrastructureRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1, kind: TestMachineTemplate, name: %s}}}}`,
	"v1beta2": `{apiVersion: controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2ControlPlane, metadata: {name: demo}, spec: {replicas: 1, version: %s,
		machineTemplate: {spec: {infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: TestMachineTemplate, name: %s}}}}}`,
}

// applySpec applies the control plane with another spec.
func (w *world) applySpec(apiVersion, version, template string) {
	w.Helper()
	applied := w.apply(strings.ReplaceAll(controlPlanes[apiVersion], "\t", " "), version, template)
	w.Expect(applied.GetGeneration()).To(BeNumerically(">", w.generation))
	w.Expect(w.verdict(applied).Status).To(Equal(status.InProgressStatus), "the response to the change")
	w.generation = applied.GetGeneration()
}

func (w *world) template(name string) {
	w.apply(`{apiVersion: infrastructure.cluster.x-k8s.io/v1, kind: TestMachineTemplate, metadata: {name: %s}, spec: {template: {spec: {size: 1}}}}`, name)
}

// cluster creates the Cluster, and makes the Cluster the owner as Cluster API does.
func (w *world) cluster() client.Object {
	cluster := w.apply(`{apiVersion: cluster.x-k8s.io/v1beta2, kind: Cluster, metadata: {name: demo}, spec: {controlPlaneEndpoint: {host: 127.0.0.1, port: 1},
  controlPlaneRef: {apiGroup: controlplane.cluster.x-k8s.io, kind: RKE2ControlPlane, name: demo}}}`)
	w.patch(w.controlPlane(), `{"metadata":{"labels":{%q:"demo"},"ownerReferences":[{"apiVersion":"cluster.x-k8s.io/v1beta2","kind":"Cluster","name":"demo","uid":%q}]}}`,
		clusterv1.ClusterNameLabel, cluster.GetUID())
	return cluster
}

func (w *world) provision(cluster client.Object) {
	w.Expect(api.Status().Patch(w.Context(), cluster, merge(`{"status":{"initialization":{"infrastructureProvisioned":true}}}`))).To(Succeed())
}

func (w *world) controlPlane() client.Object {
	return &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "demo"}}
}

func merge(format string, args ...any) client.Patch {
	return client.RawPatch(types.MergePatchType, fmt.Appendf(nil, format, args...))
}

func (w *world) patch(object client.Object, format string, args ...any) {
	w.Helper()
	w.Expect(api.Patch(w.Context(), object, merge(format, args...))).To(Succeed())
}

// pass advances Drover's clock, and causes a reconcile.
func (w *world) pass(d time.Duration) {
	if before, ok := ahead.Load(w.namespace); ok {
		d += before.(time.Duration)
	}
	ahead.Store(w.namespace, d)
	w.patch(w.controlPlane(), `{"metadata":{"annotations":{"test/ahead":%q}}}`, d)
}

// needsOperator waits for that verdict, with which the time until Stalled begins.
func (w *world) needsOperator() {
	w.Helper()
	w.Eventually(func(g Gomega) {
		cp := &controlplanev1.RKE2ControlPlane{}
		g.Expect(api.Get(w.Context(), client.ObjectKeyFromObject(w.controlPlane()), cp)).To(Succeed())
		g.Expect(cp.Status.Verdict).To(HaveField("State", controlplanev1.VerdictNeedsOperator))
	}, patience, 50*time.Millisecond).Should(Succeed())
}

// start gives the next new Machine a state. The Machine stays until finish.
func (w *world) start(state string) *clusterv1.Machine {
	w.Helper()
	var m *clusterv1.Machine
	w.Eventually(func(g Gomega) {
		list := &clusterv1.MachineList{}
		g.Expect(api.List(w.Context(), list, client.InNamespace(w.namespace))).To(Succeed())
		i := slices.IndexFunc(list.Items, func(m clusterv1.Machine) bool { return m.Annotations[stateAnnotation] == "" })
		g.Expect(i).NotTo(Equal(-1), "a new Machine")
		m = &list.Items[i]
	}, patience, 50*time.Millisecond).Should(Succeed())
	w.patch(m, `{"metadata":{"finalizers":["test/host"],"annotations":{%q:%q}}}`, stateAnnotation, state)
	return m
}

// ready does what the Machine controller does for a Ready Node.
func (w *world) ready(m *clusterv1.Machine) {
	w.Eventually(func(g Gomega) {
		g.Expect(api.Get(w.Context(), client.ObjectKeyFromObject(m), m)).To(Succeed())
		conditions.Set(m, metav1.Condition{Type: clusterv1.MachineReadyCondition, Status: metav1.ConditionTrue, Reason: "Ready"})
		g.Expect(api.Status().Update(w.Context(), m)).To(Succeed())
	}, patience).Should(Succeed())
}

func (w *world) finish(m *clusterv1.Machine) { w.patch(m, `{"metadata":{"finalizers":null}}`) }

// health is what kstatus and Argo CD say about one version of an object.
type health struct {
	*status.Result
	argo string
}

// argoAgrees contains the verdicts of Argo CD that agree with a verdict of kstatus.
var argoAgrees = map[status.Status][]string{
	status.CurrentStatus: {"Healthy", "Suspended"}, status.FailedStatus: {"Degraded", "Suspended"},
	status.InProgressStatus: {"Progressing", "Suspended"}, status.TerminatingStatus: {"Progressing"},
}

func (w *world) verdict(u *unstructured.Unstructured) health {
	w.Helper()
	result, err := status.Compute(u)
	w.Expect(err).NotTo(HaveOccurred())
	v := health{result, argoHealth(w.T, u)}
	w.Expect(v.argo).To(BeElementOf(argoAgrees[v.Status]), "%v", u)
	all, err := status.GetObjectWithConditions(u.Object)
	w.Expect(err).NotTo(HaveOccurred())
	isTrue := func(kind string) bool {
		return slices.ContainsFunc(all.Status.Conditions, func(c status.BasicCondition) bool { return c.Type == kind && c.Status == "True" })
	}
	w.Expect(isTrue("Reconciling") && isTrue("Stalled")).To(BeFalse(), "%v", u)
	if isTrue("Stalled") {
		state, _, _ := unstructured.NestedString(u.Object, "status", "verdict", "state")
		w.Expect(state).To(BeEquivalentTo(controlplanev1.VerdictNeedsOperator), "%v", u)
	}
	return v
}

// until judges each version of the control plane in both API versions, up to the first with
// the verdicts and the text. All versions before must be InProgress, except those of an
// earlier spec and those with the verdict also.
func (w *world) until(want status.Status, argo, text string, also ...status.Status) {
	w.Helper()
	for version, events := range w.watches {
		var last health
		for reached := false; !reached; {
			select {
			case e := <-events.ResultChan():
				u, ok := e.Object.(*unstructured.Unstructured)
				w.Expect(ok).To(BeTrue(), "%v", e)
				last = w.verdict(u)
				if u.GetGeneration() < w.generation {
					continue
				}
				reached = last.Status == want && last.argo == argo && strings.Contains(last.Message, text)
				if !reached && last.Status != status.InProgressStatus && !slices.Contains(also, last.Status) {
					w.Fatalf("%s is %s (%s) on the way to %s (%s): %v", version, last.Status, last.Message, want, text, u.Object["status"])
				}
			case <-time.After(patience):
				w.Fatalf("%s is not %s and %s with %q; the last verdict: %+v, %s", version, want, argo, text, last.Result, last.argo)
			}
		}
	}
}

func (w *world) inProgress(text string) {
	w.Helper()
	w.until(status.InProgressStatus, "Progressing", text)
}

func (w *world) current() {
	w.Helper()
	w.until(status.CurrentStatus, "Healthy", "")
}
