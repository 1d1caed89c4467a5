package record

import (
	"strconv"
	"testing"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestLatestPreviousTokensAreKept(t *testing.T) {
	g, cp := NewWithT(t), &controlplanev1.RKE2ControlPlane{}
	g.Expect([]bool{SetPreviousToken(cp, "", true), SetPreviousToken(cp, "a", false), SetPreviousToken(cp, "a", true), SetPreviousToken(cp, "a", true), SetPreviousToken(cp, "a", false)}).
		To(Equal([]bool{false, false, true, false, true}))
	g.Expect(cp.Annotations).To(BeEmpty())
	for i := range 33 {
		SetPreviousToken(cp, strconv.Itoa(i), true)
	}
	g.Expect([]bool{IsPreviousToken(cp, "0"), IsPreviousToken(cp, "1"), IsPreviousToken(cp, "32")}).To(Equal([]bool{false, true, true}))
}
