package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"
	"k8s.io/client-go/rest"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/inspect"
)

// fleetFlags are the flags of every command about many clusters.
type fleetFlags struct {
	access        access
	allNamespaces bool
	selector      string
}

func (f *fleetFlags) add(flags *pflag.FlagSet) {
	f.access.add(flags)
	flags.BoolVarP(&f.allNamespaces, "all-namespaces", "A", false, "Show the clusters of all namespaces")
	flags.StringVarP(&f.selector, "selector", "l", "", "Label selector for the labels of the Cluster and its control plane, for example env=prod")
}

// load returns the chosen management cluster and clusters. An empty name chooses all names.
func (f *fleetFlags) load(name string) (*rest.Config, fleet.Filter, error) {
	config, key, err := f.access.load(name)
	if err != nil {
		return nil, fleet.Filter{}, err
	}
	config.UserAgent = inspect.UserAgent
	if f.allNamespaces {
		key.Namespace = ""
	}
	return config, fleet.Filter{Namespace: key.Namespace, Name: name, Selector: f.selector}, nil
}

// surveying holds the flags of status.
type surveying struct {
	fleetFlags
	output output
	watch  bool
}

func statusCommand() *cobra.Command {
	s := &surveying{}
	c := &cobra.Command{
		Use:   "status [CLUSTER]",
		Short: "Show a line for each cluster, those that need an operator first",
		Long: `Show a line for each cluster, those that need an operator first.

The command shows what the manager has reported. The command lists RKE2ControlPlanes, and with --selector also Clusters. The
command reads no Secret and no workload cluster.

STATE     "!" needs an operator, "*" has a place among the concurrent rollouts
UPDATED   up-to-date servers / desired servers
TOL       etcd voters that can fail before quorum is lost, "?" if unknown
SNAP      age of the newest snapshot in the bucket
CERT      time until the first certificate of a server expires
SINCE     age of the wait or the problem in MESSAGE

Exit codes: 0 all clusters are ready, 1 failure, 3 a cluster is in progress, 4 a cluster needs an operator.`,
		Example: "  kubectl drover status -A\n  kubectl drover status -A -l env=prod --watch\n" +
			"  kubectl drover status -A -o json | jq -r '.clusters[] | select(.needsOperator) | .name'",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return s.run(cmd.Context(), strings.Join(args, ""), cmd.OutOrStdout())
		},
	}
	s.add(c.Flags())
	c.Flags().StringVarP(&s.output.format, "output", "o", "", `Output format: "wide", "json", or a table by default`)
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
