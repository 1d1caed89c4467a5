package restore

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/operation/progress"
)

// ErrChanged means that the RKE2Restore was changed or deleted before the start was complete.
var ErrChanged = errors.New("the RKE2Restore has changed")

// Writer writes the progress of restores. A write fails with a conflict if its object has changed since the scope was
// loaded. After a successful write, the scope contains what was written.
type Writer struct {
	Client client.Client
	// Live reads without a cache.
	Live client.Reader
}

// Start records that servers may be deleted. The restore has started only after the second
// write, which also ends a superseded restore and sets the version. On a host, the version waits for SetVersion.
func (w Writer) Start(ctx context.Context, s *scope.Scope) error {
	op, cp := s.Operation, ControlPlane(s)
	if op.RestoresOnHost() {
		cp = s.ControlPlane.DeepCopy()
	}
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RestoreAnnotation, op.Name)
	rec := *op.Record
	rec.Phase = record.Started
	rec.DoubtfulConfirmation = false
	rec.Confirmation = confirmation(op)
	rec.RestoresVersion = restoresVersion(op)
	if previous := op.Supersedes; previous != nil {
		if previous.Is(record.Restores) {
			rec.Supersedes = previous.Name
		}
		previous.Kind.ListEnd(cp, previous.Name, previous.Source(), record.Superseded)
	}
	if err := w.records().Save(ctx, s, op.Name, &rec); err != nil {
		return err
	}
	// The user may have canceled the restore during the first write.
	if changed, _, err := (&record.Operation{Request: op.Request}).Changed(ctx, w.Live, cp.Namespace); err != nil {
		return err
	} else if changed != "" {
		return ErrChanged
	}
	return w.records().Patch(ctx, s, cp)
}

// SetVersion sets the version of the data when a host has restored them. After a failure, the host keeps its present data
// and release, and a lower version in the spec would downgrade or replace the server.
func (w Writer) SetVersion(ctx context.Context, s *scope.Scope) error {
	if cp := ControlPlane(s); s.Operation.RestoresOnHost() && cp.Spec.Version != s.ControlPlane.Spec.Version {
		return w.records().Patch(ctx, s, cp)
	}
	return nil
}

func (w Writer) records() progress.Writer { return progress.Writer{Client: w.Client} }
