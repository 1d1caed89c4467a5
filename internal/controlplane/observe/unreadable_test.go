package observe_test

import (
	"context"
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/types"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/clustertest"
)

// twoServers returns a World whose two servers need no etcd.
func twoServers(t *testing.T) *clustertest.World {
	t.Helper()
	w := clustertest.New(t, 0)
	w.AddServer(0)
	w.AddServer(1)
	return w
}

func namesTheFailedRead() types.GomegaMatcher {
	return ContainSubstring(clustertest.ErrUnreadable.Error())
}

func beUnread() types.GomegaMatcher {
	return And(HaveField("Known", false), HaveField("Reason", namesTheFailedRead()))
}

// withDeleted returns a scope whose server m0 is in a phase of its deletion.
func withDeleted(w *clustertest.World, phase model.Phase) *scope.Scope {
	s := w.Scope()
	s.Machines["m0"].DeletionTimestamp = new(metav1.Now())
	conditions.Set(s.Machines["m0"], metav1.Condition{Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: string(phase)})
	return s
}

// Only in a large cluster is the kube-proxy of each server read on its own.
func TestUnreadKubeProxyIsUnknown(t *testing.T) {
	g, w := NewWithT(t), twoServers(t)
	for i := range 100 {
		w.Create(w.Workload, clustertest.Pod(workload.KubeProxy, fmt.Sprintf("a%d", i)))
	}
	w.Workload = interceptor.NewClient(paged(w.Workload), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if (&client.ListOptions{}).ApplyOptions(opts).FieldSelector != nil {
				return clustertest.ErrUnreadable
			}
			return c.List(ctx, list, opts...)
		},
	})
	components := look(t, w, observer(w, &network{})).Machines[0].Components
	g.Expect(components).To(HaveKeyWithValue(workload.KubeProxy, beUnread()))
	g.Expect(components).To(HaveKeyWithValue("etcd", HaveField("Value", true)))
}

func TestUnreadStaticPodsAreNotMissing(t *testing.T) {
	g, w := NewWithT(t), twoServers(t)
	w.Workload = clustertest.Unreadable(w.Workload, &corev1.PodList{})
	for _, replicas := range []int32{2, 3} { // a control plane that scales uses another list
		s := w.Scope()
		s.ControlPlane.Spec.Replicas = &replicas
		g.Expect(observed(t, observer(w, &network{}), s).Machines[0].Components).To(HaveEach(beUnread()))
	}
}

func TestUnreadNodesAreNotMissing(t *testing.T) {
	w := twoServers(t)
	w.Workload = clustertest.Unreadable(w.Workload, &corev1.NodeList{})
	NewWithT(t).Expect(look(t, w, observer(w, &network{})).Machines).To(HaveEach(HaveField("Node", beUnread())))
}

func TestFailedReadIsNoProgressOfADrain(t *testing.T) {
	for phase, unreadable := range map[model.Phase]runtime.Object{
		model.PhaseDraining: &corev1.PodList{}, model.PhaseWaitingForVolumes: &storagev1.VolumeAttachmentList{},
	} {
		w := twoServers(t)
		w.Workload = clustertest.Unreadable(w.Workload, unreadable)
		NewWithT(t).Expect(observed(t, observer(w, &network{}), withDeleted(w, phase)).Machines[0].Remaining).To(BeNil(), string(phase))
	}
}

func TestUnreadElectionMayExist(t *testing.T) {
	for _, unreadable := range []runtime.Object{&corev1.PodList{}, &coordinationv1.Lease{}} {
		w, pod := twoServers(t), clustertest.Pod("kube-vip", "n0")
		pod.Spec.HostNetwork = true
		pod.Spec.Containers = []corev1.Container{{Name: "kube-vip", Args: []string{"manager", "--controlplane"}}}
		w.Create(w.Workload, pod)
		w.Workload = clustertest.Unreadable(w.Workload, unreadable)
		seen := observed(t, observer(w, &network{}), withDeleted(w, model.PhaseWaitingForPreDrain))
		NewWithT(t).Expect(seen.Cluster.VirtualIP).To(HaveValue(HaveField("Problem", namesTheFailedRead())), "%T", unreadable)
	}
}

func TestUnreadChartsArePending(t *testing.T) {
	w := twoServers(t)
	w.Workload = clustertest.Unreadable(w.Workload, &unstructured.UnstructuredList{})
	s := changing(t, w, model.StepPrepare, model.ChangeSucceeded)
	s.Machines["m1"].Spec.Version = nextPatch
	NewWithT(t).Expect(observed(t, observer(w, &network{}), s).PendingChart).To(HaveValue(HaveField("Problem", namesTheFailedRead())))
}

func TestUnreadSnapshotIsUnknown(t *testing.T) {
	for _, unreadable := range []runtime.Object{&controlplanev1.RKE2SnapshotList{}, &controlplanev1.RKE2Snapshot{}} {
		w := twoServers(t)
		o, s := observer(w, &network{}), w.Scope()
		o.Live = clustertest.Unreadable(w.Management, unreadable)
		spec := &s.ControlPlane.Spec
		spec.Version, spec.Rollout.SnapshotBefore = nextPatch, controlplanev1.SnapshotBeforeRollout
		spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Bucket: "backups"}
		NewWithT(t).Expect(observed(t, o, s).RolloutSnapshot.Available).To(beUnread(), "%T", unreadable)
	}
}

// The Node of a removed server is deleted, so its Machine must be known to be gone.
func TestNodeOfAnUnreadMachineIsNotPrevious(t *testing.T) {
	g, w := NewWithT(t), twoServers(t)
	node := clustertest.Node("n2")
	node.Annotations[controlplanev1.LeavingMachineAnnotation] = "m2"
	w.Create(w.Workload, node)
	o := observer(w, &network{})
	g.Expect(look(t, w, o).PreviousNodes).To(HaveLen(1))
	o.Client = clustertest.Unreadable(w.Management, &clusterv1.Machine{})
	g.Expect(look(t, w, o).PreviousNodes).To(BeEmpty())
}

// Without workers, the servers of a deleted control plane are deleted, and a rollout is over.
func TestUnreadWorkersFailTheObservation(t *testing.T) {
	for _, c := range []struct {
		unreadable runtime.Object
		deleted    *metav1.Time
	}{
		{&clusterv1.MachineList{}, nil}, {&clusterv1.MachineList{}, new(metav1.Now())}, {&clusterv1.MachinePoolList{}, new(metav1.Now())},
	} {
		w := twoServers(t)
		o, s := observer(w, &network{}), w.Scope()
		failing := clustertest.Unreadable(w.Management, c.unreadable)
		o.Client, o.Live = failing, failing
		s.ControlPlane.DeletionTimestamp, s.ControlPlane.Status.Initialization.ControlPlaneInitialized = c.deleted, new(true)
		_, err := o.Observe(t.Context(), s)
		NewWithT(t).Expect(err).To(MatchError(clustertest.ErrUnreadable), "%T, deleted: %v", c.unreadable, c.deleted)
	}
}
