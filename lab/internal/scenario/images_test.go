package scenario

import (
	"io"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/scenario/cases/endpoint"
	"github.com/drover-project/drover/lab/internal/scenario/cases/rollout"
	"github.com/drover-project/drover/lab/internal/scenario/cases/sshhosts"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/vip"
)

func TestScenariosWithoutTheirProgramAreNamed(t *testing.T) {
	g := NewWithT(t)
	scenarios := []harness.Scenario{rollout.Scale313, endpoint.KubeVIP}
	_, err := withPrograms(&harness.UserRelease{}, scenarios, false, io.Discard)
	g.Expect(err).To(MatchError(ContainSubstring("add --image ghcr.io/kube-vip/kube-vip=BINARY")))
	var notes strings.Builder
	g.Expect(withPrograms(&harness.UserRelease{}, scenarios, true, &notes)).To(HaveExactElements(HaveField("Name", rollout.Scale313.Name)))
	g.Expect(notes.String()).To(HavePrefix("left out: scenario kube-vip needs"))

	release := harness.UserRelease{Images: host.Images{vip.KubeVIPImage: "/kube-vip"}}
	given := harness.Must(useComponents(&release, harness.Must(withPrograms(&release, scenarios, false, io.Discard)), false))
	g.Expect(given).To(HaveLen(2), "the binary does not exclude other scenarios")
	g.Expect(given[1].Setup.Images).To(Equal(release.Images))
}

func TestAnInfrastructureProviderNeedsItsProgramAndItsRelease(t *testing.T) {
	g := NewWithT(t)
	scenarios, image := []harness.Scenario{rollout.Scale313, sshhosts.Guide}, sshhosts.Guide.InfrastructureImage
	release := harness.UserRelease{Images: host.Images{vip.KubeVIPImage: "/kube-vip"}}
	g.Expect(sshhosts.Guide.Missing(&release)).To(MatchError(HaveSuffix("add --image " + image + "=BINARY --infrastructure DIR")))
	release.Images[image] = "/manager"
	g.Expect(withPrograms(&release, scenarios, true, io.Discard)).To(HaveLen(1))

	release.Infrastructure = "/release"
	given := harness.Must(useComponents(&release, harness.Must(withPrograms(&release, scenarios, false, io.Discard)), false))
	g.Expect(given).To(HaveLen(2), "the provider does not exclude other scenarios")
	g.Expect(given[1].Setup.Infrastructure).To(Equal("/release"))
}
