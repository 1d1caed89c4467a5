package catalog

import (
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"github.com/spf13/pflag"

	"github.com/drover-project/drover/lab/internal/qualify"
	"github.com/drover-project/drover/lab/internal/scenario"
	"github.com/drover-project/drover/lab/internal/scenario/cases/rotation"
	"github.com/drover-project/drover/lab/internal/scenario/soak"
)

func all(t *testing.T) []qualify.Check {
	t.Chdir("../../../..")
	checks, err := All(t.Context(), nil)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return checks
}

func words(checks []qualify.Check) (all []string) {
	for _, c := range checks {
		all = append(all, strings.Fields(c.Prepare+" "+c.Command)...)
	}
	return all
}

func TestNothingIsForgotten(t *testing.T) {
	g := NewWithT(t)
	checks := all(t)
	g.Expect(qualify.Select(checks, []string{"*/*"})).To(HaveLen(len(checks)), "names are unique")
	expected := []string{"EARLIER=08b6d64", "EARLIER=f8f0bc6", "EARLIER=dd61ac46", "EARLIER=7bd024d4", "FUZZ=Ignition", "bin/conformance"}
	expected = append(expected, explored, "./test/sim/waves", "docs", "race", "race-manager")
	for _, s := range slices.Concat(scenario.All(), scenario.OnReleases()) {
		if s.Name != rotation.Three.Name {
			expected = append(expected, s.Name)
		}
	}
	for _, file := range []string{"Makefile", "scripts/release.mk"} {
		text, err := os.ReadFile(file)
		g.Expect(err).NotTo(HaveOccurred())
		targets := regexp.MustCompile(`(?m)^[\w-]+-test\b`).FindAllString(string(text), -1)
		g.Expect(targets).NotTo(BeEmpty())
		expected = append(expected, targets...)
	}
	inCommands := words(checks)
	g.Expect(slices.DeleteFunc(expected, func(word string) bool { return slices.Contains(inCommands, word) })).To(BeEmpty())
}

func TestNoCheckBeginsWithoutItsFiles(t *testing.T) {
	g := NewWithT(t)
	for _, c := range all(t) {
		if strings.Contains(strings.TrimSuffix(c.Command, listSkipped), `"$`) {
			g.Expect(c.Lacks).To(ContainElement(HavePrefix("BROUGHT/")), c.Name)
		}
	}
	for _, s := range scenario.All() {
		g.Expect(slices.Contains(play(nil, s.Name, s).Lacks, "BROUGHT/helm-4")).To(Equal(s.Helm), s.Name)
		for _, image := range s.Images() {
			g.Expect(play(nil, s.Name, s).Command).To(ContainSubstring("--image " + image + "="))
		}
	}
}

func TestSoakTestsAreValidAndHaveEachOption(t *testing.T) {
	g := NewWithT(t)
	search, err := Search(nil, "1-100")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(soakChecks(nil)).To(HaveLen(10))
	noOptions := []string{"dry-run", "html", "manager", "play", "provider", "stall", "steps"}
	for _, checks := range [][]qualify.Check{soakChecks(nil), search} {
		soak.Command(nil).Flags().VisitAll(func(f *pflag.Flag) {
			if !slices.Contains(noOptions, f.Name) {
				g.Expect(words(checks)).To(ContainElement("--" + f.Name))
			}
		})
		for _, c := range checks {
			command, _, _ := strings.Cut(strings.Replace(c.Command, kubeVIPOption, "", 1), "--image")
			dryRun := soak.Command(nil)
			dryRun.SetArgs(append(strings.Fields(command)[2:], "--dry-run"))
			dryRun.SetOut(io.Discard)
			g.Expect(dryRun.Execute()).To(Succeed(), c.Command)
		}
	}
	for _, bad := range []string{"40", "9-1", "1-2x", "1-5000", "-1-2"} {
		g.Expect(Search(nil, bad)).Error().To(HaveOccurred(), bad)
	}
}

func TestMistakesInTheUsersDirectory(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	for _, step := range [][2]string{
		{"true", "no such file"},
		{"mkdir -p b/helm3", "is none of the directories"},
		{"mv b/helm3 b/helm-3", "ORIGIN must name the version"},
		{`printf '\357\273\277v3.19.0\r\n' >b/helm-3/ORIGIN`, "helm-3/helm"},
		{"touch b/helm-3/helm", "permission denied"},
	} {
		g.Expect(qualify.Shell(t.Context(), step[0], nil, t.Output())).To(Succeed())
		g.Expect(ReadBrought("b")).Error().To(MatchError(ContainSubstring(step[1])))
	}
	g.Expect(os.Chmod("b/helm-3/helm", 0o755)).To(Succeed())
	b, err := ReadBrought("b")
	g.Expect(err).NotTo(HaveOccurred())
	c := b.needs(qualify.Check{}, helm3)
	g.Expect(c.Lacks).To(BeEmpty())
	g.Expect(c.With).To(HaveExactElements("helm-3: v3.19.0"))
	g.Expect(c.Env).To(HaveExactElements(MatchRegexp(`^PATH=/[^:]*/b/helm-3:`)))
}
