package workload

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secrets"
)

// Kubeconfigs connects to workload clusters with the kubeconfig in the Secret
// <cluster>-kubeconfig. Every client of a workload cluster comes from here. Kubeconfigs
// implements Connections, and keeps no connection.
type Kubeconfigs struct {
	// Secrets reads Secrets of the management cluster.
	Secrets client.Reader
	// UserAgent identifies the program in requests to API servers.
	UserAgent string
	// Adjust modifies the configuration before use. Nil means no modification.
	Adjust func(*rest.Config)
	// Unlimited accepts replies of any size. A manager must not set it, because it serves many teams.
	Unlimited bool
}

// GetRESTConfig implements Connections. Each request has the call timeout of
// the context.
func (k Kubeconfigs) GetRESTConfig(ctx context.Context, cluster client.ObjectKey) (*rest.Config, error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	key := client.ObjectKey{Namespace: cluster.Namespace, Name: secrets.Names(cluster.Name).Kubeconfig}
	secret := &corev1.Secret{}
	if err := k.Secrets.Get(ctx, key, secret); err != nil {
		return nil, fmt.Errorf("failed to read Secret %s: %w", key, err)
	}
	config, err := configOf(secret.Data[secrets.ValueKey])
	if err != nil {
		return nil, Refuse("Drover refuses Secret %s: %v", key.Name, err)
	}
	config.Timeout = TimeoutsOf(ctx).Call
	k.prepare(config, cluster.Namespace)
	if k.Adjust != nil {
		k.Adjust(config)
	}
	return config, nil
}

// prepare adds what all requests for the clusters of a namespace need.
func (k Kubeconfigs) prepare(config *rest.Config, namespace string) {
	config.UserAgent = k.UserAgent
	if !k.Unlimited {
		config.WarningHandlerWithContext = rest.NoWarnings{} // a cluster could fill the log
		config.Wrap(func(next http.RoundTripper) http.RoundTripper { return withLimits(next, namespace) })
	}
}

// configOf parses a kubeconfig. A kubeconfig that runs programs or reads local
// files is rejected, because the author of the Secret may be another person than
// the user of this program.
func configOf(text []byte) (*rest.Config, error) {
	if len(text) == 0 {
		return nil, errors.New("key " + secrets.ValueKey + " is missing or empty")
	}
	raw, err := clientcmd.Load(text)
	if err != nil {
		// The error of the parser is omitted, because it could quote a key.
		return nil, errors.New("the kubeconfig is invalid")
	}
	// Other contexts are never used, and may be those of people. If none is current, all of them are checked.
	_ = clientcmdapi.MinifyConfig(raw)
	for _, user := range raw.AuthInfos {
		runsCode := user.Exec != nil || user.AuthProvider != nil
		readsFiles := user.ClientCertificate != "" || user.ClientKey != "" || user.TokenFile != ""
		if runsCode || readsFiles {
			return nil, errors.New("the kubeconfig runs a command or reads local files, which is not allowed")
		}
	}
	for _, server := range raw.Clusters {
		if server.CertificateAuthority != "" {
			return nil, errors.New("the kubeconfig reads local files, which is not allowed")
		}
	}
	return newConfig(raw)
}

func newConfig(raw *clientcmdapi.Config) (*rest.Config, error) {
	config, err := clientcmd.NewDefaultClientConfig(*raw, &clientcmd.ConfigOverrides{}).ClientConfig()
	if err != nil {
		return nil, errors.New("the kubeconfig is incomplete: cluster, user or context is missing")
	}
	_, invalidTLS := rest.TLSConfigFor(config)
	_, _, invalidServer := rest.DefaultServerUrlFor(config)
	if invalidTLS != nil || invalidServer != nil {
		return nil, errors.New("a certificate, a key or the address of the server is invalid")
	}
	return config, nil
}

// GetUncachedClient implements Connections.
func (k Kubeconfigs) GetUncachedClient(ctx context.Context, cluster client.ObjectKey) (client.Client, error) {
	config, err := k.GetRESTConfig(ctx, cluster)
	if err != nil {
		return nil, err
	}
	c, err := NewClient(config)
	if err != nil {
		return nil, fmt.Errorf("failed to create a client for cluster %s: %w", cluster, err)
	}
	return c, nil
}
