package upkeep

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/builder"
)

const workerDate = controlplanev1.WorkerCertificatesExpiryAnnotation

// kubelets is a cluster with workers.
type kubelets struct {
	Gomega
	t   *testing.T
	u   *Upkeep
	s   *scope.Scope
	now time.Time
	// answer is the result of a read.
	answer func(machine string) (time.Time, error)

	mu    sync.Mutex
	reads []string
}

func newKubelets(t *testing.T, workers ...string) *kubelets {
	k := &kubelets{Gomega: NewWithT(t), t: t, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	k.expire(k.now.AddDate(1, 0, 0))
	scheme := runtime.NewScheme()
	k.Expect(errors.Join(clusterv1.AddToScheme(scheme), controlplanev1.AddToScheme(scheme))).To(Succeed())
	cluster := builder.Cluster("shop", "demo", "demo-cp")
	k.s = &scope.Scope{Cluster: cluster, ControlPlane: builder.ControlPlane(cluster, "TestMachineTemplate", "small")}
	b := fake.NewClientBuilder().WithScheme(scheme).WithObjects(cluster, k.s.ControlPlane)
	for _, name := range workers {
		m := builder.Worker(cluster, name)
		m.UID, m.Annotations, m.Finalizers = types.UID(name), map[string]string{"other": "kept"}, []string{clusterv1.MachineFinalizer}
		m.Status.NodeRef.Name, m.Status.NodeInfo = name, &corev1.NodeSystemInfo{BootID: "1"}
		b = b.WithObjects(m)
	}
	k.u = &Upkeep{Client: b.Build(), Workers: k, Now: func() time.Time { return k.now }}
	return k
}

func (k *kubelets) KubeletExpiry(_ context.Context, _ *scope.Scope, m *clusterv1.Machine) (time.Time, error) {
	k.mu.Lock()
	k.reads = append(k.reads, m.Name)
	k.mu.Unlock()
	return k.answer(m.Name)
}

func (k *kubelets) expire(at time.Time) {
	k.answer = func(string) (time.Time, error) { return at, nil }
}

// after runs the step later, and returns the workers that were read.
func (k *kubelets) after(d time.Duration) []string {
	k.t.Helper()
	k.now, k.reads = k.now.Add(d), nil
	k.Expect(k.u.workerCertificates(k.t.Context(), k.s)).To(Succeed())
	slices.Sort(k.reads)
	return k.reads
}

func (k *kubelets) get(name string) *clusterv1.Machine {
	m := &clusterv1.Machine{}
	k.Expect(k.u.Client.Get(k.t.Context(), client.ObjectKey{Namespace: "shop", Name: name}, m)).To(Succeed())
	return m
}

func (k *kubelets) edit(name string, change func(*clusterv1.Machine)) {
	m := k.get(name)
	change(m)
	k.Expect(k.u.Client.Update(k.t.Context(), m)).To(Succeed())
}

func TestWorkersAreReadDailyAndHourlyWhenDue(t *testing.T) {
	k := newKubelets(t, "a", "deleted", "joining", "paused", "server", "windows")
	k.Expect(k.u.Client.Delete(t.Context(), k.get("deleted"))).To(Succeed())
	k.edit("joining", func(m *clusterv1.Machine) { m.Status = clusterv1.MachineStatus{} })
	k.edit("paused", func(m *clusterv1.Machine) { m.Annotations[clusterv1.PausedAnnotation] = "" })
	k.edit("server", func(m *clusterv1.Machine) { m.Labels[clusterv1.MachineControlPlaneLabel] = "" })
	k.edit("windows", func(m *clusterv1.Machine) { m.Status.NodeInfo.OperatingSystem = "windows" })
	k.Expect(k.after(0)).To(ConsistOf("a"))
	written := k.get("a")
	k.Expect(written.Annotations).To(Equal(map[string]string{"other": "kept", workerDate: "2027-01-01T00:00:00Z"}))
	k.Expect(k.after(23 * time.Hour)).To(BeEmpty())
	k.Expect(k.after(time.Hour)).To(ConsistOf("a"))
	k.Expect(k.get("a").ResourceVersion).To(Equal(written.ResourceVersion), "the same date is not written again")

	k.s.ControlPlane.Spec.Rollout.Before.CertificatesExpiryDays = new(int32(363))
	k.Expect(k.after(59 * time.Minute)).To(BeEmpty())
	k.Expect(k.after(time.Minute)).To(ConsistOf("a"))

	k.s.ControlPlane.Spec.Rollout.Before.CertificatesExpiryDays = nil
	k.u = &Upkeep{Client: k.u.Client, Workers: k, Now: k.u.Now}
	k.Expect(k.after(0)).To(BeEmpty(), "a new manager does not ask at once")
	k.Expect(k.after(time.Hour)).To(ConsistOf("a"))
}

func TestWorkerIsReadAfterARestart(t *testing.T) {
	for name, change := range map[string]func(*clusterv1.Machine){
		"renewal":         func(m *clusterv1.Machine) { delete(m.Annotations, workerDate) },
		"invalid date":    func(m *clusterv1.Machine) { m.Annotations[workerDate] = "soon" },
		"reboot":          func(m *clusterv1.Machine) { m.Status.NodeInfo.BootID = "2" },
		"upgrade":         func(m *clusterv1.Machine) { m.Status.NodeInfo.KubeletVersion = "v1.37.0+rke2r1" },
		"rotation":        func(m *clusterv1.Machine) { delete(m.Annotations, controlplanev1.RotationAnnotation) },
		"change in place": func(m *clusterv1.Machine) { delete(m.Annotations, controlplanev1.ChangeAnnotation) },
	} {
		t.Run(name, func(t *testing.T) {
			k := newKubelets(t, "a", "b")
			k.edit("a", func(m *clusterv1.Machine) {
				m.Annotations[controlplanev1.RotationAnnotation], m.Annotations[controlplanev1.ChangeAnnotation] = "audit", "{}"
			})
			k.after(0)
			k.expire(k.now.AddDate(2, 0, 0))
			before := k.get("a")
			k.edit("a", change)
			k.Expect(MayNeedWorkerRead(before, k.get("a"))).To(BeTrue())
			k.Expect(k.after(0)).To(ConsistOf("a"))
			k.Expect(k.get("a").Annotations).To(HaveKeyWithValue(workerDate, "2028-01-01T00:00:00Z"))
			k.Expect(k.after(0)).To(BeEmpty())
		})
	}
}

func TestAllWorkersAreReadAfterAnOperation(t *testing.T) {
	k := newKubelets(t, "a", "b")
	k.after(0)
	record.Rotations.ListEnd(k.s.ControlPlane, "audit", "Certificates", record.Completed)
	k.Expect(k.after(0)).To(ConsistOf("a", "b"))
	k.Expect(k.after(0)).To(BeEmpty())
}

func TestReadFromBeforeARenewalIsNotRecorded(t *testing.T) {
	k := newKubelets(t, "a")
	k.edit("a", func(m *clusterv1.Machine) { m.Annotations[controlplanev1.ChangeAnnotation] = "{}" })
	k.answer = func(string) (time.Time, error) {
		k.edit("a", func(m *clusterv1.Machine) { delete(m.Annotations, controlplanev1.ChangeAnnotation) })
		return k.now, nil
	}
	k.after(0)
	k.Expect(k.get("a").Annotations).NotTo(HaveKey(workerDate))
	k.expire(k.now.AddDate(1, 0, 0))
	k.after(0)
	k.Expect(k.get("a").Annotations).To(HaveKeyWithValue(workerDate, "2027-01-01T00:00:00Z"))
}

func TestPauseDuringAReadPreventsTheWrite(t *testing.T) {
	k := newKubelets(t, "a")
	k.answer = func(string) (time.Time, error) {
		paused := k.s.Cluster.DeepCopy()
		paused.Spec.Paused = new(true)
		return k.now, k.u.Client.Patch(t.Context(), paused, client.MergeFrom(k.s.Cluster))
	}
	k.after(0)
	k.Expect(k.get("a").Annotations).NotTo(HaveKey(workerDate))
}

func TestUnreachableWorkerKeepsItsDateAndIsTriedLessOften(t *testing.T) {
	k := newKubelets(t, "a")
	k.after(0)
	k.answer = func(string) (time.Time, error) { return time.Time{}, workload.ErrNotConnected }
	k.Expect(k.after(expiryInterval)).To(ConsistOf("a"))
	k.answer = func(string) (time.Time, error) { return time.Time{}, errors.New("no answer") }
	k.Expect(k.after(0)).To(ConsistOf("a"))
	for _, minutes := range []time.Duration{5, 10, 20, 40, 60, 60} {
		k.Expect(k.after(minutes*time.Minute - time.Second)).To(BeEmpty())
		k.Expect(k.after(time.Second)).To(ConsistOf("a"))
	}
	k.Expect(k.get("a").Annotations).To(HaveKeyWithValue(workerDate, "2027-01-01T00:00:00Z"))
	k.edit("a", func(m *clusterv1.Machine) {
		m.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineNodeReadyCondition, Status: metav1.ConditionTrue}}
	})
	k.Expect(k.after(0)).To(ConsistOf("a"), "the Node has become Ready")
	k.Expect(k.after(0)).To(BeEmpty())
}

func TestOneUpkeepReadsALimitedNumberOfWorkers(t *testing.T) {
	var names []string
	for i := range mostWorkerReads + 2*concurrentWorkerReads + 1 {
		names = append(names, fmt.Sprintf("w-%03d", i))
	}
	synctest.Test(t, func(t *testing.T) {
		k := newKubelets(t, names...)
		k.Expect(k.after(0)).To(Equal(names[:mostWorkerReads]))
		const hangs = 2 * workload.DialTimeout
		k.answer = func(string) (time.Time, error) {
			<-time.After(hangs) // the clock of synctest
			return time.Time{}, context.DeadlineExceeded
		}
		for batch := range slices.Chunk(names[mostWorkerReads:], concurrentWorkerReads) {
			began := time.Now()
			k.Expect(k.after(expiryRetry)).To(ContainElements(batch), "workers that have failed do not displace the others")
			k.Expect(k.reads).To(HaveLen(concurrentWorkerReads))
			k.Expect(time.Since(began)).To(Equal(hangs))
		}
	})
}
