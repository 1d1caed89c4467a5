package inspect

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/verdict"
	"github.com/drover-project/drover/test/support/reporttest"
	"github.com/drover-project/drover/test/support/walktest"
)

func threeServers() *reporttest.Plane {
	p := reporttest.Healthy(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), "shop", "prod", "cp-a", "cp-b", "cp-c")
	p.Report()
	return p
}

// views returns the row of status and of the page, and the result of explain.
func views(p *reporttest.Plane) (fleet.Cluster, explain.Explanation) {
	v := seenBy(p)
	v.scope.Cluster.Spec.Paused = new(p.Cluster.Paused)
	return fleet.Describe(v.scope.Cluster, p.Object, p.Now), explain.Explain(v.input())
}

// disagreement returns how the views differ, empty if they do not.
func disagreement(p *reporttest.Plane, withPlan bool) string {
	row, e := views(p)
	isNeeded := row.Answer == verdict.NeedsOperator
	switch {
	case e.Outcome() != explain.StateOf(row.Answer):
		return fmt.Sprintf("status answers %s, and explain exits as %s", row.Answer, e.Outcome())
	case strings.HasPrefix(e.Text(), "Needs you") != isNeeded, row.NeedsOperator != isNeeded, e.NeedsOperator != isNeeded:
		return "a first line or a key differs from the exit code"
	case e.Runbook != row.Runbook:
		return "status has the runbook " + row.Runbook
	case e.Verdict != nil && string(e.Verdict.Activity) != row.Verdict.Activity:
		return fmt.Sprintf("status has the activity %s, and explain %s", row.Verdict.Activity, e.Verdict.Activity)
	case !withPlan:
		return ""
	}
	o, err := planOf(seenBy(p))
	switch {
	case errors.Is(err, forecast.ErrMembersUnknown):
	case err != nil:
		return "plan fails: " + err.Error()
	case strings.HasPrefix(o.Text(), "Needs you") != o.Blocked():
		return "the first line of plan differs from its exit code:\n" + o.Text()
	case isNeeded && len(row.Warnings) == 0 && !o.Blocked():
		return "plan is not blocked:\n" + o.Text()
	}
	return ""
}

func TestAllViewsGiveOneAnswer(t *testing.T) {
	seen := map[fleet.State]bool{}
	for seed := range uint64(40) {
		moment, hasFailed := 0, false
		walktest.Walk(seed, func(s model.Observation, servers string) {
			moment++
			p := reporttest.New(s)
			if seed%5 == 0 {
				p.CertificatesExpire = s.Now.Add(time.Hour)
			}
			for _, lasted := range []time.Duration{0, 30 * time.Minute} {
				p.After(lasted)
				row, e := views(p)
				seen[row.State] = true
				if text := disagreement(p, moment%5 == 0); text != "" && !hasFailed {
					hasFailed = true
					t.Errorf("story %d after %s: %s\n%s\n%s", seed, lasted, text, servers, e.Text())
				}
			}
		})
	}
	for _, s := range []fleet.State{fleet.Ready, fleet.AtRisk, fleet.Blocked, fleet.RollingOut, fleet.Unavailable} {
		NewWithT(t).Expect(seen).To(HaveKey(s))
	}
}

func TestAnEndpointThatLeadsNowhereIsNotSettled(t *testing.T) {
	for name, cut := range map[string]func(*reporttest.Plane){
		"nothing responds":  func(p *reporttest.Plane) { p.Disconnect() },
		"read at a server":  func(p *reporttest.Plane) { p.Cluster.EndpointOutage = &model.EndpointOutage{Through: "cp-a"} },
		"only etcd is read": func(p *reporttest.Plane) { etcd := p.Etcd; p.Disconnect(); p.Etcd = etcd },
	} {
		g, p := NewWithT(t), threeServers()
		cut(p)
		g.Expect(p.Report().Verdict).To(And(
			HaveField("State", verdict.Progressing), HaveField("Cause", BeElementOf(model.CauseUnreachable, model.CauseEndpoint))), name)
		g.Expect(disagreement(p, false)).To(BeEmpty(), name)
	}
}

func TestAHoldIsAlwaysVisible(t *testing.T) {
	for want, arrange := range map[string]func(*reporttest.Plane){
		"rollouts are held: audit":         func(*reporttest.Plane) {},
		"pending: the change of 3 servers": func(p *reporttest.Plane) { p.Outdate(3); p.Create("cp-d") },
		"the reboot of 1 server":           func(p *reporttest.Plane) { p.Machines[0].Due = []model.RestartPurpose{model.ForReboot} },
		"the reboot of 2 workers":          func(p *reporttest.Plane) { p.WorkerRestarts.Reboots = model.WorkerQueue{Left: 2, Next: "w"} },
		"Machine cp-b is paused":           func(p *reporttest.Plane) { p.Machines[1].Paused = true },
		"the upgrade of MachineDeployment gpu": func(p *reporttest.Plane) {
			p.Workers.Groups = []model.WorkerGroup{{Kind: "MachineDeployment", Name: "gpu", Stage: model.GroupDue}}
		},
	} {
		g, p := NewWithT(t), threeServers()
		p.ControlPlane.RolloutHeld = "audit"
		p.Object.Annotations = map[string]string{controlplanev1.HoldRolloutAnnotation: "audit"}
		arrange(p)
		g.Expect(p.Report().Status.Rollout.Held).To(ConsistOf("rollouts are held: audit"))
		g.Expect(disagreement(p, true)).To(BeEmpty(), want)
		for _, p.Cluster.Paused = range []bool{false, true} {
			row, e := views(p)
			for view, text := range map[string]string{
				"status": strings.Join((&fleet.Table{}).Lines([]fleet.Cluster{row}, p.Now, 0), "\n"), "page": strings.Join(row.Messages, "; "),
				"JSON": strings.Join(row.Holds, "; "), "explain": e.Text(), "condition": conditions.GetMessage(p.Object, clusterv1.RollingOutCondition),
			} {
				g.Expect(text).To(And(ContainSubstring("rollouts are held: audit"), ContainSubstring(want)), view)
			}
		}
	}
}

func TestAPauseHidesNoReboot(t *testing.T) {
	p := threeServers()
	p.Machines[0].Due = []model.RestartPurpose{model.ForReboot}
	p.Report()
	p.Cluster.Paused = true
	row, e := views(p)
	NewWithT(t).Expect([][]string{row.Holds, e.Holds}).To(HaveEach(ConsistOf("pending: the reboot of 1 server")))
}

func TestNoViewAdvisesToDestroyWithoutProof(t *testing.T) {
	destroys := MatchRegexp(`\blost\b.*RKE2Restore|create an RKE2Restore|, or delete its Machine|delete the Cluster`)
	deleteHosts := func(p *reporttest.Plane) {
		p.Disconnect()
		for i := range p.Machines {
			p.Machines[i].InfrastructureGone = model.Known(true, p.Now)
		}
	}
	for name, arrange := range map[string]func(*reporttest.Plane){
		"unreachable":     func(p *reporttest.Plane) { p.Disconnect() },
		"no leader":       func(p *reporttest.Plane) { p.Disconnect(); p.Etcd.Leaderless = []string{"cp-a"} },
		"unread pods":     func(p *reporttest.Plane) { p.Machines[1].Components["etcd"] = model.Unknown[bool]("timeout", p.Now) },
		"another Machine": func(p *reporttest.Plane) { deleteHosts(p); p.ControlPlane.ForeignMachines = []string{"cp-x"} },
		"the only server": func(p *reporttest.Plane) {
			p.ControlPlane.Replicas, p.Machines, p.Etcd.Members.Value = 1, p.Machines[2:], p.Etcd.Members.Value[2:]
			p.Machines[0].Components["kube-scheduler"] = model.Known(false, p.Now)
		},
	} {
		g, p := NewWithT(t), threeServers()
		arrange(p)
		v := p.After(time.Hour).Verdict
		_, e := views(p)
		g.Expect(v.State).To(Equal(verdict.NeedsOperator), name)
		g.Expect(e.Text()).NotTo(destroys, name)
		g.Expect(slices.Contains(v.Remedies, model.RemedyRestore)).To(BeFalse(), name)
	}
	p := threeServers()
	deleteHosts(p)
	p.After(time.Hour)
	_, e := views(p)
	NewWithT(t).Expect(e.Text()).To(destroys)
}
