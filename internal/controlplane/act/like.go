package act

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// specOf returns a copy of the control plane that asks for what a server has, and the infrastructure template of that
// server. If a Secret or the template is gone, that part of the spec stands in, unless the image of a host contains the release.
func (a *Actor) specOf(ctx context.Context, s *scope.Scope, example model.Machine) (*controlplanev1.RKE2ControlPlane, *unstructured.Unstructured, error) {
	cp, machine := s.ControlPlane.DeepCopy(), example.Name
	current, _ := desired.ServerStates(cp, s.Machines[machine], s.Configs[machine])
	if _, err := version.Parse(example.Runs); err == nil && !current.Config.AgentConfig.AirGapped {
		current.Version = example.Runs // another tool has installed that release
	}
	cp.Spec.Version = current.Version
	cp.Spec.RKE2ConfigSpec = current.Config
	cp.Spec.ServerConfig = current.Server
	if a.lacksInput(ctx, s, cp) {
		cp.Spec.RKE2ConfigSpec = s.ControlPlane.Spec.RKE2ConfigSpec
		cp.Spec.ServerConfig = s.ControlPlane.Spec.ServerConfig
	}

	infra := s.Infrastructure[machine].Object
	if infra == nil {
		return cp, s.Template.Object, nil
	}
	kind := schema.ParseGroupKind(infra.GetAnnotations()[clusterv1.TemplateClonedFromGroupKindAnnotation])
	ref := clusterv1.ContractVersionedObjectReference{APIGroup: kind.Group, Kind: kind.Kind, Name: infra.GetAnnotations()[clusterv1.TemplateClonedFromNameAnnotation]}
	if ref.Name == "" || ref.Kind == "" || ref == cp.Spec.MachineTemplate.Spec.InfrastructureRef {
		return cp, s.Template.Object, nil
	}
	if recorded := desired.RecordedTemplate(infra, s.Template.Object); recorded != nil {
		cp.Spec.MachineTemplate.Spec.InfrastructureRef = ref
		return cp, recorded, nil
	}
	switch previous := scope.LookUp(ctx, a.Live, a.Client, ref, cp.Namespace); {
	case previous.Err != nil:
		return nil, nil, fmt.Errorf("failed to read %s of Machine %s: %w", previous, machine, previous.Err)
	case !previous.Missing:
		cp.Spec.MachineTemplate.Spec.InfrastructureRef = ref
		return cp, previous.Object, nil
	case current.Config.AgentConfig.AirGapped && current.Version != s.ControlPlane.Spec.Version:
		return nil, nil, fmt.Errorf("failed to create a server with version %s: %s no longer exists, and the image of the next template may contain "+
			"another release; create the template again, or let the rollout begin ("+model.Manual+"reference/rollout-order.md)", current.Version, previous)
	default:
		return cp, s.Template.Object, nil
	}
}

// lacksInput reports whether no bootstrap data can be rendered for a spec: Git tools delete a Secret with its last reference.
func (a *Actor) lacksInput(ctx context.Context, s *scope.Scope, cp *controlplanev1.RKE2ControlPlane) bool {
	copied := *s
	copied.ControlPlane = cp
	_, err := (&bootstrapdata.Renderer{Reader: a.Client, Settings: a.Changer.Settings}).NextServer(ctx, &copied)
	return errors.As(err, new(*bootstrapdata.Wait))
}
