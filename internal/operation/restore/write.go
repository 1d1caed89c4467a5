package restore

import (
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/operation"
)

// ErrChanged means that the RKE2Restore was changed or deleted before the start was complete.
var ErrChanged = errors.New("the RKE2Restore has changed")

// Writer writes the progress of restores. A write fails with a conflict if its object has
// changed since the scope was loaded. The scope then contains what was written.
type Writer struct {
	Client client.Client
	// Live reads without a cache.
	Live client.Reader
}

// Start records that servers may be deleted. The restore has started only after the second
// write, which also ends a superseded restore and sets the version.
func (w Writer) Start(ctx context.Context, s *scope.Scope) error {
	op, cp := s.Operation, s.ControlPlane.DeepCopy()
	cp.Spec.Version = NewVersion(s)
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RestoreAnnotation, op.Name)
	record := *op.Record
	record.Phase = operation.Started
	record.Consent = consent(op)
	if former := op.Supersedes; former != nil {
		record.Supersedes = former.Name
		operation.ListEnd(cp, former.Name, former.Record.Source, operation.Superseded)
	}
	if err := w.save(ctx, s, op.Name, &record); err != nil {
		return err
	}
	// The user may have canceled the restore during the first write.
	if changed, _, err := (&operation.Operation{Request: op.Request}).Changed(ctx, w.Live, cp.Namespace); err != nil {
		return err
	} else if changed != "" {
		return ErrChanged
	}
	return w.patch(ctx, s, cp)
}

// End records the final phase of a restore, first in the control plane and then in the record.
func (w Writer) End(ctx context.Context, s *scope.Scope, op *operation.Operation, phase operation.Phase, why string) error {
	record := (&operation.Record{Source: op.Request.Source}).Replacing(op.Stored)
	if op.Record != nil {
		record = op.Record
	}
	// An old end that the list has dropped must not displace a newer one.
	if cp := s.ControlPlane.DeepCopy(); (!op.Phase().Ended() || operation.CanList(cp)) && operation.ListEnd(cp, op.Name, record.Source, phase) {
		if err := w.patch(ctx, s, cp); err != nil {
			return err
		}
	}
	record.Phase, record.Why = phase, why
	return w.save(ctx, s, op.Name, record)
}

func (w Writer) save(ctx context.Context, s *scope.Scope, name string, record *operation.Record) error {
	secret, err := record.Save(ctx, w.Client, s.Cluster, name)
	if err == nil {
		s.Newer = append(s.Newer, secret)
	}
	return err
}

func (w Writer) patch(ctx context.Context, s *scope.Scope, cp *controlplanev1.RKE2ControlPlane) error {
	if err := w.Client.Patch(ctx, cp, client.MergeFromWithOptions(s.ControlPlane, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("failed to patch control plane %s: %w", cp.Name, err)
	}
	s.ControlPlane, s.Newer = cp, append(s.Newer, cp)
	return nil
}

// AdoptIdentity writes the certificate authorities and the tokens of the restored data into the
// Secrets of the cluster. RKE2 uses those from the data in any case. There is no server at this
// time. The former token is kept, because it opens the other snapshots of the cluster.
func (w Writer) AdoptIdentity(ctx context.Context, s *scope.Scope) error {
	identity, names := s.Operation.Record.Identity, secrets.Names(s.Cluster.Name)
	former, err := secrets.LookupToken(ctx, w.Live, s.ClusterKey())
	if hash := file.TokenHash(former); hash != "" && hash != file.TokenHash(identity.Token) {
		err = secrets.KeepToken(ctx, w.Client, w.Live, s.ClusterKey(), hash, former)
	}
	if err != nil && !secrets.IsNotFound(err) {
		return err
	}
	contents := map[string]map[string][]byte{}
	for purpose, pair := range identity.Authorities {
		contents[secrets.CAName(s.Cluster.Name, secrets.Purpose(purpose))] = map[string][]byte{secrets.CertKey: pair.Cert, secrets.PrivateKeyKey: pair.Key}
	}
	if identity.Token != "" {
		contents[names.Token] = map[string][]byte{secrets.ValueKey: []byte(identity.Token)}
	}
	if identity.AgentToken != "" && !desired.Adopted(s.ControlPlane) {
		contents[names.AgentToken] = map[string][]byte{secrets.ValueKey: []byte(identity.AgentToken)}
	}
	for name, data := range contents {
		if err := secrets.Replace(ctx, w.Client, w.Live, s.ClusterKey(), name, desired.Controller(s.ControlPlane), data); err != nil {
			return err
		}
	}
	return secrets.PreserveTokens(ctx, w.Client, w.Live, s.ClusterKey(), identity.Token, identity.AgentToken)
}
