package act

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/cluster-api/util/labels/format"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
)

// deleteUnused deletes RKE2Configs and infrastructure machines of this control
// plane that no Machine uses. Such objects remain if Drover crashes during the
// creation of a server. The RKE2Config is created first and deleted last, so that the
// cached RKE2Configs show whether anything remains.
func (a *Actor) deleteUnused(ctx context.Context, s *scope.Scope) error {
	configs := &bootstrapv1.RKE2ConfigList{}
	if err := a.Client.List(ctx, configs, ownedBy(s)...); err != nil {
		return fmt.Errorf("failed to list RKE2Configs: %w", err)
	}
	for i := range configs.Items {
		config := &configs.Items[i]
		if !isUnused(s, config) {
			continue
		}
		infra := &unstructured.Unstructured{}
		infra.SetAPIVersion(s.Template.Object.GetAPIVersion())
		infra.SetKind(strings.TrimSuffix(s.Template.Object.GetKind(), clusterv1.TemplateSuffix))
		err := a.Live.Get(ctx, client.ObjectKeyFromObject(config), infra)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("failed to read infrastructure machine %s: %w", config.Name, err)
		}
		if err == nil && isUnused(s, infra) {
			if err := a.deleteUnchanged(ctx, infra); err != nil {
				return err
			}
		}
		if err := a.deleteUnchanged(ctx, config); err != nil {
			return err
		}
	}
	return nil
}

func ownedBy(s *scope.Scope) []client.ListOption {
	return []client.ListOption{
		client.InNamespace(s.ControlPlane.Namespace),
		client.MatchingLabels{
			clusterv1.ClusterNameLabel:             s.Cluster.Name,
			clusterv1.MachineControlPlaneNameLabel: format.MustFormatValue(s.ControlPlane.Name),
		},
	}
}

// isUnused reports whether the control plane is the only owner of an object and no
// Machine references the object.
func isUnused(s *scope.Scope, obj client.Object) bool {
	owners := obj.GetOwnerReferences()
	isAsCreated := len(owners) == 1 && owners[0].UID == s.ControlPlane.UID && metav1.GetControllerOf(obj) == nil
	return isAsCreated && !isReferenced(s.Machines, obj.GetName())
}

func (a *Actor) deleteUnchanged(ctx context.Context, obj client.Object) error {
	uid, version := obj.GetUID(), obj.GetResourceVersion()
	err := a.Client.Delete(ctx, obj, client.Preconditions{UID: &uid, ResourceVersion: &version})
	return refuseIfChanged(client.IgnoreNotFound(err), "unused object "+obj.GetName(), "delete")
}

func isReferenced(machines collections.Machines, name string) bool {
	return slices.ContainsFunc(machines.UnsortedList(), func(m *clusterv1.Machine) bool {
		return m.Spec.Bootstrap.ConfigRef.Name == name || m.Spec.InfrastructureRef.Name == name
	})
}
