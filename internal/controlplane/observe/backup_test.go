package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/test/support/clustertest"
)

// A backup brings the Machines back before their infrastructure machines.
func TestRestoredMachineWithoutItsInfrastructure(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 1)
	m := w.AddServer(0)
	g.Expect(w.Management.Delete(t.Context(), w.Scope().Infrastructure[m.Name].Object)).To(Succeed())
	m.Spec.ProviderID = "test://m0"
	g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	g.Expect(look(t, w, observer(w, &network{})).Machines[0].HostGone()).To(Equal(model.Yes))

	m.OwnerReferences = nil
	g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	m.Status = clusterv1.MachineStatus{}
	g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	observed := look(t, w, observer(w, &network{}))
	g.Expect(observed.Machines[0].HostGone()).To(Equal(model.Unread))
	g.Expect(observed.Backup.Unadopted).To(ConsistOf(m.Name))
	g.Expect(observed.Backup.TokenWorks.Known).To(BeFalse(), "no supervisor has answered")
}

func TestServerWithoutAMachineAndWithoutMembers(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	cp := w.Scope().ControlPlane
	cp.Spec.ServerConfig.ExternalDatastoreSecret = &corev1.ObjectReference{Name: "db"}
	g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
	w.AddServer(0)
	newer := clustertest.Node("n7")
	newer.Annotations = map[string]string{clusterv1.MachineAnnotation: "m7"}
	w.Create(w.Workload, newer)

	observed := look(t, w, observer(w, &network{}))
	g.Expect(observed.UnmatchedNodes).To(Equal([]model.UnmatchedNode{{Name: "n7", Machine: "m7"}}))
	g.Expect(plan.Decide(observed).Rule).To(Equal(plan.AccountForEveryServer))
}

func TestSilenceOfAMemberHasItsOwnClock(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 3)
	for i := range 3 {
		w.AddServer(i)
	}
	now := time.Now()
	o := observer(w, &network{})
	o.Now = func() time.Time { return now }
	after := func(d time.Duration) (model.Machine, model.Member) {
		now = now.Add(d)
		observed := look(t, w, o)
		member, _ := observed.MemberOf("m2")
		return observed.Machines[2], member
	}
	g.Expect(w.Workload.Delete(t.Context(), clustertest.Pod("kube-scheduler", "n2"))).To(Succeed())
	after(0)
	after(20 * time.Second)
	w.Etcd.Kill(w.Etcd.Members[2])
	after(20 * time.Second)
	m, member := after(20 * time.Second)
	g.Expect([]time.Duration{m.UnhealthyFor, member.SilentFor}).To(Equal([]time.Duration{time.Minute, 20 * time.Second}))
}

func TestKnownCausesStandInTheWaitOfAFirstServer(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	cluster := w.Scope().Cluster
	cluster.Spec.ClusterNetwork.Pods.CIDRBlocks = []string{"fd00:42::/56", "10.42.0.0/16"}
	cluster.Spec.ClusterNetwork.Services.CIDRBlocks = []string{"fd00:43::/112", "10.43.0.0/16"}
	g.Expect(w.Management.Update(t.Context(), cluster)).To(Succeed())
	m := w.AddServer(0)
	m.Status.NodeRef.Name = ""
	g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	w.Connected = false
	message := func() string {
		observed := look(t, w, observer(w, &network{}))
		observed.ControlPlane.Initialized = false
		return plan.Decide(observed).Waits[0].Message
	}
	g.Expect(message()).To(ContainSubstring("kube-apiserver does not start if it advertises the host's IPv4 address"))

	config := w.Scope().Configs[m.Name]
	conditions.Set(config, metav1.Condition{Type: bootstrapv1.DataSecretAvailableCondition, Status: metav1.ConditionFalse, Reason: "Waiting", Message: "Secret keys does not exist"})
	g.Expect(w.Management.Update(t.Context(), config)).To(Succeed())
	g.Expect(message()).To(ContainSubstring("RKE2Config m0 reports: Secret keys does not exist"))
}
