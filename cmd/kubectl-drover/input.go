package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/drover-project/drover/internal/plugin/manifest"
	"github.com/drover-project/drover/internal/version"
)

// refuseEmpty returns an error for an empty flag or argument. That is usually a variable of the shell that is not set,
// and the default would choose other clusters or another change.
func refuseEmpty(cmd *cobra.Command, args []string) error {
	if cmd.Name() == cobra.ShellCompRequestCmd { // the word to complete may be empty
		return nil
	}
	var errs []error
	cmd.Flags().Visit(func(f *pflag.Flag) {
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		if len(values) == 0 || slices.ContainsFunc(values, isBlank) {
			errs = append(errs, fmt.Errorf("--%s is empty: is a variable of your shell not set?", f.Name))
		}
	})
	if slices.ContainsFunc(args, isBlank) {
		errs = append(errs, errors.New("an argument is empty"))
	}
	return errors.Join(errs...)
}

func isBlank(text string) bool { return strings.TrimSpace(text) == "" }

// parseVersion reads the value of --version in each form that a command prints.
func parseVersion(text string) (version.Version, error) {
	v, err := version.ParseShort(text)
	if err != nil {
		return v, fmt.Errorf("--version: %w", err)
	}
	return v, nil
}

// addFiles adds the flags with which kubectl names files.
func addFiles(flags *pflag.FlagSet, files *manifest.Files, content string) {
	flags.StringSliceVarP(&files.Filenames, "filename", "f", nil, "`FILE`, directory or URL with "+content+`, or "-" for the standard input. Repeat the flag for several`)
	flags.StringVarP(&files.Kustomize, "kustomize", "k", "", "`DIRECTORY` with a kustomization, instead of -f")
	flags.BoolVarP(&files.Recursive, "recursive", "R", false, "Also read the subdirectories of -f")
}
