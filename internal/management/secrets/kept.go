package secrets

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secretwrite"
)

// MoveLabel makes clusterctl move an object that no Cluster owns.
const MoveLabel = "clusterctl.cluster.x-k8s.io/move"

// LookupKeptToken reads the kept token with a hash, and the name of the cluster that it was
// first kept for. The token is secret.
func LookupKeptToken(ctx context.Context, r client.Reader, namespace, hash string) (token, clusterName string, err error) {
	key := client.ObjectKey{Namespace: namespace, Name: KeptToken(hash)}
	// The hash can come from a file of any origin.
	if hash == "" || strings.Trim(hash, "0123456789abcdef") != "" {
		return "", "", &ContentError{Secret: client.ObjectKey{Namespace: namespace, Name: KeptToken("HASH")}, NotFound: true, Problem: "the hash is not hexadecimal"}
	}
	secret, err := get(ctx, r, key)
	if err != nil {
		return "", "", err
	}
	token, plain := readings(secret)
	if TokenHash(token) != hash {
		token = plain
	}
	token, err = nonEmpty(secret, token)
	return token, secret.Labels[clusterv1.ClusterNameLabel], err
}

// KeepToken stores a token that opens snapshots under its hash. The Secret has no owner,
// because files in a bucket outlive every object. Drover never deletes the Secret.
func KeepToken(ctx context.Context, c client.Client, live client.Reader, cluster client.ObjectKey, hash, token string) error {
	key := client.ObjectKey{Namespace: cluster.Namespace, Name: KeptToken(hash)}
	found, err := get(ctx, live, key)
	switch {
	case IsNotFound(err):
		empty := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}, Type: Type}
		err = secretwrite.Create(ctx, c, keeping(empty, cluster.Name, token))
	case err == nil:
		err = secretwrite.Patch(ctx, c, found, keeping(found, cluster.Name, token))
	}
	if err != nil {
		return fmt.Errorf("failed to keep the token in Secret %s: %w", key, err)
	}
	return nil
}

// keeping returns a copy of a Secret that keeps the token.
func keeping(secret *corev1.Secret, cluster, token string) *corev1.Secret {
	out := secret.DeepCopy()
	metav1.SetMetaDataLabel(&out.ObjectMeta, clusterv1.ClusterNameLabel, cmp.Or(out.Labels[clusterv1.ClusterNameLabel], cluster))
	metav1.SetMetaDataLabel(&out.ObjectMeta, MoveLabel, out.Labels[MoveLabel])
	// Earlier releases deleted the Secret with its last RKE2Snapshot.
	out.OwnerReferences = slices.DeleteFunc(out.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == "RKE2Snapshot" })
	// The short and the long form of a token differ only before the last colon.
	password := func(token string) string { return token[strings.LastIndex(token, ":")+1:] }
	if exact, plain := readings(out); password(exact) != password(token) && password(plain) != password(token) {
		if out.Data == nil {
			out.Data = map[string][]byte{}
		}
		out.Data[ValueKey] = []byte(token)
	}
	return out
}
