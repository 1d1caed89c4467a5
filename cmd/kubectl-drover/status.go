package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
)

// surveying holds the flags of status.
type surveying struct {
	fleetFlags
	output output
	watch  bool
}

func statusHelp() string {
	return help(`Show a line for each cluster, those that need an operator first. CLUSTER chooses the Cluster or the
control plane with this name. The command reads no Secret and no workload cluster.

The command shows what the manager has reported. If the manager stops, the last state stays until
the spec changes. With a status from CAPRKE2 or an earlier Drover, the state comes from the
conditions and counters, and missing values are "-".`, termList("Columns", fleet.ColumnTerms()),
		`On a terminal, a long message stands below its line, and a narrow terminal shortens long names and
leaves out columns. In a pipe, nothing is cut. Ages are computed with the clock of your workstation.`,
		termList("States", fleet.StateTerms()),
		`The states are in the order of the output, but all clusters with "!" come first. "!" appears earlier
and in more cases than Helm, Flux and Argo CD report a failure (docs/operate/gitops.md).

Warnings:
A cluster with one of these warnings needs you in every state except "deleting":

- The condition SnapshotRecent is not true: a snapshot is overdue, the schedule is invalid, or the
  bucket can't be listed.
- A certificate expires in less than 30 days. With spec.rollout.before.certificatesExpiryDays, the
  limit is half of these days, and at most 30. For workers, that limit also needs
  spec.rollout.inPlace.mode, because Drover otherwise does not renew their certificates.
- The condition UpkeepSucceeded is false: Drover can't maintain the CAs, the tokens, the kubeconfig
  or the labels of the cluster.
- The Cluster or the control plane has a label or an annotation that is mistyped, in the wrong
  place, or has an invalid value (docs/reference/annotations.md).

A note does not need you. "no backup" means that Drover knows no snapshot. Another note says that
the snapshots of a single server without a bucket die with its disk. A group of workers that
keeps an older version does not change the state, so a note names the group. With waves, another
one points out each cluster without an order.

JSON:
The keys are "clusters" and "summary". Each cluster also has its "verdict", all its waits and etcd
members, its "holds", and a "runbook" if it needs you. The exit code follows "answer", which has the
states of a verdict, and also counts a pause, a warning and a missing report.
With waves, each cluster has "wave", and the summary has
"waves". With fleets, both have "fleet".

Watch:
On a terminal, --watch redraws one screen with the most urgent clusters, and the last line names
deleted clusters. In a pipe, it prints the whole table, and then each line that has changed. A
deleted cluster has the state "gone". With -o json, it prints an object with all clusters, and then
an object for each change, with the changed "clusters" and the "deleted" ones.

If the connection breaks, the command prints DISCONNECTED with the cause (in JSON: "disconnected"),
and tries again. After Ctrl-C, the exit code is that of the last state, and 1 without a connection.
Each request has a deadline of 30 seconds, unless you set --request-timeout.`, exitCodes(map[int]string{
			0:              "All chosen clusters are ready, or there is none.",
			exitFailure:    "The command has failed, or CLUSTER does not exist.",
			exitInProgress: "A cluster is in progress, and none needs you.",
			exitBlocked:    "A cluster needs you.",
		}))
}

func statusCommand() *cobra.Command {
	s := &surveying{}
	c := &cobra.Command{
		Use:   "status [CLUSTER]",
		Short: "Show a line for each cluster, the most urgent first",
		Long:  statusHelp(),
		Example: "  kubectl drover status -A\n  kubectl drover status -A -l env=prod --watch\n" +
			"  kubectl drover status -A -o json | jq -r '.clusters[] | select(.needsOperator) | .name'",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return s.run(cmd.Context(), strings.Join(args, ""), cmd.OutOrStdout())
		},
	}
	s.add(c.Flags())
	c.Flags().StringVarP(&s.output.format, "output", "o", "", `Output format: "wide" for whole messages and versions and more columns, "json", or a table by default`)
	c.Flags().BoolVarP(&s.watch, "watch", "w", false, "Print changes until interrupted")
	return c
}

func (s *surveying) run(ctx context.Context, name string, out io.Writer) error {
	if f := s.output.format; f != "" && f != "wide" && f != "json" {
		return fmt.Errorf(`--output %s: choose "wide" or "json", or leave it out`, f)
	}
	config, filter, err := s.load(name)
	if err != nil {
		return err
	}
	source, err := fleet.NewSource(config, filter)
	if err != nil {
		return err
	}
	p := &statusPrinter{
		out: out, output: s.output, filter: filter, size: func() (int, int) { return terminalSize(out) },
		table: fleet.Table{Namespaces: s.allNamespaces, Wide: s.output.format == "wide"},
	}
	if s.watch {
		return p.follow(ctx, source)
	}
	clusters, err := source.List(ctx)
	if err != nil {
		return err
	}
	if name != "" && len(clusters) == 0 {
		return fmt.Errorf("found %s", nothing(filter))
	}
	if err := p.all(clusters, time.Now()); err != nil {
		return err
	}
	return fleetOutcome(clusters)
}

// fleetOutcome returns the error with the exit code of the most urgent cluster.
func fleetOutcome(clusters []fleet.Cluster) error {
	switch s := fleet.Summarize(clusters); {
	case s.NeedOperator > 0:
		return errBlocked
	case s.InProgress > 0:
		return errInProgress
	default:
		return nil
	}
}

// overview is a result of status. After the first result of a watch, Clusters contains only what has changed.
type overview struct {
	Clusters []fleet.Cluster `json:"clusters"`
	// Deleted are the clusters that no longer exist or no longer match the selector, as last seen.
	Deleted []fleet.Cluster `json:"deleted,omitzero"`
	Summary fleet.Summary   `json:"summary"`
	// Disconnected is why a watch does not work at present.
	Disconnected string `json:"disconnected,omitzero"`

	lines []string
}

// Text returns the lines.
func (o overview) Text() string {
	var b strings.Builder
	for _, text := range o.lines {
		explain.WriteLine(&b, "%s", text)
	}
	return b.String()
}

// statusPrinter prints the results of one command.
type statusPrinter struct {
	out    io.Writer
	output output
	filter fleet.Filter
	table  fleet.Table
	// size returns the size of the terminal, zero for any other output.
	size func() (columns, rows int)
}

// all prints all clusters and the summary.
func (p *statusPrinter) all(clusters []fleet.Cluster, now time.Time) error {
	limit, _ := p.size()
	if p.table.Wide {
		limit = 0
	}
	result := overview{Clusters: clusters, Summary: fleet.Summarize(clusters), lines: []string{"Found " + nothing(p.filter) + "."}}
	if len(clusters) > 0 {
		result.lines = append(p.table.Lines(clusters, now, limit), "", result.Summary.Text())
	}
	return p.output.write(p.out, result)
}

// nothing describes an empty result.
func nothing(f fleet.Filter) string {
	text := "no cluster"
	if f.Name != "" {
		text += fmt.Sprintf(" %q", f.Name)
	}
	text += " with an RKE2ControlPlane"
	if f.Selector != "" {
		text += fmt.Sprintf(" and the labels %q", f.Selector)
	}
	if f.Namespace == "" {
		return text + " in any namespace"
	}
	return text + " in namespace " + f.Namespace + "; use -A for all namespaces"
}

// terminalSize returns the size of a terminal, and zero for any other output.
func terminalSize(out io.Writer) (columns, rows int) {
	file, ok := out.(*os.File)
	if !ok || !isTerminal(file) {
		return 0, 0
	}
	if columns, rows, err := term.GetSize(int(file.Fd())); err == nil && columns > 0 && rows > 0 {
		return columns, rows
	}
	return 120, 24
}
