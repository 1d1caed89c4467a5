package scenario

import (
	"fmt"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// Command returns `lab scenario`, which lists scenarios, or runs scenarios in labs that start creates.
func Command(start harness.StartFunc) *cobra.Command {
	c := &cobra.Command{Use: "scenario", Short: "List or run the lab's scenarios"}
	c.AddCommand(listCommand(), runCommand(start))
	return c
}

func listCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the scenarios with their purpose; short ones are those of `make test-all`", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			tw := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
			for _, s := range listed() {
				short := ""
				if s.Short {
					short = "short"
				}
				_, _ = fmt.Fprintf(tw, "%s\t%s\t%s\n", s.Name, short, s.Purpose)
			}
			return tw.Flush()
		},
	}
}

func runCommand(start harness.StartFunc) *cobra.Command {
	var all, tables bool
	var html, results, releases, provider string
	var release harness.UserRelease
	c := &cobra.Command{
		Use: "run NAME...", Short: "Run scenarios, each in a lab of its own", SilenceUsage: true,
		RunE: func(cmd *cobra.Command, names []string) error {
			scenarios, err := chosen(all, names)
			if err == nil {
				scenarios, err = useReleases(releases, scenarios, all)
			}
			if err == nil {
				scenarios, err = withPrograms(&release, scenarios, all, cmd.OutOrStdout())
			}
			if err == nil {
				scenarios, err = useComponents(&release, scenarios, all)
			}
			if err == nil {
				err = useProvider(provider, scenarios)
			}
			if err != nil {
				return err
			}
			if html != "" && len(scenarios) != 1 {
				return fmt.Errorf("--html writes the page of one scenario, not of %d", len(scenarios))
			}
			return harness.Play(cmd.Context(), scenarios, harness.Options{
				Start: start, Out: cmd.OutOrStdout(), HTML: html, Results: results, Tables: tables, Summary: len(scenarios) > 1 || releases != "",
			})
		},
	}
	c.Flags().StringVar(&results, "results", "", "append the outcome of each scenario to this file, as a line of JSON")
	c.Flags().StringVar(&releases, ReleasesFlag, "", ReleasesUsage)
	c.Flags().StringVar(&provider, "provider", "", "run this build of Drover: a name in bin/providers, or the path of such a directory")
	release.AddFlags(c.Flags())
	c.Flags().StringVar(&release.Infrastructure, harness.InfrastructureFlag, "",
		"directory with infrastructure-components.yaml and metadata.yaml, for a scenario that installs that provider")
	c.Flags().BoolVar(&all, "all", false, "run all scenarios")
	c.Flags().BoolVar(&tables, "timeline", false, "print the timeline as a table at the end")
	c.Flags().StringVar(&html, "html", "", "write the timeline of the scenario as one HTML page to this file")
	return c
}

func chosen(all bool, names []string) ([]harness.Scenario, error) {
	switch {
	case all && len(names) > 0:
		return nil, fmt.Errorf("give either --all or names, not both")
	case all:
		return listed(), nil
	case len(names) == 0:
		return nil, fmt.Errorf("name the scenarios to run, or give --all; `lab scenario list` shows them")
	}
	return Find(names...)
}

// useProvider gives the scenarios another build of Drover, "" for the usual one.
func useProvider(provider string, scenarios []harness.Scenario) error {
	if provider == "" {
		return nil
	}
	for i, s := range scenarios {
		if s.Setup.Provider != "" || s.Setup.Nodes > 0 || s.Start != nil {
			return fmt.Errorf("scenario %s chooses its provider itself; leave out --provider", s.Name)
		}
		scenarios[i].Setup.Provider = provider
	}
	return nil
}
