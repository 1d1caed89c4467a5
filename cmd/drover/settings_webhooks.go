package main

import (
	"os"

	"github.com/spf13/pflag"
)

func (s *settings) addWebhooksTo(f *pflag.FlagSet) {
	f.IntVar(&s.webhooks.Port, "webhook-port", 9443, "Port of the admission and conversion webhooks. 0 disables the webhooks.")
	f.StringVar(&s.webhooks.CertDir, "webhook-cert-dir", "/tmp/k8s-webhook-server/serving-certs", "Directory with the certificate and key of the webhook server, for a certificate of your own. Ignored if --webhook-cert-secret is set.")
	f.StringVar(&s.webhooks.CertName, "webhook-cert-name", "tls.crt", "Name of the certificate's file in --webhook-cert-dir.")
	f.StringVar(&s.webhooks.KeyName, "webhook-key-name", "tls.key", "Name of the key's file in --webhook-cert-dir.")
	f.StringVar(&s.webhooks.Secret, "webhook-cert-secret", "",
		"Secret in which the manager maintains the certificate of the webhook server. The manager reads the Secret through the API, no mount is required.")
	f.StringVar(&s.webhooks.SecretNamespace, "webhook-cert-namespace", os.Getenv("POD_NAMESPACE"), "Namespace of --webhook-cert-secret and --webhook-service. Defaults to the environment variable POD_NAMESPACE.")
	f.StringVar(&s.webhooks.Service, "webhook-service", "", "Service of the webhooks, for which the certificate is issued.")
	f.BoolVar(&s.extension, "runtime-extension", false,
		"Serve Cluster API's in-place hooks for the workers of MachineDeployments on the port of the webhooks. Cluster API calls the hooks only if an ExtensionConfig registers the manager (docs/operate/in-place-workers.md). The manifests set this flag, and a later --runtime-extension=false turns the hooks off. Ignored if --webhook-port is 0.")
	f.StringVar(&s.webhooks.ExtensionClientCA, "runtime-extension-client-ca-file", "",
		"File with CA certificates in PEM. The hooks of --runtime-extension answer only callers with a client certificate of one of these CAs. Admission and conversion need no certificate. If empty, the hooks answer every caller (docs/multi-tenancy.md#protect-the-runtime-extension).")
}
