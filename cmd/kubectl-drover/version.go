package main

import (
	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/buildinfo"
)

func versionCommand() *cobra.Command {
	var o output
	c := &cobra.Command{
		Use:     "version",
		Short:   "Print the version of the plugin",
		Long:    help("Print the version of the plugin.", exitCodes(map[int]string{0: "The version is printed.", exitFailure: "A flag is wrong."})),
		Example: "  kubectl drover version -o json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.check(); err != nil {
				return err
			}
			return o.write(cmd.OutOrStdout(), buildinfo.Get())
		},
	}
	o.add(c.Flags())
	return c
}
