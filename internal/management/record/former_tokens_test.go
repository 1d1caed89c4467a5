package record

import (
	"strconv"
	"testing"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestLatestFormerTokensAreKept(t *testing.T) {
	g, cp := NewWithT(t), &controlplanev1.RKE2ControlPlane{}
	g.Expect([]bool{SetFormerToken(cp, "", true), SetFormerToken(cp, "a", false), SetFormerToken(cp, "a", true), SetFormerToken(cp, "a", true), SetFormerToken(cp, "a", false)}).
		To(Equal([]bool{false, false, true, false, true}))
	g.Expect(cp.Annotations).To(BeEmpty())
	for i := range 33 {
		SetFormerToken(cp, strconv.Itoa(i), true)
	}
	g.Expect([]bool{IsFormerToken(cp, "0"), IsFormerToken(cp, "1"), IsFormerToken(cp, "32")}).To(Equal([]bool{false, true, true}))
}
