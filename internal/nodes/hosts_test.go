package nodes

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
)

// keptHosts returns the Machines that have the hook after a call of KeepHosts.
func (s *site) keptHosts(in *scope.Scope) (names []string) {
	s.g.Expect(s.keeper.KeepHosts(s.t.Context(), in)).To(Succeed())
	machines, err := in.AllMachines(s.t.Context(), s.Management)
	s.g.Expect(err).NotTo(HaveOccurred())
	for _, m := range machines {
		if metav1.HasAnnotation(m.ObjectMeta, hostHook) {
			names = append(names, m.Name)
		}
	}
	return names
}

// deleted leaves a Machine as Cluster API does at a pre-terminate hook.
func (s *site) deleted(m *clusterv1.Machine) {
	s.current(m).Finalizers = []string{clusterv1.MachineFinalizer}
	s.g.Expect(s.Management.Update(s.t.Context(), m)).To(Succeed())
	s.g.Expect(s.Management.Delete(s.t.Context(), m)).To(Succeed())
	s.current(m).Status.Deletion = &clusterv1.MachineDeletionStatus{WaitForPreTerminateHookStartTime: metav1.Now()}
	s.g.Expect(s.Management.Status().Update(s.t.Context(), m)).To(Succeed())
}

func TestHostsStayUntilAServerAllowsTheirDrain(t *testing.T) {
	s := newSite(t)
	leaving := s.worker("leaving", "a")
	s.worker("staying", "b")
	s.worker("without-node", "")
	s.worker("paused", "c", clusterv1.PausedAnnotation)
	s.worker("excluded", "d", clusterv1.ExcludeNodeDrainingAnnotation)
	s.g.Expect(s.keptHosts(s.Scope())).To(BeEmpty())

	stale := s.Scope()
	s.deleted(s.Scope().Machines["m0"])
	s.g.Expect(s.keptHosts(s.Scope())).To(ConsistOf("leaving", "staying"))
	s.deleted(leaving)
	s.g.Expect(s.keptHosts(stale)).To(ConsistOf("leaving", "staying"))

	s.AddServer(1)
	s.g.Expect(s.keptHosts(s.Scope())).To(BeEmpty())
	s.g.Expect(desired.PreTerminateSince(s.current(leaving))).To(BeZero(), "Cluster API would skip the drain")
}

func TestHostsGoWithoutAServerOnRequest(t *testing.T) {
	s := newSite(t)
	excluded := s.worker("excluded", "a")
	s.worker("other", "b")
	s.deleted(s.Scope().Machines["m0"])
	s.g.Expect(s.keptHosts(s.Scope())).To(ConsistOf("excluded", "other"))

	s.current(excluded).Annotations[clusterv1.ExcludeNodeDrainingAnnotation] = ""
	s.g.Expect(s.Management.Update(t.Context(), excluded)).To(Succeed())
	s.g.Expect(s.keptHosts(s.Scope())).To(ConsistOf("other"))

	deleted := s.Scope()
	deleted.Cluster.DeletionTimestamp = new(metav1.Now())
	s.g.Expect(s.keptHosts(deleted)).To(BeEmpty())
}
