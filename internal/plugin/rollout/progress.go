package rollout

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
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
	// pending are the groups of workers that are not done.
	pending []group
	// leftOut are the groups that keep another version.
	leftOut []group
}

func (p progress) needing(s stage, problem, message string, help ...string) progress {
	p.stage, p.problem, p.message, p.help = s, problem, message, help
	return p
}

// advance returns the progress of a cluster. When the servers are settled, the first group of workers that is not done
// gets the version. An earlier write would keep Cluster API from repairing and scaling the workers while the servers wait.
func (u *Upgrade) advance(ctx context.Context, c *cluster, showsMachines bool) (progress, error) {
	p := progress{cluster: c, stage: upgradingServers}
	if missing := c.missing(); missing != "" {
		return p.needing(stopped, "Stopped: the cluster is deleted.", missing), nil
	}
	if f := c.serverField(); f.value != u.target().String() {
		return p.needing(stopped, "Stopped: the cluster has got another version.", f.String()+" is now "+f.value), nil
	}
	row := fleet.Describe(c.object, c.plane, time.Now())
	serversAreDone := row.Version == u.target().String() && (row.State == fleet.Ready || row.State == fleet.AtRisk)
	if changed, found := u.sortGroups(&p); found {
		return p.needing(stopped, "Stopped: the workers have got another version.", changed.field().String()+" is now "+changed.version), nil
	}
	if showsMachines || (serversAreDone && len(p.pending) > 0) {
		if err := c.readMachines(ctx, u.Client); err != nil {
			return p, err
		}
	}
	p.pending = slices.DeleteFunc(p.pending, func(g group) bool { return g.isDone(u.target(), c.machines) })
	switch {
	case !serversAreDone:
		return u.ofServers(p, row), nil
	case len(p.pending) == 0:
		p.stage = done
		if len(p.leftOut) > 0 {
			p.message = "left out: " + titles(p.leftOut)
		}
		return p, nil
	default:
		p.stage = upgradingWorkers
		return u.advanceWorkers(ctx, p)
	}
}

// sortGroups sets the pending groups, and those that are left out. The result is a group to which someone else has given
// another version: the command does not undo that.
func (u *Upgrade) sortGroups(p *progress) (changed group, found bool) {
	target := u.target().String()
	for _, g := range p.groups {
		expected, isConfirmed := u.expected[g.GetUID()]
		// A topology may pass through other versions.
		mayPass := g.belongsToTopology() && expected != target
		switch {
		case g.version == target:
			u.expected[g.GetUID()] = target
			p.pending = append(p.pending, g)
		case isConfirmed && g.version != expected && !mayPass:
			return g, true
		case isConfirmed && g.leftOut(u.target(), p.object.Spec.Topology) == "":
			p.pending = append(p.pending, g)
		default:
			p.leftOut = append(p.leftOut, g)
		}
	}
	return group{}, false
}

// ofServers repeats the verdict of the manager. A warning, such as an overdue snapshot, stops no upgrade.
func (u *Upgrade) ofServers(p progress, row fleet.Cluster) progress {
	help := []string{p.command("explain"), row.Runbook}
	switch v := row.Verdict; {
	case row.State == fleet.Paused:
		return p.needing(needsOperator, "Needs you: the control plane is paused.", row.Message, help...)
	case row.NoManager && time.Since(u.began) > managerPatience:
		return p.needing(needsOperator, "Needs you: check that the manager runs.", row.Message, row.Runbook)
	case row.State == fleet.Held:
		return p.needing(needsOperator, explain.NeedsYou(model.Wait{Cause: model.CauseHold, Message: row.Message}, ""), "", p.command("resume"))
	case v != nil && v.State == controlplanev1.VerdictNeedsOperator:
		return p.needing(needsOperator, explain.NeedsYou(model.Wait{Cause: model.WaitCause(v.Cause), Message: v.Message}, ""), v.Message, help...)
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

// advanceWorkers changes one group at a time, so that a release that breaks workers stops at the first group.
func (u *Upgrade) advanceWorkers(ctx context.Context, p progress) (progress, error) {
	hasVersion := func(g group) bool { return g.version == u.target().String() }
	g := p.pending[max(0, slices.IndexFunc(p.pending, hasVersion))]
	holdReason, _ := desired.Hold(p.plane)
	switch instruction := g.field().instruction(u.target()); {
	case hasVersion(g) && g.rests != "":
		return p.needing(needsOperator, "Needs you: Cluster API replaces no worker.", g.rests), nil
	case hasVersion(g):
		return u.ofWorkers(p, g), nil
	case g.followsTopology(u.target()):
		p.message = p.topologyMessage()
	case holdReason != "":
		return p.needing(needsOperator, explain.FirstThatFits("Needs you: rollouts are held: "+holdReason+"."), "", p.command("resume")), nil
	case instruction != "":
		return p.needing(needsOperator, "Needs you: another tool owns the version of the workers.", instruction), nil
	default:
		return u.setWorkers(ctx, p, g)
	}
	return p, nil
}

func (u *Upgrade) setWorkers(ctx context.Context, p progress, g group) (progress, error) {
	err := g.field().set(ctx, u.Client, u.target())
	var status apierrors.APIStatus
	if errors.As(err, &status) && status.Status().Code < http.StatusTooManyRequests {
		return p.needing(needsOperator, "Needs you: the version of the workers is refused.", err.Error()), nil
	}
	if err == nil {
		u.expected[g.GetUID()] = u.target().String()
	}
	p.message = g.title() + " has got the version"
	return p, err
}

// unset returns the groups that get the version only while the command runs.
func (u *Upgrade) unset(p progress) []group {
	return slices.DeleteFunc(slices.Clone(p.pending), func(g group) bool {
		return u.expected[g.GetUID()] == u.target().String() || g.followsTopology(u.target())
	})
}
