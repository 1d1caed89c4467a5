package act_test

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/model"
)

// runKubeVIP adds a kube-vip to each Node, and the Lease with its holder.
func (f *fixture) runKubeVIP(container corev1.Container, key client.ObjectKey, holder string, nodes ...string) *coordinationv1.Lease {
	for _, node := range nodes {
		f.Create(f.Workload, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "vip", Name: "vip-" + node},
			Spec:       corev1.PodSpec{NodeName: node, HostNetwork: true, Containers: []corev1.Container{container}},
			Status:     corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
		})
	}
	lease := &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name},
		Spec:       coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseDurationSeconds: ptr.To[int32](15), RenewTime: ptr.To(metav1.NowMicro())},
	}
	f.Create(f.Workload, lease)
	return lease
}

func withEnv(pairs ...string) (c corev1.Container) {
	for i := 0; i < len(pairs); i += 2 {
		c.Env = append(c.Env, corev1.EnvVar{Name: pairs[i], Value: pairs[i+1]})
	}
	return c
}

var usualLease = client.ObjectKey{Namespace: "kube-system", Name: "plndr-cp-lock"}

func TestVirtualIPMoves(t *testing.T) {
	for name, tc := range map[string]struct {
		container corev1.Container
		lease     client.ObjectKey
		domain    string
	}{
		"defaults":              {container: withEnv("cp_enable", "true"), lease: usualLease},
		"host name with domain": {container: withEnv("cp_enable", "true"), lease: usualLease, domain: ".example.com"},
		"own name":              {container: withEnv("cp_enable", "True", "vip_leasename", "api", "cp_namespace", "x"), lease: client.ObjectKey{Namespace: "x", Name: "api"}},
		"qualified name":        {container: withEnv("cp_enable", "true", "vip_leasename", "x/api"), lease: client.ObjectKey{Namespace: "x", Name: "api"}},
		"namespace of the pod":  {container: withEnv("cp_enable", "true"), lease: client.ObjectKey{Namespace: "vip", Name: usualLease.Name}},
		"flags":                 {container: corev1.Container{Args: []string{"--controlplane", "manager", "--leaseName", "api"}}, lease: client.ObjectKey{Namespace: "kube-system", Name: "api"}},
		"ConfigMap":             {container: corev1.Container{Image: "example.com/kube-vip:v1", EnvFrom: make([]corev1.EnvFromSource, 1)}, lease: usualLease},
	} {
		t.Run(name, func(t *testing.T) {
			f := setUp(t, 3, 0)
			lease := f.runKubeVIP(tc.container, tc.lease, "n0"+tc.domain, "n0", "n2")
			f.Expect(f.observe().Cluster.VirtualIP).To(BeNil(), "no server leaves")
			f.leave("m0", model.PhaseWaitingForPreDrain)
			f.Expect(f.observe().Cluster.VirtualIP).To(And(
				HaveField("Holder", "m0"), HaveField("Unmanaged", ContainElement("m0")), HaveField("Renewed", true), HaveField("Duration", 15*time.Second), HaveField("Candidates", And(HaveKey("m2"), Not(HaveKey("m1"))))))

			f.Expect(f.do(model.MoveVirtualIP{From: "m0", To: "m2"})).To(Succeed())
			f.Expect(f.Workload.Get(t.Context(), tc.lease, lease)).To(Succeed())
			f.Expect(*lease.Spec.HolderIdentity).To(Equal("n2" + tc.domain))
			f.Expect(f.observe().Cluster.VirtualIP).To(And(HaveField("Holder", "m2"), HaveField("Renewed", false), HaveField("Returns", 0)))
		})
	}
}

func (f *fixture) acquire(ctx context.Context, holder string) {
	lease := &coordinationv1.Lease{}
	f.Expect(f.Workload.Get(ctx, usualLease, lease)).To(Succeed())
	lease.Spec.HolderIdentity, lease.Spec.AcquireTime = &holder, ptr.To(metav1.NowMicro())
	f.Expect(f.Workload.Update(ctx, lease)).To(Succeed())
}

func TestVirtualIPReturns(t *testing.T) {
	f := setUp(t, 3, 0)
	f.runKubeVIP(withEnv("cp_enable", "true"), usualLease, "n0", "n0", "n1", "n2")
	f.leave("m0", model.PhaseWaitingForPreDrain)
	move := model.MoveVirtualIP{From: "m0", To: "m2"}
	for n := 1; n <= 2; n++ {
		f.Expect(f.do(move)).To(Succeed())
		f.acquire(t.Context(), "n0")
		f.Expect(f.observe().Cluster.VirtualIP.Returns).To(Equal(n))
	}
	old := f.observe()
	f.acquire(t.Context(), "n1")
	f.Expect(f.actor.Do(t.Context(), f.Scope(), old, move)).To(beRefused("has changed its holder"))
}

func TestKubeVIPForServicesIsNoVirtualIP(t *testing.T) {
	f := setUp(t, 3, 0)
	container := withEnv("cp_enable", "false", "svc_enable", "true")
	container.Image = "example.com/kube-vip:v1"
	f.runKubeVIP(container, usualLease, "n0", "n0", "n1")
	f.leave("m0", model.PhaseWaitingForPreDrain)
	f.Expect(f.observe().Cluster.VirtualIP).To(BeNil())
}

func TestLeaseOfAnEarlierKubeVIPIsIgnored(t *testing.T) {
	f := setUp(t, 3, 0)
	f.runKubeVIP(corev1.Container{}, usualLease, "n1")
	f.runKubeVIP(withEnv("cp_enable", "true"), client.ObjectKey{Namespace: "vip", Name: usualLease.Name}, "n0", "n0", "n1")
	f.leave("m0", model.PhaseWaitingForPreDrain)
	f.Expect(f.observe().Cluster.VirtualIP).To(And(HaveField("Namespace", "vip"), HaveField("Holder", "m0")))
}

func TestIdentityOfTheNextHolder(t *testing.T) {
	for want, container := range map[string]corev1.Container{
		"host-2": withEnv("cp_enable", "true"),
		"n2":     withEnv("cp_enable", "true", "vip_nodename", ""),
	} {
		f := setUp(t, 3, 0)
		for name, host := range map[string]string{"n0": "n0", "n2": "host-2"} {
			node := &corev1.Node{}
			f.Expect(f.Workload.Get(t.Context(), client.ObjectKey{Name: name}, node)).To(Succeed())
			metav1.SetMetaDataAnnotation(&node.ObjectMeta, "rke2.io/hostname", host)
			f.Expect(f.Workload.Update(t.Context(), node)).To(Succeed())
		}
		f.runKubeVIP(container, usualLease, "n0", "n0", "n2")
		f.leave("m0", model.PhaseWaitingForPreDrain)
		f.Expect(f.observe().Cluster.VirtualIP.Candidates).To(HaveKeyWithValue("m2", want))
	}
}
