package act

import (
	"context"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// deleteMachine asks Cluster API to delete a Machine.
func (a *Actor) deleteMachine(ctx context.Context, s *scope.Scope, act model.DeleteMachine) error {
	if act.All {
		return a.deleteAllMachines(ctx, s)
	}
	if act.Remediate {
		if err := a.recordRemediation(ctx, s, act.Machine, act.Retry); err != nil {
			return err
		}
	}
	m := s.Machines[act.Machine]
	err := a.Client.Delete(ctx, m, client.Preconditions{UID: &m.UID, ResourceVersion: &m.ResourceVersion})
	if err == nil {
		deleted := m.DeepCopy()
		deleted.DeletionTimestamp = ptr.To(metav1.Now())
		s.Newer = append(s.Newer, deleted)
	}
	return refuseIfChanged(err, "Machine "+m.Name, "delete")
}

// keepWorkersBefore keeps the hosts of the workers if a deletion leaves no server.
func (a *Actor) keepWorkersBefore(ctx context.Context, s *scope.Scope, act model.DeleteMachine) error {
	deleted := []string{act.Machine}
	if act.All {
		deleted = s.Names()
	}
	return refuseIfOutdated(a.Nodes.KeepHostsWithout(ctx, s, deleted...))
}

// deleteAllMachines is one action, because the facts are the same for all Machines. Each write still fails if its
// Machine has changed.
func (a *Actor) deleteAllMachines(ctx context.Context, s *scope.Scope) error {
	names := slices.DeleteFunc(s.Names(), func(name string) bool {
		return metav1.HasAnnotation(s.Machines[name].ObjectMeta, clusterv1.PausedAnnotation)
	})
	for _, name := range names {
		updated, err := a.annotatedMachine(ctx, s, name, removeHooks)
		if err != nil {
			return err
		}
		s.Machines[name] = updated
	}
	for _, name := range names {
		if !s.Machines[name].DeletionTimestamp.IsZero() {
			continue
		}
		if err := a.deleteMachine(ctx, s, model.DeleteMachine{Machine: name}); err != nil {
			return err
		}
	}
	return nil
}

// restoreHooks adds the missing deletion hooks to a Machine.
func (a *Actor) restoreHooks(ctx context.Context, s *scope.Scope, act model.RestoreHooks) error {
	return a.annotateMachine(ctx, s, act.Machine, func(annotations map[string]string) {
		for hook, value := range desired.Hooks() {
			if act.PreTerminateOnly && hook != controlplanev1.PreTerminateHookCleanupAnnotation {
				continue
			}
			if _, exists := annotations[hook]; !exists {
				annotations[hook] = value
			}
		}
	})
}

// releasePreDrainHook allows the Machine controller to drain the Machine's Node. The
// record of an earlier wait for the pre-terminate hook is removed first (ADR 22).
func (a *Actor) releasePreDrainHook(ctx context.Context, s *scope.Scope, act model.ReleasePreDrainHook) error {
	if !desired.PreTerminateSince(s.Machines[act.Machine]).IsZero() {
		if err := a.patchMachineStatus(ctx, s, act.Machine, desired.RestartDeletion); err != nil {
			return err
		}
	}
	return a.annotateMachine(ctx, s, act.Machine, func(annotations map[string]string) {
		delete(annotations, controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation)
	})
}

// setNodeRef names the Node that the Machine controller can't find by the provider ID.
func (a *Actor) setNodeRef(ctx context.Context, s *scope.Scope, act model.SetNodeRef) error {
	return a.patchMachineStatus(ctx, s, act.Machine, func(status *clusterv1.MachineStatus) { status.NodeRef.Name = act.Node })
}

// patchMachineStatus updates the status of a Machine in the API and in the scope, for
// later writes of the same action. The request fails if the Machine has changed since
// the decision.
func (a *Actor) patchMachineStatus(ctx context.Context, s *scope.Scope, name string, change func(*clusterv1.MachineStatus)) error {
	updated := s.Machines[name].DeepCopy()
	change(&updated.Status)
	if err := a.Client.Status().Patch(ctx, updated, optimistic.From(s.Machines[name])); err != nil {
		return refuseIfChanged(err, "Machine "+name, "patch the status of")
	}
	s.Machines[name] = updated
	s.Newer = append(s.Newer, updated)
	return nil
}

// releasePreTerminateHook allows the Machine controller to delete the host.
// Cluster API up to 1.13 drains the Node again after the hook is removed, which
// is impossible on a node without etcd. The same patch therefore excludes the
// drain. With two patches, the Machine controller could act in between.
func (a *Actor) releasePreTerminateHook(ctx context.Context, s *scope.Scope, act model.ReleasePreTerminateHook) error {
	return a.annotateMachine(ctx, s, act.Machine, func(annotations map[string]string) {
		removeHooks(annotations)
		annotations[clusterv1.ExcludeNodeDrainingAnnotation] = "true"
		annotations[clusterv1.ExcludeWaitForNodeVolumeDetachAnnotation] = "true"
	})
}

// dropHooks removes both hooks from a Machine when everything is deleted.
func (a *Actor) dropHooks(ctx context.Context, s *scope.Scope, act model.DropHooks) error {
	return a.annotateMachine(ctx, s, act.Machine, removeHooks)
}

func removeHooks(annotations map[string]string) {
	for hook := range desired.Hooks() {
		delete(annotations, hook)
	}
}

// annotateMachine changes annotations of a Machine in one request. The request
// fails if the Machine has changed since the decision. If nothing changes, no
// request is sent. The request also records a deletion, so that no hook is released without that record.
func (a *Actor) annotateMachine(ctx context.Context, s *scope.Scope, name string, change func(annotations map[string]string)) error {
	_, err := a.annotatedMachine(ctx, s, name, change)
	return err
}

// annotatedMachine is annotateMachine with the written Machine. The scope keeps its Machine, because a dry run shares the scope.
func (a *Actor) annotatedMachine(ctx context.Context, s *scope.Scope, name string, change func(map[string]string)) (*clusterv1.Machine, error) {
	m := s.Machines[name]
	updated := m.DeepCopy()
	if updated.Annotations == nil {
		updated.Annotations = map[string]string{}
	}
	change(updated.Annotations)
	if maps.Equal(updated.Annotations, m.Annotations) {
		return m, nil
	}
	desired.RecordDeletion(updated)
	s.Newer = append(s.Newer, updated)
	return updated, refuseIfChanged(a.Client.Patch(ctx, updated, optimistic.From(m)), "Machine "+name, "patch")
}

// annotateControlPlane sets an annotation of the control plane in one request.
// The request fails if the control plane has changed since the decision.
func (a *Actor) annotateControlPlane(ctx context.Context, s *scope.Scope, key, value string) error {
	updated := s.ControlPlane.DeepCopy()
	metav1.SetMetaDataAnnotation(&updated.ObjectMeta, key, value)
	return a.patchControlPlane(ctx, s, updated)
}

// finishDeletion removes Drover's finalizer from the control plane, including
// the misspelled previous finalizer.
func (a *Actor) finishDeletion(ctx context.Context, s *scope.Scope) error {
	updated := s.ControlPlane.DeepCopy()
	updated.Finalizers = slices.DeleteFunc(updated.Finalizers, func(f string) bool {
		return f == controlplanev1.RKE2ControlPlaneFinalizer || f == controlplanev1.RKE2ControlPlaneLegacyFinalizer
	})
	if err := a.patchControlPlane(ctx, s, updated); err != nil {
		return err
	}
	a.Connector.Members.Forget(string(s.Cluster.UID))
	return nil
}

// patchControlPlane updates the control plane in the API and in the scope, for
// later writes of the same action.
func (a *Actor) patchControlPlane(ctx context.Context, s *scope.Scope, updated *controlplanev1.RKE2ControlPlane) error {
	if err := a.Client.Patch(ctx, updated, optimistic.From(s.ControlPlane)); err != nil {
		return refuseIfChanged(err, "control plane "+updated.Name, "patch")
	}
	s.ControlPlane = updated
	s.Newer = append(s.Newer, updated)
	return nil
}
