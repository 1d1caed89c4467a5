package nodes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/nodeowner"
	"github.com/drover-project/drover/internal/management/secretwrite"
	"github.com/drover-project/drover/internal/workload"
)

// passwordTime is how long a password may lack its Node. A kubelet registers within seconds after RKE2 has sent the password.
const passwordTime = 90 * time.Second

type password struct {
	name string
	uid  types.UID
}

// deleteStalePasswords deletes the passwords that stay without a Node, while a Machine waits for one. The previous agent of
// a used host can send its password until the host is cleaned. A password names no Machine, so that of a slow node may go
// too. That node sends its password again at its next start.
func (v *visit) deleteStalePasswords(ctx context.Context, nodes map[string]*metav1.PartialObjectMetadata) error {
	if !v.memory.lacksNode {
		v.memory.unused = nil
		return nil
	}
	v.again(min(passwordTime/3+v.Now().Sub(v.memory.changedAt)/10, watchTime))
	// Only metadata are read, not the passwords.
	stale, err := listMetadata(ctx, v.cluster.Client(), "Secret", func(secret *metav1.PartialObjectMetadata) bool {
		name, isPassword := strings.CutSuffix(secret.Name, nodeowner.PasswordSuffix)
		return isPassword && nodes[name] == nil
	}, client.InNamespace(workload.SystemNamespace))
	if err != nil {
		return err
	}
	var errs []error
	unused := map[password]time.Time{}
	for i := range stale {
		key := password{stale[i].Name, stale[i].UID}
		unused[key] = cmp.Or(v.memory.unused[key], v.Now())
		if v.Now().Sub(unused[key]) >= passwordTime {
			errs = append(errs, deletePassword(ctx, v.cluster.Client(), &stale[i]))
		}
	}
	v.memory.unused = unused
	return errors.Join(errs...)
}

// passwordOf returns the password of a Node, nil for none.
func (v *visit) passwordOf(ctx context.Context, node string) (*metav1.PartialObjectMetadata, error) {
	secret := &metav1.PartialObjectMetadata{}
	secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	if err := v.cluster.Client().Get(ctx, client.ObjectKey{Namespace: workload.SystemNamespace, Name: node + nodeowner.PasswordSuffix}, secret); err != nil {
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
