package preflight

import (
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/window"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/plan/remediation"
)

// survey contains the objects of a Cluster that the deletion of a worker depends on, read without a cache.
type survey struct {
	cluster *clusterv1.Cluster
	// cp is nil for the control plane of another provider.
	cp           *controlplanev1.RKE2ControlPlane
	machines     clusterv1.MachineList
	sets         clusterv1.MachineSetList
	deployments  clusterv1.MachineDeploymentList
	healthChecks clusterv1.MachineHealthCheckList
}

func (r *Reconciler) survey(ctx context.Context, key client.ObjectKey) (*survey, error) {
	cluster, cp, err := read(ctx, r.Live, key)
	if err != nil {
		return nil, err
	}
	s := &survey{cluster: cluster, cp: cp}
	return s, errors.Join(
		listOfCluster(ctx, r.Live, cluster, &s.machines), listOfCluster(ctx, r.Live, cluster, &s.healthChecks),
		listOfCluster(ctx, r.Live, cluster, &s.deployments), listOfCluster(ctx, r.Live, cluster, &s.sets))
}

// listOfCluster selects by the label that Cluster API's webhooks set.
func listOfCluster(ctx context.Context, from client.Reader, cluster *clusterv1.Cluster, list client.ObjectList, options ...client.ListOption) error {
	options = append(options, client.InNamespace(cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: cluster.Name})
	if err := from.List(ctx, list, options...); err != nil {
		return fmt.Errorf("failed to list the objects of Cluster %s: %w", client.ObjectKeyFromObject(cluster), err)
	}
	return nil
}

func (r *Reconciler) factsOf(ctx context.Context, s *survey, m *clusterv1.Machine) remediation.Facts {
	f := remediation.Facts{
		Unhealthy:        conditions.IsFalse(m, clusterv1.MachineHealthCheckSucceededCondition),
		SkipsRemediation: annotations.HasSkipRemediation(m),
		Updating:         isUpdating(m),
		WindowClosed:     s.cp.Spec.Rollout.InPlace.WorkersFollowWindows && r.isWindowClosed(s.cp),
		ServersWork:      isInService(s.cp) && conditions.IsTrue(s.cp, clusterv1.AvailableCondition),
	}
	set, deployment := s.ownersOf(m)
	if deployment == nil {
		f.Leaving = "an owner of the Machine"
		return f
	}
	s.addOwners(&f, m, set, deployment)
	s.addOthers(&f, m, set, deployment)
	s.addHealthChecks(&f, m)
	f.FailedChecks = failedChecks(s.cluster, s.cp, set).String()
	f.MissingTemplate = r.missingTemplate(ctx, set)
	return f
}

func isUpdating(m *clusterv1.Machine) bool {
	return metav1.HasAnnotation(m.ObjectMeta, clusterv1.UpdateInProgressAnnotation)
}

// isWindowClosed is also true for an invalid window, which keeps workers waiting too.
func (r *Reconciler) isWindowClosed(cp *controlplanev1.RKE2ControlPlane) bool {
	next, err := window.ClosedUntil(cp.Spec.Rollout.Windows, r.Now())
	return err != nil || !next.IsZero()
}

// ownersOf returns nil twice if an owner is missing. The label with the name of the MachineSet is not used, because a
// Machine changes its owner first when Cluster API moves the Machine.
func (s *survey) ownersOf(m *clusterv1.Machine) (*clusterv1.MachineSet, *clusterv1.MachineDeployment) {
	for i := range s.sets.Items {
		for j := range s.deployments.Items {
			set, deployment := &s.sets.Items[i], &s.deployments.Items[j]
			if metav1.IsControlledBy(m, set) && metav1.IsControlledBy(set, deployment) {
				return set, deployment
			}
		}
	}
	return nil, nil
}

func (s *survey) addOwners(f *remediation.Facts, m *clusterv1.Machine, set *clusterv1.MachineSet, deployment *clusterv1.MachineDeployment) {
	for _, o := range []struct {
		client.Object
		kind     string
		isPaused bool
	}{
		{m, "Machine", workers.Worker{Machine: m}.Frozen() != ""},
		{set, "MachineSet", annotations.HasPaused(set)},
		{deployment, "MachineDeployment", workers.OfDeployment(deployment).Paused() != ""},
		{s.cp, "RKE2ControlPlane", annotations.HasPaused(s.cp)},
		{s.cluster, "Cluster", annotations.IsPaused(s.cluster, s.cluster)},
	} {
		if o.isPaused {
			f.Paused = o.kind + " " + o.GetName()
		}
		if !o.GetDeletionTimestamp().IsZero() {
			f.Leaving = o.kind + " " + o.GetName()
		}
	}
	f.OldRevision = set.Annotations[clusterv1.RevisionAnnotation] != deployment.Annotations[clusterv1.RevisionAnnotation]
	// The MachineDeployment controller copies the strategy to the annotation a moment later.
	f.CreationDisabled = set.Annotations[clusterv1.DisableMachineCreateAnnotation] == "true" ||
		deployment.Spec.Rollout.Strategy.Type == clusterv1.OnDeleteMachineDeploymentStrategyType
	limit := intstr.ValueOrDefault(deployment.Spec.Remediation.MaxInFlight, intstr.FromInt32(1))
	inFlight, err := intstr.GetScaledValueFromIntOrPercent(limit, int(ptr.Deref(deployment.Spec.Replicas, 1)), true)
	f.MayBeInFlight = err == nil && inFlight > 0
}

// addOthers adds the facts about the other Machines of the MachineDeployment.
func (s *survey) addOthers(f *remediation.Facts, m *clusterv1.Machine, set *clusterv1.MachineSet, deployment *clusterv1.MachineDeployment) {
	f.Surplus = -int(ptr.Deref(set.Spec.Replicas, 0))
	for i := range s.machines.Items {
		other := &s.machines.Items[i]
		if metav1.IsControlledBy(other, set) {
			f.Surplus++
		}
		if other.UID != m.UID && other.Labels[clusterv1.MachineDeploymentNameLabel] == deployment.Name {
			f.OtherUpdating = f.OtherUpdating || isUpdating(other)
			f.OtherDeleting = f.OtherDeleting || !other.DeletionTimestamp.IsZero()
		}
	}
}

// addHealthChecks asks every MachineHealthCheck that selects the Machine, because a mark does not name its author.
func (s *survey) addHealthChecks(f *remediation.Facts, m *clusterv1.Machine) {
	var selecting, current int
	for i := range s.healthChecks.Items {
		check := &s.healthChecks.Items[i]
		selector, err := metav1.LabelSelectorAsSelector(&check.Spec.Selector)
		if err != nil || !selector.Matches(labels.Set(m.Labels)) || !check.DeletionTimestamp.IsZero() {
			continue
		}
		selecting++
		if check.Status.ObservedGeneration == check.Generation && slices.Contains(check.Status.Targets, m.Name) {
			current++
		}
		name := "MachineHealthCheck " + check.Name
		// After a pause, the condition stays until the controller looks at the Machines again.
		if annotations.HasPaused(check) || conditions.IsTrue(check, clusterv1.PausedCondition) {
			f.Paused = name
		}
		if !conditions.IsTrue(check, clusterv1.MachineHealthCheckRemediationAllowedCondition) {
			f.ShortCircuited = name
		}
		if check.Spec.Remediation.TemplateRef.IsDefined() {
			f.External = name
		}
	}
	f.Checked = selecting > 0 && current == selecting
}

// missingTemplate returns a template of a MachineSet that Drover can't find, empty if there is none. Drover may not read
// the templates of other bootstrap providers.
func (r *Reconciler) missingTemplate(ctx context.Context, set *clusterv1.MachineSet) string {
	spec := set.Spec.Template.Spec
	for _, ref := range []clusterv1.ContractVersionedObjectReference{spec.InfrastructureRef, spec.Bootstrap.ConfigRef} {
		if !ref.IsDefined() {
			continue
		}
		if template := scope.LookUp(ctx, r.Live, r.Live, ref, set.Namespace).Object; template == nil || template.GetDeletionTimestamp() != nil {
			return ref.Kind + " " + ref.Name
		}
	}
	return ""
}
