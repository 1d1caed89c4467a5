package fleet

import (
	"encoding/json"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/reporttest"
)

func TestAnOverriddenPDBIsShownAfterTheRollout(t *testing.T) {
	g, p := NewWithT(t), reporttest.Healthy(time.Now(), "shop", "prod", "cp-b")
	p.Object.Status.PDBOverrides = &controlplanev1.PDBOverridesStatus{
		RolloutEnded: true, Drains: []controlplanev1.PDBOverride{{Machine: "cp-a", PodCount: 1, Pods: []string{"shop/cart-0"}}},
	}
	p.Report()
	c := ClusterOf(p.Object)
	g.Expect(c).To(And(HaveField("State", Ready), HaveField("NeedsOperator", false)))
	g.Expect((&Table{}).Lines([]Cluster{c}, p.Now, 0)[1]).To(HaveSuffix(
		"PDB overridden: the drain before the deletion of Machine cp-a ended with 1 pod that a PDB protects (shop/cart-0); no backup"))
	g.Expect(c.Messages).To(ContainElement(HavePrefix("PDB overridden")), "the texts of the page")
	g.Expect(json.Marshal(c)).To(ContainSubstring(`"pdbOverrides":[{"machine":"cp-a"`))
}
