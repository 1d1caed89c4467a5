// Package cri is the container runtime of the lab's machines. The package serves the Kubernetes container
// runtime interface (CRI, v1). Containers are ordinary processes of the machine. All pods share the machine's network,
// and resource limits have no effect.
//
// Without a Catalog, every image exists. Containers run as root and see all files of the machine, with their volumes
// mounted. A container without a command sleeps until a request to stop. With a Catalog, only the images of the catalog
// exist. Containers see only the files of their image and volumes, and run as the user of their pod if the lab
// has other users. Options.ProgramDir adds such images to a machine without a Catalog.
//
// The server is a separate process, so that containers continue when the kubelet or RKE2 restarts. All containers end
// with the server, even if the server is killed.
package cri

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"google.golang.org/grpc"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// Applet is the name of Main in the lab's binary.
const Applet = "cri"

// stopGrace is the grace period of containers when the server ends.
const stopGrace = 3 * time.Second

// Options configure the server.
type Options struct {
	// Socket is the path of the server's unix socket.
	Socket string
	// NodeIP is the address of the machine and of all pods.
	NodeIP string
	// Images are the images that can be pulled. nil means that all images exist, and that containers see all files of
	// the machine.
	Images Catalog
	// ProgramDir counts only without Images. An image with a file in this directory, named by ProgramName, contains only
	// this binary, and runs as root by default. Empty for none.
	ProgramDir string
	// StateDir is the directory in which the server records containers for its next start. Empty for none.
	StateDir string
	// Log receives a line for each start and end of a container.
	Log io.Writer
}

// Main serves until SIGTERM or SIGINT and returns the exit code. The arguments are --socket, --node-ip and --state.
// The log goes to standard error.
func Main(args []string) int {
	if len(args) > 0 && args[0] == syncDelayCommand {
		return syncDelayMain(args[1:])
	}
	if len(args) > 0 && args[0] == shimCommand {
		return shimMain()
	}
	flags := flag.NewFlagSet(Applet, flag.ContinueOnError)
	options := Options{Log: os.Stderr, ProgramDir: paths.ProgramDir}
	flags.StringVar(&options.Socket, "socket", "", "path of the unix socket to serve on")
	flags.StringVar(&options.NodeIP, "node-ip", "", "address of this machine, which all its pods share")
	flags.StringVar(&options.StateDir, "state", "", "directory in which containers are recorded")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := Run(ctx, options); err != nil {
		fmt.Fprintln(os.Stderr, "cri:", err)
		return 1
	}
	return 0
}

// Run serves until ctx ends, and then stops all containers. Run returns an error if another runtime uses the socket.
func Run(ctx context.Context, options Options) error {
	if options.Socket == "" || net.ParseIP(options.NodeIP) == nil {
		return fmt.Errorf("a socket and the machine's address are needed, got %q and %q", options.Socket, options.NodeIP)
	}
	listener, err := listen(ctx, options.Socket)
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }()
	service := newService(options, slog.New(slog.NewTextHandler(options.Log, nil)))
	if err := os.MkdirAll(service.rootDir, 0o755); err != nil {
		return fmt.Errorf("directory of root file systems: %w", err)
	}
	if err := service.restore(); err != nil {
		return err
	}
	streams, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("port for streams: %w", err)
	}
	defer func() { _ = streams.Close() }()
	if service.streams, err = newStreams(service, streams.Addr()); err != nil {
		return fmt.Errorf("server for streams: %w", err)
	}
	server := grpc.NewServer(grpc.WaitForHandlers(true))
	runtimeapi.RegisterRuntimeServiceServer(server, service)
	runtimeapi.RegisterImageServiceServer(server, &images{store: service.images})

	failed := make(chan error, 2)
	streamServer := &http.Server{Handler: service.streams, ReadHeaderTimeout: headerTimeout}
	go func() { failed <- fmt.Errorf("streaming server: %w", streamServer.Serve(streams)) }()
	go func() { failed <- fmt.Errorf("serve on %s: %w", options.Socket, server.Serve(listener)) }()
	select {
	case err = <-failed:
	case <-ctx.Done():
	}
	// Stop waits for current calls, and no container starts afterwards.
	server.Stop()
	service.stopAll(stopGrace)
	// Open streams end with this process.
	return errors.Join(err, streamServer.Close())
}

// listen creates the socket, unless another server accepts connections there.
func listen(ctx context.Context, socket string) (net.Listener, error) {
	if Answers(ctx, socket) {
		return nil, fmt.Errorf("another runtime serves on %s", socket)
	}
	if err := os.MkdirAll(filepath.Dir(socket), 0o755); err != nil {
		return nil, fmt.Errorf("directory of the socket: %w", err)
	}
	if err := os.Remove(socket); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("old socket: %w", err)
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "unix", socket)
	if err != nil {
		return nil, fmt.Errorf("listen: %w", err)
	}
	return listener, nil
}

// Answers reports whether a server accepts connections on the socket.
func Answers(ctx context.Context, socket string) bool {
	conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "unix", socket)
	if err != nil {
		return false
	}
	_ = conn.Close()
	return true
}
