package control

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/drover-project/drover/lab/internal/infra"
	"github.com/drover-project/drover/lab/internal/machine"
)

// dialTimeout limits the attempt to connect inside the lab.
const dialTimeout = 10 * time.Second

// Lab is the lab that the server controls.
type Lab interface {
	Status() Status
	Machines() []machine.Info
	Balancers() []infra.Balancer
	// Disturb applies a fault to a machine.
	Disturb(name string, fault Fault) error
	// Blackhole starts or ends the fault Blackhole of a Cluster's load balancer.
	Blackhole(cluster types.NamespacedName, on bool) error
	Exec(ctx context.Context, name string, request ExecRequest) (ExecResult, error)
	// StopProvider ends the processes of the provider under test.
	StopProvider() error
	// StartProvider starts the provider and returns when the provider is ready. ctx limits only the wait.
	StartProvider(ctx context.Context, request StartRequest) error
	// RestartCore restarts Cluster API's manager, and returns when the manager is ready. ctx limits only the wait.
	RestartCore(ctx context.Context) error
	// AddManagement starts another management cluster with the same providers, and returns when all are ready. ctx
	// limits only the wait.
	AddManagement(ctx context.Context, name string) error
	// PrepareManagement prepares a workload cluster for `clusterctl init`. ctx limits only the wait.
	PrepareManagement(ctx context.Context, cluster types.NamespacedName) error
	// Down starts the end of the lab, and returns immediately.
	Down()
}

// Serve answers requests on the listener until ctx ends.
func Serve(ctx context.Context, listener net.Listener, lab Lab) error {
	httpServer := &http.Server{Handler: routes(lab), ReadHeaderTimeout: 10 * time.Second}
	stop := context.AfterFunc(ctx, func() { _ = httpServer.Close() })
	defer stop()
	if err := httpServer.Serve(listener); err != nil && !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve control socket: %w", err)
	}
	return nil
}

func routes(lab Lab) *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /dial", dial)
	mux.HandleFunc("POST /down", func(w http.ResponseWriter, _ *http.Request) {
		// The end closes this connection, and a client without a response kills the lab before the logs are kept.
		w.WriteHeader(http.StatusNoContent)
		_ = http.NewResponseController(w).Flush()
		lab.Down()
	})
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) { answer(w, lab.Status(), nil) })
	mux.HandleFunc("GET /machines", func(w http.ResponseWriter, _ *http.Request) { answer(w, lab.Machines(), nil) })
	mux.HandleFunc("GET /balancers", func(w http.ResponseWriter, _ *http.Request) { answer(w, lab.Balancers(), nil) })
	mux.HandleFunc("POST /machines/{name}/exec", func(w http.ResponseWriter, r *http.Request) {
		var request ExecRequest
		err := read(r, &request)
		if err == nil && len(request.Argv) == 0 {
			err = errors.New("argv is empty")
		}
		var result ExecResult
		if err == nil {
			result, err = lab.Exec(r.Context(), r.PathValue("name"), request)
		}
		answer(w, result, err)
	})
	mux.HandleFunc("POST /provider/start", func(w http.ResponseWriter, r *http.Request) {
		var request StartRequest
		err := read(r, &request)
		if err == nil {
			err = lab.StartProvider(r.Context(), request)
		}
		answer(w, nil, err)
	})
	mux.HandleFunc("POST /provider/stop", func(w http.ResponseWriter, _ *http.Request) { answer(w, nil, lab.StopProvider()) })
	mux.HandleFunc("POST /core/restart", func(w http.ResponseWriter, r *http.Request) { answer(w, nil, lab.RestartCore(r.Context())) })
	mux.HandleFunc("POST /managements/{name}", func(w http.ResponseWriter, r *http.Request) {
		answer(w, nil, lab.AddManagement(r.Context(), r.PathValue("name")))
	})
	mux.HandleFunc("POST /clusters/{namespace}/{name}/management", func(w http.ResponseWriter, r *http.Request) {
		answer(w, nil, lab.PrepareManagement(r.Context(), clusterOf(r)))
	})
	for _, fault := range Faults {
		mux.HandleFunc("POST /machines/{name}/"+string(fault), func(w http.ResponseWriter, r *http.Request) {
			answer(w, nil, lab.Disturb(r.PathValue("name"), fault))
		})
	}
	for _, fault := range []Fault{Blackhole, Heal} {
		mux.HandleFunc("POST /balancers/{namespace}/{name}/"+string(fault), func(w http.ResponseWriter, r *http.Request) {
			answer(w, nil, lab.Blackhole(clusterOf(r), fault == Blackhole))
		})
	}
	return mux
}

func clusterOf(r *http.Request) types.NamespacedName {
	return types.NamespacedName{Namespace: r.PathValue("namespace"), Name: r.PathValue("name")}
}

func read(r *http.Request, request any) error {
	if err := json.NewDecoder(r.Body).Decode(request); err != nil {
		return fmt.Errorf("read request: %w", err)
	}
	return nil
}

// answer sends a value, or the error if there is one.
func answer(w http.ResponseWriter, value any, err error) {
	if err != nil {
		refuse(w, http.StatusConflict, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	// If the client has closed the connection, the answer is not needed.
	_ = json.NewEncoder(w).Encode(value)
}

type failure struct {
	Error string `json:"error"`
}

func refuse(w http.ResponseWriter, status int, err error) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(failure{Error: err.Error()})
}

func dial(w http.ResponseWriter, r *http.Request) {
	address := r.URL.Query().Get("addr")
	if _, err := netip.ParseAddrPort(address); err != nil {
		refuse(w, http.StatusBadRequest, fmt.Errorf("addr must be IP:PORT: %w", err))
		return
	}
	inside, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(r.Context(), "tcp", address)
	if err != nil {
		refuse(w, http.StatusBadGateway, err)
		return
	}
	outside, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		_ = inside.Close()
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	_, err = fmt.Fprintf(outside, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: %s\r\n\r\n", tunnel)
	if err != nil {
		_, _ = inside.Close(), outside.Close()
		return
	}
	Pipe(inside, bufferedConn{Conn: outside, reader: buffered})
}

// bufferedConn is a connection with data that was already read.
type bufferedConn struct {
	net.Conn
	reader io.Reader
}

func (c bufferedConn) Read(p []byte) (int, error) { return c.reader.Read(p) }

// CloseWrite closes one direction of the connection.
func (c bufferedConn) CloseWrite() error { return closeWrite(c.Conn) }

// Pipe copies data between two connections in both directions until both have ended, and closes both connections.
func Pipe(a, b net.Conn) {
	var group sync.WaitGroup
	for _, way := range [][2]net.Conn{{a, b}, {b, a}} {
		group.Go(func() {
			_, err := io.Copy(way[0], way[1])
			if err != nil {
				// If one direction fails, both connections are closed.
				_, _ = a.Close(), b.Close()
				return
			}
			_ = closeWrite(way[0])
		})
	}
	group.Wait()
	_, _ = a.Close(), b.Close()
}

func closeWrite(c net.Conn) error {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return c.Close()
}
