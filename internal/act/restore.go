package act

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/restores"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
)

// startRestore records on the control plane that servers may be deleted. The
// RKE2Restore is read again, because the scope may contain a cached one, and the user
// may have canceled the restore.
func (a *Actor) startRestore(ctx context.Context, s *scope.Scope, act model.StartRestore) error {
	if s.Restore == nil || s.Restore.Object == nil || s.Restore.Record == nil {
		return refuse("restore %s is not ready", act.Restore)
	}
	found := &controlplanev1.RKE2Restore{}
	err := a.Live.Get(ctx, client.ObjectKeyFromObject(s.Restore.Object), found)
	switch {
	case apierrors.IsNotFound(err):
		return refuse("RKE2Restore %s was deleted", act.Restore)
	case err != nil:
		return fmt.Errorf("failed to read RKE2Restore %s: %w", act.Restore, err)
	case found.UID != s.Restore.Object.UID, found.Generation != s.Restore.Object.Generation, !found.DeletionTimestamp.IsZero():
		return refuse("RKE2Restore %s has changed since the decision", act.Restore)
	}
	if found.Spec.Source.NewestMember != nil {
		if err := a.confirmLossOfQuorum(ctx, s); err != nil {
			return err
		}
	}
	return a.annotateControlPlane(ctx, s, controlplanev1.RestoreAnnotation, act.Restore)
}

// confirmLossOfQuorum asks the members that respond, because servers may have come back
// since the data were copied. Members that do not respond prove nothing: the copy
// contains their data, or they had failed before.
func (a *Actor) confirmLossOfQuorum(ctx context.Context, s *scope.Scope) error {
	survivors, err := a.Connector.Survivors(ctx, s)
	if err != nil {
		return err
	}
	for _, member := range survivors.Members {
		switch {
		case member.Leader != 0:
			return refuse("etcd has quorum again: delete RKE2Restore %s", s.Restore.Name)
		case member.Revision > s.Restore.Record.Revision:
			return refuse("etcd member on node %s has newer data than the copy: delete RKE2Restore %s and create another one", member.Node, s.Restore.Name)
		}
	}
	return nil
}

// adoptIdentity writes the certificate authorities and the token of workers from the
// restored data into the Secrets of the cluster. RKE2 uses those from the data in any
// case. There is no server at this time.
func (a *Actor) adoptIdentity(ctx context.Context, s *scope.Scope) error {
	if s.Restore == nil || s.Restore.Record == nil {
		return refuse("the data of the restore are not verified")
	}
	identity, owner := s.Restore.Record.Identity, desired.Controller(s.ControlPlane)
	for purpose, pair := range identity.Authorities {
		data := map[string][]byte{secrets.CertKey: pair.Cert, secrets.PrivateKeyKey: pair.Key}
		if err := secrets.Replace(ctx, a.Client, a.Live, s.ClusterKey(), secrets.CAName(s.Cluster.Name, purpose), owner, data); err != nil {
			return err
		}
	}
	if identity.Token != "" {
		data := map[string][]byte{secrets.ValueKey: []byte(identity.Token)}
		if err := secrets.Replace(ctx, a.Client, a.Live, s.ClusterKey(), secrets.Names(s.Cluster.Name).Token, owner, data); err != nil {
			return err
		}
	}
	if identity.AgentToken == "" || desired.Adopted(s.ControlPlane) {
		return nil
	}
	data := map[string][]byte{secrets.ValueKey: []byte(identity.AgentToken)}
	return secrets.Replace(ctx, a.Client, a.Live, s.ClusterKey(), secrets.Names(s.Cluster.Name).AgentToken, owner, data)
}

// deleteFormerNodes deletes the Nodes of former servers. RKE2 deletes their
// passwords.
func (a *Actor) deleteFormerNodes(ctx context.Context, s *scope.Scope, snap model.Observation) error {
	session, err := a.open(ctx, s)
	if err != nil {
		return err
	}
	for _, name := range snap.Restore.FormerNodes {
		if err := session.Workload.DeleteNode(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

func (a *Actor) completeRestore(ctx context.Context, s *scope.Scope, act model.CompleteRestore) error {
	return restores.Complete(ctx, a.Client, a.Live, client.ObjectKey{Namespace: s.ControlPlane.Namespace, Name: act.Restore})
}
