package workload

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream/wsstream"
)

// Exec runs a command in a container of a pod, as `kubectl exec --stdin` does, and returns the standard output.
// The API server neither stores the input nor writes the input to its audit log. A connection that ends early may give
// no error, so only the output proves that the command has run. The command must not wait for the end of the input.
func (c *Cluster) Exec(ctx context.Context, namespace, pod, container string, command []string, input io.Reader) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, TimeoutsOf(ctx).Total())
	defer cancel()
	var output strings.Builder
	if err := c.Stream(ctx, namespace, pod, container, command, input, &output); err != nil {
		return "", err
	}
	return output.String(), nil
}

// Stream is Exec for large data: ctx must have a deadline. input may be nil.
func (c *Cluster) Stream(ctx context.Context, namespace, pod, container string, command []string, input io.Reader, output io.Writer) error {
	target, err := podURL(c.config, namespace, pod, "exec")
	if err != nil {
		return err
	}
	target.RawQuery = url.Values{"container": {container}, "command": command, "stdin": {strconv.FormatBool(input != nil)}, "stdout": {"true"}}.Encode()
	// Kubernetes before 1.30 has only v4, which can't end the input. The handshake of SPDY would ignore the deadline.
	executor, err := remotecommand.NewWebSocketExecutorForProtocols(c.config, http.MethodGet, target.String(), "v5."+wsstream.ChannelWebSocketProtocol, "v4."+wsstream.ChannelWebSocketProtocol)
	if err != nil {
		return err
	}
	return executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: input, Stdout: output})
}
