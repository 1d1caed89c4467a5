// Command lab is the lab: real etcd, Kubernetes and Cluster API, with machines, on one Linux computer. Under
// other names, the same binary is every small binary inside a lab and its machines.
package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/labclient"
	"github.com/drover-project/drover/lab/internal/machine/cri"
	"github.com/drover-project/drover/lab/internal/machine/guest"
	"github.com/drover-project/drover/lab/internal/machine/kubenode"
	"github.com/drover-project/drover/lab/internal/machine/sandbox"
)

func main() { os.Exit(run(os.Args)) }

func run(args []string) int {
	if applet, rest, ok := findApplet(args); ok {
		return applet(rest)
	}
	// The messages of the client do not help users. Without a logger, the first warning prints a stack trace.
	ctrl.SetLogger(logr.Discard())
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := newRootCommand().ExecuteContext(ctx); err != nil {
		var exit exitCode
		if errors.As(err, &exit) {
			return int(exit)
		}
		fmt.Fprintln(os.Stderr, "Error:", err)
		return 1
	}
	return 0
}

// exitCode ends the program with an exit code and without a message.
type exitCode int

// Error implements error.
func (c exitCode) Error() string { return fmt.Sprintf("exit status %d", int(c)) }

// findApplet finds a hidden command by the name of the binary (a link named curl is curl), or else by the first
// argument.
func findApplet(args []string) (run func([]string) int, rest []string, found bool) {
	if len(args) == 0 {
		return nil, nil, false
	}
	if run, ok := applets[filepath.Base(args[0])]; ok {
		return run, args[1:], true
	}
	if len(args) > 1 {
		if run, ok := applets[args[1]]; ok {
			return run, args[2:], true
		}
	}
	return nil, nil, false
}

// applets are the hidden commands by name.
var applets = map[string]func([]string) int{
	host.Applet:     host.Main,
	cri.Applet:      cri.Main,
	kubenode.Applet: kubenode.Main,

	labclient.ListenApplet: labclient.ListenMain,
}

func init() {
	maps.Copy(applets, sandbox.Applets)
	maps.Copy(applets, guest.Applets)
}
