package fleet

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/labels"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/builder"
)

func TestWavesOfDifferentFleetsAreNotAddedUp(t *testing.T) {
	g := NewWithT(t)
	in := func(fleet string) Cluster {
		return summary(func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Status.Fleet, cp.Status.Wave = fleet, &controlplanev1.WaveStatus{Revision: 1}
		})
	}
	stopped := in("web")
	stopped.NeedsOperator = true
	all := []Cluster{in("shop"), stopped, in("shop"), in("namespace/shop"), in("tools")}
	g.Expect(Summarize(all).Waves).To(ContainElements(WaveSummary{Fleet: "shop", Total: 2, Ready: 2}, WaveSummary{Fleet: "web", Total: 1, NeedOperator: 1}))
	g.Expect(Summarize(all).Text()).To(HaveSuffix(
		" Ready in fleet web: 0/1 in wave 0 (!). Ready in fleet namespace/shop: 1/1 in wave 0. Ready in fleet shop: 2/2 in wave 0. Further fleets: 1."))
	g.Expect(Summarize(all[:1]).Text()).To(HaveSuffix(" Ready: 1/1 in wave 0."))

	heading := func(c Cluster) []string { return strings.Fields((&Table{}).Lines([]Cluster{c}, now, 0)[0]) }
	g.Expect(heading(in("shop"))[2:4]).To(Equal([]string{"FLEET", "WAVE"}))
	g.Expect(heading(in("namespace/shop"))).NotTo(ContainElement("FLEET"))
}

func TestAControlPlaneWithoutAClusterShowsNoSlot(t *testing.T) {
	cluster := builder.Cluster("shop", "demo", "demo-cp")
	cp := builder.ControlPlane(cluster, "TestMachineTemplate", "small")
	cp.Annotations = map[string]string{controlplanev1.RolloutPlaceAnnotation: "true"}
	copied := cp.DeepCopy()
	copied.Name = "copy"
	planes, s := objects{keyOf(cp): cp, keyOf(copied): copied}, &Source{selector: labels.Everything()}
	NewWithT(t).Expect(Summarize(s.clusters([]objects{planes, {keyOf(cluster): cluster}})).Slots).To(Equal(1))
	NewWithT(t).Expect(Summarize(s.clusters([]objects{planes, nil})).Slots).To(Equal(2), "the user may not read Clusters")
}
