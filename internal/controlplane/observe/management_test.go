package observe_test

import (
	"errors"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestRegistration(t *testing.T) {
	refused := &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	for name, tt := range map[string]struct {
		err   error
		known bool
		value bool
		dials int
	}{
		"answers":    {known: true, value: true, dials: 1},
		"is refused": {err: refused, known: true, dials: 2},
		"times out":  {err: errors.New("i/o timeout"), dials: 1},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 0)
			w.AddServer(0) // One of three: more will join.
			n := &network{err: tt.err}
			o := observer(w, n)
			look(t, w, o)
			c := look(t, w, o).Cluster
			g.Expect(c.RegistrationAddress).To(Equal("10.0.0.100:9345"))
			g.Expect(c.Registration.Known).To(Equal(tt.known))
			g.Expect(c.Registration.Value).To(Equal(tt.value))
			g.Expect(n.dials).To(Equal(tt.dials), "what took long is remembered")
		})
	}
}

// A server on which RKE2 runs, and of which etcd has no member after minutes,
// waits for an answer.
func TestUnansweredJoin(t *testing.T) {
	refused := &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	for name, tt := range map[string]struct {
		err   error
		after time.Duration
		want  bool
	}{
		"RKE2 runs":          {after: 10 * time.Minute, want: true},
		"RKE2 does not run":  {err: refused, after: 10 * time.Minute},
		"a join takes a bit": {after: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 1)
			w.AddServer(0)
			joining := w.AddServer(1)
			g.Expect(w.Workload.Delete(t.Context(), clustertest.Node("n1"))).To(Succeed())
			joining.Status.NodeRef = clusterv1.MachineNodeReference{}
			g.Expect(w.Management.Status().Update(t.Context(), joining)).To(Succeed())
			now := time.Now()
			o := observer(w, &network{err: tt.err})
			o.Now = func() time.Time { return now }
			look(t, w, o)
			now = now.Add(tt.after)
			g.Expect(look(t, w, o).Machines[1].JoinUnanswered).To(Equal(tt.want))
		})
	}
}

func TestMissingSecretIsNamed(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	gone := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: secrets.Names("c").Token}}
	g.Expect(w.Management.Delete(t.Context(), gone)).To(Succeed())
	c := look(t, w, observer(w, &network{})).Cluster
	g.Expect(c.Certificates).To(And(HaveField("Known", true), HaveField("Value", false)))
	g.Expect(c.CertificateProblem).To(ContainSubstring("demo/c-token"))
}

func TestProblemsOfTheSpec(t *testing.T) {
	surge := func(v intstr.IntOrString) *controlplanev1.RolloutStrategy {
		return &controlplanev1.RolloutStrategy{RollingUpdate: &controlplanev1.RollingUpdate{MaxSurge: &v}}
	}
	for name, tt := range map[string]struct {
		change func(*controlplanev1.RKE2ControlPlaneSpec)
		want   string
	}{
		"a surge of two is one": {func(s *controlplanev1.RKE2ControlPlaneSpec) { s.RolloutStrategy = surge(intstr.FromInt32(2)) }, ""},
		"a node name for all":   {func(s *controlplanev1.RKE2ControlPlaneSpec) { s.AgentConfig.NodeName = "server" }, ""},
		"no surge, one only": {func(s *controlplanev1.RKE2ControlPlaneSpec) {
			s.Replicas, s.RolloutStrategy = ptr.To[int32](1), surge(intstr.FromInt32(0))
		}, "set maxSurge to 1"},
		"no surge, a label that the kubelet refuses": {func(s *controlplanev1.RKE2ControlPlaneSpec) {
			s.Replicas, s.RolloutStrategy, s.AgentConfig.NodeLabels = ptr.To[int32](3), surge(intstr.FromInt32(0)), []string{"node-role.kubernetes.io/worker=true"}
		}, "spec.agentConfig.nodeLabels[0]"},
		"a surge shows that label at no cost": {func(s *controlplanev1.RKE2ControlPlaneSpec) {
			s.AgentConfig.NodeLabels = []string{"node-role.kubernetes.io/worker=true"}
		}, ""},
		"unknown rollout": {func(s *controlplanev1.RKE2ControlPlaneSpec) {
			s.RolloutStrategy = &controlplanev1.RolloutStrategy{Type: "OnDelete"}
		}, "OnDelete"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 0)
			s := w.Scope()
			tt.change(&s.ControlPlane.Spec)
			observed, err := observer(w, &network{}).Observe(t.Context(), s)
			g.Expect(err).NotTo(HaveOccurred())
			if tt.want == "" {
				g.Expect(observed.ControlPlane.Problems).To(BeEmpty())
				return
			}
			g.Expect(strings.Join(observed.ControlPlane.Problems, "; ")).To(ContainSubstring(tt.want))
		})
	}
}

func TestWorkersCountOnDeletion(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	labels := map[string]string{clusterv1.ClusterNameLabel: "c"}
	w.Create(w.Management, &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "worker", Labels: labels}})
	w.Create(w.Management, &clusterv1.MachinePool{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "pool", Labels: labels}})
	g.Expect(look(t, w, observer(w, &network{})).Cluster.Workers).To(BeZero())
	g.Expect(w.Management.Delete(t.Context(), w.ControlPlane.DeepCopy())).To(Succeed())
	g.Expect(look(t, w, observer(w, &network{})).Cluster.Workers).To(Equal(2))
}

func TestOnlyADeletedWorkerKeepsItsHost(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	worker := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{
		Namespace: "demo", Name: "worker", Labels: map[string]string{clusterv1.ClusterNameLabel: "c"}, Finalizers: []string{clusterv1.MachineFinalizer},
	}}
	workers.AddHostHooks(worker)
	w.Create(w.Management, worker)
	g.Expect(look(t, w, observer(w, &network{})).Workers.KeptHost).To(BeEmpty())
	g.Expect(w.Management.Delete(t.Context(), worker)).To(Succeed())
	g.Expect(look(t, w, observer(w, &network{})).Workers.KeptHost).To(Equal("worker"))
}

func TestOnlyTheAbsenceOfWorkersIsConfirmedWithoutTheCache(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	pool := &clusterv1.MachinePool{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "pool", Labels: map[string]string{clusterv1.ClusterNameLabel: "c"}}}
	w.Create(w.Management, pool)
	g.Expect(w.Management.Delete(t.Context(), w.ControlPlane.DeepCopy())).To(Succeed())
	o := observer(w, &network{})
	o.Live = clustertest.Unreadable(w.Management, &clusterv1.MachinePoolList{})
	g.Expect(look(t, w, o).Cluster.Workers).To(Equal(1))

	g.Expect(w.Management.Delete(t.Context(), pool)).To(Succeed())
	_, err := o.Observe(t.Context(), w.Scope())
	g.Expect(err).To(MatchError(clustertest.ErrUnreadable))
}
