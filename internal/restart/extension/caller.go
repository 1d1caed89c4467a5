package extension

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"

	"k8s.io/client-go/util/cert"
	ctrl "sigs.k8s.io/controller-runtime"
)

// RequestClientCertificate is the TLS option that a server needs for Extension.ClientCAFile. The handshake proves that
// a caller has the key of its certificate, and refuses no caller: API servers call the webhooks on the same port,
// without a certificate or with one of another CA.
func RequestClientCertificate(config *tls.Config) {
	config.ClientAuth = tls.RequestClientCert
}

// clientCAs reads the file. Each call of a hook reads the file again, so that a new CA needs no restart.
func (e *Extension) clientCAs() (*x509.CertPool, error) {
	pool, err := cert.NewPool(e.ClientCAFile)
	if err != nil {
		return nil, fmt.Errorf("failed to read --runtime-extension-client-ca-file: %w", err)
	}
	return pool, nil
}

// guarded returns a handler that passes on only the requests of callers with a certificate of the client CA.
func (e *Extension) guarded(hook http.Handler) http.Handler {
	if e.ClientCAFile == "" {
		return hook
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 {
			http.Error(w, "hooks need a client certificate: start Cluster API with --runtime-extension-client-cert-file and --runtime-extension-client-key-file", http.StatusUnauthorized)
			return
		}
		roots, err := e.clientCAs()
		if err != nil {
			ctrl.Log.WithName("runtime-extension").Error(err, "Refused the call of a hook", "path", r.URL.Path)
			http.Error(w, "failed to read the client CA", http.StatusInternalServerError)
			return
		}
		options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
		for _, intermediate := range r.TLS.PeerCertificates[1:] {
			options.Intermediates.AddCert(intermediate)
		}
		if _, err := r.TLS.PeerCertificates[0].Verify(options); err != nil {
			http.Error(w, "the client certificate is refused: "+err.Error(), http.StatusUnauthorized)
			return
		}
		hook.ServeHTTP(w, r)
	})
}
