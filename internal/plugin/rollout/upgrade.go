package rollout

import (
	"context"
	"errors"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/version"
)

// The results that are no failures. The Console has the details.
var (
	// ErrNeedsOperator means that the command can't go on without an operator.
	ErrNeedsOperator = errors.New("an operator has to act")
	// ErrUnknown means that a check could not be made.
	ErrUnknown = errors.New("a check is unknown")
	// ErrInProgress means that the command has ended before the upgrade.
	ErrInProgress = errors.New("the upgrade is in progress")
)

var errInterrupted = errors.New("interrupted: nothing is changed")

// Upgrade sets a version for the servers of clusters, lets the manager pass it on to their workers, and follows the rollouts.
type Upgrade struct {
	Client  client.Client
	Console *operate.Console
	// Gather returns the facts for the checks of each cluster, in any order.
	Gather func(context.Context, []client.ObjectKey) []check.Facts
	// Checks has the version.
	Checks check.Options
	// DryRun ends before the question, Yes answers the question, and NoWait ends after the first writes.
	DryRun, Yes, NoWait bool
	// Timeout limits the watching. Zero means no limit.
	Timeout time.Duration
	// Pause is the time between two reads.
	Pause time.Duration

	// began is when the command began to follow.
	began time.Time
	// checked are the results of the checks.
	checked map[client.ObjectKey]check.Cluster
}

func (u *Upgrade) target() version.Version { return u.Checks.Target }

// Run upgrades the clusters. If one cluster is not ready for the version, none gets it: a wave would otherwise begin without
// its canary.
func (u *Upgrade) Run(ctx context.Context, keys []client.ObjectKey) error {
	clusters, err := readWithWorkers(ctx, u.Client, keys)
	if err != nil {
		return err
	}
	for _, c := range clusters {
		if missing := c.missing(); missing != "" {
			return errors.New(missing)
		}
	}
	sortByWave(clusters)
	p, err := u.propose(ctx, clusters)
	if err != nil {
		return err
	}
	for _, c := range clusters {
		for _, g := range c.groups {
			if course, reason := c.courseOf(g, u.target()); course == workers.InvalidConsent {
				return fmt.Errorf("nothing is changed: %s of cluster %s %s", g.Title(), c.key, reason)
			}
		}
	}
	if err := u.tryWrites(ctx, p); err != nil {
		return err
	}
	if err := p.write(u.Console); err != nil {
		return err
	}
	if err := u.begin(ctx, p); err != nil || u.DryRun {
		return err
	}
	return u.follow(ctx, keys)
}

// propose runs the checks for the clusters whose servers do not have the version yet.
func (u *Upgrade) propose(ctx context.Context, clusters []*cluster) (*proposal, error) {
	p := &proposal{target: u.target(), clusters: clusters, checks: map[client.ObjectKey]check.Cluster{}, plans: map[client.ObjectKey]check.Plan{}}
	var unchecked []client.ObjectKey
	for _, c := range clusters {
		if _, isPending := c.pendingField(p.target); isPending {
			unchecked = append(unchecked, c.key)
		}
	}
	for _, facts := range u.Gather(ctx, unchecked) {
		key := client.ObjectKey{Namespace: facts.Namespace, Name: facts.Name}
		p.checks[key] = check.Judge(u.Checks, facts)
		p.plans[key] = facts.Plan.Value
	}
	u.checked = p.checks
	for _, c := range clusters {
		c.goesBack = u.checked[c.key].GoesBack
	}
	if ctx.Err() != nil {
		return nil, errInterrupted
	}
	return p, nil
}

// tryWrites sends each write as a dry run, so that a missing permission or a refusal shows before the question.
func (u *Upgrade) tryWrites(ctx context.Context, p *proposal) error {
	if _, stops := p.headline(); stops != nil {
		return nil //nolint:nilerr // the summary has the reason
	}
	for _, c := range p.clusters {
		if ctx.Err() != nil {
			return errInterrupted
		}
		if err := u.set(ctx, c, client.DryRunAll); err != nil {
			return fmt.Errorf("nothing is changed, because a dry run has %w", err)
		}
	}
	return nil
}

// set writes the version of one cluster. The groups come first, so that the rollout never ends without them.
func (u *Upgrade) set(ctx context.Context, c *cluster, options ...client.PatchOption) error {
	for _, g := range c.withoutConsent(u.target()) {
		if err := allow(ctx, u.Client, g, u.target(), options...); err != nil {
			return err
		}
	}
	for _, g := range c.withStaleConsent(u.target()) {
		if err := annotate(ctx, u.Client, g.Object, controlplanev1.FollowServersAnnotation, nil, nil, options...); err != nil {
			return fmt.Errorf("failed to annotate %s: %w%s", g.Title(), err, hint(err))
		}
	}
	switch f, isPending := c.pendingField(u.target()); {
	case !isPending:
		return nil
	case c.goesBack && c.object.Spec.Topology.IsDefined():
		return c.setTopologyBack(ctx, u.Client, u.target(), options...)
	default:
		return f.set(ctx, u.Client, u.target(), options...)
	}
}

// begin asks the user, and then sets the version of all clusters, the earliest wave first.
func (u *Upgrade) begin(ctx context.Context, p *proposal) error {
	if servers, groups := p.writes(); len(servers)+len(groups) == 0 {
		return nil
	}
	if u.DryRun {
		u.Console.Line("This is a dry run: nothing is changed.")
		return nil
	}
	if !u.Yes {
		question := "Upgrade now?"
		if p.goesBack() {
			question = "Go back now?"
		}
		if err := u.Console.Confirm(ctx, question); err != nil {
			return fmt.Errorf("nothing is changed: %w", err)
		}
	}
	for i, c := range p.clusters {
		err := ctx.Err()
		if err == nil {
			err = u.set(ctx, c)
		}
		if err != nil {
			return fmt.Errorf("%d of %d clusters have the version; run the command again: %w", i, len(p.clusters), err)
		}
	}
	return nil
}
