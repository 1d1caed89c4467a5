package scenario

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/scenario/cases/inplace"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

func TestUpgradesBetweenReleases(t *testing.T) {
	const a1, a2, b1, b2, b3, d1 = "v1.33.7+rke2r1", "v1.33.7+rke2r2", "v1.34.0+rke2r1", "v1.34.1+rke2r1", "v1.34.3+rke2r1", "v1.36.0+rke2r1"
	for _, test := range []struct {
		versions     []string
		patch, minor harness.Upgrade
	}{
		{[]string{a1, a2}, harness.Upgrade{From: a1, To: a2}, harness.Upgrade{}},
		{[]string{a1, a2, b1}, harness.Upgrade{From: a1, To: a2}, harness.Upgrade{From: a2, To: b1}},
		{[]string{a2, b1, b2, b3}, harness.Upgrade{From: b1, To: b3}, harness.Upgrade{From: a2, To: b3}},
		{[]string{b1, b3, d1}, harness.Upgrade{From: b1, To: b3}, harness.Upgrade{}},
		{[]string{a2, b1}, harness.Upgrade{}, harness.Upgrade{From: a2, To: b1}},
	} {
		if patch, minor := findUpgrades(test.versions); patch != test.patch || minor != test.minor {
			t.Errorf("%v: patch %v, minor %v; want %v and %v", test.versions, patch, minor, test.patch, test.minor)
		}
	}
}

// runCommandLine runs `lab scenario run` without a way to start a lab.
func runCommandLine(t *testing.T, args ...string) (output string, err error) {
	t.Helper()
	from, to := harness.VersionOld, harness.VersionNew
	t.Cleanup(func() {
		harness.VersionOld, harness.VersionNew, harness.MinorUpgrade, harness.Published = from, to, harness.Upgrade{}, false
	})
	var out bytes.Buffer
	command := runCommand(nil)
	command.SetArgs(args)
	command.SetOut(&out)
	command.SetErr(&out)
	err = command.ExecuteContext(t.Context())
	return out.String(), err
}

func TestMinorUpgradesFailWithOneMinorVersion(t *testing.T) {
	g, dir, arch := NewWithT(t), t.TempDir(), runtime.GOARCH
	for _, version := range []string{"v1.34.0+rke2r1", "v1.34.3+rke2r1"} {
		g.Expect(os.Mkdir(filepath.Join(dir, version), 0o755)).To(Succeed())
		for _, file := range []string{"../install.sh", "rke2.linux-" + arch + ".tar.gz", "rke2-images.linux-" + arch + ".tar.zst", "sha256sum-" + arch + ".txt"} {
			g.Expect(os.WriteFile(filepath.Join(dir, version, file), nil, 0o644)).To(Succeed())
		}
	}
	output, err := runCommandLine(t, "--rke2", dir, inplace.Minor.Name, inplace.MinorReplace.Name)
	g.Expect(err).To(MatchError(harness.ErrFailed))
	g.Expect(output).To(MatchRegexp(`(?m)^minor-in-place +FAIL +0s .*\nminor-replace +FAIL +0s `))
	g.Expect(output).To(ContainSubstring("minor-replace: not played, because " + dir + " contains only v1.34.0+rke2r1, v1.34.3+rke2r1"))
}

func TestScenariosForReleasesNeedTheFlag(t *testing.T) {
	g := NewWithT(t)
	_, err := runCommandLine(t, inplace.CISProfile.Name)
	g.Expect(err).To(MatchError(ContainSubstring("add --rke2")))
	g.Expect(useReleases("", listed(), true)).To(HaveLen(len(All())))
}
