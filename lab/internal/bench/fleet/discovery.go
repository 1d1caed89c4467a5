package fleet

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"sync"

	"k8s.io/client-go/rest"
	bootstrapv1 "sigs.k8s.io/cluster-api/api/bootstrap/kubeadm/v1beta2"
	"sigs.k8s.io/cluster-api/util/secret"
)

// Discovery starts a real API server, and returns a handler that repeats the server's replies. The in-memory server
// knows only a few kinds, and clients keep what the discovery tells them.
func (s APIServers) Discovery(ctx context.Context) (http.Handler, error) {
	address := netip.MustParseAddr("127.0.0.2")
	s.Port++ // the Fleet has the port at all addresses
	ca := &secret.Certificate{Purpose: secret.ClusterCA, KeyEncryptionAlgorithm: bootstrapv1.EncryptionAlgorithmECDSAP256}
	if err := ca.Generate(); err != nil {
		return nil, fmt.Errorf("create a CA: %w", err)
	}
	serving, err := issue(ca.KeyPair, "kube-apiserver", address)
	if err != nil {
		return nil, err
	}
	config, err := s.start(ctx, address, serving, ca.KeyPair.Cert)
	if err != nil {
		return nil, err
	}
	client, err := rest.HTTPClientFor(config)
	return &repeater{client: client, server: config.Host}, err
}

// repeater asks a server once for each path and format. A thousand clusters are probed too often for one API server.
type repeater struct {
	client  *http.Client
	server  string
	replies sync.Map
}

type question struct{ path, accept string }

type reply struct {
	status      int
	contentType string
	body        []byte
}

// ServeHTTP implements http.Handler.
func (p *repeater) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer, err := p.ask(r.Context(), question{r.URL.Path, r.Header.Get("Accept")})
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	w.Header().Set("Content-Type", answer.contentType)
	w.WriteHeader(answer.status)
	_, _ = w.Write(answer.body)
}

func (p *repeater) ask(ctx context.Context, q question) (reply, error) {
	if known, ok := p.replies.Load(q); ok {
		return known.(reply), nil
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.server+q.path, nil)
	if err != nil {
		return reply{}, err
	}
	request.Header.Set("Accept", q.accept)
	response, err := p.client.Do(request)
	if err != nil {
		return reply{}, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return reply{}, err
	}
	answer := reply{response.StatusCode, response.Header.Get("Content-Type"), body}
	p.replies.Store(q, answer)
	return answer, nil
}
