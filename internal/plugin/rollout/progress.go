package rollout

import (
	"cmp"
	"context"
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/version"
)

// managerPatience lets the manager report on the command's own write, also if the clock of the workstation is ahead.
const managerPatience = time.Minute

// stage is how far the upgrade of a cluster has come. The most urgent stage is the lowest.
type stage int

const (
	// stopped means that the cluster is gone, or has got another version.
	stopped stage = iota
	needsOperator
	upgradingServers
	upgradingWorkers
	done
)

func (s stage) String() string {
	return [...]string{"stopped!", "needs you!", "servers", "workers", "done"}[s]
}

// progress is the state of the upgrade of one cluster.
type progress struct {
	*cluster
	stage stage
	// problem is the first line for a cluster that needs an operator, and message is what the cluster waits for.
	problem, message string
	// help are commands and links for the problem.
	help []string
	// leftOut are the groups that keep another version.
	leftOut []*workers.Group
}

func (p progress) needing(s stage, problem, message string, help ...string) progress {
	p.stage, p.problem, p.message, p.help = s, problem, message, help
	return p
}

// progressOf returns the progress of a cluster, and only reads.
func (u *Upgrade) progressOf(ctx context.Context, c *cluster, showsMachines bool) (progress, error) {
	p := progress{cluster: c, stage: upgradingServers}
	if missing := c.missing(); missing != "" {
		return p.needing(stopped, "Stopped: the cluster is deleted.", missing), nil
	}
	if f := c.serverField(); f.value != u.target().String() {
		return p.needing(stopped, "Stopped: the cluster has got another version.", f.String()+" is now "+f.value), nil
	}
	row := fleet.Describe(c.object, c.plane, time.Now())
	isSettled := row.Version == u.target().String() && (row.State == fleet.Ready || row.State == fleet.AtRisk)
	if showsMachines || (isSettled && len(c.groups) > 0) {
		if err := c.readMachines(ctx, u.Client); err != nil {
			return p, err
		}
	}
	for _, g := range c.groups {
		switch course, reason := c.courseOf(g, u.target()); course {
		case workers.SetBack:
			return p.needing(stopped, "Stopped: the workers have got another version.", g.Title()+" "+reason), nil
		case workers.LeftOut, workers.Deferred, workers.InvalidConsent, workers.LacksConsent:
			p.leftOut = append(p.leftOut, g)
		default:
		}
	}
	if isSettled {
		return u.ofSettled(p), nil
	}
	if hasServers(row, u.target()) && u.hasWorkLeft(c, row) {
		p.stage = upgradingWorkers
	}
	return u.byVerdict(p, row), nil
}

// hasServers reports whether exactly the desired servers exist, and have the version.
func hasServers(row fleet.Cluster, target version.Version) bool {
	n := row.Replicas
	return row.Version == target.String() && n.Updated() == n.Desired && n.Current == n.Desired && n.Ready == n.Desired
}

// hasWorkLeft reports whether a group has yet to get the version, or the manager waits for workers.
func (u *Upgrade) hasWorkLeft(c *cluster, row fleet.Cluster) bool {
	isDue := func(g *workers.Group) bool {
		course, _ := c.courseOf(g, u.target())
		return course == workers.ByDrover || course == workers.ByTopology
	}
	return slices.ContainsFunc(c.groups, isDue) || row.Rule == plan.UpgradeWorkersAfterServers || row.Rule == plan.RequireAvailableWorkers
}

// ofSettled returns the progress of a cluster for which the manager sees nothing to do. Its status may be a moment older
// than the groups.
func (u *Upgrade) ofSettled(p progress) progress {
	p.stage = upgradingWorkers
	for _, g := range p.groups {
		switch course, _ := p.courseOf(g, u.target()); {
		case course == workers.OwnedByTool:
			return p.needing(needsOperator, "Needs you: another tool owns the version of the workers.", instructionFor(g, u.target()))
		case course == workers.ByDrover:
			return u.ofWaitingGroup(p, g)
		case course == workers.ByTopology:
			p.message = p.topologyMessage()
			return p
		case course == workers.HasVersion && g.AwaitsDeletions(p.machines):
			return p.needing(needsOperator, "Needs you: Cluster API replaces no worker.", g.Title()+" has the strategy OnDelete: delete its Machines, one after the other")
		case course == workers.HasVersion && g.IsUnderWay(p.machines):
			p.message = g.Title() + " has got the version"
			return p
		}
	}
	p.stage = done
	if len(p.leftOut) > 0 {
		p.message = "left out: " + titles(p.leftOut)
	}
	return p
}

// ofWaitingGroup returns why a settled control plane has not given the version to a group that may get it.
func (u *Upgrade) ofWaitingGroup(p progress, g *workers.Group) progress {
	status := p.plane.Status.Workers
	switch {
	case g.Paused() != "":
		return p.needing(needsOperator, "Needs you: Cluster API replaces no worker.", g.Paused())
	case time.Since(u.began) <= managerPatience:
		p.message = g.Title() + " is next"
	case status == nil:
		return p.needing(needsOperator, "Needs you: the manager does not upgrade workers.", "upgrade Drover, or set "+versionField(g), model.RunbookWorkerUpgrade)
	case len(status.Lagging) > 0:
		return p.needing(needsOperator, "Needs you: the workers do not follow.", status.Lagging[0].Message, model.RunbookWorkerUpgrade)
	}
	return p
}

// byVerdict repeats the verdict of the manager. A warning, such as an overdue snapshot, stops no upgrade.
func (u *Upgrade) byVerdict(p progress, row fleet.Cluster) progress {
	help := []string{p.command("explain"), row.Runbook}
	switch v := row.Verdict; {
	case row.State == fleet.Paused:
		return p.needing(needsOperator, "Needs you: the control plane is paused.", row.Message, help...)
	case row.NoManager && time.Since(u.began) > managerPatience:
		return p.needing(needsOperator, "Needs you: check that the manager runs.", row.Message, row.Runbook)
	case row.State == fleet.Held:
		return p.needing(needsOperator, explain.NeedsYou(model.Wait{Cause: model.CauseHold, Message: row.Message}, ""), "", p.command("resume"))
	case v != nil && v.State == controlplanev1.VerdictNeedsOperator:
		return p.needing(needsOperator, explain.NeedsYou(model.Wait{Rule: v.Rule, Cause: model.WaitCause(v.Cause), Message: v.Message}, ""), v.Message, help...)
	case row.Version != u.target().String():
		p.message = p.topologyMessage()
	case row.State != fleet.Stale || row.NoManager:
		p.message = row.Message
	}
	return p
}

func (p progress) topologyMessage() string {
	return cmp.Or(conditions.GetMessage(p.object, clusterv1.ClusterTopologyReconciledCondition), "the topology of the Cluster sets the version")
}
