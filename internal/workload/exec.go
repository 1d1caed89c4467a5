package workload

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"
)

// Exec runs a command in a container of a pod, as `kubectl exec --stdin` does, and returns the standard output.
// The API server neither stores the input nor writes the input to its audit log. A connection that ends early may give
// no error, so only the output proves that the command has run.
func (c *Cluster) Exec(ctx context.Context, namespace, pod, container string, command []string, input io.Reader) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, TimeoutsOf(ctx).Total())
	defer cancel()
	target, err := podURL(c.config, namespace, pod, "exec")
	if err != nil {
		return "", err
	}
	target.RawQuery = url.Values{"container": {container}, "command": command, "stdin": {"true"}, "stdout": {"true"}}.Encode()
	websocket, err := remotecommand.NewWebSocketExecutor(c.config, http.MethodGet, target.String())
	if err != nil {
		return "", err
	}
	// Kubernetes before 1.30 has only SPDY.
	spdy, err := remotecommand.NewSPDYExecutor(c.config, http.MethodPost, target)
	if err != nil {
		return "", err
	}
	executor, err := remotecommand.NewFallbackExecutor(websocket, spdy, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
	if err != nil {
		return "", err
	}
	var output strings.Builder
	err = executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: input, Stdout: &output})
	if request := (*url.Error)(nil); errors.As(err, &request) {
		return "", request.Err // the address contains the whole command
	}
	if err != nil {
		return "", err
	}
	return output.String(), nil
}
