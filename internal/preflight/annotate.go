package preflight

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/optimistic"
)

const (
	skipAnnotation = clusterv1.MachineSetSkipPreflightChecksAnnotation
	// recordAnnotation repeats the value that Drover gave to machineset.cluster.x-k8s.io/skip-preflight-checks. Unlike
	// managed fields, an annotation survives every backup.
	//
	// Set by Drover on: MachineSet.
	recordAnnotation = "rke2.controlplane.cluster.x-k8s.io/skipped-preflight-checks"
	// fieldManager owns both annotations, and nothing else.
	fieldManager = "rke2controlplane-preflight"
	// notSkippedEvent reports that your own annotation on the MachineSet keeps its workers waiting. See
	// docs/workers.md#scale-while-an-upgrade-waits.
	//
	// Warning event on: MachineSet.
	notSkippedEvent = "PreflightChecksNotSkipped"
)

var configTemplateKind = bootstrapv1.GroupVersion.WithKind("RKE2ConfigTemplate")

// skip makes Cluster API skip checks for a MachineSet, unless the annotation belongs to someone else. The annotation is
// one string, and the MachineDeployment controller or a Git tool would write its own value back.
func (r *Reconciler) skip(ctx context.Context, set *clusterv1.MachineSet, failing checks) error {
	current, annotated := set.Annotations[skipAnnotation]
	recorded, hasRecord := set.Annotations[recordAnnotation]
	switch {
	case hasRecord && current != recorded:
		return r.withdraw(ctx, set) // the write causes the next reconcile
	case annotated && !hasRecord:
		r.reportRemaining(set, failing.without(parseChecks(current)))
		return nil
	}
	inherited, known, err := r.skippedByTemplate(ctx, set)
	if err != nil {
		return err
	}
	value := ""
	if known {
		value = slices.Concat(failing, inherited).String()
	}
	switch {
	case value == current:
		return nil
	case hasRecord:
		return r.withdraw(ctx, set) // the previous value may have a second owner
	}
	if _, err := r.apply(ctx, set, map[string]string{skipAnnotation: value, recordAnnotation: value}); err != nil {
		return fmt.Errorf("failed to skip preflight checks of MachineSet %s: %w", set.Name, err)
	}
	ctrl.LoggerFrom(ctx).Info("Skipping preflight checks while the version waits", "MachineSet", set.Name, "checks", value)
	return nil
}

func (r *Reconciler) reportRemaining(set *clusterv1.MachineSet, remaining checks) {
	if len(remaining) > 0 {
		r.Recorder.Eventf(set, nil, corev1.EventTypeWarning, notSkippedEvent, "SkipPreflightChecks",
			"MachineSet %s creates and remediates no Machine while the version of the control plane waits. Drover does not change "+
				"your annotation %s: remove the annotation, or add %s", set.Name, skipAnnotation, remaining)
	}
}

// skippedByTemplate returns the checks that the bootstrap template skips. Cluster API 1.14 reads that annotation only if
// the MachineSet has none. known is false for the template of another provider, which Drover may not read.
func (r *Reconciler) skippedByTemplate(ctx context.Context, set *clusterv1.MachineSet) (skipped checks, known bool, err error) {
	ref := set.Spec.Template.Spec.Bootstrap.ConfigRef
	if ref.GroupKind() != configTemplateKind.GroupKind() {
		return nil, !ref.IsDefined(), nil
	}
	template := &metav1.PartialObjectMetadata{}
	template.SetGroupVersionKind(configTemplateKind)
	// A template that Git creates later has no watch, so its absence must not delay the annotation.
	if err := r.Live.Get(ctx, client.ObjectKey{Namespace: set.Namespace, Name: ref.Name}, template); client.IgnoreNotFound(err) != nil {
		return nil, false, fmt.Errorf("failed to read RKE2ConfigTemplate %s of MachineSet %s: %w", ref.Name, set.Name, err)
	}
	return parseChecks(template.Annotations[skipAnnotation]), true, nil
}

// withdraw removes what Drover has set. The API server keeps a value that another field manager has applied too.
func (r *Reconciler) withdraw(ctx context.Context, set *clusterv1.MachineSet) error {
	if _, hasRecord := set.Annotations[recordAnnotation]; !hasRecord {
		return nil
	}
	applied, err := r.apply(ctx, set, nil)
	if err == nil {
		err = r.removeUnowned(ctx, applied)
	}
	if err != nil {
		return fmt.Errorf("failed to restore the preflight checks of MachineSet %s: %w", set.Name, err)
	}
	ctrl.LoggerFrom(ctx).Info("No longer skipping preflight checks", "MachineSet", set.Name)
	return nil
}

// removeUnowned removes the annotations if the MachineSet has lost its managed fields, so that an apply removes nothing.
func (r *Reconciler) removeUnowned(ctx context.Context, set *unstructured.Unstructured) error {
	all := set.GetAnnotations()
	recorded, hasRecord := all[recordAnnotation]
	if !hasRecord {
		return nil
	}
	before := set.DeepCopy()
	delete(all, recordAnnotation)
	if all[skipAnnotation] == recorded {
		delete(all, skipAnnotation)
	}
	set.SetAnnotations(all)
	return r.Client.Patch(ctx, set, optimistic.From(before), client.FieldOwner(fieldManager))
}

// apply sets the annotations of fieldManager, and returns the MachineSet. The request takes no field from another
// manager, and fails with a conflict if the MachineSet has changed since it was read.
func (r *Reconciler) apply(ctx context.Context, set *clusterv1.MachineSet, annotations map[string]string) (*unstructured.Unstructured, error) {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(setKind)
	u.SetNamespace(set.Namespace)
	u.SetName(set.Name)
	u.SetUID(set.UID)
	u.SetResourceVersion(set.ResourceVersion)
	u.SetAnnotations(annotations)
	return u, r.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(fieldManager))
}
