package machine

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/need"
)

func newLosingManager(t *testing.T) *Manager {
	t.Helper()
	m := newManager(t)
	need.Capability(t, m.LoseUnsynced() == nil, "root, loop devices and mke2fs")
	t.Cleanup(func() { m.losesUnsynced = false })
	return m
}

func bootAgain(t *testing.T, m *Manager, name string) {
	t.Helper()
	NewWithT(t).Expect(m.BootAgain(name)).To(Succeed())
	await(t, m, name, func(i Info) bool { return i.State == Running })
}

// loopDevices returns the images of the loop devices that belong to a manager.
func loopDevices(m *Manager) (images []string) {
	for _, file := range must(filepath.Glob("/sys/block/loop*/loop/backing_file")) {
		if image, _ := os.ReadFile(file); strings.Contains(string(image), filepath.Base(m.runDir)) {
			images = append(images, string(image))
		}
	}
	return images
}

func TestAPowerLossLosesWhatWasNotSynced(t *testing.T) {
	g, m := NewWithT(t), newLosingManager(t)
	boot(t, m, "m1", countingData)
	// Another machine must neither keep the disk of the first one mounted, nor sync it.
	boot(t, m, "m2", "")
	// A plain sync on the computer can save the files.
	g.Eventually(func() string {
		shell(t, m, "m1", "rm -f /etc/lost /var/lost; for f in /etc/synced /var/synced /etc/lost /var/lost /var/log/mine; do echo $f >$f; done; sync /etc/synced /var/synced")
		shell(t, m, "m2", "sync")
		g.Expect(m.Kill("m1")).To(Succeed())
		info, _ := m.Get("m1")
		g.Expect(info.PowerLoss.Proven).To(BeTrue())
		bootAgain(t, m, "m1")
		return info.PowerLoss.Files
	}).WithTimeout(10 * deadline).Should(And(ContainSubstring("etc/upper/lost"), ContainSubstring("var/lost")))
	expect(t, m, "m1", [][2]string{
		{"cat /etc/synced /var/synced /var/log/mine", "/etc/synced\n/var/synced\n/var/log/mine"},
		{"stat -c %s /etc/lost /var/lost", "0\n0"},
		{"grep -c runcmd /var/lib/cloud/instance/user-data.txt", "1"},
	})

	g.Expect(m.Remove("m1")).To(Succeed())
	g.Expect(m.Remove("m2")).To(Succeed())
	g.Expect(filepath.Glob(filepath.Join(m.runDir, "logs/machines/m1-until-*/mine"))).NotTo(BeEmpty())
	g.Eventually(func() []string { return loopDevices(m) }, deadline).Should(BeEmpty())
}

func TestAnOrderlyEndLosesNothing(t *testing.T) {
	g, m := NewWithT(t), newLosingManager(t)
	boot(t, m, "m1", "")
	shell(t, m, "m1", "echo data >/var/mine; echo setting >/etc/mine; (sleep 1; systemctl reboot) >/dev/null 2>&1 &")
	await(t, m, "m1", func(i Info) bool { return i.Reason == Reboots })
	g.Expect(m.Kill("m1")).To(Succeed())
	bootAgain(t, m, "m1")
	expect(t, m, "m1", [][2]string{{"cat /var/mine /etc/mine", "data\nsetting"}})

	reprovision(t, m, "m1", countingData, KeepDisk)
	expect(t, m, "m1", [][2]string{{"cat /var/mine /root/runs", "data\nran"}})
	reprovision(t, m, "m1", countingData, WipeDisk)
	expect(t, m, "m1", [][2]string{{"cat /root/runs; test -e /var/mine || echo gone", "ran\ngone"}})
}
