// Command bench measures what control-plane providers need to manage many
// clusters.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"github.com/spf13/cobra"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/lab/internal/bench"
	"github.com/drover-project/drover/lab/internal/bench/report"
	"github.com/drover-project/drover/lab/internal/machine/sandbox"
)

// docs is the directory of the page performance.md.
const docs = "docs"

func main() { os.Exit(run()) }

func run() int {
	if len(os.Args) > 1 {
		if applet, ok := sandbox.Applets[os.Args[1]]; ok {
			return applet(os.Args[2:])
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := command().ExecuteContext(ctx); err != nil {
		return 1
	}
	return 0
}

func command() *cobra.Command {
	var o bench.Options
	var compare string
	c := &cobra.Command{
		Use: "bench", Short: "Measure what control-plane providers need to manage many clusters", SilenceUsage: true,
		RunE: func(c *cobra.Command, _ []string) error {
			if compare == "" {
				return report.Add(docs)
			}
			if err := o.Validate(); err != nil {
				return err
			}
			load, commit := bench.Load(), bench.Commit(c.Context())
			results, err := measureAll(c.Context(), strings.Split(compare, ","))
			load = max(load, bench.Load())
			for i := range results {
				results[i].Load, results[i].Commit = load, commit
			}
			if !o.Profile {
				err = errors.Join(err, report.Add(docs, results...))
			}
			return errors.Join(err, report.Print(c.OutOrStdout(), results))
		},
	}
	f := c.PersistentFlags()
	f.StringVar(&compare, "compare", "drover,kcp", "Providers to measure, separated by commas: drover, kcp. If empty, the page is only written again.")
	f.IntVar(&o.Clusters, "clusters", 50, "Number of workload clusters, each with 3 servers.")
	f.IntVar(&o.Workers, "workers", bench.Workers, "Number of workers of each cluster.")
	f.IntVar(&o.Created, "created", 0, "Number of clusters that the providers create. The others are copies of these, which saves hours. If 0, all are created.")
	f.BoolVar(&o.Real, "real", false, "Give each cluster a real API server, to check the simulation. Each needs about 400 MB.")
	f.IntVar(&o.Unreachable, "unreachable", 0, "Number of clusters that become unreachable after the upgrade. Other clusters are upgraded meanwhile.")
	f.BoolVar(&o.Profile, "profile", false, "Save profiles of the CPU beside the logs in "+bench.Dir+", and store no result.")
	f.IntVar(&o.Upgrades, "upgrades", 10, "Number of clusters that are upgraded simultaneously.")
	f.DurationVar(&o.Boot, "boot", 2*time.Minute, "Time that each new machine needs during an upgrade.")
	f.DurationVar(&o.Rest, "rest", bench.FullRest, "Duration of the phase without changes. Providers check each cluster every 10 minutes.")
	f.DurationVar(&o.Latency, "latency", 0, "Time that is added to each round trip to a workload cluster.")
	f.BoolVar(&o.Brief, "brief", false, "Leave out the quiet minutes before the first cluster and after the last one.")
	f.StringVar((*string)(&o.Until), "until", string(bench.After), fmt.Sprintf("Last phase of the measurement, one of %v.", bench.Phases))
	c.AddCommand(&cobra.Command{
		Use: "measure", Hidden: true, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			// The simulated clusters share the processors with the measured program, and memory is plentiful.
			debug.SetGCPercent(400)
			// A negative verbosity leaves only errors.
			ctrl.SetLogger(funcr.New(func(_, text string) { fmt.Fprintln(os.Stderr, text) }, funcr.Options{Verbosity: -1}))
			// The code of container runtimes, which the simulated clusters use, logs each refused connection as an error.
			klog.SetLogger(logr.Discard())
			o.Program = compare
			result, err := bench.Measure(c.Context(), o, func(phase bench.Phase, usage bench.Usage) {
				fmt.Fprintf(os.Stderr, "%s %s, %d clusters, %s: %s\n", time.Now().Format(time.TimeOnly), compare, o.Clusters, phase, usage)
			})
			if result == nil {
				return err
			}
			return errors.Join(err, json.NewEncoder(os.Stdout).Encode(result))
		},
	})
	return c
}

// measureAll measures all programs simultaneously, so that everything else that uses
// the computer affects all programs. The result contains all complete phases.
func measureAll(ctx context.Context, programs []string) ([]bench.Result, error) {
	results, errs := make([]bench.Result, len(programs)), make([]error, len(programs))
	var group sync.WaitGroup
	for i, program := range programs {
		group.Go(func() { results[i], errs[i] = isolated(ctx, program) })
	}
	group.Wait()
	return slices.DeleteFunc(results, func(r bench.Result) bool { return r.Phases == nil }), errors.Join(errs...)
}

// isolated measures a program in namespaces of its own, with the flags of this process.
func isolated(ctx context.Context, program string) (result bench.Result, err error) {
	self, err := os.Executable()
	if err != nil {
		return result, fmt.Errorf("find own binary: %w", err)
	}
	var out bytes.Buffer
	cmd := exec.CommandContext(ctx, self, slices.Concat([]string{"measure"}, os.Args[1:], []string{"--compare=" + program})...)
	cmd.Stdout, cmd.Stderr = &out, os.Stderr
	// An interrupted measurement still prints its complete phases.
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, time.Minute
	wait, err := sandbox.Start(cmd, true)
	if err != nil {
		return result, err
	}
	if err = wait(); err != nil {
		err = fmt.Errorf("measure %s: %w; see the logs in %s", program, err, bench.Dir)
	}
	if out.Len() == 0 {
		return result, err
	}
	return result, errors.Join(err, json.Unmarshal(out.Bytes(), &result))
}
