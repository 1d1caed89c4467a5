package rollout

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Resume ends holds.
type Resume struct {
	Holder
	// Reason chooses the holds that end, empty for all.
	Reason string
	// Yes answers the question.
	Yes bool
}

// Run ends the chosen holds. The error is ErrNeedsOperator if a tool would set one of them again, or if a cluster stays paused.
func (r Resume) Run(ctx context.Context, keys []client.ObjectKey) error {
	clusters, err := read(ctx, r.Client, keys)
	if err != nil {
		return err
	}
	sortByWave(clusters)
	// The choice is made once, so that a hold stays which is added while the question is open.
	chosen := map[client.ObjectKey][]hold{}
	for _, c := range clusters {
		if c.missing() == "" {
			chosen[c.key] = r.choose(c.holds())
		}
	}
	if err := r.confirm(ctx, chosen); err != nil {
		return fmt.Errorf("nothing is changed: %w", err)
	}
	return changeEach(ctx, clusters, func(c *cluster) error {
		return r.onLatest(ctx, c, func() error { return r.end(ctx, c, chosen[c.key]) })
	})
}

func (r Resume) choose(holds []hold) []hold {
	switch {
	case r.Reason == "":
		return holds
	case !hasReason(holds, r.Reason):
		return nil
	default:
		return slices.DeleteFunc(holds, func(h hold) bool { return !slices.Contains(reasonsIn(r.Reason), h.reason) })
	}
}

// confirm lists the reasons and asks, if the holds may be those of other users.
func (r Resume) confirm(ctx context.Context, chosen map[client.ObjectKey][]hold) error {
	held := map[string][]string{}
	for key, holds := range chosen {
		for _, h := range holds {
			held[h.reason] = append(held[h.reason], key.String())
		}
	}
	isOwn := len(held) == 0 || (len(chosen) == 1 && len(held) == 1)
	if isOwn || r.Yes || !r.Console.CanAsk() {
		return nil
	}
	for _, reason := range slices.Sorted(maps.Keys(held)) {
		r.Console.Field("Hold", "%s", reason)
		r.Console.Field("  of", "%s", strings.Join(slices.Sorted(slices.Values(held[reason])), ", "))
	}
	r.Console.Line("")
	if r.Reason == "" && len(held) > 1 {
		r.Console.Line("To end only the holds with one reason, use --reason.")
	}
	return r.Console.Confirm(ctx, "End these holds, and let waiting rollouts begin?")
}

func (r Resume) end(ctx context.Context, c *cluster, chosen []hold) error {
	var ending, staying []hold
	var instructions []string
	for _, h := range c.holds() {
		if !slices.ContainsFunc(chosen, func(one hold) bool { return one.reason == h.reason }) {
			staying = append(staying, h)
			continue
		}
		ending = append(ending, h)
		if h.instruction != "" {
			instructions = append(instructions, h.instruction)
		}
	}
	if len(instructions) > 0 {
		r.Console.Line("Needs you: %s stays held, because a tool has set the hold.", c.key)
		for _, instruction := range slices.Compact(instructions) {
			r.Console.Line("  - %s", instruction)
		}
		return ErrNeedsOperator
	}
	text := "%s is not held."
	if len(ending) > 0 {
		removesField := slices.ContainsFunc(ending, func(h hold) bool { return h.isField })
		if err := r.setHolds(ctx, c, inAnnotation(staying), removesField); err != nil {
			return err
		}
		text = "%s is resumed."
	}
	if len(staying) > 0 {
		r.Console.Line("%s stays held: %s.", c.key, reasonsOf(staying))
		if r.Reason == "" { // the hold is newer than the question
			return ErrNeedsOperator
		}
		return nil
	}
	r.Console.Line(text, c.key)
	isConcerned := r.Reason == "" || len(ending) > 0
	if isConcerned && annotations.IsPaused(c.object, c.plane) {
		r.Console.Line("Needs you: %s is paused, and resume ends no pause.", c.key)
		r.Console.Line("  - see %s", c.command("explain"))
		return ErrNeedsOperator
	}
	return nil
}
