package main

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/plugin/manifest"
	"github.com/drover-project/drover/internal/plugin/migration"
	"github.com/drover-project/drover/internal/plugin/readonly"
)

// migrationFlags are the flags of the command check-migration.
type migrationFlags struct {
	access   access
	output   output
	files    manifest.Files
	accepted []string
}

func migrationHelp() string {
	return help(`Find what a migration from CAPRKE2 would lose (docs/migrate-from-caprke2.md). Run the command before
you replace the providers: afterwards Kubernetes drops the fields that Drover's CRDs lack, without a
message. The command only reads, in all namespaces. You need the permission to list CRDs,
Deployments, ExtensionConfigs, Machines and CAPRKE2's kinds.

What stops the migration:
- An object has a field that Drover lacks, or a value that does not fit Drover's type, enum or
  pattern. The command compares the installed CRDs with those in the file, in each served version.
- An object has a kind that Drover lacks, or may be stored in a version that Drover lacks.
- A Machine is in an in-place update. The Machine then has the desired version before its host does.

If you remove a field, CAPRKE2 replaces the Machines. With --accept-loss, running hosts keep the
setting, and new Machines lack it. Then remove the field from your manifests after the migration.

What gives a warning:
- A field that Drover lacks is empty, or has the default of the installed CRD.
- CAPRKE2 runs with the feature gate InPlaceUpdates, or another extension updates Machines in place.
  Drover replaces the servers at the next upgrade, unless you set spec.rollout.inPlace.mode.

Limits:
The command does not see manifests that are not applied, patches of a ClusterClass that no Cluster
uses, and the meaning of annotations. It does not run Drover's admission (docs/admission.md).`, exitCodes(map[int]string{
		0:              "You can migrate. There may be warnings.",
		exitFailure:    "The command has failed, for example because the cluster has no CRD of CAPRKE2.",
		exitInProgress: "A Machine is in an in-place update.",
		exitBlocked:    "The migration would lose a setting.",
		exitUnknown:    "Some objects were not read.",
	}))
}

func migrationCommand() *cobra.Command {
	var f migrationFlags
	c := &cobra.Command{
		Use:   "check-migration -f FILE",
		Short: "Find what a migration from CAPRKE2 would lose",
		Long:  migrationHelp(),
		Example: "  kubectl drover check-migration -f drover.yaml\n" +
			"  kubectl drover check-migration -f drover.yaml --accept-loss spec.agentConfig.example",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd) },
	}
	f.access.add(c.Flags())
	f.output.add(c.Flags())
	addFiles(c.Flags(), &f.files, "the CRDs of the release of Drover that you install")
	c.Flags().StringSliceVar(&f.accepted, "accept-loss", nil, "Only warn about these fields or CRDs, as the output names them")
	return c
}

func (f *migrationFlags) run(cmd *cobra.Command) error {
	if err := f.output.check(); err != nil {
		return err
	}
	ours, err := f.definitions(cmd)
	if err != nil {
		return err
	}
	config, _, err := f.access.load("")
	if err != nil {
		return err
	}
	c, err := readonly.New(config)
	if err != nil {
		return err
	}
	report, err := migration.Check(cmd.Context(), c, ours, f.accepted)
	if err != nil {
		return err
	}
	if err := f.output.write(cmd.OutOrStdout(), report); err != nil {
		return err
	}
	return map[migration.Result]error{migration.InProgress: errInProgress, migration.Unknown: errUnknown, migration.Blocked: errBlocked}[report.Result]
}

func (f *migrationFlags) definitions(cmd *cobra.Command) (migration.Definitions, error) {
	if f.files.IsEmpty() {
		return nil, errors.New("name drover.yaml of the release with -f")
	}
	objects, err := f.files.Read(cmd.Context(), cmd.InOrStdin())
	if err != nil {
		return nil, err
	}
	return migration.DefinitionsIn(objects)
}
