package restore

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// contents are the keys to write, by the name of the Secret.
type contents map[string]map[string][]byte

func (c contents) names() []string { return slices.Sorted(maps.Keys(c)) }

// differences returns what the Secrets of a cluster lack of an identity. Values are compared as Drover reads them, so a
// line end or the format of a private key is no difference. The bytes of a certificate count, because join tokens
// contain their hash.
func differences(ctx context.Context, r client.Reader, s *scope.Scope, identity record.Identity) (contents, error) {
	out, names := contents{}, secrets.Names(s.Cluster.Name)
	var failures []error
	note := func(name string, same bool, err error, data map[string][]byte) {
		if _, invalid := errors.AsType[*secrets.ContentError](err); err != nil && !invalid {
			failures = append(failures, err)
		} else if !same {
			out[name] = data
		}
	}
	for name, pair := range identity.CAs {
		purpose := secrets.Purpose(name)
		found, err := secrets.LookupCA(ctx, r, s.ClusterKey(), purpose)
		note(secrets.CAName(s.Cluster.Name, purpose), bytes.Equal(found.Cert, pair.Cert), err, map[string][]byte{secrets.CertKey: pair.Cert, secrets.PrivateKeyKey: pair.Key})
	}
	if token := identity.Token; token != "" {
		found, err := secrets.LookupToken(ctx, r, s.ClusterKey())
		note(names.Token, found == token, err, map[string][]byte{secrets.ValueKey: []byte(token)})
	}
	if token := identity.AgentToken; token != "" && !desired.Adopted(s.ControlPlane) {
		found, err := secrets.LookupAgentToken(ctx, r, s.ClusterKey())
		note(names.AgentToken, secrets.TokenHash(found) == secrets.TokenHash(token), err, map[string][]byte{secrets.ValueKey: []byte(token)})
	}
	return out, errors.Join(failures...)
}

// KeepIdentity writes the Secrets of the cluster again if a tool has set them back or deleted them during a restore.
// Without the restored CAs, Drover can't reach the restored server.
func (w Writer) KeepIdentity(ctx context.Context, s *scope.Scope) error {
	if !hasStarted(s) || RemovesPreviousServers(s) || s.Paused() {
		return nil
	}
	return w.AdoptIdentity(ctx, s)
}

// AdoptIdentity writes the CAs and the tokens of the restored data into the Secrets of the cluster.
// RKE2 uses those from the data in any case. Call AdoptIdentity only when no previous server is left.
func (w Writer) AdoptIdentity(ctx context.Context, s *scope.Scope) error {
	identity := s.Operation.Record.Identity
	lacking, err := differences(ctx, w.Live, s, identity)
	if err != nil {
		return err
	}
	// One Secret that refuses its value does not keep the others from theirs.
	var failures []error
	if err := w.retireToken(ctx, s, identity.Token); err != nil {
		// The Secret may have the only copy of the token that opens the other snapshots.
		delete(lacking, secrets.Names(s.Cluster.Name).Token)
		failures = append(failures, err)
	}
	for _, name := range lacking.names() {
		failures = append(failures, secrets.Replace(ctx, w.Client, w.Live, s.ClusterKey(), name, desired.Controller(s.ControlPlane), lacking[name]))
	}
	return errors.Join(append(failures, secrets.PreserveTokens(ctx, w.Client, w.Live, s.ClusterKey(), identity.Token, identity.AgentToken))...)
}

// retireToken lists the token of the Secret as a previous one, so that no machine gets that token if a tool writes the
// token back. The token is kept, because it opens the other snapshots of the cluster.
func (w Writer) retireToken(ctx context.Context, s *scope.Scope, restored string) error {
	current, err := secrets.LookupToken(ctx, w.Live, s.ClusterKey())
	if _, invalid := errors.AsType[*secrets.ContentError](err); err != nil && !invalid {
		return err
	}
	if hash := secrets.TokenHash(current); hash != "" && hash != secrets.TokenHash(restored) {
		if err := w.records().SetPreviousToken(ctx, s, hash, true); err != nil {
			return err
		}
		if err := secrets.KeepToken(ctx, w.Client, w.Live, s.ClusterKey(), hash, current); err != nil {
			return err
		}
	}
	return w.records().SetPreviousToken(ctx, s, secrets.TokenHash(restored), false)
}
