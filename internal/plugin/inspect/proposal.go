package inspect

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/rest"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/plugin/manifest"
	admission "github.com/drover-project/drover/internal/webhook/admission/controlplane"
)

// Proposal is the change that plan is asked about. The flags take precedence over the manifest.
type Proposal struct {
	Manifest manifest.Manifest
	Version  string
	Replicas *int32
	InPlace  string
}

// errRefused ends the observation of a proposal that admission refuses.
var errRefused = errors.New("the change is refused")

// CheckMode returns an error for a mode that the schema refuses.
func CheckMode(mode controlplanev1.InPlaceMode) error {
	if mode != "" && mode != controlplanev1.InPlaceNever && !mode.Enabled() {
		return fmt.Errorf("the mode %q of changes in place is unknown: choose Never, Prefer or Require", mode)
	}
	return nil
}

// apply returns a copy of a control plane with the proposal.
func (p Proposal) apply(ctx context.Context, stored *controlplanev1.RKE2ControlPlane) (*controlplanev1.RKE2ControlPlane, error) {
	changed := stored.DeepCopy()
	if p.Manifest != nil {
		var err error
		if changed, err = p.Manifest.Apply(ctx, stored); err != nil {
			return nil, err
		}
	}
	changed.Spec.Version = cmp.Or(p.Version, changed.Spec.Version)
	if p.Replicas != nil {
		changed.Spec.Replicas = p.Replicas
	}
	if p.InPlace != "" {
		changed.Spec.Rollout.InPlace.Mode = controlplanev1.InPlaceMode(p.InPlace)
	}
	return changed, CheckMode(changed.Spec.Rollout.InPlace.Mode)
}

// change modifies the observed control plane, and validates the change. The
// error is errRefused if admission refuses the change.
func (o *Outlook) change(ctx context.Context, sc *scope.Scope, p Proposal) error {
	stored := sc.ControlPlane
	o.Namespace = stored.Namespace
	o.Cluster = sc.Cluster.Name
	o.ControlPlane = stored.Name
	changed, err := p.apply(ctx, stored)
	if refused := manifest.Refused(err); len(refused) > 0 {
		return o.refuse(texts(refused))
	}
	if err != nil {
		return err
	}
	inPlace := changed.Spec.Rollout.InPlace
	if inPlace.Mode.Enabled() {
		o.HealthTimeoutSeconds = int(inPlace.HealthTimeout().Seconds())
	}
	o.showsServers = inPlace.Mode.Enabled() || stored.Spec.Rollout.InPlace.Mode.Enabled() || p.InPlace != "" || p.Manifest != nil
	o.Warnings = append(p.warnings(stored), admission.Keep(stored, changed).Warnings...)
	admission.Default(&changed.Spec)
	if o.Changes, err = changes(stored, changed); err != nil || len(o.Changes) == 0 {
		return err
	}
	if _, managed := stored.Labels[clusterv1.ClusterTopologyOwnedLabel]; managed {
		o.Warnings = append(o.Warnings, "The control plane belongs to a ClusterClass: make the change in spec.topology of the Cluster")
	}
	// The manager decides whether references to other namespaces are allowed.
	found := admission.Validate(stored, changed, crossnamespace.All())
	o.Warnings = append(o.Warnings, found.Warnings...)
	if len(found.Errors) > 0 {
		return o.refuse(texts(found.Errors))
	}
	sc.ControlPlane = changed
	return nil
}

func texts(errs field.ErrorList) []string {
	var out []string
	for _, e := range errs {
		out = append(out, e.Error())
	}
	return out
}

// refuse records why the change is refused, and returns errRefused.
func (o *Outlook) refuse(reasons []string) error {
	o.Refused = reasons
	o.Events = []forecast.Event{}
	return errRefused
}

// dryRun asks the API server about the manifest, because only the API server knows the schema, the flags of the manager and
// the policies of the cluster. The error is errRefused if the API server refuses the manifest.
func (o *Outlook) dryRun(ctx context.Context, config *rest.Config, stored *controlplanev1.RKE2ControlPlane, p Proposal) error {
	if p.Manifest == nil {
		return nil
	}
	spec := map[string]any{}
	if p.Version != "" {
		spec["version"] = p.Version
	}
	if p.Replicas != nil {
		spec["replicas"] = *p.Replicas
	}
	if p.InPlace != "" {
		spec["rollout"] = map[string]any{"inPlace": map[string]any{"mode": p.InPlace}}
	}
	flags, err := json.Marshal(map[string]any{"spec": spec})
	if err != nil {
		return err
	}
	reasons, err := p.Manifest.DryRun(ctx, config, stored, flags)
	if err != nil {
		o.Warnings = append(o.Warnings, "kubectl apply may refuse the manifest, because the API server has not checked the schema and its policies: "+err.Error())
	}
	if len(reasons) > 0 {
		return o.refuse(reasons)
	}
	return nil
}

// warnings returns in which ways the plan may differ from what the manifest does.
func (p Proposal) warnings(stored *controlplanev1.RKE2ControlPlane) []string {
	out := p.Manifest.Doubts(stored)
	if p.Manifest != nil && manifest.KeepsOmittedFields(stored) {
		out = append(out, "The plan keeps the fields that the manifest omits, because kubectl apply has recorded no earlier manifest: set a field to null to remove the field")
	}
	if len(p.Manifest) > 1 {
		out = append(out, "The plan does not apply the other objects of the manifest, but a new infrastructure template counts as created")
	}
	return out
}

// findTemplate reads the infrastructure template again if the proposal names another template.
func (p Proposal) findTemplate(ctx context.Context, c client.Reader, sc *scope.Scope) {
	ref, namespace := sc.ControlPlane.Spec.MachineTemplate.Spec.InfrastructureRef, sc.ControlPlane.Namespace
	if ref != sc.Template.Ref {
		sc.Template = scope.LookUp(ctx, c, c, ref, namespace)
	}
	if found := p.Manifest.Find(ref.GroupKind(), namespace, ref.Name); sc.Template.Missing && len(found) > 0 {
		sc.Template = scope.External{Ref: ref, Object: &found[0].Unstructured}
	}
}

// changes returns the changed fields. Only the fields of the flags have values.
func changes(stored, changed *controlplanev1.RKE2ControlPlane) ([]string, error) {
	before := stored.DeepCopy()
	admission.Default(&before.Spec)
	others, err := manifest.ChangedFields(before, changed)
	mode := func(cp *controlplanev1.RKE2ControlPlane) controlplanev1.InPlaceMode {
		if !cp.Spec.Rollout.InPlace.Mode.Enabled() {
			return controlplanev1.InPlaceNever
		}
		return cp.Spec.Rollout.InPlace.Mode
	}
	var out []string
	add := func(path string, was, is any) {
		others = slices.DeleteFunc(others, func(p string) bool { return p == path })
		if was != is {
			out = append(out, fmt.Sprintf("%s: %v -> %v", path, was, is))
		}
	}
	add("spec.version", before.Spec.Version, changed.Spec.Version)
	add("spec.replicas", before.Spec.ReplicasOrDefault(), changed.Spec.ReplicasOrDefault())
	add("spec.rollout.inPlace.mode", mode(before), mode(changed))
	for _, path := range others {
		out = append(out, path+": changed")
	}
	return out, err
}
