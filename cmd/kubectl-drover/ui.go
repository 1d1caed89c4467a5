package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"

	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/readonly"
	"github.com/drover-project/drover/internal/plugin/ui"
)

// serving holds the flags of ui.
type serving struct {
	fleetFlags
	port      uint16
	noBrowser bool
}

func uiCommand() *cobra.Command {
	s := &serving{}
	c := &cobra.Command{
		Use:   "ui",
		Short: "Show all clusters on a live, read-only page in the browser",
		Long: `Show all clusters on a live, read-only page in the browser.

The command reads the management cluster with your credentials, and reads no Secrets. The page is served only on
127.0.0.1, until you press Ctrl-C. The printed address contains a token: keep the address to yourself.`,
		Example: `  kubectl drover ui -A
  kubectl drover ui -A -l env=production --port 8080 --no-browser`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return s.run(c.Context(), c.OutOrStdout(), c.ErrOrStderr()) },
	}
	s.add(c.Flags())
	c.Flags().Uint16Var(&s.port, "port", 0, "Port on 127.0.0.1. Defaults to a free port")
	c.Flags().BoolVar(&s.noBrowser, "no-browser", false, "Only print the address of the page")
	return c
}

func (s *serving) run(ctx context.Context, out, warnings io.Writer) error {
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
	server, err := ui.Listen(ctx, s.port, board, reader)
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
