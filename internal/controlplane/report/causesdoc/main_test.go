package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

func TestPageIsUpToDate(t *testing.T) {
	g := NewWithT(t)
	have, err := os.ReadFile("../../../../docs/reference/causes.md")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(string(have)).To(Equal(page()), "run make generate")
}

// valuesOf returns the values of all constants of a type of the model.
func valuesOf(g Gomega, kind string) []string {
	files, err := filepath.Glob("../../../model/*.go")
	g.Expect(err).NotTo(HaveOccurred())
	var out []string
	for _, file := range files {
		source, err := os.ReadFile(file)
		g.Expect(err).NotTo(HaveOccurred())
		for _, value := range regexp.MustCompile(kind+` = "(\w+)"`).FindAllSubmatch(source, -1) {
			out = append(out, string(value[1]))
		}
	}
	return out
}

func TestEveryCauseHasADescriptionAndARunbook(t *testing.T) {
	g := NewWithT(t)
	var described []string
	var leftToTheRule []model.WaitCause
	for _, c := range causes() {
		g.Expect([]string{c.waitsFor, c.needsOperator}).NotTo(ContainElement(""), string(c.name))
		described = append(described, string(c.name))
		if verdict.Runbook(model.Wait{Cause: c.name}) == model.RunbookIndex {
			leftToTheRule = append(leftToTheRule, c.name)
		}
	}
	g.Expect(described).To(ConsistOf(valuesOf(g, "WaitCause")))
	g.Expect(leftToTheRule).To(ConsistOf(model.CauseWork, model.CauseConfirmation, model.CauseOverdue, model.CauseFailed))
}

func TestEveryRemedyHasADescription(t *testing.T) {
	g := NewWithT(t)
	var described []string
	for _, r := range remedies {
		g.Expect(r.advice).NotTo(BeEmpty(), string(r.name))
		described = append(described, string(r.name))
	}
	g.Expect(described).To(ConsistOf(valuesOf(g, "WaitRemedy")))
}
