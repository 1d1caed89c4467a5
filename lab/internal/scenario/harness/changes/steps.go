package changes

import (
	"context"
	"maps"
	"strings"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// WaitForOperator waits for a wait that needs an operator and contains a text.
func (c *InPlace) WaitForOperator(ctx context.Context, part string) (found controlplanev1.Wait) {
	c.WaitNone(ctx, "a wait that names "+part, func(ctx context.Context) []string {
		others := []string{"no such wait"}
		for _, found = range c.TypedPlane(ctx).Status.Waits {
			if found.NeedsOperator && strings.Contains(harness.Text(found.Blockers)+found.Message, part) {
				return nil
			}
			others = append(others, found.Message)
		}
		return others
	})
	return found
}

// CheckWaits is WaitForOperator, and records that no change begins meanwhile.
func (c *InPlace) CheckWaits(ctx context.Context, part string) {
	began := time.Now()
	found := c.WaitForOperator(ctx, part)
	_, faults := c.Run.Watch(ctx, harness.ReactionTime, func(context.Context) ([]string, error) {
		if timeline.Count(c.Run.Log.Events(), began, func(e timeline.Event) bool { return e.Begins(timeline.StepPrepare) || Stops(e) }) > 0 {
			return []string{"a change began"}, nil
		}
		return c.Run.Interventions(began, func(timeline.Event) bool { return true }), nil
	})
	c.Run.CheckNone("control plane", "waits for the operator, and names "+part, faults, "%s [%s]", found.Message, found.Rule)
}

// AskWithFlag sets the spec to a state with a flag of the API server, and with a health timeout, nil for the default.
func (c *InPlace) AskWithFlag(ctx context.Context, to HostState, flag string, seconds any) {
	c.ProvidePublished(ctx, to.Version)
	c.Run.Note("setting version %s, setting %d and the flag %s", to.Version, to.Setting, flag)
	spec := to.Spec()
	spec["serverConfig"].(harness.Fields)["kubeAPIServer"] = harness.Fields{"extraArgs": []any{flag}}
	maps.Copy(spec, harness.HealthTimeout(seconds))
	c.PatchPlane(ctx, spec)
	c.Run.Log.Append(timeline.Event{Kind: timeline.SpecChanged})
}

// WaitAPIDown suits only bad changes: a good API server may open the port before the previous one has ended.
func (c *InPlace) WaitAPIDown(ctx context.Context, since time.Time) {
	c.Run.WaitEvent(ctx, "the API server to stop", timeline.Event{At: since, Kind: timeline.ProgramDown, Object: "kube-apiserver"})
}

// WaitHost waits until all hosts have a state.
func (c *InPlace) WaitHost(ctx context.Context, state HostState) {
	c.WaitNone(ctx, "the previous state", func(ctx context.Context) []string { return HostFaults(ctx, c.Cluster, state) })
}
