package bootstrap

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/secretwrite"
	"github.com/drover-project/drover/internal/render"
)

// reconcilePool creates the data of a pool, and renews the data if their inputs have changed. New data cause
// infrastructure providers to replace machines. Data from another provider, or from an earlier release with another
// format, are therefore kept until the inputs change.
func (r *Reconciler) reconcilePool(ctx context.Context, t *target) error {
	current, err := r.currentData(ctx, t)
	if err != nil {
		return err
	}
	before, recorded := recordOn(current)
	t.Joined = before.JoinAddress
	in, out, err := r.render(ctx, t)
	if err != nil {
		return err
	}
	now := newRecord(&in, &out)
	isEarly := recorded && before.isEarly()
	if isEarly {
		before = before.migrated(&in, now.inputRecord)
	}
	switch {
	case current == nil, !recorded && !hasData(t.Config):
		if err := r.awaitToken(ctx, t); err != nil {
			return err
		}
		if err := r.renew(ctx, t, now, &out); err != nil {
			return err
		}
		r.reportCreated(ctx, t, &in, &out)
		return nil
	case recorded && before.needsNewData(now):
		if err := r.renew(ctx, t, now, &out); err != nil {
			return err
		}
		changes := before.changes(now.inputRecord)
		// Another token changes all digests.
		if name, _ := r.tokenRotation(ctx, t); name != "" && before.Config != now.Config && before.Others != now.Others {
			changes = "token (RKE2Rotation " + name + ")"
		}
		r.reportRenewed(ctx, t, changes, &out)
		return nil
	case before != now:
		if err := r.recordInputs(ctx, current, now); err != nil {
			return err
		}
		if isEarly {
			r.reportKept(t, current)
		}
	}
	t.setDataSecret(current.Name)
	return nil
}

// holdPool keeps the version in the data of a pool whose version the servers do not allow yet, and returns held. The
// data still follow all other inputs: with a previous token or address, no machine could join.
func (r *Reconciler) holdPool(ctx context.Context, t *target, held *bootstrapdata.Wait) error {
	current, err := r.currentData(ctx, t)
	if err != nil {
		return err
	}
	before, recorded := recordOn(current)
	if !recorded {
		return held
	}
	t.Pool = t.Pool.DeepCopy()
	t.Pool.Spec.Template.Spec.Version = before.poolVersion()
	if err := r.reconcilePool(ctx, t); err != nil {
		return err
	}
	return held
}

// currentData returns the current data of the pool, nil if there are none of this config. The read bypasses the cache,
// because the data would otherwise be rendered again.
func (r *Reconciler) currentData(ctx context.Context, t *target) (*corev1.Secret, error) {
	key := client.ObjectKey{Namespace: t.Config.Namespace, Name: t.Config.Name}
	if hasData(t.Config) {
		key.Name = *t.Config.Status.DataSecretName
	}
	found := &corev1.Secret{}
	err := r.APIReader.Get(ctx, key, found)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("failed to get Secret %s: %w", key, err)
	}
	isOrphan := key.Name == t.Config.Name && t.hasLostOwner(found)
	if !t.owns(found) && !isOrphan {
		return nil, nil
	}
	return found, nil
}

// renew writes the data into the Secret.
func (r *Reconciler) renew(ctx context.Context, t *target, made poolRecord, out *render.Output) error {
	if err := r.unlock(ctx, t.ClusterKey()); err != nil {
		return err
	}
	if _, err := r.saveData(ctx, t, out, made.annotation()); err != nil {
		return err
	}
	t.setDataSecret(t.Config.Name)
	return nil
}

// recordInputs updates the recorded inputs of the data, and does not change the data.
func (r *Reconciler) recordInputs(ctx context.Context, secret *corev1.Secret, made poolRecord) error {
	annotate(secret, made.annotation())
	if err := secretwrite.Update(ctx, r.Client, secret); err != nil {
		return fmt.Errorf("failed to annotate Secret %s: %w", client.ObjectKeyFromObject(secret), err)
	}
	return nil
}

func (r *Reconciler) reportRenewed(ctx context.Context, t *target, changes string, out *render.Output) {
	ctrl.LoggerFrom(ctx).Info("Renewed the bootstrap data of a MachinePool", "MachinePool", t.Pool.Name, "changed", changes)
	r.Recorder.Eventf(t.Config, t.Pool, corev1.EventTypeNormal, dataRenewedEvent, "Update because of "+changes,
		"Renewed the bootstrap data of MachinePool %s: changed %s", t.Pool.Name, changes)
	r.reportWarnings(t, out)
}

func (r *Reconciler) reportKept(t *target, data *corev1.Secret) {
	r.Recorder.Eventf(t.Config, t.Pool, corev1.EventTypeNormal, dataKeptEvent, "Keep",
		"Kept the bootstrap data of MachinePool %s. If a referenced object, the control plane or an air-gapped pool's version "+
			"has changed since the previous build of Drover ran, delete Secret %s to renew the data",
		t.Pool.Name, data.Name)
}

// keepAvailable keeps the condition of a pool's existing data true even if the data could not be renewed, because new
// machines still use the existing data. The message, and the condition Ready, report the problem.
func (t *target) keepAvailable(data *metav1.Condition) {
	if t.Pool == nil || !hasData(t.Config) || data.Status == metav1.ConditionTrue {
		return
	}
	data.Status = metav1.ConditionTrue
	data.Reason = bootstrapv1.DataSecretAvailableReason
	data.Message = "The existing data could not be renewed: " + data.Message
}
