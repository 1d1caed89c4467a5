package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/fieldowner"
	"github.com/drover-project/drover/internal/management/keys"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
)

// Reboot asks for a reboot of all hosts of clusters.
type Reboot struct {
	Holder
	// Now returns the time of the management cluster. The user's own clock may be wrong.
	Now func(context.Context) (time.Time, error)
	// Yes answers the question.
	Yes bool
}

// Request sets spec.rollout.rebootAfter. If one cluster can't take the request, none gets it: a wave would otherwise
// begin without its canary.
func (r Reboot) Request(ctx context.Context, keys []client.ObjectKey) error {
	now, err := r.Now(ctx)
	if err != nil {
		return err
	}
	var clusters []*cluster
	err = r.each(ctx, keys, func(c *cluster) error {
		clusters = append(clusters, c)
		if err := r.propose(ctx, c, now); err != nil {
			return err
		}
		return r.setRebootAfter(ctx, c, now.UTC().Format(time.RFC3339), client.DryRunAll)
	})
	if err != nil {
		r.Console.Line("Nothing is changed.")
		return err
	}
	if !r.Yes {
		if err := r.Console.Confirm(ctx, "Reboot now?"); err != nil {
			return fmt.Errorf("nothing is changed: %w", err)
		}
		// A question can stay open for hours.
		if now, err = r.Now(ctx); err != nil {
			return err
		}
	}
	return r.begin(ctx, clusters, now.UTC().Format(time.RFC3339))
}

// begin stops at the first failure. The clusters have the order of their waves.
func (r Reboot) begin(ctx context.Context, clusters []*cluster, at string) error {
	for i, c := range clusters {
		err := ctx.Err()
		if err == nil {
			err = r.setRebootAfter(ctx, c, at)
		}
		if err != nil {
			return fmt.Errorf("%d of %d clusters have the request; run the command again for %s and those after it: %w", i, len(clusters), c.key, err)
		}
		r.Console.Line("%s reboots each host that has booted before %s.", c.key, at)
		r.Console.Line("  - watch: %s --watch", c.command("explain"))
	}
	return nil
}

// Cancel removes spec.rollout.rebootAfter.
func (r Reboot) Cancel(ctx context.Context, keys []client.ObjectKey) error {
	return r.each(ctx, keys, func(c *cluster) error {
		if c.plane.Spec.Rollout.RebootAfter.IsZero() {
			r.Console.Line("%s has no request for a reboot.", c.key)
			return nil
		}
		if owner := c.rebootOwner(); owner != "" {
			r.Console.Line("Needs you: %s keeps its request, because a tool has set it.", c.key)
			r.Console.Line("  - remove spec.rollout.rebootAfter of RKE2ControlPlane %s in %s", c.plane.Name, owner)
			return ErrNeedsOperator
		}
		if err := r.setRebootAfter(ctx, c, nil); err != nil {
			return err
		}
		r.Console.Line("%s reboots no further host. A reboot that has begun is finished.", c.key)
		return nil
	})
}

// setRebootAfter reads the result, because the API server drops a field that an older CRD lacks.
func (r Reboot) setRebootAfter(ctx context.Context, c *cluster, value any, options ...client.PatchOption) error {
	if err := r.patch(ctx, c, map[string]any{}, map[string]any{"rollout": map[string]any{"rebootAfter": value}}, options...); err != nil {
		return err
	}
	if value != nil && c.plane.Spec.Rollout.RebootAfter.IsZero() {
		return errors.New("RKE2ControlPlane " + c.plane.Name + " has not kept spec.rollout.rebootAfter: the installed Drover is older than this plugin")
	}
	return nil
}

func (c *cluster) rebootOwner() string {
	return fieldowner.OfField(c.plane, "spec", "rollout", "rebootAfter")
}

// propose prints what a reboot means for a cluster, or why the cluster can't take the request.
func (r Reboot) propose(ctx context.Context, c *cluster, now time.Time) error {
	if owner := c.rebootOwner(); owner != "" {
		r.Console.Line("Needs you: a tool sets the reboots of %s.", c.key)
		r.Console.Line("  - set spec.rollout.rebootAfter of RKE2ControlPlane %s to %q in %s", c.plane.Name, now.UTC().Format(time.RFC3339), owner)
		return ErrNeedsOperator
	}
	spec := &c.plane.Spec
	if spec.ReplicasOrDefault() == 2 && spec.ServerConfig.ExternalDatastoreSecret == nil {
		r.Console.Line("Needs you: %s has 2 etcd members, so each reboot would cost the quorum.", c.key)
		r.Console.Line("  - use 1 or 3 replicas")
		return ErrNeedsOperator
	}
	if err := c.readMachines(ctx, r.Client); err != nil {
		return err
	}
	servers, workers := c.hosts()
	r.Console.Line("%s: the hosts reboot one at a time (servers: %d, then workers: %d).", c.key, servers, workers)
	if others := len(c.machines) - servers - workers; others > 0 {
		r.Console.Line("  - Machines that are left out: %d (%soperate/reboot.md)", others, model.Manual)
	}
	for _, note := range c.rebootNotes(now) {
		r.Console.Line("  - %s", note)
	}
	return nil
}

// hosts counts the Machines that reboot.
func (c *cluster) hosts() (servers, workers int) {
	for i := range c.machines {
		switch m := &c.machines[i]; {
		case util.IsControlPlaneMachine(m):
			servers++
		case takesReboots(m):
			workers++
		}
	}
	return servers, workers
}

func takesReboots(m *clusterv1.Machine) bool {
	if workers.IsConfigured(m) {
		return workers.Worker{Machine: m}.Protected() == ""
	}
	return util.IsControlPlaneMachine(m)
}

// rebootNotes returns what the user may not expect.
func (c *cluster) rebootNotes(now time.Time) []string {
	var notes []string
	if c.plane.Spec.ReplicasOrDefault() == 1 {
		notes = append(notes, "the API is down until the only server is back, and so are the pods on that server")
	}
	for _, m := range c.machines {
		if value, skips := m.Annotations[controlplanev1.SkipRestartAnnotation]; skips && workers.IsConfigured(&m) && !keys.IsReason(value) {
			notes = append(notes, fmt.Sprintf("Machine %s is left out also with skip-restart=%.20q: remove the annotation instead", m.Name, value))
		}
	}
	isDue := func(m clusterv1.Machine) bool { return takesReboots(&m) && desired.IsRebootDue(c.plane, &m, now) }
	earlier := desired.RebootRequest(c.plane)
	if c.plane.Spec.Rollout.RebootAfter.After(now) {
		notes = append(notes, "this request replaces the one for "+earlier)
	} else if slices.ContainsFunc(c.machines, isDue) {
		notes = append(notes, "the reboots of "+earlier+" have not ended: hosts that are done would reboot again")
	}
	if reason, _ := desired.Hold(c.plane); reason != "" || annotations.IsPaused(c.object, c.plane) {
		notes = append(notes, "the cluster is held or paused, so the reboots wait")
	}
	if len(c.plane.Spec.Rollout.Windows) > 0 {
		notes = append(notes, "a reboot begins only in a maintenance window")
	}
	return notes
}
