package upkeep

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
)

// templateDigests completes the Machines of other providers and of earlier releases, while their template still exists.
func (u *Upkeep) templateDigests(ctx context.Context, s *scope.Scope) error {
	template := s.Template.Object
	if template == nil || !desired.RenamesTemplates(s.ControlPlane) {
		return nil
	}
	return each(unpaused(s), "Machine", func(name string) error {
		m, infra := s.Machines[name], s.Infrastructure[name].Object
		isFromTemplate := infra != nil && infra.GetAnnotations()[clusterv1.TemplateClonedFromNameAnnotation] == template.GetName()
		if !isFromTemplate || metav1.HasAnnotation(m.ObjectMeta, controlplanev1.TemplateDigestAnnotation) {
			return nil
		}
		updated := m.DeepCopy()
		metav1.SetMetaDataAnnotation(&updated.ObjectMeta, controlplanev1.TemplateDigestAnnotation, desired.TemplateDigest(template))
		if err := u.Client.Patch(ctx, updated, optimistic.From(m)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("failed to annotate: %w", err)
		}
		return nil
	})
}
