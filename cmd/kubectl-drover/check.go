package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/check/gather"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload"
)

// checking holds the flags of check.
type checking struct {
	fleetFlags
	output   output
	timeouts workload.Timeouts
	version  string
	options  check.Options
	strict   bool
}

func checkHelp() string {
	return help(`Find what would stop an upgrade, before you change the version. The command reads with your own
permissions, and never writes.

Without CLUSTER, the flags -A, -n or -l choose the clusters. The command then reads 32 clusters at a
time, and prints only the findings, for each cluster as soon as they are complete.`, termList("Checks", check.Terms()),
		`The checks removed-flags and budgets assume that the workers get the version after the servers. Pods
that a drain skips do not count.`, termList("Results", check.ResultTerms()),
		`The worst result decides. With -o json, the key "result" is in the whole report, in each of its
"clusters", in their "checks", and in their "findings".

Removed APIs:
The source is the metric apiserver_requested_deprecated_apis. Each API server has its own metric, so
the plugin asks each server, through a port-forward or at port 6443. A patch upgrade removes no API,
and always passes.

An API server forgets the calls when it restarts. If one has run for less than --min-api-uptime, the
result is unknown. A client that calls less often than that can be missed. After you have updated a
client, the finding stays until the next restart.

Limits:
- The plugin does not see the free space of disks, the certificates of workers, and snapshots
  outside of the bucket.
- Settings come from the current specs, and from what RKE2 has reported at its last start. Files
  that were edited since, and patches of a ClusterClass for the new version, are not seen.
- A later patch release than this plugin knows counts as its minor version.
- The quota of etcd 3.5 comes from the spec.
- The plugin does not check that the release exists.`, exitCodes(map[int]string{
			0:           "No check is blocked or unknown. There may be warnings.",
			exitFailure: "The command has failed, for example for a wrong flag, or because no cluster matches.",
			exitBlocked: "A check is blocked. With --strict, a warning is enough.",
			exitUnknown: "No check is blocked, but a check is unknown.",
		}))
}

func checkCommand() *cobra.Command {
	k := &checking{}
	c := &cobra.Command{
		Use:   "check (CLUSTER | -A) --version VERSION",
		Short: "Find what would stop an upgrade",
		Long:  checkHelp(),
		Example: "  kubectl drover check prod -n shop --version v1.36.3+rke2r1\n  kubectl drover check -A -l env=prod --version v1.36.3+rke2r1\n" +
			"  kubectl drover check -A --version v1.36.3+rke2r1 -o json | jq -r '.clusters[] | select(.result == \"blocked\") | .name'",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := k.validate(args); err != nil {
				return err
			}
			ctx := workload.WithTimeouts(cmd.Context(), k.timeouts)
			if len(args) == 0 {
				return k.fleet(ctx, cmd.OutOrStdout())
			}
			s, err := k.access.open(args[0])
			if err != nil {
				return err
			}
			return k.one(ctx, s, cmd.OutOrStdout())
		},
	}
	flags := c.Flags()
	k.add(flags)
	k.output.add(flags)
	k.timeouts.AddFlags(flags, inspect.DefaultCall)
	flags.Lookup("all-namespaces").Usage = "Check the clusters of all namespaces"
	flags.StringVar(&k.version, "version", "", "RKE2 version after the upgrade (required)")
	flags.DurationVar(&k.options.MinUptime, "min-api-uptime", 24*time.Hour, "Minimum uptime of each API server for a pass of removed-apis: a restart resets the metric")
	flags.DurationVar(&k.options.MaxSnapshotAge, "max-snapshot-age", 24*time.Hour, "Maximum age of the newest snapshot without a warning")
	flags.StringSliceVar(&k.options.Skip, "skip", nil, "Checks to leave out: "+strings.Join(check.Names(), ", "))
	flags.BoolVar(&k.strict, "strict", false, "Exit with 4 also for a warning")
	_ = c.RegisterFlagCompletionFunc("skip", cobra.FixedCompletions(check.Names(), cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	return c
}

// validate checks the command line before anything is read.
func (k *checking) validate(args []string) (err error) {
	choosesMany := k.allNamespaces || k.selector != ""
	switch {
	case len(args) > 0 && choosesMany:
		return errors.New("name a CLUSTER, or choose clusters with -A or -l, but not both")
	case len(args) > 0 && args[0] == "":
		return errors.New("the name of the CLUSTER is empty")
	case len(args) == 0 && !choosesMany && k.access.overrides.Context.Namespace == "":
		return errors.New("name a CLUSTER, or choose clusters with -A, -n or -l")
	case k.version == "":
		return errors.New("--version is required: name the RKE2 version after the upgrade, for example --version v1.36.3+rke2r1")
	}
	if k.options.Target, err = version.Parse(k.version); err != nil {
		return fmt.Errorf("--version: %w", err)
	}
	return errors.Join(k.options.Validate(), k.output.check(), k.timeouts.Validate())
}

func (k *checking) one(ctx context.Context, s *inspect.Session, out io.Writer) error {
	facts, err := gather.Facts(ctx, s, k.options)
	if ctx.Err() != nil {
		err = ctx.Err()
	}
	if err != nil {
		return lacking(fmt.Errorf("failed to check the upgrade: %w", err), s.Denied.Denied())
	}
	report := check.NewReport(k.options, []check.Cluster{check.Judge(k.options, facts)})
	if err := k.output.write(out, report); err != nil {
		return err
	}
	return k.outcome(report)
}

// fleet checks the chosen clusters. No cluster is a failure, so that a wrong selector does not pass a pipeline.
func (k *checking) fleet(ctx context.Context, out io.Writer) error {
	config, filter, err := k.load("")
	if err != nil {
		return err
	}
	source, err := fleet.NewSource(config, filter)
	if err != nil {
		return err
	}
	clusters, err := source.List(ctx)
	if err != nil {
		return err
	}
	if len(clusters) == 0 {
		return fmt.Errorf("found %s", nothing(filter))
	}
	var keys []client.ObjectKey
	// The list begins with the clusters that need an operator, which may use up their timeouts.
	for _, c := range slices.Backward(clusters) {
		if key := (client.ObjectKey{Namespace: c.Namespace, Name: c.Name}); !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return k.many(ctx, keys, func(key client.ObjectKey) (*inspect.Session, error) { return inspect.NewSession(config, key) }, out)
}

// many prints the rows of each cluster at once, so that an unreachable cluster delays no other.
func (k *checking) many(ctx context.Context, keys []client.ObjectKey, open func(client.ObjectKey) (*inspect.Session, error), out io.Writer) error {
	var table check.Table
	for _, key := range keys {
		table.Width = max(table.Width, len(key.String()))
	}
	rows := out
	if k.output.format != "" {
		rows = io.Discard
	}
	if _, err := io.WriteString(rows, table.Header()); err != nil {
		return err
	}
	var clusters []check.Cluster
	for facts := range gather.Many(ctx, keys, open, k.options) {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("failed to check the upgrade: %w", err)
		}
		cluster := check.Judge(k.options, facts)
		clusters = append(clusters, cluster)
		if _, err := io.WriteString(rows, table.Rows(cluster)); err != nil {
			return err
		}
	}
	report := check.NewReport(k.options, clusters)
	if err := k.output.write(out, reportEnd{report, table}); err != nil {
		return err
	}
	return k.outcome(report)
}

// reportEnd is a report whose rows are already printed.
type reportEnd struct {
	check.Report
	table check.Table
}

// Text returns the lines after the rows.
func (r reportEnd) Text() string { return r.table.Footer(r.Report) }

// outcome returns the error with the exit code of a report.
func (k *checking) outcome(r check.Report) error {
	switch {
	case r.Result == check.Blocked, k.strict && r.Warns():
		return errBlocked
	case r.Result == check.Unknown:
		return errUnknown
	default:
		return nil
	}
}
