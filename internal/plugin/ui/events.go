package ui

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
)

// event is an event of the control plane or of one of its Machines.
type event struct {
	// Time is the last occurrence.
	Time    time.Time `json:"time"`
	Warning bool      `json:"warning,omitzero"`
	Reason  string    `json:"reason"`
	Object  string    `json:"object"`
	Message string    `json:"message"`
	Count   int32     `json:"count"`
}

// readEvents lists the events of each object separately, because a namespace can have those of hundreds of clusters.
func readEvents(ctx context.Context, r client.Reader, cp *controlplanev1.RKE2ControlPlane, servers []server) part[event] {
	objects := []client.MatchingFields{{"involvedObject.kind": scope.ControlPlaneKind.Kind, "involvedObject.name": cp.Name}}
	for _, s := range servers {
		objects = append(objects, client.MatchingFields{"involvedObject.kind": "Machine", "involvedObject.name": s.Name})
	}
	var out []event
	for _, object := range objects {
		list := &corev1.EventList{}
		if err := r.List(ctx, list, client.InNamespace(cp.Namespace), object); err != nil {
			return part[event]{Problem: problem("events", cp.Namespace, err)}
		}
		for _, e := range list.Items {
			next := eventOf(&e)
			// Drover reports a wait for the control plane and for the Machine.
			if e.Related == nil || !slices.ContainsFunc(out, func(o event) bool { return o.Object == e.Related.Name && o.Message == next.Message }) {
				out = append(out, next)
			}
		}
	}
	slices.SortStableFunc(out, func(a, b event) int { return b.Time.Compare(a.Time) })
	return partOf(out)
}

// eventOf reads the fields of both APIs for events.
func eventOf(e *corev1.Event) event {
	out := event{
		Time: cmp.Or(e.LastTimestamp.Time, e.EventTime.Time, e.CreationTimestamp.Time), Warning: e.Type == corev1.EventTypeWarning,
		Reason: e.Reason, Object: e.InvolvedObject.Name, Message: e.Message, Count: max(e.Count, 1),
	}
	if e.Series != nil {
		out.Time = e.Series.LastObservedTime.Time
		out.Count = e.Series.Count
	}
	return out
}
