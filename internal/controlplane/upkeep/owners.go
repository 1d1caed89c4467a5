package upkeep

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/management/secretwrite"
)

// secretOwners sets the owners of the cluster's Secrets. Without owner
// references, the Secrets would remain after the deletion of the cluster. After
// a restore from a backup, the references have outdated UIDs. A Secret from a
// user has another type and does not get an owner, only the label for clusterctl
// move.
func (u *Upkeep) secretOwners(ctx context.Context, s *scope.Scope) error {
	names := secrets.Names(s.Cluster.Name)
	controlPlane, cluster := desired.Controller(s.ControlPlane), clusterController(s.Cluster)
	owners := map[string]metav1.OwnerReference{names.Token: cluster, names.AgentToken: cluster, names.Kubeconfig: controlPlane}
	for _, purpose := range s.CAs() {
		owners[secrets.CAName(s.Cluster.Name, purpose)] = controlPlane
	}
	return each(slices.Sorted(maps.Keys(owners)), "Secret", func(name string) error {
		return u.own(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: name}, owners[name])
	})
}

func (u *Upkeep) own(ctx context.Context, key client.ObjectKey, owner metav1.OwnerReference) error {
	secret := &corev1.Secret{}
	err := u.Client.Get(ctx, key, secret)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("failed to read: %w", err)
	}
	if madeByProvider(secret, owner) {
		owned := secret.DeepCopy()
		owned.OwnerReferences = withController(secret.OwnerReferences, owner)
		if secret.Type != secrets.Type {
			metav1.SetMetaDataAnnotation(&owned.ObjectMeta, controlplanev1.ManagedSecretAnnotation, "")
		}
		// With OwnerReferencesPermissionEnforcement, a new owner needs the permission to delete Secrets. A Secret without
		// owners then counts as a user's. A wrong owner is reported, because the garbage collector acts on it.
		if err := u.patchMetadata(ctx, secret, owned); !apierrors.IsForbidden(err) || len(secret.OwnerReferences) > 0 {
			return err
		}
	}
	labeled := secret.DeepCopy()
	labeled.Labels = movable(secret)
	return u.patchMetadata(ctx, secret, labeled)
}

func (u *Upkeep) patchMetadata(ctx context.Context, secret, updated *corev1.Secret) error {
	// A comparison of the values would triple the allocations for an idle cluster.
	if equality.Semantic.DeepEqual(secret.ObjectMeta, updated.ObjectMeta) {
		return nil
	}
	if err := secretwrite.PatchWhole(ctx, u.Client, secret, updated); err != nil {
		return fmt.Errorf("failed to set the owner: %w", err)
	}
	return nil
}

// madeByProvider reports whether a provider created the Secret, not a user. The
// type of the Secret decides or, because another provider's kubeconfig has the
// default type, its controller.
func madeByProvider(secret *corev1.Secret, owner metav1.OwnerReference) bool {
	controller := metav1.GetControllerOf(secret)
	if controller == nil || secret.Type == secrets.Type {
		return hasMarkOfProvider(secret)
	}
	return sameObject(*controller, owner) || isConfig(*controller)
}

// hasMarkOfProvider is madeByProvider for a Secret that may have lost its owner.
func hasMarkOfProvider(secret *corev1.Secret) bool {
	return secret.Type == secrets.Type || metav1.HasAnnotation(secret.ObjectMeta, controlplanev1.ManagedSecretAnnotation)
}

// movable returns the labels of a user's Secret with the label for clusterctl
// move. clusterctl finds Secrets without an owner only by the names of Cluster
// API, and two of the Secrets have other names.
func movable(secret *corev1.Secret) map[string]string {
	if len(secret.OwnerReferences) > 0 {
		return secret.Labels
	}
	out := maps.Clone(secret.Labels)
	if out == nil {
		out = map[string]string{}
	}
	if _, exists := out[secrets.MoveLabel]; !exists {
		out[secrets.MoveLabel] = ""
	}
	return out
}

// withController returns the references with the owner as controller. An
// existing controller of another kind stays, except for an RKE2Config: the
// deletion of one server's RKE2Config must not delete the Secrets of the
// cluster.
func withController(refs []metav1.OwnerReference, owner metav1.OwnerReference) []metav1.OwnerReference {
	var out []metav1.OwnerReference
	exists := false
	for _, ref := range refs {
		switch {
		case sameObject(ref, owner):
			if !exists {
				out = append(out, owner)
			}
			exists = true
		case ref.Controller != nil && *ref.Controller && isConfig(ref):
		case ref.Controller != nil && *ref.Controller:
			return refs
		default:
			out = append(out, ref)
		}
	}
	if !exists {
		out = append(out, owner)
	}
	return out
}

func isConfig(ref metav1.OwnerReference) bool {
	return ref.Kind == "RKE2Config" && groupOf(ref) == bootstrapv1.GroupVersion.Group
}

// sameObject compares two references by kind, name and group, independent of the
// version.
func sameObject(a, b metav1.OwnerReference) bool {
	return a.Kind == b.Kind && a.Name == b.Name && groupOf(a) == groupOf(b)
}

func groupOf(ref metav1.OwnerReference) string {
	group, _, _ := strings.Cut(ref.APIVersion, "/")
	return group
}

// isManaged reports whether Drover may renew the content of a Secret, because
// Drover or the previous provider of an adopted cluster created the Secret.
func isManaged(secret *corev1.Secret, s *scope.Scope) bool {
	controller := metav1.GetControllerOf(secret)
	if controller == nil {
		return hasMarkOfProvider(secret)
	}
	return sameObject(*controller, desired.Controller(s.ControlPlane))
}

// templateOwner makes the Cluster the owner of the infrastructure template, so
// that the template is deleted and moved with the Cluster.
func (u *Upkeep) templateOwner(ctx context.Context, s *scope.Scope) error {
	template := s.Template.Object
	if template == nil || !template.GetDeletionTimestamp().IsZero() {
		return nil
	}
	owner := metav1.OwnerReference{
		APIVersion: clusterv1.GroupVersion.String(),
		Kind:       "Cluster",
		Name:       s.Cluster.Name,
		UID:        s.Cluster.UID,
	}
	refs := template.GetOwnerReferences()
	i := slices.IndexFunc(refs, func(ref metav1.OwnerReference) bool { return sameObject(ref, owner) })
	switch {
	case i >= 0 && refs[i].UID == owner.UID && refs[i].APIVersion == owner.APIVersion:
		return nil
	case i >= 0:
		refs = slices.Clone(refs)
		refs[i].UID = owner.UID
		refs[i].APIVersion = owner.APIVersion
	default:
		refs = append(slices.Clone(refs), owner)
	}
	updated := template.DeepCopy()
	updated.SetOwnerReferences(refs)
	if err := u.Client.Patch(ctx, updated, optimistic.From(template)); err != nil {
		return fmt.Errorf("%s: %w", s.Template, err)
	}
	return nil
}
