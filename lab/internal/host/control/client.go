package control

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/drover-project/drover/lab/internal/infra"
	"github.com/drover-project/drover/lab/internal/machine"
)

const (
	// requestTimeout limits requests whose context has no deadline.
	requestTimeout = 30 * time.Second
	// providerTimeout limits the start of a provider, which takes a few seconds on an idle computer.
	providerTimeout = 4 * time.Minute
)

// Client controls a lab from outside. The methods are safe for concurrent use.
type Client struct {
	socket string
	http   *http.Client
}

// NewClient returns a client of the control socket at the path.
func NewClient(socket string) *Client {
	transport := &http.Transport{
		DialContext:     func(ctx context.Context, _, _ string) (net.Conn, error) { return dialSocket(ctx, socket) },
		IdleConnTimeout: time.Minute,
	}
	return &Client{socket: socket, http: &http.Client{Transport: transport}}
}

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Status returns the status of the lab.
func (c *Client) Status(ctx context.Context) (Status, error) {
	return get[Status](ctx, c, "/status")
}

// Machines lists all machines.
func (c *Client) Machines(ctx context.Context) ([]machine.Info, error) {
	return get[[]machine.Info](ctx, c, "/machines")
}

// Balancers lists all load balancers with their backends.
func (c *Client) Balancers(ctx context.Context) ([]infra.Balancer, error) {
	return get[[]infra.Balancer](ctx, c, "/balancers")
}

// Disturb applies a fault to a machine.
func (c *Client) Disturb(ctx context.Context, name string, fault Fault) error {
	return c.post(ctx, "/machines/"+url.PathEscape(name)+"/"+string(fault), nil, nil)
}

// DisturbBalancer applies Blackhole or Heal to the load balancer of a Cluster.
func (c *Client) DisturbBalancer(ctx context.Context, cluster types.NamespacedName, fault Fault) error {
	return c.post(ctx, "/balancers/"+url.PathEscape(cluster.Namespace)+"/"+url.PathEscape(cluster.Name)+"/"+string(fault), nil, nil)
}

// Exec runs a command inside a machine and waits for the end of the command. The duration is limited only by ctx. If
// the command fails, the result contains the exit code, and the error is nil.
func (c *Client) Exec(ctx context.Context, name string, request ExecRequest) (ExecResult, error) {
	var result ExecResult
	err := c.post(ctx, "/machines/"+url.PathEscape(name)+"/exec", request, &result)
	return result, err
}

// StartProvider starts the processes of the provider under test and returns when they are ready and the webhooks are
// configured.
func (c *Client) StartProvider(ctx context.Context, request StartRequest) error {
	ctx, cancel := context.WithTimeout(ctx, providerTimeout)
	defer cancel()
	return c.post(ctx, "/provider/start", request, nil)
}

// StopProvider ends the processes of the provider under test, with SIGKILL.
func (c *Client) StopProvider(ctx context.Context) error {
	return c.post(ctx, "/provider/stop", nil, nil)
}

// RestartCore restarts Cluster API's manager in the first management cluster, and returns when the manager is ready.
func (c *Client) RestartCore(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, providerTimeout)
	defer cancel()
	return c.post(ctx, "/core/restart", nil, nil)
}

// AddManagement starts another management cluster and returns when the cluster is ready. The wait is limited only by
// ctx.
func (c *Client) AddManagement(ctx context.Context, name string) error {
	return c.post(ctx, "/managements/"+url.PathEscape(name), nil, nil)
}

// PrepareManagement prepares a workload cluster of the first management cluster for `clusterctl init`. A lab can
// prepare one cluster.
func (c *Client) PrepareManagement(ctx context.Context, cluster types.NamespacedName) error {
	ctx, cancel := context.WithTimeout(ctx, providerTimeout)
	defer cancel()
	return c.post(ctx, "/clusters/"+url.PathEscape(cluster.Namespace)+"/"+url.PathEscape(cluster.Name)+"/management", nil, nil)
}

// Down requests the end of the lab, and does not wait for the end.
func (c *Client) Down(ctx context.Context) error { return c.post(ctx, "/down", nil, nil) }

// DialContext connects to an IP address and port in the lab's network. The signature is that of rest.Config.Dial
// and of gRPC dialers. The network is always TCP.
func (c *Client) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	conn, err := dialSocket(ctx, c.socket)
	if err != nil {
		return nil, fmt.Errorf("dial %s in the lab: %w", address, err)
	}
	tunnelled, err := upgrade(ctx, conn, address)
	if err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("dial %s in the lab: %w", address, err)
	}
	return tunnelled, nil
}

func upgrade(ctx context.Context, conn net.Conn, address string) (net.Conn, error) {
	// After the handshake, the end of ctx no longer affects the connection.
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://lab/dial?addr="+url.QueryEscape(address), nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Connection", "Upgrade")
	request.Header.Set("Upgrade", tunnel)
	if err := request.Write(conn); err != nil {
		return nil, err
	}
	reader := bufio.NewReader(conn)
	response, err := http.ReadResponse(reader, request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusSwitchingProtocols {
		defer func() { _ = response.Body.Close() }()
		return nil, readFailure(response)
	}
	if !stop() {
		return nil, ctx.Err()
	}
	return bufferedConn{Conn: conn, reader: reader}, nil
}

func get[T any](ctx context.Context, c *Client, path string) (T, error) {
	var value T
	err := c.do(ctx, http.MethodGet, path, nil, &value)
	return value, err
}

func (c *Client) post(ctx context.Context, path string, body, into any) error {
	return c.do(ctx, http.MethodPost, path, body, into)
}

func (c *Client) do(ctx context.Context, method, path string, body, into any) error {
	if _, bounded := ctx.Deadline(); !bounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, requestTimeout)
		defer cancel()
	}
	var content io.Reader
	if body != nil {
		data, err := json.Marshal(body)
		if err != nil {
			return fmt.Errorf("ask the lab: %w", err)
		}
		content = bytes.NewReader(data)
	}
	request, err := http.NewRequestWithContext(ctx, method, "http://lab"+path, content)
	if err != nil {
		return fmt.Errorf("ask the lab: %w", err)
	}
	response, err := c.http.Do(request)
	if errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the lab does not answer; it is starting, ending, or has died: %w", err)
	}
	if err != nil {
		return fmt.Errorf("ask the lab: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode >= http.StatusBadRequest {
		return readFailure(response)
	}
	if into == nil {
		return nil
	}
	if err := json.NewDecoder(response.Body).Decode(into); err != nil {
		return fmt.Errorf("read the lab's answer: %w", err)
	}
	return nil
}

func readFailure(response *http.Response) error {
	var told failure
	if err := json.NewDecoder(response.Body).Decode(&told); err != nil || told.Error == "" {
		return fmt.Errorf("the lab answers %s", response.Status)
	}
	return errors.New(told.Error)
}
