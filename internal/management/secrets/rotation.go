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

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secretwrite"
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
// keys of the Secret stay, and the previous token is kept. The owner is that of a Secret which has to be created.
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
	previous := ""
	if exact, _ := readings(found); exact != "" {
		if previous, err = LookupToken(ctx, live, cluster); err != nil {
			return err
		}
	}
	token := password
	if old, err := Password(previous); err == nil && old != "" {
		if old == password {
			return nil
		}
		if err := KeepToken(ctx, c, live, cluster, TokenHash(previous), previous); err != nil {
			return err
		}
		token = strings.TrimSuffix(previous, old) + password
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
	if err := secretwrite.Patch(ctx, c, found, updated); err != nil {
		return fmt.Errorf("failed to patch Secret %s: %w", key, err)
	}
	return nil
}

// PreviousTokenProblem returns why the servers refuse a token from the Secret of a cluster, with the solution. The result
// is empty unless Git or Vault has written a replaced token back.
func PreviousTokenProblem(cp *controlplanev1.RKE2ControlPlane, cluster, token string) string {
	if !record.IsPreviousToken(cp, TokenHash(token)) {
		return ""
	}
	return fmt.Sprintf("Secret %s has a token that a rotation has replaced, or that a restore has undone: "+
		"write the content of server/token in RKE2's data directory to the key %s, also in Git or Vault if the Secret comes from there. "+
		"If the servers have the previous token again, remove the annotation %s from RKE2ControlPlane %s",
		Names(cluster).Token, ValueKey, controlplanev1.FormerTokensAnnotation, cp.Name)
}
