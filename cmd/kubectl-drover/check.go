package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/check/gather"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/workload"
)

// checkFlags are the flags of the checks before an upgrade.
type checkFlags struct {
	timeouts workload.Timeouts
	version  string
	options  check.Options
}

func (k *checkFlags) add(c *cobra.Command) {
	flags := c.Flags()
	k.timeouts.AddFlags(flags, inspect.DefaultCall)
	flags.StringVar(&k.version, "version", "", "RKE2 version after the upgrade, such as v1.36.3+rke2r2 or 1.36.3r2 (required)")
	flags.DurationVar(&k.options.MinUptime, "min-api-uptime", 24*time.Hour, "Minimum uptime of each API server for a pass of removed-apis: a restart resets the metric")
	flags.DurationVar(&k.options.MaxSnapshotAge, "max-snapshot-age", 24*time.Hour, "Maximum age of the newest snapshot without a warning")
	flags.StringSliceVar(&k.options.Skip, "skip", nil, "Checks to leave out: "+strings.Join(check.Names(), ", "))
	_ = c.RegisterFlagCompletionFunc("skip", cobra.FixedCompletions(check.Names(), cobra.ShellCompDirectiveNoFileComp)) // the flag exists
}

func (k *checkFlags) validate() (err error) {
	if k.version == "" {
		return errors.New("--version is required: name the RKE2 version after the upgrade, for example --version v1.36.3+rke2r1")
	}
	if k.options.Target, err = parseVersion(k.version); err != nil {
		return err
	}
	return errors.Join(k.options.Validate(), k.timeouts.Validate())
}

// checking holds the flags of check.
type checking struct {
	fleetFlags
	checkFlags
	output output
	strict bool
}

func checkHelp() string {
	return help(`Find what would stop an upgrade, before you change the version. The command reads with your own
permissions, and never writes: it sends the pods of tasks only as a dry run.

Without CLUSTER, the flags -A, -n or -l choose the clusters. The command then reads 32 clusters at a
time, and prints only the findings, for each cluster as soon as they are complete.`, termList("Checks", check.Terms()),
		`The checks removed-flags, budgets and task-pods assume that the workers get the version after the
servers. Pods that a drain skips do not count.`, termList("Results", check.ResultTerms()),
		`The worst result decides. With -o json, the key "result" is in the whole report, in each of its
"clusters", in their "checks", and in their "findings".

The way back:
If the servers run --version and the spec has another one, or if no server has started yet, the
checks only warn. What admission refuses stays blocked. A server that does not work with the version
of an unfinished upgrade blocks no other version. With -o json, "goesBack" is true for a cluster
whose upgrade the version ends.

Removed APIs:
The source is the metric apiserver_requested_deprecated_apis. Each API server has its own metric, so
the plugin asks each server, through a port-forward or at port 6443. A patch upgrade removes no API,
and always passes.

An API server forgets the calls when it restarts. If one has run for less than --min-api-uptime, the
result is unknown. A client that calls less often than that can be missed. After you have updated a
client, the finding stays until the next restart.

Limits:
- The plugin does not see the free space of disks, the certificates of Windows Nodes and of Nodes
  without a Machine, and snapshots on the hosts of several servers.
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
			s, err := k.access.open(ctx, args[0])
			if err != nil {
				return err
			}
			return k.one(ctx, s, cmd.OutOrStdout())
		},
	}
	flags := c.Flags()
	k.fleetFlags.add(flags)
	k.checkFlags.add(c)
	k.output.add(flags)
	flags.Lookup("all-namespaces").Usage = "Check the clusters of all namespaces"
	flags.BoolVar(&k.strict, "strict", false, "Exit with 4 also for a warning")
	return c
}

// validate checks the command line before anything is read.
func (k *checking) validate(args []string) error {
	// Unlike the commands that write, check takes a namespace alone for all its clusters.
	if choosesNamespace := len(args) == 0 && k.access.overrides.Context.Namespace != ""; !choosesNamespace {
		if err := k.checkChoice(args); err != nil {
			return err
		}
	}
	return errors.Join(k.checkFlags.validate(), k.output.check())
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

// fleet checks the chosen clusters.
func (k *checking) fleet(ctx context.Context, out io.Writer) error {
	config, keys, err := k.choose(ctx, nil)
	if err != nil {
		return err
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
		if _, err := io.WriteString(rows, fitted(out, table.Rows(cluster))); err != nil {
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
