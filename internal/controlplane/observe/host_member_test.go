package observe

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

func TestMemberShowsTheNodeOnAHost(t *testing.T) {
	g := NewWithT(t)
	machine := func(name string) *clusterv1.Machine {
		return &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: clusterv1.MachineSpec{ProviderID: "host://" + name}}
	}
	s := &scope.Scope{ControlPlane: &controlplanev1.RKE2ControlPlane{}, Machines: collections.FromMachines(machine("a"), machine("b"))}
	w := workloadView{nodes: map[string]*corev1.Node{"n": {ObjectMeta: metav1.ObjectMeta{Name: "n"}, Spec: corev1.NodeSpec{ProviderID: "rke2://n"}}}}
	observed := model.Observation{
		Machines: []model.Machine{{Name: "a"}, {Name: "b"}},
		Etcd:     model.Etcd{Members: model.Known([]model.Member{{Machine: "a", Node: "n"}}, time.Now())},
	}
	explainHosts(s, w, &observed)
	g.Expect(observed.Machines[0].UnlinkedNode).To(Equal(&model.UnlinkedNode{Name: "n", ProviderID: "rke2://n", MachineProviderID: "host://a", FromRKE2: true}))
	g.Expect(observed.Machines[1].UnlinkedNode).To(BeNil())
}
