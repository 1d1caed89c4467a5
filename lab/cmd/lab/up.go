package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/labclient"
	"github.com/drover-project/drover/lab/internal/management/manifest"
	"github.com/drover-project/drover/lab/internal/scenario"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// downTimeout limits the end of a lab, which takes about a second.
const downTimeout = time.Minute

type upOptions struct {
	labclient.Options
	release   harness.UserRelease
	manifests []string
	wait      bool
	timeout   time.Duration
}

func newUpCommand(dir *string) *cobra.Command {
	var o upOptions
	c := &cobra.Command{
		Use:   "up",
		Short: "Start a lab in the background and apply manifests to it",
		Long:  "Starts a lab and returns when its management cluster, Cluster API and the provider are ready and\nthe manifests are applied. The lab runs until `lab down`.",
		Example: "  lab up -f lab/manifests/three-servers.yaml\n" +
			"  lab up --provider none\n" +
			"  lab up --nodes 4 --s3\n" +
			"  lab up --components release --image registry.example.com/team/provider=bin/manager\n" +
			"  lab kubectl get machines -A -w",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.complete(cmd.Flags().Changed("provider")); err != nil {
				return err
			}
			return up(cmd, *dir, o)
		},
	}
	c.Flags().StringVar(&o.Provider, "provider", "drover", "provider under test: a name in bin/providers, the path of a directory (with a slash), or none")
	c.Flags().StringVar(&o.Releases, scenario.ReleasesFlag, "", scenario.ReleasesUsage)
	c.Flags().IntVar(&o.Nodes, "nodes", 0, "nodes of the management cluster, one pod each; if set, Cluster API is not installed (use clusterctl init)")
	c.Flags().BoolVar(&o.S3, "s3", false, "start an S3 service for snapshots, and print the flags with which rke2 uses the service")
	c.Flags().BoolVar(&o.InPlaceUpdates, "in-place-updates", false, "run Cluster API with in-place updates, and register the runtime extension of the provider")
	c.Flags().StringArrayVarP(&o.manifests, "filename", "f", nil, "manifest to apply: a file, a directory or - (repeatable)")
	c.Flags().BoolVar(&o.wait, "wait", false, "wait until every Cluster of the manifests is available with all its machines")
	c.Flags().DurationVar(&o.timeout, "timeout", 15*time.Minute, "how long --wait waits")
	o.release.AddFlags(c.Flags())
	return c
}

// complete derives the options that follow from the user's release and from the number of nodes.
func (o *upOptions) complete(providerGiven bool) error {
	if err := o.release.Read(); err != nil {
		return err
	}
	if o.release.Nodes() > 0 && providerGiven {
		return errors.New("--components can't be combined with --provider")
	}
	o.Nodes, o.Images = max(o.Nodes, o.release.Nodes()), o.release.Images
	if o.Nodes > 0 && o.InPlaceUpdates {
		return errors.New("--in-place-updates can't be combined with --components or --nodes")
	}
	if o.Nodes > 0 && !providerGiven {
		o.Provider = labclient.NoProvider
	}
	return nil
}

func up(cmd *cobra.Command, dir string, o upOptions) error {
	objects, err := checkedManifests(cmd, o)
	if err != nil {
		return err
	}
	say := newProgress(cmd.OutOrStdout())
	o.Dir, o.Step, o.PowerLosses = dir, say, true
	lab, err := labclient.Start(cmd.Context(), o.Options)
	if err != nil {
		return err
	}
	if o.S3 {
		_, _ = fmt.Fprintf(cmd.OutOrStdout(), "Flags of rke2 for the S3 service: %s\n", strings.Join(lab.S3().Flags(), " "))
	}
	err = o.release.Install(cmd.Context(), lab, say)
	if err == nil && len(objects) > 0 {
		say(fmt.Sprintf("applying %d objects", len(objects)))
		err = lab.Apply(cmd.Context(), objects)
	}
	if err != nil {
		// A lab without the requested objects is incomplete, and is ended, also after an interrupt.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(cmd.Context()), downTimeout)
		defer cancel()
		return errors.Join(err, lab.Down(ctx))
	}
	say("ready")
	if o.wait {
		return waitForClusters(cmd.Context(), lab, objects, o.timeout, say)
	}
	_, _ = fmt.Fprintln(cmd.OutOrStdout(), "Use `lab shell`, `lab kubectl ARGS…`, `lab machines`, `lab kubectl --cluster NAME ARGS…`; end it with `lab down`.")
	return nil
}

// checkedManifests reads the manifests and refuses kinds that the lab does not support.
func checkedManifests(cmd *cobra.Command, o upOptions) ([]manifest.Object, error) {
	objects, err := manifest.Load(o.manifests, cmd.InOrStdin())
	if err != nil || len(objects) == 0 {
		return nil, err
	}
	if o.release.Nodes() > 0 {
		// The API server knows the kinds of the release.
		return objects, nil
	}
	dirs, err := labclient.ProviderDirs(o.Provider)
	if err != nil {
		return nil, err
	}
	kinds, err := manifest.KnownKinds(dirs...)
	if err != nil {
		return nil, err
	}
	return objects, kinds.Check(objects)
}

func waitForClusters(ctx context.Context, lab *labclient.Lab, objects []manifest.Object, timeout time.Duration, say func(string)) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for _, o := range objects {
		if o.GetKind() != "Cluster" {
			continue
		}
		key := client.ObjectKey{Namespace: o.GetNamespace(), Name: o.GetName()}
		if key.Namespace == "" {
			key.Namespace = "default"
		}
		say("waiting for Cluster " + key.String())
		if err := lab.WaitAvailable(ctx, key, say); err != nil {
			return err
		}
		say("Cluster " + key.String() + " is available")
	}
	return nil
}
