package scope

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
)

// CAs returns the CAs for which the cluster needs
// Secrets.
func (s *Scope) CAs() []secrets.Purpose {
	return secrets.Purposes(s.ControlPlane.IsLegacy() && (s.EtcdInaccessible || hasExternalDatastore(s.ControlPlane)))
}

func hasExternalDatastore(cp *controlplanev1.RKE2ControlPlane) bool {
	return cp.Spec.ServerConfig.ExternalDatastoreSecret != nil
}

// lacksEtcdAccess reports whether Drover can't access etcd because the Secret of
// the CA does not exist. Invalid Secrets are reported
// elsewhere.
func lacksEtcdAccess(ctx context.Context, c client.Reader, cp *controlplanev1.RKE2ControlPlane, cluster client.ObjectKey) (bool, error) {
	if !cp.IsLegacy() || hasExternalDatastore(cp) {
		return false, nil
	}
	_, err := secrets.LookupCA(ctx, c, cluster, secrets.EtcdCA)
	if content, ok := errors.AsType[*secrets.ContentError](err); ok {
		return content.NotFound, nil
	}
	if apierrors.IsForbidden(err) {
		return false, nil // kubectl drover may not read Secrets. The members are then unknown.
	}
	return false, err
}
