package act

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/comparison"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restore"
)

// createMachine creates a server: the RKE2Config, the infrastructure machine,
// and then the Machine. The Machine comes last because the other controllers
// start to work only when the Machine exists.
func (a *Actor) createMachine(ctx context.Context, s *scope.Scope, observed model.Observation, act model.CreateMachine) error {
	if err := a.deleteUnused(ctx, s); err != nil {
		return fmt.Errorf("failed to create server: %w", err)
	}
	if err := a.recordOrigin(ctx, s, act.Purpose); err != nil {
		return err
	}
	cp, template := s.ControlPlane, s.Template.Object
	if example, copies := observed.MachineByName(act.Like); copies {
		var err error
		if cp, template, err = a.specOf(ctx, s, example); err != nil {
			return err
		}
	}
	if act.Purpose == model.Restored {
		if !s.Operation.Is(record.Restores) || s.Operation.Record == nil {
			return refuse("the data of the restore are not verified")
		}
		// The server gets its identity from the record. The controller of the restore reports a Secret that refuses it.
		if err := a.restores().AdoptIdentity(ctx, s); err != nil && !secrets.IsDenied(err) {
			return err
		}
		cp = restore.ControlPlane(s)
	}
	server, err := desired.NewServer(cp, s.Cluster, template, desired.Name(cp, a.Suffix()), act.FailureDomain)
	if err != nil {
		return fmt.Errorf("failed to create server: %w", err)
	}
	server.Machine.Annotations[controlplanev1.CreatedAtAnnotation] = a.Now().UTC().Format(time.RFC3339)
	server.Machine.Annotations[controlplanev1.SequenceAnnotation] = strconv.Itoa(desired.NextSequence(s.Machines))
	desired.RecordEndpoints(server.Machine, desired.EndpointsOf(s.Machines)...)
	if previous := comparison.PreviousOfNew(s, act.Like, a.Now()); previous != "" {
		server.Machine.Annotations[controlplanev1.PreviousConfigurationAnnotation] = previous
	}
	if prefix := desired.RecordedSnapshotPrefix(s.ControlPlane, s.Machines); prefix != "" {
		server.Machine.Annotations[desired.SnapshotPrefixAnnotation] = prefix
	}
	if act.Purpose == model.Restored {
		server.Machine.Annotations[controlplanev1.RestoreAnnotation] = s.Operation.Name
	}
	if act.Replaces != "" {
		if err := a.recordRemediation(ctx, s, act.Replaces, act.Retry); err != nil {
			return err
		}
	}
	if replaces := replacementFor(s, act); replaces != "" {
		server.Machine.Annotations[controlplanev1.RemediationForAnnotation] = replaces
	}
	if err := a.createServer(ctx, server); err != nil {
		return err
	}
	s.Newer = append(s.Newer, server.Machine)
	return a.resumeDeletions(ctx, s, server.Machine.Name)
}

// resumeDeletions changes the Machines whose drain the Machine controller has skipped for
// lack of a Machine that stays. The Machine controller does not watch for such a Machine,
// and would return to the pre-drain hook only at its next resync, within 10 minutes.
func (a *Actor) resumeDeletions(ctx context.Context, s *scope.Scope, replacement string) error {
	var held []*clusterv1.Machine
	for _, m := range s.Machines {
		if m.DeletionTimestamp.IsZero() {
			return nil
		}
		if metav1.HasAnnotation(m.ObjectMeta, controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation) && !metav1.HasAnnotation(m.ObjectMeta, clusterv1.PausedAnnotation) {
			held = append(held, m)
		}
	}
	for _, m := range held {
		updated := m.DeepCopy()
		updated.Annotations[controlplanev1.ReplacementAnnotation] = replacement
		if err := a.Client.Patch(ctx, updated, client.MergeFrom(m)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("failed to annotate Machine %s with its replacement %s: %w", m.Name, replacement, err)
		}
		s.Newer = append(s.Newer, updated)
	}
	return nil
}

func (a *Actor) createServer(ctx context.Context, server desired.Server) error {
	var made []client.Object
	for _, obj := range []client.Object{server.Config, server.Infrastructure} {
		if err := a.Client.Create(ctx, obj, client.FieldOwner(controlplanev1.FieldManager)); err != nil {
			return a.undo(ctx, made, fmt.Errorf("failed to create server: failed to create %s: %w", describe(obj), err))
		}
		made = append(made, obj)
	}
	if err := a.applyMachine(ctx, server.Machine); err != nil {
		err = fmt.Errorf("failed to create server: failed to create %s: %w", describe(server.Machine), err)
		if !a.isAbsent(ctx, server.Machine) {
			// The Machine may exist although the request failed. The objects that the
			// Machine references must stay in that case.
			return err
		}
		return a.undo(ctx, made, err)
	}
	return nil
}

// applyMachine creates the Machine by server-side apply, so that later applies
// by the same field manager can also remove labels and annotations.
func (a *Actor) applyMachine(ctx context.Context, m *clusterv1.Machine) error {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(m)
	if err != nil {
		return err
	}
	delete(content, "status")
	u := &unstructured.Unstructured{Object: content}
	unstructured.RemoveNestedField(u.Object, "metadata", "creationTimestamp")
	err = a.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(controlplanev1.FieldManager), client.ForceOwnership)
	m.ResourceVersion = u.GetResourceVersion()
	return err
}

func (a *Actor) isAbsent(ctx context.Context, m *clusterv1.Machine) bool {
	return apierrors.IsNotFound(a.Live.Get(ctx, client.ObjectKeyFromObject(m), &clusterv1.Machine{}))
}

// undoTimeout is the timeout for the cleanup. The cleanup does not use the
// caller's context, because that context may have expired.
const undoTimeout = 10 * time.Second

// undo deletes the created objects after a failure, newest first.
func (a *Actor) undo(ctx context.Context, made []client.Object, err error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	for i := len(made) - 1; i >= 0; i-- {
		if deleteErr := client.IgnoreNotFound(a.Client.Delete(ctx, made[i])); deleteErr != nil {
			err = errors.Join(err, fmt.Errorf("failed to clean up %s: %w", describe(made[i]), deleteErr))
		}
	}
	return err
}

func describe(obj client.Object) string {
	return fmt.Sprintf("%s %s/%s", obj.GetObjectKind().GroupVersionKind().Kind, obj.GetNamespace(), obj.GetName())
}
