package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/forecast"
)

// planning holds the flags of plan.
type planning struct {
	clusterFlags
	proposal
}

func planCommand() *cobra.Command {
	p := &planning{}
	var c *cobra.Command
	var file string
	var replicas int32
	c = p.command(&cobra.Command{
		Use:   "plan CLUSTER",
		Short: "List the steps of a change in advance",
		Long: `List the steps of a change in advance, by Machine. Without a change, the command lists the remaining steps.
With changes in place, the command first shows for each server whether the server is changed in place or replaced, and why.

The planner is that of the manager. Cluster API, the infrastructure provider, RKE2 and etcd are a model without failures.
The command changes nothing. The API server checks a manifest in a dry run, if you may patch the control plane.
New Machines are called new-1, new-2 and so on.

Exit codes: 0 the control plane matches the spec in the end, 1 failure, 4 the change is refused, or an operator has to act.`,
		Example: "  kubectl drover plan prod -n shop --version v1.36.3+rke2r1\n  kubectl drover plan prod --replicas 5\n" +
			"  kubectl drover plan prod --version v1.36.3+rke2r1 --in-place Prefer\n  kubectl drover plan prod -f prod.yaml\n  kubectl drover plan prod",
	}, func(ctx context.Context, s *session, out io.Writer) error {
		if c.Flags().Changed("replicas") {
			p.replicas = &replicas
		}
		if c.Flags().Changed("filename") {
			var err error
			if p.manifest, err = readManifest(file, c.InOrStdin()); err != nil {
				return fmt.Errorf("failed to read the manifest %q: %w", file, err)
			}
		}
		return p.run(ctx, s, out)
	})
	c.Flags().StringVar(&p.version, "version", "", "New RKE2 version of the control plane")
	c.Flags().Int32Var(&replicas, "replicas", 0, "New number of servers")
	c.Flags().StringVar(&p.inPlace, "in-place", "", "New mode of changes in place: Never, Prefer or Require")
	c.Flags().StringVarP(&file, "filename", "f", "", `Manifest with the changed RKE2ControlPlane, or "-" for the standard input`)
	return c
}

func (p *planning) run(ctx context.Context, s *session, out io.Writer) error {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout(ctx))
	defer cancel()
	result := outlook{}
	v, err := s.see(ctx, func(sc *scope.Scope) error {
		stored := sc.ControlPlane
		if err := result.change(ctx, sc, p.proposal); err != nil {
			return err
		}
		if err := result.dryRun(ctx, s.dryRuns, stored, p.proposal); err != nil {
			return err
		}
		p.findTemplate(ctx, s.client, sc)
		return nil
	})
	if errors.Is(err, errBlocked) {
		if err := p.output.write(out, outlookWithFormerKeys(result)); err != nil {
			return err
		}
		return errBlocked
	}
	if err == nil && v.hiddenRotation != "" {
		err = errors.New(v.hiddenRotation)
	}
	if err != nil {
		return lacking(fmt.Errorf("failed to plan: %w", err), s.denied.Denied())
	}
	assumeSnapshot(v.scope, &v.snapshot)
	result.rotation = v.snapshot.Rotation
	result.Paused, result.Denied = paused(v.scope), s.denied.Denied()
	result.assume(v)
	result.assumeConsent(v.scope, v.snapshot.Restore)
	held := result.warnAboutObstacle(v)
	steps, err := forecast.Make(v.snapshot)
	if err != nil {
		return lacking(fmt.Errorf("failed to plan: %w", err), s.denied.Denied())
	}
	s.skipDrains(ctx, v.scope, steps)
	markRenewals(v, steps)
	result.Forecast = *steps
	if err := p.output.write(out, outlookWithFormerKeys(result)); err != nil {
		return err
	}
	if held {
		return errBlocked
	}
	return result.outcome()
}

// warnAboutObstacle reports whether the manager holds an operation for a cause that the plan does not know.
func (o *outlook) warnAboutObstacle(v *seen) bool {
	w, held := v.reported.UnseenObstacle(v.snapshot, plan.Decide(v.snapshot))
	if held {
		o.Warnings = append(o.Warnings, "The steps do not begin until you act: "+w.Message+"; "+w.Blockers[0].Unblock)
	}
	return held
}

// outcome returns errBlocked if a step needs an operator.
func (o outlook) outcome() error {
	if o.Consent != nil || !o.Settled && !o.Gone {
		return errBlocked
	}
	return nil
}

// assumeConsent takes spec.acceptLossSince for right while the time of the data is unknown.
func (o *outlook) assumeConsent(sc *scope.Scope, r *model.Restore) {
	if r == nil || !r.TakenAt.IsZero() || r.Copy.Known {
		return
	}
	if object, ok := sc.Operation.Request.Object.(*controlplanev1.RKE2Restore); ok && !object.Spec.AcceptLossSince.IsZero() {
		r.LossAccepted = true
		o.Warnings = append(o.Warnings, "The plan assumes that spec.acceptLossSince of RKE2Restore "+r.Name+" is the time of the data, but the data are not verified yet")
	}
}

// skipDrains removes the drains that the manager skips although the minor version changes.
func (s *session) skipDrains(ctx context.Context, sc *scope.Scope, f *forecast.Forecast) {
	hasOneNode := func() bool {
		session, err := s.connector.Open(ctx, sc)
		if err != nil {
			return false
		}
		one, err := session.Workload.HasOneNode(ctx)
		return err == nil && one
	}
	for _, server := range f.Servers {
		if server.Restart == nil || !server.Restart.Drained {
			continue
		}
		if _, excluded := sc.Machines[server.Machine].Annotations[clusterv1.ExcludeNodeDrainingAnnotation]; excluded {
			f.SkipDrain(server.Machine, "the Machine is excluded from drains")
		} else if len(sc.Machines) == 1 && !onlyServerRestarts(sc) && hasOneNode() {
			f.SkipDrain(server.Machine, "the cluster has no other Node")
		}
	}
}

// assume adds a warning for each thing that the forecast can't see and takes
// for right.
func (o *outlook) assume(v *seen) {
	s := v.snapshot
	if o.showsServers && slices.ContainsFunc(v.scope.Names(), v.uncompared) {
		o.Warnings = append(o.Warnings, "The plan may lack differences and replacements, because you may not read an RKE2Config or an infrastructure machine")
	}
	for _, m := range s.Machines {
		if forecast.Recovers(m) && m.Change.State == model.ChangeRunning {
			o.Warnings = append(o.Warnings, "The plan assumes that the current restart of Machine "+m.Name+" succeeds")
		}
	}
	for _, m := range s.Etcd.Members.Value {
		machine, _ := s.MachineByName(m.Machine)
		if what, sure := m.UnhealthyReason(); !sure && !forecast.Recovers(machine) {
			o.Warnings = append(o.Warnings, fmt.Sprintf("The plan assumes that etcd member %s is healthy, but the member %s", m.Label(), what))
		}
	}
}

// outlook is the result of plan.
type outlook struct {
	Namespace    string `json:"namespace"`
	Cluster      string `json:"cluster"`
	ControlPlane string `json:"controlPlane"`
	// Changes are the requested changes, each as "field: before -> after" or "field: changed".
	Changes []string `json:"changes,omitzero"`
	// Refused are the errors of admission for the change, Warnings its
	// warnings.
	Refused  []string `json:"refused,omitzero"`
	Warnings []string `json:"warnings,omitzero"`
	// Paused is what prevents the plan from being carried out now.
	Paused []string         `json:"paused,omitzero"`
	Denied []explain.Denied `json:"denied,omitzero"`
	// HealthTimeoutSeconds is how long a host waits for a healthy RKE2, zero with the mode Never.
	HealthTimeoutSeconds int `json:"healthTimeoutSeconds,omitzero"`
	forecast.Forecast

	// showsServers is true if the control plane or the question has to do with changes in place.
	showsServers bool
	// rotation is the rotation that is requested or in progress, nil for none.
	rotation *model.Rotation
}
