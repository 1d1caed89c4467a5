package main

import (
	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/compat"
)

func newCompatCommand() *cobra.Command {
	var samples string
	c := &cobra.Command{
		Use:   "compat --samples DIR [PART-OF-PATH…]",
		Short: "Check whether manifests for RKE2 work with Drover",
		Long: "Starts a lab and applies every manifest of a directory that contains an RKE2 control plane or worker.\n" +
			"Prints for each file the accepted objects, the warnings, and whether the first server started. The exit code is\n" +
			"0 if all manifests work.",
		RunE: func(cmd *cobra.Command, only []string) error {
			return compat.Run(cmd.Context(), compat.Options{Samples: samples, Only: only, Out: cmd.OutOrStdout()})
		},
	}
	c.Flags().StringVar(&samples, "samples", "", "directory of manifests, including subdirectories")
	_ = c.MarkFlagRequired("samples")
	return c
}
