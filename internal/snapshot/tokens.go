package snapshot

import (
	"context"
	"errors"
	"fmt"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/operation"
)

var errOtherCluster = errors.New("the file belongs to another cluster")

// tokens are the current and the previous tokens of a cluster, for one reconcile. They tell
// its files from those of other clusters in the same folder.
type tokens struct {
	operation.Lifecycle
	cluster client.ObjectKey
	// current is secret.
	current string
	// own contains the hashes that were looked up.
	own map[string]bool
	// unlabeled contains the own hashes whose Secret names no cluster, because a user made the Secret.
	unlabeled map[string]bool
}

func (r *Reconciler) tokensOf(ctx context.Context, cluster *clusterv1.Cluster) (*tokens, error) {
	key := client.ObjectKeyFromObject(cluster)
	token, err := secrets.LookupToken(ctx, r.Live, key)
	if err != nil {
		return nil, err
	}
	if secrets.TokenHash(token) == "" {
		return nil, fmt.Errorf("the token in Secret %s is not valid", secrets.Names(key.Name).Token)
	}
	return &tokens{
		Lifecycle: r.Lifecycle, cluster: key, current: token,
		own: map[string]bool{secrets.TokenHash(token): true}, unlabeled: map[string]bool{},
	}, nil
}

// keep stores the current token.
func (t *tokens) keep(ctx context.Context) error {
	return secrets.KeepToken(ctx, t.Client, t.Live, t.cluster, secrets.TokenHash(t.current), t.current)
}

// opening returns the token of the cluster that has a hash, and otherwise the current token. During a rotation, the data
// need the new token before the Secret of the cluster has that token.
func (t *tokens) opening(ctx context.Context, hash string) (string, error) {
	if hash == secrets.TokenHash(t.current) {
		return t.current, nil
	}
	token, cluster, err := secrets.LookupKeptToken(ctx, t.Live, t.cluster.Namespace, hash)
	if err == nil && cluster == t.cluster.Name {
		return token, nil
	}
	if _, ok := errors.AsType[*secrets.ContentError](err); ok {
		err = nil
	}
	return t.current, err
}

// check returns errOtherCluster if the hash of a file is that of a token which the cluster
// has never had. A file without a hash passes. A kept token without a cluster counts for
// every cluster of the namespace, as in a restore.
func (t *tokens) check(ctx context.Context, hash string) error {
	if _, known := t.own[hash]; !known && hash != "" {
		token, cluster, err := secrets.LookupKeptToken(ctx, t.Live, t.cluster.Namespace, hash)
		if err != nil && !errors.As(err, new(*secrets.ContentError)) {
			return err
		}
		if err == nil && cluster == t.cluster.Name {
			// The Secret of an earlier release has owners, and would be deleted with them.
			if err := secrets.KeepToken(ctx, t.Client, t.Live, t.cluster, hash, token); err != nil {
				return err
			}
			t.own[hash] = true
		} else {
			t.unlabeled[hash] = err == nil && cluster == ""
			t.own[hash] = t.unlabeled[hash]
		}
	}
	if hash != "" && !t.own[hash] {
		return fmt.Errorf("%w: Cluster %s has no token with the hash %.64q, and none is kept for it", errOtherCluster, t.cluster.Name, hash)
	}
	return nil
}
