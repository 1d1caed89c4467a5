package manager

import (
	"crypto/tls"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/restart/extension"
	"github.com/drover-project/drover/internal/webhook/admission"
	"github.com/drover-project/drover/internal/webhook/conversion"
	"github.com/drover-project/drover/internal/webhook/servingcert"
)

// Webhooks configures the admission and conversion webhooks.
type Webhooks struct {
	// Port is the port of the HTTPS server. 0 disables the webhooks.
	Port int
	// CertDir is the directory with the files CertName and KeyName if there is no Secret. The default names are tls.crt and tls.key.
	CertDir, CertName, KeyName string
	// TLS configures TLS versions and cipher suites.
	TLS []func(*tls.Config)
	// Secret is the name of the Secret with the manager's certificate, in the
	// namespace SecretNamespace. Service is the name of the webhooks' Service in
	// that namespace. Without Secret, the certificate files and the CA bundles have
	// to be provided by other means, for example by cert-manager.
	Secret, SecretNamespace, Service string
	// CrossNamespaceReferences are the other namespaces in which specs may reference Secrets and ConfigMaps.
	CrossNamespaceReferences crossnamespace.Allowed
	// ExtensionClientCA is the file with the CAs of the runtime extension's callers.
	// If empty, the extension answers every caller.
	ExtensionClientCA string
}

// Names of the webhook configurations in the released manifests.
const (
	bootstrapPrefix    = "rke2-bootstrap-"
	controlPlanePrefix = "rke2-control-plane-"
	mutatingWebhooks   = "mutating-webhook-configuration"
	validatingWebhooks = "validating-webhook-configuration"
)

// webhookServer returns the webhook server, nil if webhooks are disabled.
func (o Options) webhookServer(config *rest.Config, scheme *runtime.Scheme) (webhook.Server, error) {
	w := o.Webhooks
	if w.Port == 0 {
		return nil, nil
	}
	serve := webhook.Options{Port: w.Port, CertDir: w.CertDir, CertName: w.CertName, KeyName: w.KeyName, TLSOpts: w.TLS}
	if w.ExtensionClientCA != "" {
		serve.TLSOpts = append(slices.Clone(w.TLS), extension.RequestClientCertificate)
	}
	if w.Secret == "" {
		return webhook.NewServer(serve), nil
	}
	live, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("failed to create the client: %w", err)
	}
	server, err := servingcert.NewServer(config, live, o.certificate(), serve)
	if err != nil {
		return nil, fmt.Errorf("failed to serve webhooks: %w", err)
	}
	return server, nil
}

// certificate returns the options of the serving certificate.
func (o Options) certificate() servingcert.Options {
	c := servingcert.Options{Namespace: o.Webhooks.SecretNamespace, Secret: o.Webhooks.Secret, Service: o.Webhooks.Service}
	if o.Bootstrap {
		c.Mutating = append(c.Mutating, bootstrapPrefix+mutatingWebhooks)
		c.Validating = append(c.Validating, bootstrapPrefix+validatingWebhooks)
		c.Converted = append(c.Converted, "rke2configs.bootstrap.cluster.x-k8s.io", "rke2configtemplates.bootstrap.cluster.x-k8s.io")
	}
	if o.ControlPlane {
		c.Mutating = append(c.Mutating, controlPlanePrefix+mutatingWebhooks)
		c.Validating = append(c.Validating, controlPlanePrefix+validatingWebhooks)
		c.Converted = append(c.Converted, "rke2controlplanes.controlplane.cluster.x-k8s.io", "rke2controlplanetemplates.controlplane.cluster.x-k8s.io")
	}
	return c
}

// addWebhooks adds conversion, admission and the runtime extension. The manager is ready only when the
// webhooks are served. Until then, no Service sends requests to the manager.
//
// The controllers do not have to wait for the webhooks. The manager starts its
// webhooks before its caches, and its caches before its controllers. A cache is
// synced only after all objects in older versions were converted.
func addWebhooks(mgr ctrl.Manager, o Options) error {
	if err := conversion.SetupWithManager(mgr, conversion.Options{Bootstrap: o.Bootstrap, ControlPlane: o.ControlPlane}); err != nil {
		return fmt.Errorf("failed to serve conversion: %w", err)
	}
	if err := admission.SetupWithManager(mgr, admission.Options{
		Bootstrap: o.Bootstrap, ControlPlane: o.ControlPlane, CrossNamespaceReferences: o.Webhooks.CrossNamespaceReferences,
	}); err != nil {
		return fmt.Errorf("failed to serve admission: %w", err)
	}
	if o.RuntimeExtension {
		hooks := &extension.Extension{
			Namespace: o.Namespace, WatchFilter: o.WatchFilter, Settings: o.bootstrapData(), Timeouts: o.Timeouts, UserAgent: userAgent,
			ClientCAFile: o.Webhooks.ExtensionClientCA,
		}
		if err := hooks.SetupWithManager(mgr); err != nil {
			return fmt.Errorf("failed to serve the runtime extension: %w", err)
		}
	}
	if err := mgr.AddReadyzCheck("webhooks", mgr.GetWebhookServer().StartedChecker()); err != nil {
		return fmt.Errorf("failed to add a health check: %w", err)
	}
	return nil
}
