package cri

import (
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

func TestContainersAreKnownAfterAPowerLoss(t *testing.T) {
	live, disk := t.TempDir(), filepath.Join(t.TempDir(), "disk")
	c := serveWith(t, nil, live)
	running, ended, removed := c.start("sleep infinity"), c.start("exit 3"), c.start("sleep infinity")
	_, err := c.RemoveContainer(c.ctx, &runtimeapi.RemoveContainerRequest{ContainerId: removed})
	c.Expect(err).NotTo(HaveOccurred())
	c.Eventually(func() ([]byte, error) { return os.ReadFile(filepath.Join(live, ended+".json")) }, patient).Should(ContainSubstring(`"exit_code":3`))
	c.Eventually(func() ([]string, error) { return filepath.Glob(live + "/*.new") }, patient).Should(BeEmpty())
	c.Expect(os.CopyFS(disk, os.DirFS(live))).To(Succeed())

	c = serveWith(t, nil, disk)
	c.Expect(c.wait(running).GetExitCode()).To(BeEquivalentTo(255))
	c.Expect(c.wait(ended).GetExitCode()).To(BeEquivalentTo(3))
	pods, err := c.ListPodSandbox(c.ctx, &runtimeapi.ListPodSandboxRequest{})
	c.Expect(err).NotTo(HaveOccurred())
	c.Expect(pods.GetItems()).To(And(HaveLen(2), HaveEach(HaveField("State", runtimeapi.PodSandboxState_SANDBOX_NOTREADY))))
	for _, pod := range pods.GetItems() {
		_, err := c.RemovePodSandbox(c.ctx, &runtimeapi.RemovePodSandboxRequest{PodSandboxId: pod.GetId()})
		c.Expect(err).NotTo(HaveOccurred())
	}
	c.Expect(os.ReadDir(disk)).To(BeEmpty())
}
