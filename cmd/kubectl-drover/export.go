package main

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/export"
)

// standardOutput is the name of the standard output in place of a file.
const standardOutput = "-"

// exportFlags are the flags of the command export.
type exportFlags struct {
	access     access
	file       string
	recipients []string
}

func exportCommand() *cobra.Command {
	var f exportFlags
	c := &cobra.Command{
		Use:   "export CLUSTER --output-file FILE",
		Short: "Write one file with what a restore in a new management cluster needs",
		Long: `Write one file with what a restore in a new management cluster needs.

The file contains the manifests of the Cluster, its tokens and certificate authorities, and the Secrets and ConfigMaps
that the manifests refer to, also those of the bucket. The file contains no snapshot. The command only reads.

The file gives full control over the cluster. It gets mode 0600, and is encrypted with age if you name a recipient.
Export again after a rotation of the token, and after a change of the manifests or the Secrets.

Exit codes: 0 the file is written, 1 failure: an existing file is unchanged.`,
		Example: "  kubectl drover export prod -n shop --output-file prod.yaml\n" +
			"  kubectl drover export prod -n shop --output-file prod.yaml.age --recipient \"$(age-keygen -y key.txt)\"",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}
	f.access.add(c.Flags())
	c.Flags().StringVar(&f.file, "output-file", "", "Create or replace this `FILE`. With -, print the content, including the Secrets")
	c.Flags().StringArrayVar(&f.recipients, "recipient", nil, "Encrypt for this public `KEY` of age. Repeat the flag for several keys")
	return c
}

func (f *exportFlags) run(cmd *cobra.Command, cluster string) error {
	recipients, err := export.ParseRecipients(f.recipients)
	switch {
	case err != nil:
		return err
	case f.file == "":
		return errors.New("name the file with --output-file")
	case strings.HasPrefix(f.file, "-") && f.file != standardOutput: // an empty shell variable, followed by a flag
		return fmt.Errorf("--output-file %s looks like a flag: name the file, or write ./%[1]s", f.file)
	case strings.HasSuffix(f.file, ".age") && len(recipients) == 0:
		return fmt.Errorf("%s would not be encrypted: set --recipient, or choose another name", f.file)
	}
	s, err := f.access.open(cluster)
	if err != nil {
		return err
	}
	collected, err := export.Collect(cmd.Context(), s.Client, s.Key)
	if err != nil {
		return lacking(err, s.Denied.Denied())
	}
	content, err := collected.Encode(recipients)
	if err != nil {
		return err
	}
	var report strings.Builder
	for _, warning := range collected.Warnings {
		explain.WriteLine(&report, "Warning: %s", warning)
	}
	if f.file == standardOutput {
		_, err = cmd.OutOrStdout().Write(content)
	} else {
		err = export.WriteFile(f.file, content)
		explain.WriteLine(&report, "Wrote %d objects of Cluster %s to %s, %s.", len(collected.Objects), s.Key, f.file, protection(recipients))
		explain.WriteLine(&report, "Keep the file outside of the management cluster. Export again after a rotation of the token.")
	}
	if err != nil {
		return err
	}
	_, err = io.WriteString(cmd.ErrOrStderr(), report.String())
	return err
}

func protection(recipients export.Recipients) string {
	if len(recipients) == 0 {
		return "with Secrets that are not encrypted"
	}
	return "encrypted with age"
}
