package servingcert

import (
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"github.com/open-policy-agent/cert-controller/pkg/rotator"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Options contains the Secret with the certificate, and the objects that need
// its CA.
type Options struct {
	// Namespace and Secret identify the Secret with the certificate. Drover creates
	// the Secret if it does not exist.
	Namespace, Secret string
	// Service is the name of the webhooks' Service in the same namespace. The
	// certificate is issued for this Service.
	Service string
	// Mutating and Validating are the names of admission webhook configurations,
	// and Converted the names of CustomResourceDefinitions, whose CA bundles are
	// maintained.
	Mutating, Validating, Converted []string
	// Now is the clock; nil means time.Now.
	Now func() time.Time
}

func (o Options) validate() error {
	if o.Namespace == "" || o.Secret == "" || o.Service == "" {
		return errors.New("the certificate of the webhooks requires the name and namespace of a Secret and the name of a Service: " +
			"set --webhook-cert-secret, --webhook-cert-namespace (or the environment variable POD_NAMESPACE) and --webhook-service")
	}
	return nil
}

func (o Options) key() client.ObjectKey {
	return client.ObjectKey{Namespace: o.Namespace, Name: o.Secret}
}

func (o Options) now() time.Time {
	if o.Now == nil {
		return time.Now()
	}
	return o.Now()
}

// host returns the name that API servers expect in the certificate.
func (o Options) host() string {
	return fmt.Sprintf("%s.%s.svc", o.Service, o.Namespace)
}

func (o Options) issuer() *rotator.CertRotator {
	return &rotator.CertRotator{
		CAName:         o.Secret,
		CAOrganization: "drover",
		DNSName:        o.host(),
		ExtKeyUsages:   &[]x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
}
