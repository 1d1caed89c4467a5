package gather

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation/field"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	admission "github.com/drover-project/drover/internal/webhook/admission/controlplane"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// step returns what admission finds about the update, without what it finds in the new object alone. The manager
// decides whether references to other namespaces are allowed.
func (r *reader) step() check.Admission {
	changed, from := r.scope.ControlPlane, r.stored.Spec.Version
	running := check.Lowest(r.observation)
	if waitsInSpec := from == changed.Spec.Version && !running.IsZero() && running.Minor < r.Target.Minor; waitsInSpec {
		from = running.String()
	}
	// The checks ask the table of releases themselves, with facts that admission lacks.
	without := admission.Validate(nil, changed, crossnamespace.All())
	without.Add(admission.OfRelease(r.withVersion(from), changed))
	return added(admission.Validate(r.withVersion(from), changed, crossnamespace.All()), without)
}

// added returns the findings that are not in before.
func added(after, before finding.List) check.Admission {
	stored := func() finding.List { return before }
	found := after.Ratchet(stored).Since(before.Ratchet(stored))
	out := check.Admission{Warnings: found.Warnings}
	for _, err := range found.Errors {
		out.Errors = append(out.Errors, err.Error())
	}
	return out
}

// settings compares the target with the version that runs, and not with the spec, which may already have the target.
func (r *reader) settings(ctx context.Context) (out []check.Settings) {
	current := check.Lowest(r.observation)
	without := admission.Validate(nil, r.withVersion(current.String()), crossnamespace.All())
	without.Add(admission.OfRelease(nil, r.scope.ControlPlane))
	servers := added(admission.Validate(nil, r.scope.ControlPlane, crossnamespace.All()), without)
	out = append(out, check.Settings{Object: "RKE2ControlPlane " + r.stored.Name, Added: fact(servers, nil)})
	groups, err := r.groups()
	if err != nil {
		out = append(out, check.Settings{Added: fact(check.Admission{}, err)})
	}
	for _, g := range groups {
		ref := g.machine.Bootstrap.ConfigRef
		if ref.APIGroup != bootstrapv1.GroupVersion.Group {
			continue
		}
		from := current
		if own, valid := version.OfKubernetes(g.machine.Version); valid && own.Compare(from) < 0 {
			from = own
		}
		found := fact(r.workerSettings(ctx, ref, from))
		out = append(out, check.Settings{Object: fmt.Sprintf("%s %s of %s %s", ref.Kind, ref.Name, g.kind, g.name), Added: found})
	}
	return out
}

// workerSettings applies admission's rules with a version. Admission itself does not know the version of a worker.
func (r *reader) workerSettings(ctx context.Context, ref clusterv1.ContractVersionedObjectReference, from version.Version) (check.Admission, error) {
	worker, path, err := r.worker(ctx, ref)
	if err != nil {
		return check.Admission{}, err
	}
	with := func(v version.Version) finding.List {
		worker.Version = v
		return bootstrap.Values(path, &worker, false)
	}
	return added(with(r.Target), with(from)), nil
}

// worker returns the input of the workers with an RKE2Config or a template, and the path of the settings in that object.
func (r *reader) worker(ctx context.Context, ref clusterv1.ContractVersionedObjectReference) (render.Input, *field.Path, error) {
	template, config := &bootstrapv1.RKE2ConfigTemplate{}, &bootstrapv1.RKE2Config{}
	object, spec, path := client.Object(config), &config.Spec, field.NewPath("spec")
	if ref.Kind == "RKE2ConfigTemplate" {
		object = template
		spec = &template.Spec.Template.Spec
		path = path.Child("template", "spec")
	}
	if err := r.Client.Get(ctx, client.ObjectKey{Namespace: r.Key.Namespace, Name: ref.Name}, object); err != nil {
		return render.Input{}, nil, fmt.Errorf("failed to read %s %s: %w", ref.Kind, ref.Name, err)
	}
	server := controlplanev1.RKE2ServerConfig{DisableComponents: r.stored.Spec.ServerConfig.DisableComponents}
	return render.Input{Role: render.Worker, Shared: true, Config: *spec, Server: server}, path, nil
}
