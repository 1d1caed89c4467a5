package secrets

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/text"
	"github.com/drover-project/drover/internal/management/secretwrite"
)

// TokenFormatAnnotation records whether a byte order mark is part of the tokens of a cluster. See
// docs/admission.md#formats-of-values.
//
// Earlier releases and other providers passed the mark to RKE2, and a running cluster can't change its tokens. The
// annotation is on the Secret of the agent token, because Drover creates that Secret before the first server, and
// users' tools do not replace it.
//
// Set by Drover on: Secret CLUSTER-token-agent.
const TokenFormatAnnotation = "rke2.controlplane.cluster.x-k8s.io/token-format"

// Values of TokenFormatAnnotation. Without the annotation, tokens are exact.
const (
	// textTokens are read with text.Line.
	textTokens = "text"
	// exactTokens lose only the last line ends.
	exactTokens = "exact"
)

// LookupToken reads the join token of servers. The token is secret.
func LookupToken(ctx context.Context, r client.Reader, cluster client.ObjectKey) (string, error) {
	return lookupValue(ctx, r, cluster, Names(cluster.Name).Token)
}

// LookupAgentToken reads the join token of workers. The token is secret. Not every cluster has an agent token.
func LookupAgentToken(ctx context.Context, r client.Reader, cluster client.ObjectKey) (string, error) {
	return lookupValue(ctx, r, cluster, Names(cluster.Name).AgentToken)
}

func lookupValue(ctx context.Context, r client.Reader, cluster client.ObjectKey, name string) (string, error) {
	secret, err := get(ctx, r, client.ObjectKey{Namespace: cluster.Namespace, Name: name})
	if err != nil {
		return "", err
	}
	exact, plain := readings(secret)
	if exact == plain {
		return nonEmpty(secret, exact)
	}
	agent, err := get(ctx, r, agentTokenKey(cluster))
	switch {
	case err == nil && agent.Annotations[TokenFormatAnnotation] == textTokens:
		return nonEmpty(secret, plain)
	case err == nil || IsNotFound(err):
		return nonEmpty(secret, exact)
	default:
		return "", err
	}
}

// readings returns the token of a Secret in both formats.
func readings(secret *corev1.Secret) (exact, plain string) {
	return strings.TrimRight(string(secret.Data[ValueKey]), "\r\n"), text.Line(secret.Data[ValueKey])
}

func nonEmpty(secret *corev1.Secret, token string) (string, error) {
	if token == "" {
		return "", &ContentError{Secret: client.ObjectKeyFromObject(secret), Problem: fmt.Sprintf("key %s is missing; %s", ValueKey, solution)}
	}
	return token, nil
}

func agentTokenKey(cluster client.ObjectKey) client.ObjectKey {
	return client.ObjectKey{Namespace: cluster.Namespace, Name: Names(cluster.Name).AgentToken}
}

// PreserveTokens makes sure that tokens which RKE2 already uses are read back unchanged from the Secrets of a cluster.
func PreserveTokens(ctx context.Context, c client.Writer, r client.Reader, cluster client.ObjectKey, tokens ...string) error {
	for _, token := range tokens {
		if text.Line([]byte(token)) == token {
			continue
		}
		agent, err := get(ctx, r, agentTokenKey(cluster))
		if IsNotFound(err) {
			return nil
		}
		if err != nil {
			return err
		}
		return recordTokenFormat(ctx, c, agent, exactTokens)
	}
	return nil
}

func recordTokenFormat(ctx context.Context, c client.Writer, agent *corev1.Secret, format string) error {
	updated := agent.DeepCopy()
	metav1.SetMetaDataAnnotation(&updated.ObjectMeta, TokenFormatAnnotation, format)
	if err := secretwrite.Patch(ctx, c, agent, updated); err != nil {
		return fmt.Errorf("failed to patch Secret %s: %w", client.ObjectKeyFromObject(agent), err)
	}
	return nil
}

// TokenHash returns the hash by which RKE2 names a token: in the key of the bootstrap data, in the metadata of snapshots
// in S3, and in the annotation etcd.rke2.cattle.io/snapshot-token-hash. The hash is empty for an invalid token.
func TokenHash(token string) string {
	password, err := Password(token)
	if err != nil {
		return ""
	}
	sum := sha256.Sum256([]byte(password))
	return hex.EncodeToString(sum[:])[:12]
}
