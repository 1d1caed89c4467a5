package explain_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/test/support/reporttest"
)

var outage = regexp.MustCompile(`unreachable|not respond|no connection|check the network`)

// withoutSecrets explains a control plane to an operator who may not read the workload cluster.
func withoutSecrets(p *reporttest.Plane) explain.Explanation {
	const why = "you lack a permission"
	blind := &reporttest.Plane{Observation: p.Observation}
	blind.Machines = slices.Clone(p.Machines)
	blind.Disconnect()
	blind.Etcd.Members.Reason = why
	for i := range blind.Machines {
		blind.Machines[i].Node.Reason = why
	}
	return explain.Explain(explain.Input{
		Observation: blind.Observation, Decision: plan.Decide(blind.Observation), Reported: inspect.Reported(p.Object),
		Limited: why, Forbidden: true, Assumes: true, Denied: []explain.Denied{{Verb: "get", Resource: "secrets"}},
	})
}

// compareWithoutSecrets expects the stored verdict, and no outage that the manager does not report.
func compareWithoutSecrets(g Gomega, p *reporttest.Plane) {
	e, v := withoutSecrets(p), p.Object.Status.Verdict
	g.Expect(e.Verdict.State).To(BeEquivalentTo(v.State), e.Text())
	g.Expect(e.Verdict.Cause).To(BeEquivalentTo(v.Cause), e.Text())
	g.Expect(e.State == explain.Blocked).To(Equal(v.State == controlplanev1.VerdictNeedsOperator), e.Text())
	status, err := json.Marshal(p.Object.Status)
	g.Expect(err).NotTo(HaveOccurred())
	if !outage.Match(status) && !inspect.Reported(p.Object).AvailableUnknown {
		for i := range e.Waits {
			e.Waits[i].Why = "" // the reason for a rule is the same in every cluster
		}
		e.Next, e.Options = "", nil
		g.Expect(outage.FindString(e.Text())).To(BeEmpty(), e.Text())
	}
}

func TestAViewerSeesNoOutageInAHealthyLife(t *testing.T) {
	reporttest.EachHealthyMoment(t, func(_ string, p *reporttest.Plane) {
		if p.Object.Status.Verdict != nil && p.ControlPlane.Initialized {
			compareWithoutSecrets(NewWithT(t), p)
		}
	})
}

func TestAViewerSeesARefusal(t *testing.T) {
	p := reporttest.Healthy(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), "shop", "prod", "cp-a", "cp-b", "cp-c")
	p.Report()
	p.Disconnect()
	p.Cluster.Refusal = "Drover refuses Secret prod-kubeconfig"
	p.After(time.Minute)
	p.Cluster.Refusal = ""
	NewWithT(t).Expect(withoutSecrets(p).Text()).To(HavePrefix("Needs you: Drover refuses Secret prod-kubeconfig"))
}

func TestAViewerAwaitsTheReportOnANewSpec(t *testing.T) {
	g := NewWithT(t)
	p := reporttest.Healthy(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), "shop", "prod", "cp-a", "cp-b", "cp-c")
	p.Report()
	g.Expect(withoutSecrets(p).Text()).To(And(
		HavePrefix("The servers are ready. Nothing needs you.\n"), ContainSubstring("etcd        the manager reports 3 members, 3 healthy, failure tolerance 1\n")))
	p.Object.Generation++
	p.Outdate(3)
	e := withoutSecrets(p)
	g.Expect(e.State).To(Equal(explain.InProgress))
	g.Expect(e.Text()).To(And(ContainSubstring("Waits for   the next report of the manager\n"), Not(MatchRegexp(outage.String()))))
}

// The stored verdict then stands in for a wait, and has no blocker.
func TestVerdictAboutAWorkerWithoutItsWait(t *testing.T) {
	p := reporttest.Healthy(time.Date(2026, 9, 1, 12, 0, 0, 0, time.UTC), "shop", "berlin", "cp-a", "cp-b", "cp-c")
	p.Outdate(1)
	p.Report()
	p.Object.Status.Waits = nil
	p.Object.Status.Verdict.State = controlplanev1.VerdictNeedsOperator
	p.Object.Status.Verdict.Cause = "Worker"
	p.Object.Status.Verdict.Message = "worker Machine worker-a is unreachable"
	NewWithT(t).Expect(withoutSecrets(p).Text()).To(ContainSubstring("worker Machine worker-a is unreachable"))
}
