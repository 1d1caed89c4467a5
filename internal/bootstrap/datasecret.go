package bootstrap

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/management/secretwrite"
	"github.com/drover-project/drover/internal/render"
)

// generate creates the bootstrap data of a Machine. The error is a Wait if the data can't be created yet.
func (r *Reconciler) generate(ctx context.Context, t *target) error {
	// The data are a document that the user chooses, and Cluster API's managers trust every Secret with such a name.
	if suffix := secrets.Names("").Kubeconfig; strings.HasSuffix(t.Config.Name, suffix) {
		return bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"a Secret whose name ends with %s is the kubeconfig of a Cluster; create the RKE2Config with another name", suffix)
	}
	in, out, err := r.render(ctx, t)
	if err != nil {
		return err
	}
	if err := r.awaitToken(ctx, t); err != nil {
		return err
	}
	if err := r.awaitPreviousNode(ctx, t); err != nil {
		return err
	}
	if in.Role == render.FirstServer && !t.DataOutlived {
		// The lock comes last, so that a machine whose data can't be rendered does not block other first servers.
		if err := r.lock(ctx, t); err != nil {
			return err
		}
	} else if err := r.unlock(ctx, t.ClusterKey()); err != nil {
		return err
	}
	created, err := r.saveData(ctx, t, &out, t.joinAnnotation(in.Token))
	if err != nil {
		return err
	}
	t.setDataSecret(t.Config.Name)
	if created {
		r.reportCreated(ctx, t, &in, &out)
	}
	return nil
}

// render renders the data without writing them. The error is a Wait if the data can't be rendered yet.
func (r *Reconciler) render(ctx context.Context, t *target) (in render.Input, out render.Output, err error) {
	if t.controlPlane, err = r.controlPlane(ctx, t); err != nil {
		return in, out, err
	}
	servers, err := r.otherServers(ctx, t)
	if err != nil {
		return in, out, err
	}
	renderer := bootstrapdata.Renderer{Reader: r.APIReader, Settings: r.Settings}
	return renderer.Render(ctx, &t.Target, t.controlPlane, servers)
}

// reportCreated reports the first bootstrap data of a config.
func (r *Reconciler) reportCreated(ctx context.Context, t *target, in *render.Input, out *render.Output) {
	ctrl.LoggerFrom(ctx).Info("Created the bootstrap data", "role", in.Role.String(), "version", in.Version.String())
	r.Recorder.Eventf(t.Config, t.Owner(), corev1.EventTypeNormal, dataCreatedEvent, "Create",
		"Created the bootstrap data of %s as %s with version %s", t.ownerName(), in.Role, in.Version)
	r.reportWarnings(t, out)
}

func (r *Reconciler) reportWarnings(t *target, out *render.Output) {
	for _, warning := range out.Warnings {
		r.Recorder.Eventf(t.Config, nil, corev1.EventTypeWarning, withoutEffectEvent, warning.Field, "%s", warning)
	}
}

// saveData writes the bootstrap data into the Secret with the name of the config. If an earlier attempt wrote the
// Secret but could not update the status, no machine has read the Secret yet, and the data are replaced. The data of a
// pool are also replaced. The result is true if the Secret is new.
func (r *Reconciler) saveData(ctx context.Context, t *target, out *render.Output, annotations map[string]string) (created bool, err error) {
	secret := bootstrapdata.Secret(client.ObjectKeyFromObject(t.Config), t.Cluster.Name, out)
	secret.Annotations = annotations
	secret.OwnerReferences = []metav1.OwnerReference{t.controller()}
	err = secretwrite.Create(ctx, r.Client, secret)
	if err == nil {
		return true, nil
	}
	key := client.ObjectKeyFromObject(secret)
	if !apierrors.IsAlreadyExists(err) {
		return false, fmt.Errorf("failed to create Secret %s: %w", key, err)
	}
	found := &corev1.Secret{}
	if err := r.APIReader.Get(ctx, key, found); err != nil {
		return false, fmt.Errorf("failed to get Secret %s: %w", key, err)
	}
	if !t.owns(found) && !t.hasLostOwner(found) {
		return false, bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"Secret %s already exists and does not belong to this RKE2Config; create the RKE2Config with another name", key).LookAgain()
	}
	found.Labels = secret.Labels
	if t.owns(found) { // ownData gives a lost owner back, if that is permitted
		found.OwnerReferences = secret.OwnerReferences
	}
	found.Data = secret.Data
	annotate(found, annotations)
	if err := secretwrite.Update(ctx, r.Client, found); err != nil {
		return false, fmt.Errorf("failed to update Secret %s: %w", key, err)
	}
	return false, nil
}

// ownData corrects the owner reference of existing data. After an adoption or a restore from a backup, the reference
// can be missing, or have another version or UID, and the Secret would be deleted too early or never. The data are never changed.
func (r *Reconciler) ownData(ctx context.Context, t *target) error {
	// The manager caches only the metadata of Secrets.
	found := &metav1.PartialObjectMetadata{}
	found.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	key := client.ObjectKey{Namespace: t.Config.Namespace, Name: ptr.Deref(t.Config.Status.DataSecretName, "")}
	err := r.Client.Get(ctx, key, found)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("failed to get Secret %s: %w", key, err)
	}
	updated := found.DeepCopy()
	switch {
	case t.owns(found):
		*bootstrapdata.OwnerOf(updated, bootstrapv1.GroupVersion.Group, configKind) = t.controller()
	case len(found.OwnerReferences) == 0 && key.Name == t.Config.Name:
		whole := &corev1.Secret{}
		if err := r.APIReader.Get(ctx, key, whole); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("failed to get Secret %s: %w", key, err)
		}
		if !t.hasLostOwner(whole) {
			return nil
		}
		updated.OwnerReferences = []metav1.OwnerReference{t.controller()}
	default:
		return nil
	}
	err = secretwrite.PatchWhole(ctx, r.Client, &corev1.Secret{ObjectMeta: found.ObjectMeta}, &corev1.Secret{ObjectMeta: updated.ObjectMeta})
	// With OwnerReferencesPermissionEnforcement, a new owner needs the permission to delete Secrets. The data work without one.
	mayStayWithoutOwner := apierrors.IsForbidden(err) && len(found.OwnerReferences) == 0
	if client.IgnoreNotFound(err) != nil && !mayStayWithoutOwner {
		return fmt.Errorf("failed to set the owner of Secret %s: %w", key, err)
	}
	return nil
}

// owns reports whether an owner reference of a Secret names the config.
func (t *target) owns(secret metav1.Object) bool {
	ref := bootstrapdata.OwnerOf(secret, bootstrapv1.GroupVersion.Group, configKind)
	return ref != nil && ref.Name == t.Config.Name
}

// hasLostOwner reports whether a Secret with the name of the config has bootstrap data of the cluster, and no owner. The
// other Secrets of a cluster have no format.
func (t *target) hasLostOwner(secret *corev1.Secret) bool {
	isOfCluster := secret.Type == secrets.Type && secret.Labels[clusterv1.ClusterNameLabel] == t.Cluster.Name
	return len(secret.OwnerReferences) == 0 && isOfCluster && len(secret.Data[bootstrapv1.DataSecretFormatKey]) > 0
}

// controller returns the owner reference of the data.
func (t *target) controller() metav1.OwnerReference {
	return *metav1.NewControllerRef(t.Config, bootstrapv1.GroupVersion.WithKind(configKind))
}
