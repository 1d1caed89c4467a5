package explain_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/test/support/reporttest"
)

func TestUnavailableWorkersAreNamed(t *testing.T) {
	g, p := NewWithT(t), reporttest.Healthy(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), "shop", "prod", "a")
	p.Workers = model.Workers{Desired: 2, Available: 1, Leftover: "Node h3 has a finalizer", Groups: []model.WorkerGroup{
		{Kind: "MachineDeployment", Name: "gpu", Unavailable: "MachineDeployment gpu has 1 of 2 workers available", Missing: 1, Machine: "gpu-7"},
	}}
	after := func(d time.Duration) string {
		p.After(d)
		return explain.Explain(explain.Input{Observation: p.Observation, Decision: plan.Decide(p.Observation), Reported: inspect.Reported(p.Object)}).Text()
	}
	g.Expect(after(time.Minute)).To(And(ContainSubstring("Nothing needs you"), ContainSubstring("gpu has 1 of 2")))
	g.Expect(after(time.Hour)).To(And(HavePrefix("Needs you"), ContainSubstring("gpu-7"), ContainSubstring("h3")))
}
