// Command drover is the manager of the RKE2 bootstrap and control-plane
// providers for Cluster API.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/pflag"
	_ "golang.org/x/crypto/x509roots/fallback" // the image has no certificate authorities
	"k8s.io/client-go/rest"
	cliflag "k8s.io/component-base/cli/flag"
	"k8s.io/component-base/logs"
	_ "k8s.io/component-base/logs/json/register" // makes --logging-format=json known
	"k8s.io/klog/v2"
	"sigs.k8s.io/cluster-api/feature"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/internal/buildinfo"
	"github.com/drover-project/drover/internal/manager"
)

func main() {
	if os.Getenv("GOGC") == "" {
		paceCollections(collectionInterval)
	}
	if err := run(ctrl.SetupSignalHandler(), os.Args[1:]); err != nil {
		if errors.Is(err, pflag.ErrHelp) {
			return
		}
		fmt.Fprintln(os.Stderr, "drover:", err)
		os.Exit(1)
	}
}

// commandLine returns all flags, also those that libraries add, and the value of --version.
func commandLine(s *settings) (flags *pflag.FlagSet, version *bool) {
	flags = pflag.NewFlagSet("drover", pflag.ContinueOnError)
	flags.SetNormalizeFunc(cliflag.WordSepNormalizeFunc)
	flags.AddGoFlagSet(flag.CommandLine)
	s.addTo(flags)
	return flags, flags.Bool("version", false, "Print the version and exit, as the command \"drover version\" does.")
}

func run(ctx context.Context, args []string) error {
	var s settings
	flags, version := commandLine(&s)
	if err := flags.Parse(args); err != nil {
		return err
	}
	build := buildinfo.Get()
	if *version || slices.Equal(flags.Args(), []string{"version"}) {
		_, err := fmt.Print(build.Text())
		return err
	}
	options, err := s.options(flags.Args())
	if err != nil {
		return err
	}
	if err := s.startLogging(); err != nil {
		return fmt.Errorf("failed to set up logging: %w", err)
	}
	defer logs.FlushLogs()
	s.startProfiling()
	ctrl.SetLogger(klog.Background())
	klog.Background().Info("Starting Drover", "version", build.Version, "commit", build.Commit)
	if feature.Gates.Enabled(feature.InPlaceUpdates) {
		// Installations of CAPRKE2 set the gate. An adoption must not change how their Machines are rolled out.
		klog.Background().Info("The feature gate InPlaceUpdates has no effect: set spec.rollout.inPlace.mode of an RKE2ControlPlane, and register the runtime extension for workers")
	}
	if s.decisionTrace == "" {
		return manage(ctx, s, options)
	}
	decisions, err := openTrace(s.decisionTrace, s.traceMaxSize)
	if err != nil {
		return err
	}
	options.Trace = decisions
	return errors.Join(manage(ctx, s, options), decisions.Close())
}

// manage runs the manager until ctx ends and all controllers have stopped.
func manage(ctx context.Context, s settings, options manager.Options) error {
	config, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("failed to find the management cluster: %w; set --kubeconfig or run Drover in the management cluster", err)
	}
	config = rest.AddUserAgent(config, "drover")
	config.QPS, config.Burst = s.qps, s.burst
	if err := mergeWorkloadHosts(config); err != nil {
		return err
	}
	mgr, err := manager.New(ctx, config, options)
	if err != nil {
		return err
	}
	return mgr.Start(ctx)
}
