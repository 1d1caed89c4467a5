package rollout

import (
	"fmt"
	"slices"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/version"
)

// proposal is an upgrade before the first write.
type proposal struct {
	target   version.Version
	clusters []*cluster
	// checks and plans have an entry for each cluster whose servers do not have the version yet.
	checks map[client.ObjectKey]check.Cluster
	plans  map[client.ObjectKey]check.Plan
}

// writes returns the fields that the command would set, and the groups that it would let follow.
func (p *proposal) writes() (servers []field, groups []*workers.Group) {
	for _, c := range p.clusters {
		if f, isPending := c.pendingField(p.target); isPending {
			servers = append(servers, f)
		}
		groups = append(groups, c.withoutConsent(p.target)...)
	}
	return servers, groups
}

// goesBack reports whether each cluster that gets the version ends an upgrade with it.
func (p *proposal) goesBack() bool {
	for _, c := range p.checks {
		if !c.GoesBack {
			return false
		}
	}
	return len(p.checks) > 0
}

// inFiles returns the fields of a cluster that a manifest of the user would set back. Admission refuses that for the
// servers, but can't for a group, so applying the file again would downgrade the workers.
func (p *proposal) inFiles(c *cluster) []string {
	var out []string
	for _, g := range c.groups {
		course, _ := c.courseOf(g, p.target)
		isSetByDrover := slices.Contains([]workers.Course{workers.LacksConsent, workers.SetBack, workers.ByDrover}, course)
		if isSetByDrover && !g.BelongsToTopology() && !g.FollowsAlways() {
			out = append(out, versionField(g))
		}
	}
	if f := c.serverField(); len(out) > 0 && f.value != p.target.String() {
		return append([]string{f.String()}, out...)
	}
	return out
}

// instructions returns what the user has to change in Git or in Helm's values before the servers begin.
func (p *proposal) instructions() []string {
	var out []string
	servers, _ := p.writes()
	for _, f := range servers {
		if text := f.instruction(p.target); text != "" {
			out = append(out, text)
		}
	}
	return out
}

// write prints the answer and the summary. The error is the reason for which the upgrade does not begin.
func (p *proposal) write(console *operate.Console) error {
	headline, err := p.headline()
	console.Line("%s", headline)
	for _, c := range p.clusters {
		console.Line("")
		p.writeCluster(console, c)
	}
	if instructions := p.instructions(); len(instructions) > 0 {
		console.Line("")
		console.Field("To do", "- %s", instructions[0])
		for _, text := range instructions[1:] {
			console.Field("", "- %s", text)
		}
		console.Field("", "- then run this command again, to follow the upgrade")
	} else if err != nil {
		console.Line("")
		console.Line("%s", p.nextStep())
		if !p.goesBack() {
			writeWaysBack(console, p.clusters)
		}
	}
	if len(p.clusters) > 1 { // the first line may have left the screen
		console.Line("")
		console.Line("%s", headline)
	}
	if n := p.unlimited(); n > 1 && err == nil {
		console.Line("Without waves or a limit of rollouts, %d clusters can begin at once.", n)
	}
	if err == nil {
		console.Line("")
	}
	return err
}

// nextStep returns what to do after a check has stopped the upgrade.
func (p *proposal) nextStep() string {
	for _, c := range p.checks {
		if refusesVersion(c) {
			return "Follow the advice, or choose another version." // admission and the manager know no --skip
		}
	}
	return "Follow the advice, or accept a finding with --skip CHECK."
}

func refusesVersion(c check.Cluster) bool {
	return slices.ContainsFunc(c.Checks, func(one check.Check) bool { return one.Name == check.Version && one.Result == check.Blocked })
}

// unlimited counts the clusters that get the version, and that wait for no other cluster.
func (p *proposal) unlimited() int {
	n := 0
	for _, c := range p.clusters {
		_, isNew := p.checks[c.key]
		if spreads := isNew && !c.goesBack; spreads && c.plane.Status.RolloutsUnlimited && c.plane.Status.Wave == nil {
			n++
		}
	}
	return n
}

func (p *proposal) headline() (string, error) {
	servers, groups := p.writes()
	subject := "the cluster"
	if len(p.clusters) > 1 {
		subject = explain.Plural(len(p.clusters), "cluster")
	}
	const unchanged = ". Nothing is changed."
	if names := p.failed(check.Blocked); names != "" {
		return explain.FirstThatFits("Needs you: blocked by the check "+names+unchanged, "Needs you: checks block the upgrade"+unchanged), ErrNeedsOperator
	}
	if names := p.failed(check.Unknown); names != "" {
		return explain.FirstThatFits("Needs you: no result of the check "+names+unchanged, "Needs you: checks have no result"+unchanged), ErrUnknown
	}
	switch {
	case len(p.instructions()) > 0:
		return "Needs you: another tool owns the version" + unchanged, ErrNeedsOperator
	case p.goesBack():
		return fmt.Sprintf("Ready to take %s back to %s.", subject, p.target), nil
	case len(servers) > 0:
		return fmt.Sprintf("Ready to upgrade %s to %s.", subject, p.target), nil
	case len(groups) > 0:
		return fmt.Sprintf("Ready to upgrade the workers to %s, after the servers.", p.target), nil
	default:
		return fmt.Sprintf("The version %s is already set.", p.target), nil
	}
}

// failed returns the names of the checks with a result, empty for none.
func (p *proposal) failed(result check.Result) string {
	var names []string
	for _, c := range p.checks {
		for _, one := range c.Checks {
			if one.Result == result {
				names = append(names, string(one.Name))
			}
		}
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}

func (p *proposal) writeCluster(console *operate.Console, c *cluster) {
	checked, isNew := p.checks[c.key]
	if !isNew {
		console.Field("Cluster", "%s", c.key)
		console.Field("Servers", "%s has the version", c.serverField().title)
	} else {
		from, _ := c.pendingField(p.target)
		console.Field("Cluster", "%s, from %s", c.key, from.value)
		console.Field("Checks", "%s", checked.Count())
		console.Lines(checked.Findings())
		if plan := p.plans[c.key]; plan.Settled && !refusesVersion(checked) {
			console.Field("Servers", "%s", serversText(plan, c.plane.Spec.ReplicasOrDefault()))
		}
	}
	heading := "Workers"
	for _, g := range c.groups {
		console.Field(heading, "%s %s", g.Title(), p.groupText(c, g))
		heading = ""
	}
	if fields := p.inFiles(c); len(fields) > 0 {
		console.Field("Files", "afterwards, update your manifests, or applying them again downgrades the workers: %s", strings.Join(fields, ", "))
	}
	// RKE2 writes its charts only when a server starts.
	if plan := p.plans[c.key]; checked.GoesBack && plan.LosesHosts && plan.Replaced == 0 {
		console.Field("Charts", "if a removed server has run, restart RKE2 on one server afterwards, or the charts of the newer release stay")
	}
	if reason, _ := desired.Hold(c.plane); reason != "" {
		console.Field("Hold", "%s; no server is begun before: %s", reason, c.command("resume"))
	}
}

func serversText(plan check.Plan, servers int32) string {
	var parts []string
	if plan.Replaced > 0 {
		parts = append(parts, fmt.Sprintf("%d replaced", plan.Replaced))
	}
	if plan.InPlace > 0 {
		parts = append(parts, fmt.Sprintf("%d changed in place", plan.InPlace))
	}
	switch {
	case len(parts) == 0 && plan.LosesHosts:
		return "only the servers with another version are removed"
	case len(parts) == 0:
		return "no server changes"
	case servers > 1:
		parts = append(parts, "one at a time")
	case plan.InPlace > 0:
		parts = append(parts, "without an API while RKE2 restarts")
	}
	return strings.Join(parts, ", ") + plan.ScheduleText()
}

func (p *proposal) groupText(c *cluster, g *workers.Group) string {
	size := "(" + explain.Plural(int(g.Desired), "worker") + ")"
	switch course, reason := c.courseOf(g, p.target); course {
	case workers.LeftOut, workers.Deferred:
		return size + " is left out: the group " + reason
	case workers.HasVersion:
		return size + " has the version"
	case workers.ByTopology:
		if g.GetAnnotations()[controlplanev1.FollowServersAnnotation] == controlplanev1.FollowNever {
			return size + ", after the servers, by the topology, which ignores follow-servers=Never: to leave the group out, annotate it there with " +
				clusterv1.ClusterTopologyDeferUpgradeAnnotation
		}
		return size + ", after the servers, by the topology"
	case workers.OwnedByTool:
		return size + " needs you after the servers: " + instructionFor(g, p.target)
	case workers.SetBack:
		return size + ", after the servers, although the group " + reason
	default:
		if g.Paused() != "" {
			return size + " needs you after the servers: the group is paused"
		}
		return size + ", after the servers"
	}
}
