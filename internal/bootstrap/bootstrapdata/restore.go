package bootstrapdata

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/render"
)

// restore makes a server that starts with restored data a first server. The control plane creates such a server only
// after all other servers are deleted.
func (r *Renderer) restore(ctx context.Context, t *Target, in *render.Input) error {
	if t.Machine == nil || !t.IsServer() || t.Machine.Annotations[controlplanev1.RestoreAnnotation] == "" {
		return nil
	}
	name := t.Machine.Annotations[controlplanev1.RestoreAnnotation]
	rec := t.record
	if rec == nil {
		var err error
		if rec, err = record.Restores.Lookup(ctx, r.Reader, client.ObjectKey{Namespace: t.Machine.Namespace, Name: name}); err != nil {
			return err
		}
	}
	if rec == nil || rec.Phase.Ended() || rec.Phase == record.Canceled {
		return WaitFor(bootstrapv1.DataSecretNotAvailableReason, "restore %s is already complete or not verified: delete Machine %s", name, t.Machine.Name).LookAgain()
	}
	in.Role = render.FirstServer
	in.Restore = rec.Copy
	t.DataOutlived = true
	t.identity = rec.Identity
	return nil
}

// ca returns a CA. That of a restored server comes from the record, because a tool may have
// written the Secret back.
func (r *Renderer) ca(ctx context.Context, t *Target, purpose secrets.Purpose) (secrets.CAPair, error) {
	if pair, restored := t.identity.CAs[string(purpose)]; restored {
		return secrets.CAPair(pair), nil
	}
	return secrets.LookupCA(ctx, r.Reader, t.ClusterKey(), purpose)
}

// token returns the token from the record of a restore, or else the token of a Secret.
func (r *Renderer) token(ctx context.Context, t *Target, restored string,
	lookup func(context.Context, client.Reader, client.ObjectKey) (string, error)) (string, error) {
	if restored != "" {
		return restored, nil
	}
	return lookup(ctx, r.Reader, t.ClusterKey())
}
