package clustertest

import (
	"bufio"
	"context"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
)

// Execs serves exec with the code of container runtimes. Each pod reads one line, as the pod of a task does.
type Execs struct {
	// Config reaches the server as an API server. On Port of 127.0.0.1, the server is the kubelet for a real API server.
	Config *rest.Config
	Port   int32

	mu      sync.Mutex
	inputs  map[string][]string
	refusal string
}

// ServeExecs starts a server that ends with the test.
func ServeExecs(t *testing.T) *Execs {
	e, mux := &Execs{inputs: map[string][]string{}}, http.NewServeMux()
	mux.HandleFunc("/api/v1/namespaces/kube-system/pods/{pod}/exec", e.serve)
	mux.HandleFunc("/exec/kube-system/{pod}/task", e.serve)
	server := httptest.NewTLSServer(mux)
	t.Cleanup(server.Close)
	e.Config = &rest.Config{Host: server.URL}
	e.Config.CAData = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	e.Port = int32(server.Listener.Addr().(*net.TCPAddr).Port)
	return e
}

// Inputs returns the lines that a pod has received.
func (e *Execs) Inputs(pod string) []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.inputs[pod]
}

// Refuse makes the server refuse requests with a message. The empty message ends that.
func (e *Execs) Refuse(message string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.refusal = message
}

func (e *Execs) serve(w http.ResponseWriter, req *http.Request) {
	e.mu.Lock()
	refusal := e.refusal
	e.mu.Unlock()
	if refusal != "" {
		http.Error(w, refusal, http.StatusForbidden)
		return
	}
	query := req.URL.Query()
	streams := &remotecommand.Options{Stdin: query.Has("stdin") || query.Has("input"), Stdout: query.Has("stdout") || query.Has("output")}
	remotecommand.ServeExec(w, req, e, req.PathValue("pod"), "", query.Get("container"), query["command"], streams,
		time.Minute, time.Minute, remotecommand.SupportedStreamingProtocols)
}

// ExecInContainer implements remotecommand.Executor.
func (e *Execs) ExecInContainer(_ context.Context, pod, _, _ string, _ []string, in io.Reader, out, _ io.WriteCloser, _ bool, _ <-chan remotecommand.TerminalSize, _ time.Duration) error {
	line, err := bufio.NewReader(in).ReadString('\n')
	if err != nil {
		return err
	}
	e.mu.Lock()
	e.inputs[pod] = append(e.inputs[pod], line)
	e.mu.Unlock()
	_, err = io.WriteString(out, "received")
	return err
}
