package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"sync"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/readonly"
	"github.com/drover-project/drover/internal/plugin/ui"
)

// serving holds the flags of ui.
type serving struct {
	fleetFlags
	port      uint
	noBrowser bool
}

func uiHelp() string {
	return help(`Show all clusters on a live, read-only page in the browser, until you press Ctrl-C. The command
reads the management cluster with your credentials, and reads no Secret and no workload cluster.
The printed address contains a token: keep the address to yourself.

Overview:
Clusters that need an operator come first, and the title of the tab has their number. Held and
paused clusters are counted separately, unless they have a warning. Filter by
state and by namespace, or search. The search finds the clusters that have all of your words in
their name, namespace, state, versions or message. If the manager has waves, each cluster shows its
wave, and the word "wave:2" finds the clusters of wave 2. With fleets, "fleet:NAME" finds those of
one fleet. The colors follow the light or dark
setting of your system.`, termList("Keys", []explain.Term{
		{Name: "/", Meaning: "Search."},
		{Name: "Up, Down", Meaning: "Select a cluster. PageUp, PageDown, Home and End work too."},
		{Name: "Enter", Meaning: "Open the cluster. In the search field, open the first cluster."},
		{Name: "Esc", Meaning: "Return to the overview. In the overview, clear the filter."},
	}), `One cluster:
The page of a cluster shows the waits with their blockers, advice and runbook, and each Machine with
the step of a server that leaves or is changed in place. It also shows the etcd members and the
conditions as the manager has last reported them, and the newest 50 snapshots, restores and events.
The events are those of the control plane and its current Machines.

Control planes are watched. The other objects are listed every 5 seconds and after a change of the
control plane, while the cluster is open in a visible tab. A connection to the management cluster
that stays silent is noticed after up to 90 seconds.

Security:
- The command listens only on 127.0.0.1, and responds only to GET with the Host 127.0.0.1 or
  localhost.
- Every request for data needs the random token in the address. The page removes the token from the
  address bar, and keeps it in the browser's storage for that port.
- The token is in no cookie and on no command line. The browser starts with a file that only you can
  read.
- Names and messages are shown as text. A Content Security Policy forbids other origins and inline
  scripts.`, exitCodes(map[int]string{0: "You have pressed Ctrl-C.", exitFailure: "The command has failed."}))
}

func uiCommand() *cobra.Command {
	s := &serving{}
	c := &cobra.Command{
		Use:   "ui",
		Short: "Show all clusters on a live, read-only page in the browser",
		Long:  uiHelp(),
		Example: `  kubectl drover ui -A
  kubectl drover ui -A -l env=production --port 8080 --no-browser`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return s.run(c.Context(), c.OutOrStdout(), c.ErrOrStderr()) },
	}
	s.add(c.Flags())
	c.Flags().UintVar(&s.port, "port", 0, "Port on 127.0.0.1. Defaults to a free port")
	c.Flags().BoolVar(&s.noBrowser, "no-browser", false, "Only print the address of the page")
	return c
}

func (s *serving) run(ctx context.Context, out, warnings io.Writer) error {
	if s.port > math.MaxUint16 {
		return fmt.Errorf("--port %d is out of range: the highest port is %d", s.port, math.MaxUint16)
	}
	config, filter, err := s.load("")
	if err != nil {
		return err
	}
	source, err := fleet.NewSource(config, filter)
	if err != nil {
		return err
	}
	// The server limits the reads itself.
	config = rest.CopyConfig(config)
	config.QPS = -1
	reader, err := readonly.New(config)
	if err != nil {
		return err
	}
	board := ui.NewBoard(s.title(config, filter))
	server, err := ui.Listen(ctx, uint16(s.port), board, reader)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	var background sync.WaitGroup
	var served error
	background.Go(func() { served = server.Serve(ctx); cancel() })
	// The address is printed only if the first list has worked.
	announce := sync.OnceValue(func() error {
		if !s.noBrowser {
			background.Go(func() {
				if err := ui.Open(ctx, server.URL()); err != nil {
					_, _ = fmt.Fprintf(warnings, "Warning: %v. Open the address yourself.\n", err)
				}
			})
		}
		_, err := fmt.Fprintf(out, "The page is at %s\nPress Ctrl-C to stop.\n", server.URL())
		return err
	})
	err = source.Watch(ctx, func(v fleet.View) error {
		board.Show(v)
		return announce()
	})
	cancel()
	background.Wait()
	return errors.Join(err, served)
}

// title names the management cluster and the choice of clusters.
func (s *serving) title(config *rest.Config, filter fleet.Filter) string {
	name := s.access.overrides.CurrentContext
	if kubeconfig, err := s.access.rules.Load(); err == nil && s.access.overrides.ClusterInfo.Server == "" {
		name = cmp.Or(name, kubeconfig.CurrentContext)
	}
	title := cmp.Or(name, config.Host) + " · all namespaces"
	if filter.Namespace != "" {
		title = cmp.Or(name, config.Host) + " · namespace " + filter.Namespace
	}
	if filter.Selector != "" {
		title += " · " + filter.Selector
	}
	return title
}
