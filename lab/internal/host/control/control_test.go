package control

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"github.com/drover-project/drover/lab/internal/infra"
	"github.com/drover-project/drover/lab/internal/infra/balancer"
	"github.com/drover-project/drover/lab/internal/machine"
)

var cluster = types.NamespacedName{Namespace: "default", Name: "c"}

// fakeLab has one machine, named m1.
type fakeLab struct {
	mu     sync.Mutex
	faults []string
	silent []string
	down   chan struct{}
}

func (f *fakeLab) Status() Status { return Status{Ready: true, Provider: "p"} }

func (f *fakeLab) Machines() []machine.Info {
	return []machine.Info{{Name: "m1", IP: netip.MustParseAddr("10.77.1.1"), State: machine.Running}}
}

func (f *fakeLab) Balancers() []infra.Balancer {
	return []infra.Balancer{{Cluster: cluster, Backends: []balancer.Status{{Address: netip.MustParseAddrPort("10.77.1.1:6443")}}}}
}

func (f *fakeLab) Disturb(name string, fault Fault) error {
	if name != "m1" {
		return fmt.Errorf("%s machine %s: no such machine", fault, name)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.faults = append(f.faults, string(fault))
	return nil
}

func (f *fakeLab) Exec(_ context.Context, _ string, request ExecRequest) (ExecResult, error) {
	return ExecResult{Stdout: []byte(strings.Join(request.Argv, " ")), Stderr: request.Stdin, ExitCode: 3}, nil
}

func (f *fakeLab) Blackhole(cluster types.NamespacedName, on bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.silent = append(f.silent, fmt.Sprintf("%s %t", cluster, on))
	return nil
}

func (f *fakeLab) StopProvider() error { return errors.New("no provider under test is running") }

func (f *fakeLab) StartProvider(_ context.Context, request StartRequest) error {
	return fmt.Errorf("started with %v", request.Args)
}

func (f *fakeLab) RestartCore(context.Context) error { return nil }

func (f *fakeLab) AddManagement(_ context.Context, name string) error {
	return fmt.Errorf("a management cluster %s was started already", name)
}

func (f *fakeLab) PrepareManagement(_ context.Context, cluster types.NamespacedName) error {
	return fmt.Errorf("%s has no kubeconfig", cluster)
}

func (f *fakeLab) Down() { close(f.down) }

// start serves a fake lab on a socket whose path is too long for a socket address.
func start(t *testing.T) (*Client, *fakeLab) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), strings.Repeat("long", 30))
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "control.sock")
	listener, err := Listen(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	lab := &fakeLab{down: make(chan struct{})}
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- Serve(ctx, listener, lab) }()
	client := NewClient(path)
	t.Cleanup(func() {
		client.Close()
		cancel()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	return client, lab
}

func TestQuestionsAndCommands(t *testing.T) {
	client, lab := start(t)
	ctx := t.Context()
	if status, err := client.Status(ctx); err != nil || !status.Ready || status.Provider != "p" {
		t.Errorf("status %+v, %v", status, err)
	}
	if machines, err := client.Machines(ctx); err != nil || !reflect.DeepEqual(machines, lab.Machines()) {
		t.Errorf("machines %+v, %v", machines, err)
	}
	if balancers, err := client.Balancers(ctx); err != nil || !reflect.DeepEqual(balancers, lab.Balancers()) {
		t.Errorf("balancers %+v, %v", balancers, err)
	}
	for _, fault := range Faults {
		if err := client.Disturb(ctx, "m1", fault); err != nil {
			t.Error(err)
		}
	}
	if diff := cmp.Diff([]string{"kill", "boot", "freeze", "thaw", "cut", "heal", "readdress"}, lab.faults); diff != "" {
		t.Error(diff)
	}
	for _, fault := range []Fault{Blackhole, Heal} {
		if err := client.DisturbBalancer(ctx, cluster, fault); err != nil {
			t.Error(err)
		}
	}
	if diff := cmp.Diff([]string{"default/c true", "default/c false"}, lab.silent); diff != "" {
		t.Error(diff)
	}
	result, err := client.Exec(ctx, "m1", ExecRequest{Argv: []string{"echo", "x"}, Stdin: []byte("in")})
	if err != nil || string(result.Stdout) != "echo x" || string(result.Stderr) != "in" || result.ExitCode != 3 {
		t.Errorf("exec %+v, %v", result, err)
	}
	if err := client.Down(ctx); err != nil {
		t.Error(err)
	}
	<-lab.down
}

// endingLab closes the socket before Down returns, as a real lab can.
type endingLab struct {
	Lab
	end      context.CancelFunc
	answered <-chan struct{}
}

func (l endingLab) Down() {
	l.end()
	<-l.answered
}

func TestDownRespondsBeforeTheLabEnds(t *testing.T) {
	path := filepath.Join(t.TempDir(), "control.sock")
	listener, err := Listen(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	ctx, end := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() {
		served <- Serve(ctx, listener, endingLab{Lab: &fakeLab{}, end: end, answered: t.Context().Done()})
	}()
	client := NewClient(path)
	defer client.Close()
	if err := client.Down(t.Context()); err != nil {
		t.Error(err)
	}
	if err := <-served; err != nil {
		t.Error(err)
	}
}

func TestRefusals(t *testing.T) {
	client, _ := start(t)
	ctx := t.Context()
	for want, err := range map[string]error{
		"kill machine m2: no such": client.Disturb(ctx, "m2", Kill),
		"404 Not Found":            client.Disturb(ctx, "m1", "explode"),
		"argv is empty":            second(client.Exec(ctx, "m1", ExecRequest{})),
		"no provider under test":   client.StopProvider(ctx),
		"started with [-v=2 -x]":   client.StartProvider(ctx, StartRequest{Args: []string{"-v=2", "-x"}}),
		"cluster x/y was started":  client.AddManagement(ctx, "x/y"),
		"a/b has no kubeconfig":    client.PrepareManagement(ctx, types.NamespacedName{Namespace: "a", Name: "b"}),
		"addr must be IP:PORT":     second(client.DialContext(ctx, "tcp", "localhost:1")),
		"connection refused":       second(client.DialContext(ctx, "tcp", "127.0.0.1:1")),
		"does not answer":          NewClient(filepath.Join(t.TempDir(), "control.sock")).Down(ctx),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func second[T any](_ T, err error) error { return err }

func TestTunnelPassesDataBothWays(t *testing.T) {
	client, _ := start(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	go func() {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		// Speaking first shows that nothing gets lost behind the handshake.
		_, _ = io.WriteString(conn, "hello ")
		_, _ = io.Copy(conn, conn)
		_ = conn.Close()
	}()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	conn, err := client.DialContext(ctx, "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	// The end of the context is the end of the dialling, not of the connection.
	cancel()
	_ = conn.SetDeadline(time.Now().Add(10 * time.Second))
	if _, err := io.WriteString(conn, "world"); err != nil {
		t.Fatal(err)
	}
	if err := conn.(interface{ CloseWrite() error }).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	answer, err := io.ReadAll(conn)
	if err != nil || string(answer) != "hello world" {
		t.Errorf("got %q, %v", answer, err)
	}
	_ = conn.Close()
}
