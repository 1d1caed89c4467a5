// Package web is a server and a client for pods with networks of their own. The pods mount the lab's binary, so that
// they need no image of another project.
package web

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// Applet is the name of the command in the lab's binary.
const Applet = "lab-web"

// The verbs of the command.
const (
	// Serve answers on Port.
	Serve = "serve"
	// Call requests the URL in the next argument again and again, and prints a Result for each call.
	Call = "call"
)

// Port is the port of the server.
const Port = 8080

const (
	// lameDuck is how long the server answers after SIGTERM: kube-proxy learns about the end of a pod later than the pod.
	lameDuck    = 5 * time.Second
	callPeriod  = 250 * time.Millisecond
	callTimeout = 3 * time.Second
)

// Main runs the command, and returns the exit code.
func Main(args []string) int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	var err error
	switch {
	case len(args) == 1 && args[0] == Serve:
		err = serve(ctx)
	case len(args) == 2 && args[0] == Call:
		err = call(ctx, args[1], os.Stdout)
	default:
		err = errors.New("usage: " + Serve + " | " + Call + " URL")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, Applet+":", err)
		return 1
	}
	return 0
}

func serve(ctx context.Context) error {
	name, err := os.Hostname()
	if err != nil {
		return err
	}
	server := &http.Server{
		Addr: fmt.Sprintf(":%d", Port), ReadHeaderTimeout: callTimeout,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, name) }),
	}
	context.AfterFunc(ctx, func() {
		time.Sleep(lameDuck)
		_ = server.Close()
	})
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
