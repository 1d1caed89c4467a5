package catalog

import (
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/qualify"
	"github.com/drover-project/drover/test/support/need"
)

func TestWhatAChangedInputVoids(t *testing.T) {
	g := NewWithT(t)
	checks, digests := all(t), qualify.Digests{}
	voided := func(input string) (names []string) {
		changed := maps.Clone(digests)
		changed[input] = qualify.Digest{All: "2"}
		for _, c := range checks {
			if changed.Of(c) != digests.Of(c) {
				names = append(names, c.Name)
			}
		}
		return names
	}
	g.Expect(voided(toolchain.Name)).To(HaveLen(len(checks)))
	for _, test := range []struct{ input, voids, keeps string }{
		{manager.Name, "scenario/steady soak/1000001 rke2/cis upgrade/caprke2 suite/conformance suite/unit", "suite/explore fuzz/Traces"},
		{plugin.Name, "scenario/rotate-token scenario/quickstart suite/ui", "scenario/steady soak/1000001 suite/explore fuzz/Traces"},
		{replay.Name, "scenario/steady rke2/cis", "soak/1000001 suite/explore"},
		{manifests.Name, "scenario/install suite/samples suite/release", "suite/explore-models"},
		{lab.Name, "scenario/steady scenario/race soak/1000001 suite/samples", "fuzz/Traces"},
		{"docs/quickstart.md", "scenario/quickstart", "scenario/steady"},
		{documentation.Name, "suite/docs suite/unit suite/recipes", "suite/lint scenario/steady"},
	} {
		names := voided(test.input)
		g.Expect(names).To(ContainElements(strings.Fields(test.voids)), test.input)
		g.Expect(names).NotTo(ContainElement(BeElementOf(strings.Fields(test.keeps))), test.input)
	}
}

// A check is confined to its inputs, has the whole source among them, or runs only the packages that Go lists for it.
func TestNoCheckRunsMoreThanItsInputs(t *testing.T) {
	g := NewWithT(t)
	for _, c := range all(t) {
		var provided []string
		for _, input := range c.Inputs {
			provided = append(provided, input.Provides...)
		}
		switch {
		case c.Confined:
			g.Expect(provided).To(ContainElements(regexp.MustCompile(`\b(bin|lab)/[\w/-]+`).FindAllString(c.Command, -1)), c.Name)
		case !c.Has(source):
			g.Expect(c.Name).To(MatchRegexp(`^(fuzz/|suite/explore)`))
			g.Expect(c.Inputs).To(ContainElement(HaveField("Tests", true)), c.Name)
		}
	}
}

func TestEachInputExistsAndFewImportThePlugin(t *testing.T) {
	need.Time(t)
	g := NewWithT(t)
	checks := all(t)
	digests, err := qualify.Measure(t.Context(), checks...)
	g.Expect(err).NotTo(HaveOccurred())
	nothing, err := qualify.Measure(t.Context(), qualify.Check{Inputs: []qualify.Input{{}}})
	g.Expect(err).NotTo(HaveOccurred())
	for name, digest := range digests {
		g.Expect(digest.All).NotTo(Equal(nothing[""].All), "%s is empty", name)
	}
	for _, input := range slices.Concat([]qualify.Input{manager, replay, lab}, ofTests(explored)[2:]) {
		list := exec.Command("go", append([]string{"list", "-deps"}, input.Packages...)...)
		list.Dir = input.Module
		imports, err := list.Output()
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(regexp.MustCompile(`drover/internal/plugin/\w+`).FindAllString(string(imports), -1)).
			To(Or(BeEmpty(), HaveEach(HaveSuffix("/replay"))), input.Name)
	}
}
