package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	admission "github.com/drover-project/drover/internal/admission/controlplane"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/report"
)

// planning holds the flags of plan.
type planning struct {
	clusterFlags
	version  string
	replicas int32
}

func planCommand() *cobra.Command {
	p := &planning{}
	var c *cobra.Command
	c = p.command(&cobra.Command{
		Use:   "plan CLUSTER",
		Short: "List the steps of a change in advance",
		Long: `List the steps of a change in advance, by Machine. Without a change, the command lists the remaining steps.

The planner is that of the manager. Cluster API, the infrastructure provider, RKE2 and etcd are a model without failures.
The command changes nothing. New Machines are called new-1, new-2 and so on.

Exit codes: 0 the control plane matches the spec in the end, 1 failure, 4 the change is refused, or an operator has to act.`,
		Example: "  kubectl drover plan prod -n shop --version v1.36.3+rke2r1\n  kubectl drover plan prod --replicas 5\n  kubectl drover plan prod",
	}, func(ctx context.Context, s *session, out io.Writer) error {
		var replicas *int32
		if c.Flags().Changed("replicas") {
			replicas = &p.replicas
		}
		return p.run(ctx, s, replicas, out)
	})
	c.Flags().StringVar(&p.version, "version", "", "New RKE2 version of the control plane")
	c.Flags().Int32Var(&p.replicas, "replicas", 0, "New number of servers")
	return c
}

func (p *planning) run(ctx context.Context, s *session, replicas *int32, out io.Writer) error {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout(ctx))
	defer cancel()
	result := outlook{}
	v, err := s.see(ctx, func(sc *scope.Scope) error { return result.change(sc, p.version, replicas) })
	if errors.Is(err, errBlocked) {
		if err := p.output.write(out, outlookWithFormerKeys(result)); err != nil {
			return err
		}
		return errBlocked
	}
	if err != nil {
		return lacking(fmt.Errorf("failed to plan: %w", err), s.denied.Denied())
	}
	result.Paused, result.Denied = paused(v.scope), s.denied.Denied()
	result.assume(v.snapshot)
	result.assumeConsent(v.scope, v.snapshot.Restore)
	steps, err := forecast.Make(v.snapshot)
	if err != nil {
		return lacking(fmt.Errorf("failed to plan: %w", err), s.denied.Denied())
	}
	result.Forecast = *steps
	if err := p.output.write(out, outlookWithFormerKeys(result)); err != nil {
		return err
	}
	return result.outcome()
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

// assume adds a warning for each unreachable member, which the forecast takes
// for healthy.
func (o *outlook) assume(s model.Observation) {
	for _, m := range s.Etcd.Members.Value {
		if what, sure := m.UnhealthyReason(); !sure {
			o.Warnings = append(o.Warnings, fmt.Sprintf("The plan assumes that etcd member %s is healthy, but the member %s", m.Label(), what))
		}
	}
}

// outlook is the result of plan.
type outlook struct {
	Namespace    string `json:"namespace"`
	Cluster      string `json:"cluster"`
	ControlPlane string `json:"controlPlane"`
	// Changes are the requested changes, each as "field: before -> after".
	Changes []string `json:"changes,omitzero"`
	// Refused are the errors of admission for the change, Warnings its
	// warnings.
	Refused  []string `json:"refused,omitzero"`
	Warnings []string `json:"warnings,omitzero"`
	// Paused is what prevents the plan from being carried out now.
	Paused []string         `json:"paused,omitzero"`
	Denied []explain.Denied `json:"denied,omitzero"`
	forecast.Forecast
}

// change modifies the observed control plane, and validates the change. The
// error is errBlocked if admission refuses the change.
func (o *outlook) change(sc *scope.Scope, version string, replicas *int32) error {
	stored := sc.ControlPlane
	o.Namespace, o.Cluster, o.ControlPlane = stored.Namespace, sc.Cluster.Name, stored.Name
	changed := stored.DeepCopy()
	if version != "" && version != stored.Spec.Version {
		changed.Spec.Version = version
		o.Changes = append(o.Changes, fmt.Sprintf("spec.version: %s -> %s", stored.Spec.Version, version))
	}
	if replicas != nil && *replicas != stored.Spec.ReplicasOrDefault() {
		changed.Spec.Replicas = replicas
		o.Changes = append(o.Changes, fmt.Sprintf("spec.replicas: %d -> %d", stored.Spec.ReplicasOrDefault(), *replicas))
	}
	if len(o.Changes) == 0 {
		return nil
	}
	if _, managed := stored.Labels[clusterv1.ClusterTopologyOwnedLabel]; managed {
		o.Warnings = append(o.Warnings, "The control plane belongs to a ClusterClass: make the change in spec.topology of the Cluster")
	}
	admission.Default(&changed.Spec)
	// The manager decides whether references to other namespaces are allowed. The plan does not change them.
	found := admission.Validate(stored, changed, true)
	for _, e := range found.Errors {
		o.Refused = append(o.Refused, e.Error())
	}
	o.Warnings = append(o.Warnings, found.Warnings...)
	if len(o.Refused) > 0 {
		o.Events = []forecast.Event{}
		return errBlocked
	}
	sc.ControlPlane = changed
	return nil
}

// Text returns the plan with a heading for each server.
func (o outlook) Text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "Plan for cluster %s/%s, control plane %s", o.Namespace, o.Cluster, o.ControlPlane)
	if len(o.Changes) > 0 {
		fmt.Fprintf(&b, ", with %s", strings.Join(o.Changes, ", "))
	}
	b.WriteString("\n")
	for _, w := range o.Warnings {
		fmt.Fprintf(&b, "Warning: %s\n", w)
	}
	for _, reason := range o.Paused {
		fmt.Fprintf(&b, "Paused: %s. No step is carried out until the pause ends.\n", reason)
	}
	for _, reason := range o.Refused {
		fmt.Fprintf(&b, "REFUSED: %s\n", reason)
	}
	if len(o.Refused) > 0 {
		return b.String()
	}
	o.writeEvents(&b)
	o.writeEnd(&b)
	if o.Consent != nil {
		fmt.Fprintf(&b, "The restore does not start without your consent:\n  %s\n", report.WaitText(*o.Consent))
	}
	explain.WriteDenied(&b, o.Denied)
	return b.String()
}

func (o outlook) writeEvents(b *strings.Builder) {
	server := "\x00" // no server's name
	for i, e := range o.Events {
		if e.Server != server {
			server = e.Server
			heading := "Machine " + server
			if server == "" {
				heading = "The control plane"
			}
			fmt.Fprintf(b, "\n%s\n", heading)
		}
		text := e.Text
		if e.Rule != "" {
			text = "Drover: " + e.Text + " [" + e.Rule + "]"
		}
		fmt.Fprintf(b, "%4d. %s\n", i+1, text)
	}
	b.WriteString("\n")
}

func (o outlook) writeEnd(b *strings.Builder) {
	switch {
	case len(o.Events) == 0 && o.Settled:
		b.WriteString("No steps are necessary.\n")
		return
	case o.Settled:
		b.WriteString("In the end, the control plane matches the spec.\n")
	case o.Gone:
		b.WriteString("In the end, the control plane is deleted.\n")
	default:
		b.WriteString("The change does not complete without an operator. The last wait:\n")
		for _, w := range o.Waits {
			fmt.Fprintf(b, "  %s\n", report.WaitText(w))
		}
	}
	t := o.Totals
	fmt.Fprintf(b, "Servers: %d replaced, %d created, %d deleted. Members: %d removed by RKE2, %d through another voter. Leader moves: %d.\n",
		t.Replaced, t.Created, t.Deleted, t.RemovedByRKE2, t.RemovedByCall, t.LeaderMoves)
}
