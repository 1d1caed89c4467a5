package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/plugin/manifest"
)

// planning holds the flags of plan.
type planning struct {
	clusterFlags
	proposal inspect.Proposal
}

func planCommand() *cobra.Command {
	p := &planning{}
	var c *cobra.Command
	var file string
	var replicas int32
	c = p.command(&cobra.Command{
		Use:   "plan CLUSTER",
		Short: "List the steps of a change in advance",
		Long: `List the steps of a change in advance, by Machine. Without a change, the command lists the remaining steps.
With changes in place, the command first shows for each server whether the server is changed in place or replaced, and why.

The planner is that of the manager. Cluster API, the infrastructure provider, RKE2 and etcd are a model without failures.
The command changes nothing. The API server checks a manifest in a dry run, if you may patch the control plane.
New Machines are called new-1, new-2 and so on.

Exit codes: 0 the control plane matches the spec in the end, 1 failure, 4 the change is refused, or an operator has to act.`,
		Example: "  kubectl drover plan prod -n shop --version v1.36.3+rke2r1\n  kubectl drover plan prod --replicas 5\n" +
			"  kubectl drover plan prod --version v1.36.3+rke2r1 --in-place Prefer\n  kubectl drover plan prod -f prod.yaml\n  kubectl drover plan prod",
	}, func(ctx context.Context, s *inspect.Session, out io.Writer) error {
		if c.Flags().Changed("replicas") {
			p.proposal.Replicas = &replicas
		}
		if c.Flags().Changed("filename") {
			var err error
			if p.proposal.Manifest, err = readManifest(file, c.InOrStdin()); err != nil {
				return fmt.Errorf("failed to read the manifest %q: %w", file, err)
			}
		}
		return p.run(ctx, s, out)
	})
	c.Flags().StringVar(&p.proposal.Version, "version", "", "New RKE2 version of the control plane")
	c.Flags().Int32Var(&replicas, "replicas", 0, "New number of servers")
	c.Flags().StringVar(&p.proposal.InPlace, "in-place", "", "New mode of changes in place: Never, Prefer or Require")
	c.Flags().StringVarP(&file, "filename", "f", "", `Manifest with the changed RKE2ControlPlane, or "-" for the standard input`)
	return c
}

func (p *planning) run(ctx context.Context, s *inspect.Session, out io.Writer) error {
	result, err := s.Plan(ctx, p.proposal)
	if err != nil {
		return lacking(fmt.Errorf("failed to plan: %w", err), s.Denied.Denied())
	}
	if err := p.output.write(out, outlookWithFormerKeys(result)); err != nil {
		return err
	}
	if result.Blocked() {
		return errBlocked
	}
	return nil
}

// readManifest reads a file, or the standard input for "-".
func readManifest(name string, stdin io.Reader) (manifest.Manifest, error) {
	if name == "-" {
		return manifest.Read(stdin)
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	m, err := manifest.Read(file)
	return m, errors.Join(err, file.Close())
}
