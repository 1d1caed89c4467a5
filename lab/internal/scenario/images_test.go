package scenario

import (
	"io"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/host"
)

func TestScenariosWithoutTheirProgramAreNamed(t *testing.T) {
	g := NewWithT(t)
	scenarios := []Scenario{scale313, kubeVIP}
	_, err := withPrograms(nil, scenarios, false, io.Discard)
	g.Expect(err).To(MatchError(ContainSubstring("add --image ghcr.io/kube-vip/kube-vip=PROGRAM")))
	var notes strings.Builder
	g.Expect(withPrograms(nil, scenarios, true, &notes)).To(HaveExactElements(HaveField("Name", scale313.Name)))
	g.Expect(notes.String()).To(HavePrefix("left out: scenario kube-vip needs"))

	release := UserRelease{Images: host.Images{kubeVIPImage: "/kube-vip"}}
	given := must(release.use(must(withPrograms(release.Images, scenarios, false, io.Discard)), false))
	g.Expect(given).To(HaveLen(2), "the program does not exclude other scenarios")
	g.Expect(given[1].setup.Images).To(Equal(release.Images))
}

func TestKubeVIPComesFromTheTemplate(t *testing.T) {
	manifest := throughService(templateManifests("../../../templates/" + kubeVIPTemplate)["kube-vip.yaml"])
	NewWithT(t).Expect(manifest).To(And(
		ContainSubstring("kind: DaemonSet"), ContainSubstring("kind: RoleBinding"), ContainSubstring("image: "+kubeVIPImage+":"),
		ContainSubstring(virtualAddress), ContainSubstring("app.kubernetes.io/name: kube-vip"),
		Not(ContainSubstring("unused")), Not(ContainSubstring("KUBERNETES_SERVICE_")),
	))
}
