package manager

import (
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

func TestTheWebhookServerReadsTheNamedFiles(t *testing.T) {
	o := Options{Webhooks: Webhooks{Port: 9443, CertDir: "/certs", CertName: "server.pem", KeyName: "key.pem"}}
	NewWithT(t).Expect(o.webhookServer(nil, nil)).To(HaveField("Options", webhook.Options{Port: 9443, CertDir: "/certs", CertName: "server.pem", KeyName: "key.pem"}))
}
