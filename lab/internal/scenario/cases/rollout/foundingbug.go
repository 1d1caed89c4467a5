package rollout

import (
	"context"
	"fmt"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	readyTarget  = 3 * time.Minute
	memoryTarget = 6 << 30
)

// FoundingBug is the scenario founding-bug.
var FoundingBug = harness.Scenario{
	Name: "founding-bug",
	Purpose: "Three servers are upgraded while pods need 60 seconds to stop. Each server is drained before its etcd member is " +
		"removed, and clients are served.",
	Play: playFoundingBug,
}

func foundingSpec() harness.Spec {
	return harness.Spec{Name: "founding", Servers: 3, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 300}
}

func playFoundingBug(ctx context.Context, r *harness.Run) {
	c := r.Create(ctx, foundingSpec())
	ready := time.Since(r.Started)
	r.Note("three servers and one worker are ready after %s", ready.Round(time.Second))
	c.RunPods(ctx, harness.StopSeconds)
	c.StartClients(ctx)
	c.SafeUpgrade(ctx, "A rolling upgrade, drained before the member goes")
	r.Figure(
		timeline.AtMost("start to three servers and one worker ready", ready, readyTarget),
		memoryFigure(r.Memory.Peak()),
	)
}

func memoryFigure(peak int64) timeline.Figure {
	const gib = 1 << 30
	return timeline.Figure{
		Name: "memory of everything, peak", Value: fmt.Sprintf("%.2f GiB", float64(peak)/gib),
		Target: fmt.Sprintf("≤ %d GiB", memoryTarget/gib), Missed: peak > memoryTarget,
	}
}
