// Package admission sets defaults and validates objects when they are created or updated. The subpackages contain the
// rules as functions. This package registers the webhooks.
package admission

import (
	"errors"
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/controlplane"
)

// Options configures the admission webhooks.
type Options struct {
	// Bootstrap and ControlPlane enable the providers.
	Bootstrap, ControlPlane bool
	// CrossNamespaceReferences are the other namespaces in which specs may reference Secrets and ConfigMaps.
	CrossNamespaceReferences crossnamespace.Allowed
}

// SetupWithManager registers the admission webhooks with the manager's webhook server.
func SetupWithManager(mgr ctrl.Manager, o Options) error {
	if o.Bootstrap {
		if err := errors.Join(bootstrap.SetupWithManager(mgr, o.CrossNamespaceReferences), bootstrap.SetupUnsetWithManager(mgr)); err != nil {
			return fmt.Errorf("failed to set up the webhooks of the bootstrap provider: %w", err)
		}
	}
	if o.ControlPlane {
		if err := errors.Join(controlplane.SetupWithManager(mgr, o.CrossNamespaceReferences), controlplane.SetupUnsetWithManager(mgr)); err != nil {
			return fmt.Errorf("failed to set up the webhooks of the control-plane provider: %w", err)
		}
	}
	return nil
}
