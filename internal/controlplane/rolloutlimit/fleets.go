package rolloutlimit

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/wave"
)

// FleetOfItsOwn returns the name of the fleet of a Namespace without the label. No value of a label has a slash.
func FleetOfItsOwn(namespace string) string { return "namespace/" + namespace }

// location is the fleet of a Namespace. With an error, that is the last known fleet.
type location struct {
	fleet string
	err   error
}

func (q *Queue) fleetOf(namespace string) (string, error) {
	if q.FleetOf == nil {
		return "", nil
	}
	return q.FleetOf(namespace)
}

// Fleet returns the value of status.fleet.
func (q *Queue) Fleet(cp *controlplanev1.RKE2ControlPlane) string {
	if q == nil {
		return ""
	}
	name, err := q.fleetOf(cp.Namespace)
	if err != nil {
		return cp.Status.Fleet
	}
	return name
}

// locate returns the fleet of each Namespace with a control plane, and the control planes whose status may describe
// other fleets than those.
func (q *Queue) locate(all []controlplanev1.RKE2ControlPlane) (namespaces map[string]location, wake []client.ObjectKey) {
	if q.FleetOf == nil {
		return nil, nil
	}
	before, regrouped := q.namespaces, map[string]bool{}
	namespaces = map[string]location{}
	for i := range all {
		cp := &all[i]
		if _, isDone := namespaces[cp.Namespace]; isDone {
			continue
		}
		last, wasKnown := before[cp.Namespace]
		name, err := q.FleetOf(cp.Namespace)
		if err != nil {
			name = cmp.Or(last.fleet, cp.Status.Fleet, FleetOfItsOwn(cp.Namespace))
		} else if wasKnown && last.fleet != name {
			regrouped[last.fleet] = true
			regrouped[name] = true
		}
		namespaces[cp.Namespace] = location{fleet: name, err: err}
	}
	for i := range all {
		cp := &all[i]
		at := namespaces[cp.Namespace]
		isNews := at.err == nil && before[cp.Namespace] != at && cp.Status.Fleet != at.fleet
		if q.covers(cp) && (isNews || regrouped[at.fleet]) {
			wake = append(wake, client.ObjectKeyFromObject(cp))
		}
	}
	q.locked(func() { q.namespaces = namespaces })
	return namespaces, wake
}

// join puts a control plane into a fleet. An offer is for one fleet, but a slot that is taken comes along.
func (e *entry) join(fleet string) {
	if e.fleet != fleet {
		e.fleet = fleet
		e.withdraw()
		e.result = wave.Result{}
	}
}

// isInItsFleet reports whether a control plane is still in the fleet in which it was last counted.
func (q *Queue) isInItsFleet(cp *controlplanev1.RKE2ControlPlane) bool {
	name, err := q.fleetOf(cp.Namespace)
	return err == nil && name == q.entry(cp).fleet
}

// suspend closes all gates of a fleet with a Namespace that can't be read: that Namespace may have a canary or a slot.
func (q *Queue) suspend(c *census, now time.Time) (wake []client.ObjectKey) {
	q.each(c.all, func(l *listed) {
		cp, e := l.cp, l.e
		e.withdraw()
		e.unreadableSince = cmp.Or(e.unreadableSince, now)
		wake = append(wake, q.exclude(l, model.Exclusion{
			Kind: "Namespace", Name: cp.Namespace, NeedsOperator: now.Sub(e.unreadableSince) >= patience,
			Message: fmt.Sprintf("the rollout waits because Drover can't tell which control planes are in its fleet: %v", c.unreadable),
			Unblock: "let the manager list and watch Namespaces, or start the manager without --fleet-label",
		})...)
	})
	return wake
}

// inFleet returns a Wait without the names of canaries in other fleets. Their stops stay: a new label proves nothing
// about a change.
func (q *Queue) inFleet(w wave.Wait, fleet string) wave.Wait {
	if q.FleetOf == nil {
		return w
	}
	return w.WithoutNames(func(canary string) bool {
		namespace, _, _ := strings.Cut(canary, "/")
		if at, isCounted := q.namespaces[namespace]; isCounted {
			return at.fleet != fleet
		}
		name, err := q.FleetOf(namespace)
		return err != nil || name != fleet
	})
}
