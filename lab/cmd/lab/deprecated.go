package main

import (
	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/internal/scenario"
)

// deprecatedCommands returns the commands of earlier releases. The help does not list them.
func deprecatedCommands() []*cobra.Command {
	story := scenario.Command(startForScenario)
	story.Use, story.Hidden = "story", true
	// cobra's own notice would not be printed for the commands below.
	story.PersistentPreRun = func(c *cobra.Command, _ []string) {
		c.PrintErrln("Warning: `lab story` is deprecated. Use `lab scenario`.")
	}
	return []*cobra.Command{story}
}
