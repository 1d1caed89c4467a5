package connect

import (
	"context"
	"errors"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// ListFromSupervisors requests etcd's member list from RKE2's supervisors on all
// servers and returns the first response. Use ListFromSupervisors if no etcd
// member is reachable.
func (s *Session) ListFromSupervisors(ctx context.Context) ([]etcd.Member, error) {
	return firstResponse(ctx, s.connector.Secrets, s.scope, "the member list", supervisor.Members)
}

// EtcdCAs requests the CAs for etcd's clients and
// peers from the supervisors. The results are secret.
func (c *Connector) EtcdCAs(ctx context.Context, s *scope.Scope) (clients, peers secrets.CAPair, err error) {
	type pairs struct{ clients, peers secrets.CAPair }
	got, err := firstResponse(ctx, c.Secrets, s, "etcd's CAs", func(ctx context.Context, url string, ca []byte, token string) (p pairs, err error) {
		p.clients, p.peers, err = supervisor.EtcdCAs(ctx, url, ca, token)
		return p, err
	})
	return got.clients, got.peers, err
}

// firstResponse sends a request to the supervisors of all servers
// simultaneously, at all their addresses, and returns the first successful
// response.
func firstResponse[T any](ctx context.Context, r client.Reader, s *scope.Scope, what string,
	ask func(ctx context.Context, url string, ca []byte, token string) (T, error),
) (T, error) {
	var none T
	ca, err := secrets.LookupCA(ctx, r, s.ClusterKey(), secrets.ServerCA)
	if err != nil {
		return none, err
	}
	tokens, err := tokensOf(ctx, r, s)
	if err != nil {
		return none, err
	}
	ctx, cancel := context.WithCancel(ctx) // each request has its own deadline
	defer cancel()
	type answer struct {
		value T
		err   error
	}
	var urls []string
	for _, node := range s.NodeNames() {
		for _, address := range s.AddressesOf(node) {
			urls = append(urls, supervisor.URL(address))
		}
	}
	answers := make(chan answer, len(urls))
	for _, url := range urls {
		go func() {
			value, err := supervisor.WithTokens(tokens, func(token string) (T, error) { return ask(ctx, url, ca.Cert, token) })
			answers <- answer{value, err}
		}()
	}
	problems := []error{fmt.Errorf("no supervisor returned %s", what)}
	for range urls {
		a := <-answers
		if a.err == nil {
			return a.value, nil
		}
		problems = append(problems, a.err)
	}
	return none, errors.Join(problems...)
}
