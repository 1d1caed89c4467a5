package secrets

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// NewToken returns a random token. The token has no dot, so RKE2 can't take the token for a bootstrap token.
func NewToken() string {
	random := make([]byte, 16)
	_, _ = rand.Read(random) // never fails
	return hex.EncodeToString(random)
}

// TokenIsImmutable reports whether the Secret with the join token of servers refuses changes.
func TokenIsImmutable(ctx context.Context, r client.Reader, cluster client.ObjectKey) (bool, error) {
	secret, err := get(ctx, r, client.ObjectKey{Namespace: cluster.Namespace, Name: Names(cluster.Name).Token})
	return err == nil && ptr.Deref(secret.Immutable, false), err
}

// SetToken replaces the password in the join token of servers. A token in the full format keeps that format, the other
// keys of the Secret stay, and the former token is kept. The owner is that of a Secret which has to be created.
func SetToken(ctx context.Context, c client.Client, live client.Reader, cluster client.ObjectKey, password string, owner metav1.OwnerReference) error {
	key := client.ObjectKey{Namespace: cluster.Namespace, Name: Names(cluster.Name).Token}
	found, err := get(ctx, live, key)
	if IsNotFound(err) {
		created, err := create(ctx, c, cluster, key.Name, owner, map[string][]byte{ValueKey: []byte(password)})
		if err == nil && !created {
			return fmt.Errorf("failed to create Secret %s: the Secret was created meanwhile", key)
		}
		return err
	}
	if err != nil {
		return err
	}
	former := ""
	if exact, _ := readings(found); exact != "" {
		if former, err = LookupToken(ctx, live, cluster); err != nil {
			return err
		}
	}
	token := password
	if old, err := Password(former); err == nil && old != "" {
		if old == password {
			return nil
		}
		if err := KeepToken(ctx, c, live, cluster, TokenHash(former), former); err != nil {
			return err
		}
		token = strings.TrimSuffix(former, old) + password
	}
	return setValue(ctx, c, found, token)
}

func setValue(ctx context.Context, c client.Writer, found *corev1.Secret, value string) error {
	key := client.ObjectKeyFromObject(found)
	if ptr.Deref(found.Immutable, false) {
		return &ContentError{Secret: key, Problem: "the Secret is immutable; delete the Secret, and Drover creates the Secret with the new token"}
	}
	updated := found.DeepCopy()
	if updated.Data == nil {
		updated.Data = map[string][]byte{}
	}
	updated.Data[ValueKey] = []byte(value)
	if err := c.Patch(ctx, updated, client.MergeFromWithOptions(found, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("failed to patch Secret %s: %w", key, withoutQuotes(err))
	}
	return nil
}
