package harness

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/machine"
)

// reportPowerLoss reports what the disk of a killed machine has lost.
func (r *Run) reportPowerLoss(ctx context.Context, name string) {
	machines := Must(r.Lab.Machines(ctx))
	i := slices.IndexFunc(machines, func(m machine.Info) bool { return m.Name == name || m.Owner == name })
	if i < 0 {
		return // the host was deleted meanwhile
	}
	switch host := machines[i]; {
	case !host.LosesUnsynced:
		r.Step("the disk of %s keeps all writes", name)
		r.countPowerLoss(&r.result.PowerLossesKeepingWrites)
	case !host.PowerLoss.Proven:
		r.Step("the disk of %s has lost nothing, because the host was already off", name)
	default:
		lost := describeLoss(host.PowerLoss)
		r.Step("the disk of %s has lost %s", name, lost)
		r.Check(name, "a power loss loses what was not synced", true, "%s", lost)
		r.countPowerLoss(&r.result.PowerLossesLosingWrites)
	}
}

func (r *Run) countPowerLoss(counter *int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	*counter++
}

func describeLoss(loss machine.PowerLoss) string {
	var names []string
	for file := range strings.Lines(loss.Files) {
		names = append(names, path.Base(strings.TrimSpace(file)))
	}
	count := len(names)
	slices.Sort(names)
	return strings.TrimSpace(fmt.Sprintf("the data of the control file and of %d other files %s", count, Some(slices.Compact(names))))
}

// powerLosses says whether the power losses of a scenario have lost data, "" if there were none.
func (r *Result) powerLosses() string {
	switch {
	case r.PowerLossesKeepingWrites > 0:
		return fmt.Sprintf("power losses on disks that keep all writes: %d", r.PowerLossesKeepingWrites)
	case r.PowerLossesLosingWrites > 0:
		return fmt.Sprintf("power losses that lost what was not synced: %d", r.PowerLossesLosingWrites)
	}
	return ""
}
