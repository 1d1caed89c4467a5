package main

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/labclient"
	"github.com/drover-project/drover/lab/internal/scenario"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/soak"
)

func scenarioCommands() []*cobra.Command {
	return []*cobra.Command{scenario.Command(startForScenario), scenario.DemoCommand(startForScenario), soak.Command(startForScenario)}
}

func startForScenario(ctx context.Context, dir string, setup harness.Setup, say func(string)) (harness.Lab, error) {
	provider := cmp.Or(setup.Provider, "drover")
	if setup.Nodes > 0 {
		provider = labclient.NoProvider
	}
	return labclient.Start(ctx, labclient.Options{
		Arguments: host.Arguments{
			ProviderLater: setup.ProviderLater, Nodes: setup.Nodes, Images: setup.Images, Releases: setup.Releases, S3: setup.S3,
			InPlaceUpdates: setup.InPlaceHooks, Metal3: setup.Metal3, EmptyHosts: setup.Hosts, PowerLosses: setup.PowerLosses,
		},
		Dir: dir, Provider: provider, Step: say, EndWithCaller: true,
	})
}
