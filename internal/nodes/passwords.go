package nodes

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secretwrite"
	"github.com/drover-project/drover/internal/workload"
)

// passwordSuffix is the suffix of RKE2's node password Secrets. With the password, a node proves that the name belongs to
// the node, and RKE2 rejects a new host with the same name (k3s-io/k3s: pkg/nodepassword).
const passwordSuffix = ".node-password.rke2"

// deleteStalePasswords deletes the passwords without a Node, if a Machine may have left one behind. A password names no
// Machine, so that of a node that is just joining may go too. That node sends its password again at its next start.
func (v *visit) deleteStalePasswords(ctx context.Context, nodes map[string]*metav1.PartialObjectMetadata) error {
	if !v.memory.doubtsPasswords {
		return nil
	}
	// Only metadata are read, not the passwords.
	stale, err := listMetadata(ctx, v.cluster.Client(), "Secret", func(secret *metav1.PartialObjectMetadata) bool {
		name, isPassword := strings.CutSuffix(secret.Name, passwordSuffix)
		return isPassword && nodes[name] == nil
	}, client.InNamespace(workload.SystemNamespace))
	for i := 0; i < len(stale) && err == nil; i++ {
		err = deletePassword(ctx, v.cluster.Client(), &stale[i])
	}
	if err == nil {
		v.memory.doubtsPasswords = false
		v.memory.mayHaveMissed = false
	}
	return err
}

// passwordOf returns the password of a Node, nil for none.
func (v *visit) passwordOf(ctx context.Context, node string) (*metav1.PartialObjectMetadata, error) {
	secret := &metav1.PartialObjectMetadata{}
	secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	if err := v.cluster.Client().Get(ctx, client.ObjectKey{Namespace: workload.SystemNamespace, Name: node + passwordSuffix}, secret); err != nil {
		return nil, client.IgnoreNotFound(fmt.Errorf("failed to read the password of Node %s: %w", node, err))
	}
	return secret, nil
}

// listMetadata returns the chosen objects of a core kind, without their managed fields.
func listMetadata(ctx context.Context, c client.Client, kind string, chosen func(*metav1.PartialObjectMetadata) bool, options ...client.ListOption) ([]metav1.PartialObjectMetadata, error) {
	empty := &metav1.PartialObjectMetadataList{}
	empty.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind(kind + "List"))
	found, err := workload.List(ctx, c, empty, func(o *metav1.PartialObjectMetadata) bool {
		o.ManagedFields = nil
		return chosen(o)
	}, options...)
	if err != nil {
		return nil, fmt.Errorf("failed to list %ss: %w", kind, err)
	}
	return found, nil
}

func deletePassword(ctx context.Context, c client.Client, secret *metav1.PartialObjectMetadata) error {
	secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	same := client.Preconditions{UID: &secret.UID}
	if err := secretwrite.Delete(ctx, c, secret, same); client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
		return fmt.Errorf("failed to delete Secret %s/%s: %w", secret.Namespace, secret.Name, err)
	}
	return nil
}
