package ui

import (
	"context"
	"fmt"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/verdict"
)

// mostItems is the length of the lists of snapshots, restores and events.
const mostItems = 50

// details is all that the page shows of one cluster besides its row.
type details struct {
	Waits      []wait             `json:"waits,omitzero"`
	Held       []string           `json:"held,omitzero"`
	Conditions []metav1.Condition `json:"conditions,omitzero"`
	Servers    part[server]       `json:"servers"`
	Snapshots  part[backup]       `json:"snapshots"`
	Restores   part[backup]       `json:"restores"`
	Events     part[event]        `json:"events"`
}

// part is a list that needs a permission of its own.
type part[T any] struct {
	Items []T `json:"items,omitzero"`
	// More is the number of items that are left out.
	More int `json:"more,omitzero"`
	// Problem is why the items can't be read.
	Problem string `json:"problem,omitzero"`
}

func partOf[T any](items []T) part[T] {
	n := min(len(items), mostItems)
	return part[T]{Items: items[:n], More: len(items) - n}
}

// wait is a reported wait with the advice that applies.
type wait struct {
	controlplanev1.Wait
	Why     string   `json:"why,omitzero"`
	Next    string   `json:"next,omitzero"`
	Options []string `json:"options,omitzero"`
}

// readDetails reads the management cluster. It only lists, so that one verb is sufficient for all kinds.
func readDetails(ctx context.Context, r client.Reader, c fleet.Cluster) details {
	cp, cluster := c.Object, c.Name
	d := details{
		Waits: waitsOf(c.Waits), Conditions: conditionsOf(cp),
		Held: ptr.Deref(cp.Status.Rollout, controlplanev1.RolloutStatus{}).Held,
	}
	for i, w := range d.Waits {
		d.Waits[i].Next = plan.Of(w.Rule).NextFor(int(max(c.Replicas.Desired, c.Replicas.Current)))
	}
	var reads sync.WaitGroup
	reads.Go(func() { d.Snapshots = readSnapshots(ctx, r, cp.Namespace, cluster) })
	reads.Go(func() { d.Restores = readRestores(ctx, r, cp.Namespace, cluster) })
	d.Servers = readServers(ctx, r, cp, cluster)
	d.Events = readEvents(ctx, r, cp, d.Servers.Items)
	reads.Wait()
	return d
}

// conditionsOf leaves out the time of the default status, which is in 1970.
func conditionsOf(cp *controlplanev1.RKE2ControlPlane) []metav1.Condition {
	out := slices.Clone(cp.Status.Conditions)
	for i, c := range out {
		if c.LastTransitionTime.Unix() == 0 {
			out[i].LastTransitionTime = metav1.Time{}
		}
	}
	return out
}

func waitsOf(reported []controlplanev1.Wait) []wait {
	var out []wait
	for _, w := range reported {
		rule := plan.Of(w.Rule)
		// The page makes a link of the URL, so the URL must not come from the cluster.
		w.Runbook = ""
		if w.NeedsOperator {
			w.Runbook = verdict.Runbook(report.WaitOf(w))
		}
		shown := wait{Wait: *w.DeepCopy(), Why: rule.Why}
		if explain.TakesAdvice(report.WaitOf(w)) {
			shown.Options = rule.OptionsFor(model.Observation{}, report.WaitOf(w))
		} else {
			shown.Message = explain.Message(report.WaitOf(w))
			for i := range shown.Blockers {
				shown.Blockers[i].Unblock = ""
			}
		}
		out = append(out, shown)
	}
	return out
}

func problem(resource, namespace string, err error) string {
	if apierrors.IsForbidden(err) {
		return fmt.Sprintf("You may not list %s in namespace %s.", resource, namespace)
	}
	return fmt.Sprintf("Failed to list %s: %v", resource, err)
}
