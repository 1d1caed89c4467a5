package restore

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/progress"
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
		if former.Is(operation.Restores) {
			record.Supersedes = former.Name
		}
		former.Kind.ListEnd(cp, former.Name, former.Source(), operation.Superseded)
	}
	if err := w.records().Save(ctx, s, op.Name, &record); err != nil {
		return err
	}
	// The user may have canceled the restore during the first write.
	if changed, _, err := (&operation.Operation{Request: op.Request}).Changed(ctx, w.Live, cp.Namespace); err != nil {
		return err
	} else if changed != "" {
		return ErrChanged
	}
	return w.records().Patch(ctx, s, cp)
}

func (w Writer) records() progress.Writer { return progress.Writer{Client: w.Client} }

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
	if err := w.records().SetFormerToken(ctx, s, secrets.TokenHash(identity.Token), false); err != nil {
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
