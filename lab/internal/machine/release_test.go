package machine

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/machine/cgroup"
	"github.com/drover-project/drover/test/support/need"
)

// TestPublishedRelease boots a machine that installs a release with the release's own script, and looks for what containerd
// and the kubelet need there.
func TestPublishedRelease(t *testing.T) {
	g := NewWithT(t)
	groups, err := cgroup.Create("test")
	need.Capability(t, err == nil, fmt.Sprintf("control groups for machines (%v)", err))
	g.Expect(cgroup.Remove(groups)).To(Succeed())
	releases := t.TempDir()
	// The script is the last part of what get.rke2.io answers, and sees the variables of the first part.
	const script = `echo "$INSTALL_RKE2_ARTIFACT_PATH $(ls "$INSTALL_RKE2_ARTIFACT_PATH")" > /root/installed`
	g.Expect(os.WriteFile(filepath.Join(releases, "install.sh"), []byte(script), 0o644)).To(Succeed())
	g.Expect(os.MkdirAll(filepath.Join(releases, "v1.36.3+rke2r1", "a-file"), 0o755)).To(Succeed())
	m := newManager(t)
	m.Releases = releases
	t.Cleanup(func() { m.Releases = "" })
	boot(t, m, "published", "#cloud-config\nruncmd:\n- curl -sfL https://get.rke2.io | INSTALL_RKE2_VERSION=v1.36.3+rke2r1 sh -\n")
	for name, test := range map[string]struct{ script, want string }{
		"release":         {"cat /root/installed", "/run/lab/rke2/v1.36.3+rke2r1 a-file"},
		"provider ID":     {"cat /etc/rancher/rke2/config.yaml.d/99-lab.yaml", "provider-id=lab://c1/published"},
		"image":           {"tar -xOf /var/lib/rancher/rke2/agent/images/lab-shell.tar ./layer.tar | tar -t", "bin/sleep"},
		"control groups":  {"cat /proc/self/cgroup", ":/init.scope"},
		"kubelet's group": {"for d in $(find /sys/fs/cgroup -name init.scope); do mkdir $d/../kubepods || exit 1; done; echo made", "made"},
		"kernel settings": {"echo 1 > /proc/sys/vm/overcommit_memory && cat /proc/sys/vm/overcommit_memory", "1"},
		"shared mounts":   {"grep ' / / ' /proc/self/mountinfo; cat /proc/self/mountinfo", "shared:"},
	} {
		if got := run(t, m, "published", "/bin/sh", "-c", test.script); !strings.Contains(string(got.Stdout), test.want) {
			t.Errorf("%s: exit code %d, output %s%s, want %s", name, got.ExitCode, got.Stdout, got.Stderr, test.want)
		}
	}
	mc, err := m.find("published")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(m.Remove("published")).To(Succeed())
	for _, g := range mc.groups {
		if _, err := os.Stat(g.Dir); err == nil {
			t.Errorf("the control group %s is left", g.Dir)
		}
	}
}
