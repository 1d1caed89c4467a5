package report

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// Limits of the status schema.
const (
	maxPending = 100
	maxReasons = 32
)

// rollout lists the servers that are to be changed or replaced, and the reasons, even if
// the rollout is blocked. Nil if there is nothing to report.
func (r reporter) rollout() *controlplanev1.RolloutStatus {
	out := &controlplanev1.RolloutStatus{}
	for _, name := range r.pending() {
		m, ok := r.Observation.MachineByName(name)
		reasons := m.Outdated
		for _, p := range m.Due {
			if p.ComesAfterChanges() {
				reasons = append(slices.Clone(reasons), p.Traits().Reason)
			}
		}
		if !ok || len(reasons) == 0 || len(out.Pending) == maxPending {
			continue
		}
		out.Pending = append(out.Pending, controlplanev1.PendingReplacement{
			Machine: name, Reasons: slices.Clone(reasons[:min(len(reasons), maxReasons)]),
			Obstacles: slices.Clone(r.ReplacementReasons[name][:min(len(r.ReplacementReasons[name]), maxReasons)]),
		})
	}
	for _, w := range r.Held {
		if len(out.Pending) > 0 || w.Cause == model.CauseHold {
			out.Held = append(out.Held, w.Message)
		}
	}
	if next := r.nextTime(); !next.IsZero() {
		// The API stores whole seconds.
		out.NextTime = metav1.NewTime(next.Truncate(time.Second))
	}
	if len(out.Pending)+len(out.Held) == 0 && out.NextTime.IsZero() {
		return nil
	}
	return out
}

// pending returns names of Machines in the order of the rollout. Changes in place come before replacements. With the mode
// Require, a server may get neither.
func (r reporter) pending() []string {
	all := slices.Concat(r.Restarts, r.Order)
	for _, m := range r.Observation.Machines {
		if r.Observation.ControlPlane.InPlace == model.InPlaceRequire && !m.Deleting {
			all = append(all, m.Name)
		}
	}
	var out []string
	for _, name := range all {
		if !slices.Contains(out, name) {
			out = append(out, name)
		}
	}
	return out
}

// nextTime returns when the next up-to-date server becomes outdated because of
// the time.
func (r reporter) nextTime() time.Time {
	var first time.Time
	for _, m := range r.Observation.Machines {
		if m.Deleting || !m.UpToDate() || m.OutdatedAt.IsZero() {
			continue
		}
		if first.IsZero() || m.OutdatedAt.Before(first) {
			first = m.OutdatedAt
		}
	}
	return first
}

// reboots says how many hosts have to reboot.
func (r reporter) reboots() string {
	servers := r.Observation.CountMachines(func(m model.Machine) bool { return m.IsDue(model.ForReboot) })
	return fmt.Sprintf("Rebooting hosts (servers left: %d, workers left: %d)", servers, r.Observation.WorkerRestarts.Reboots.Left)
}
