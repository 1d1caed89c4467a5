package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/inspect"
)

// fleetFlags are the flags of every command about many clusters.
type fleetFlags struct {
	access        access
	allNamespaces bool
	selector      string
}

func (f *fleetFlags) add(flags *pflag.FlagSet) {
	f.access.add(flags)
	flags.BoolVarP(&f.allNamespaces, "all-namespaces", "A", false, "Show the clusters of all namespaces")
	flags.StringVarP(&f.selector, "selector", "l", "",
		"Label selector, for example env=prod. The labels of the Cluster and of its control plane count together. If both have a label, the value of the Cluster counts")
}

// load returns the chosen management cluster and clusters. An empty name chooses all names.
func (f *fleetFlags) load(name string) (*rest.Config, fleet.Filter, error) {
	config, key, err := f.access.load(name)
	if err != nil {
		return nil, fleet.Filter{}, err
	}
	config.UserAgent = inspect.UserAgent
	if f.allNamespaces && key.Name == name {
		key.Namespace = ""
	}
	return config, fleet.Filter{Namespace: key.Namespace, Name: key.Name, Selector: f.selector}, nil
}

// checkChoice returns an error unless the user has named one cluster, or has asked for many.
func (f *fleetFlags) checkChoice(args []string) error {
	switch choosesMany := f.allNamespaces || f.selector != ""; {
	case len(args) > 0 && choosesMany:
		return errors.New("name a CLUSTER, or choose clusters with -A or -l, but not both")
	case len(args) == 0 && !choosesMany:
		return errors.New("name a CLUSTER, or choose clusters with -A or -l")
	default:
		return nil
	}
}

// choose returns the management cluster, and the Clusters of the argument or of the flags. No cluster is an error, so
// that a wrong selector does not pass a pipeline.
func (f *fleetFlags) choose(ctx context.Context, args []string) (*rest.Config, []client.ObjectKey, error) {
	if len(args) > 0 {
		config, s, err := f.access.resolve(ctx, args[0])
		if err != nil {
			return nil, nil, err
		}
		return config, []client.ObjectKey{s.Key}, nil
	}
	config, filter, err := f.load("")
	if err != nil {
		return nil, nil, err
	}
	source, err := fleet.NewSource(config, filter)
	if err != nil {
		return nil, nil, err
	}
	clusters, err := source.List(ctx)
	if err != nil {
		return nil, nil, err
	}
	if len(clusters) == 0 {
		return nil, nil, fmt.Errorf("found %s", nothing(filter))
	}
	var keys []client.ObjectKey
	// The list begins with the clusters that need an operator, which may use up their timeouts.
	for _, c := range slices.Backward(clusters) {
		if key := (client.ObjectKey{Namespace: c.Namespace, Name: c.Name}); !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return config, keys, nil
}
