package gather

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"sync"

	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/workload"
)

// apiServers asks each API server on its own route, because the endpoint leads to any one of them.
func (r *reader) apiServers(ctx context.Context) []check.APIServer {
	if r.unreachable != nil {
		return nil
	}
	machines := slices.DeleteFunc(slices.Clone(r.observation.Machines), func(m model.Machine) bool { return !check.MayLoseAPIs(m, r.Target) })
	if len(machines) == 0 {
		return nil
	}
	out := make([]check.APIServer, len(machines))
	var wg sync.WaitGroup
	for i, m := range machines {
		wg.Go(func() { out[i] = check.APIServer{Name: "Machine " + m.Name, Usage: fact(r.usageOf(ctx, m.Name))} })
	}
	wg.Wait()
	out = append(out, r.otherAPIServers(ctx)...)
	if slices.ContainsFunc(out, func(s check.APIServer) bool { return !s.Usage.Known }) {
		// The endpoint may lead to a server without a route, and can still prove a call.
		out = append(out, check.APIServer{Name: "the endpoint", Endpoint: true, Usage: fact(r.usageAtEndpoint(ctx))})
	}
	return out
}

// otherAPIServers returns the API servers that belong to no Machine of the control plane.
func (r *reader) otherAPIServers(ctx context.Context) []check.APIServer {
	nodes, err := r.cluster.Workload.Nodes(ctx, workload.ControlPlaneRoleLabel, nil)
	if err != nil {
		return []check.APIServer{{Name: "any further Node", Usage: fact(check.Usage{}, err)}}
	}
	for _, m := range r.observation.Machines {
		delete(nodes, m.NodeName)
	}
	var out []check.APIServer
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		out = append(out, check.APIServer{Name: "Node " + name, Usage: fact(check.Usage{}, errors.New("the Node belongs to no Machine of the control plane"))})
	}
	return out
}

func (r *reader) usageOf(ctx context.Context, machine string) (check.Usage, error) {
	server, err := r.Connector.APIServer(ctx, r.scope, machine)
	if err != nil {
		return check.Usage{}, err
	}
	return usage(ctx, server)
}

func (r *reader) usageAtEndpoint(ctx context.Context) (check.Usage, error) {
	config, err := r.Connector.Kubeconfigs.GetRESTConfig(ctx, r.Key)
	if err != nil {
		return check.Usage{}, err
	}
	server, err := corev1client.NewForConfig(config)
	if err != nil {
		return check.Usage{}, err
	}
	return usage(ctx, server)
}

// usage requests the metrics. The request bypasses the REST client, which hides the header Date.
func usage(ctx context.Context, server corev1client.CoreV1Interface) (check.Usage, error) {
	// The first route may use up one dial timeout.
	timeouts := workload.TimeoutsOf(ctx)
	ctx, cancel := context.WithTimeout(ctx, timeouts.Dial+timeouts.Total())
	defer cancel()
	c, ok := server.RESTClient().(*rest.RESTClient)
	if !ok {
		return check.Usage{}, fmt.Errorf("the client is a %T", server.RESTClient())
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.Get().AbsPath("/metrics").URL().String(), nil)
	if err != nil {
		return check.Usage{}, err
	}
	response, err := c.Client.Do(request)
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // the URL names the endpoint, also on another route
	}
	if err != nil {
		return check.Usage{}, err
	}
	defer func() { _ = response.Body.Close() }()
	return usageIn(response)
}
