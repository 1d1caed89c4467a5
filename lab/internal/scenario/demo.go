package scenario

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/internal/scenario/cases/rollout"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// DemoCommand is `lab demo`: founding-bug with a live table and its figures, and a log and a page to keep.
func DemoCommand(start harness.StartFunc) *cobra.Command {
	html, log, releases := "drover-demo.html", "drover-demo.log", ""
	c := &cobra.Command{
		Use: "demo", Short: "Show a safe rolling upgrade on real parts", Args: cobra.NoArgs, SilenceUsage: true,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			scenarios, err := useReleases(releases, []harness.Scenario{rollout.FoundingBug}, false)
			if err != nil {
				return err
			}
			if _, err := os.ReadDir(filepath.Dir(html)); err != nil {
				return fmt.Errorf("--html: %w", err)
			}
			o := harness.Options{Start: start, Out: cmd.OutOrStdout(), HTML: html, Tables: true}
			if log != "" {
				if o.Log, err = os.Create(log); err != nil {
					return fmt.Errorf("--log: %w", err)
				}
				defer func() { err = errors.Join(err, o.Log.Close()) }()
			}
			return harness.Play(cmd.Context(), scenarios, o)
		},
	}
	c.Flags().StringVar(&releases, ReleasesFlag, "", ReleasesUsage)
	c.Flags().StringVar(&html, "html", html, "write the timeline as one HTML page to this file")
	c.Flags().StringVar(&log, "log", log, `write the full log to this file; "" writes no file`)
	return c
}
