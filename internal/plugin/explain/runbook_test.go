package explain

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
)

func TestARunbookIsShownIfAndOnlyIfTheOperatorIsNeeded(t *testing.T) {
	g := NewWithT(t)
	for name, situation := range situations {
		for _, e := range []Explanation{Explain(*judged(name)), explained(situation())} {
			if e.State == Blocked || e.State == Paused {
				g.Expect(e.Text()).To(ContainSubstring("\nRunbook     "+model.Manual+"operate/"), name)
			} else {
				g.Expect(e.Runbook).To(BeEmpty(), name)
			}
		}
	}
}

func TestTheRunbookIsTheSameWithoutAVerdict(t *testing.T) {
	g := NewWithT(t)
	for name, want := range map[string]string{
		"draining, blocked by a PodDisruptionBudget": model.RunbookStuckDrain,
		"foreign hook":                      model.RunbookForeignHook,
		"host is not deleted":               model.RunbookHostNotDeleted,
		"quorum missing":                    model.RunbookQuorumLost,
		"settled, with an unhealthy server": model.RunbookUnhealthyServers,
		"paused":                            model.RunbookPause,
	} {
		g.Expect(Explain(*judged(name)).Runbook).To(Equal(want), name)
		g.Expect(explained(situations[name]()).Runbook).To(Equal(want), name+", without a verdict")
	}
}

func TestEachPrintedHeadingHasAMeaning(t *testing.T) {
	g, known := NewWithT(t), []string{""}
	for _, heading := range Headings() {
		known = append(known, heading.Name)
	}
	for name := range situations {
		for _, line := range strings.Split(strings.TrimSpace(Explain(*judged(name)).Text()), "\n")[1:] {
			g.Expect(known).To(ContainElement(strings.TrimSpace(line[:indent])), name)
		}
	}
}
