package scenario

import (
	"io"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/scenario/cases/endpoint"
	"github.com/drover-project/drover/lab/internal/scenario/cases/rollout"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/vip"
)

func TestScenariosWithoutTheirProgramAreNamed(t *testing.T) {
	g := NewWithT(t)
	scenarios := []harness.Scenario{rollout.Scale313, endpoint.KubeVIP}
	_, err := withPrograms(nil, scenarios, false, io.Discard)
	g.Expect(err).To(MatchError(ContainSubstring("add --image ghcr.io/kube-vip/kube-vip=PROGRAM")))
	var notes strings.Builder
	g.Expect(withPrograms(nil, scenarios, true, &notes)).To(HaveExactElements(HaveField("Name", rollout.Scale313.Name)))
	g.Expect(notes.String()).To(HavePrefix("left out: scenario kube-vip needs"))

	release := harness.UserRelease{Images: host.Images{vip.KubeVIPImage: "/kube-vip"}}
	given := harness.Must(useComponents(&release, harness.Must(withPrograms(release.Images, scenarios, false, io.Discard)), false))
	g.Expect(given).To(HaveLen(2), "the program does not exclude other scenarios")
	g.Expect(given[1].Setup.Images).To(Equal(release.Images))
}
