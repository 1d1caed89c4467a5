package rolloutlimit

import (
	"testing"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestChecksOfACanaryAreReadBeforeALaterWaveWaits(t *testing.T) {
	for _, checks := range [][]controlplanev1.HealthCheck{nil, {{Name: "shop"}}} {
		w := newWaves(t, 0)
		w.planes["canary"].Spec.Rollout.HealthChecks = checks
		w.edit("canary", "new")
		w.rollOut("canary")
		w.pass(0)
		w.g.Expect(w.Watched(w.planes["canary"])).To(Equal(checks != nil), "during the soak time, with the checks %v", checks)
		w.pass(soak)
		w.g.Expect(w.Watched(w.planes["canary"])).To(BeFalse(), "after the soak time, with the checks %v", checks)
	}
}
