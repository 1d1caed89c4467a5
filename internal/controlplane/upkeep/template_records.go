package upkeep

import (
	"context"
	"fmt"
	"maps"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
)

// templateRecords completes the servers of other providers and of earlier releases, while their template still exists.
func (u *Upkeep) templateRecords(ctx context.Context, s *scope.Scope) error {
	template := s.Template.Object
	return each(unpaused(s), "infrastructure of Machine", func(name string) error {
		infra := s.Infrastructure[name].Object
		if infra == nil || template == nil || desired.RecordedTemplate(infra, template) != nil {
			return nil
		}
		if infra.GetAnnotations()[clusterv1.TemplateClonedFromNameAnnotation] != template.GetName() {
			return nil
		}
		updated := infra.DeepCopy()
		desired.RecordTemplate(s.ControlPlane, updated, template)
		if maps.Equal(updated.GetAnnotations(), infra.GetAnnotations()) {
			return nil
		}
		if err := u.Client.Patch(ctx, updated, client.MergeFrom(infra)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("failed to annotate: %w", err)
		}
		return nil
	})
}
