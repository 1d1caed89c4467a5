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

func exportHelp() string {
	return help(`Write one file with what a restore in a new management cluster needs besides a snapshot
(docs/operate/restore.md#disaster-recovery). The command only reads.

The file gives full control over the cluster and its snapshots. It gets mode 0600, also if it
replaces another file. To encrypt it with age (https://age-encryption.org), name one or more public
keys. SSH keys and plugins of age are not supported.

Export again after a rotation of the token, because an older file opens no newer snapshot. Also
export again after an upgrade, and after a change of the manifests or their Secrets.

A stored value that admission only warns about is refused in a new object. The command names such
fields: correct them before you need the file.

What the file contains:
- The Cluster, its control plane, its infrastructure cluster, and its MachineDeployments,
  MachinePools and MachineHealthChecks, with their templates.
- For a Cluster with a topology, also the ClusterClass and its templates.
- The tokens, the previous tokens (rke2-token-HASH), and the CAs.
- Each Secret and ConfigMap that the control plane and the settings of the workers refer to, such as
  the credentials of the bucket. If one is missing, the command fails.
- Secrets and ConfigMaps of the same namespace that the objects of other providers name in a usual
  way, such as identityRef or secretRef.`, exportedMetadataHelp(), `What the file lacks:
The file contains no snapshots, Machines, MachineSets, MachineDrainRules or ClusterResourceSets. It
also lacks other objects of your infrastructure provider, such as an AWSClusterRoleIdentity, IP
pools, BareMetalHosts or a Metal3DataTemplate. The command warns about the references to such
objects that it recognizes. Keep these manifests yourself.`, exitCodes(map[int]string{
		0:           "The file is written.",
		exitFailure: "The command has failed. An existing file is unchanged.",
	}))
}

// exportedMetadataHelp returns the paragraph about the metadata that an export keeps.
func exportedMetadataHelp() string {
	names := export.LastingRecords()
	last := len(names) - 1
	return hanging("", fmt.Sprintf(`The objects have no status, UIDs, owners or finalizers. Of the annotations that Drover sets
(docs/reference/annotations.md#annotations-that-drover-sets), only "%s" and "%s" stay. Do not
remove "initialized": this annotation keeps Drover from starting an empty cluster.`, strings.Join(names[:last], `", "`), names[last]))
}

func exportCommand() *cobra.Command {
	var f exportFlags
	c := &cobra.Command{
		Use:   "export CLUSTER --output-file FILE",
		Short: "Write the file that a disaster recovery needs",
		Long:  exportHelp(),
		Example: "  kubectl drover export prod -n shop --output-file prod.yaml\n  age-keygen -o key.txt  # once\n" +
			"  kubectl drover export prod -n shop --output-file prod.yaml.age --recipient \"$(age-keygen -y key.txt)\"",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}
	f.access.add(c.Flags())
	c.Flags().StringVar(&f.file, "output-file", "", "Create or replace this `FILE`. With -, print the content with its Secrets, for a pipe to another tool")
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
	s, err := f.access.open(cmd.Context(), cluster)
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
