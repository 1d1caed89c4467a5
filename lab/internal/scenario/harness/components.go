package harness

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/machine/cri"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// InfrastructureFlag is the flag of scenarios that sets UserRelease.Infrastructure.
const InfrastructureFlag = "infrastructure"

// UserRelease is a provider's release that the user brings: manifests, and programs in place of images.
type UserRelease struct {
	Images host.Images
	Dir    string
	// Infrastructure is the directory with the release of an infrastructure provider, "" for none.
	Infrastructure string
	// Components is nil before Read, and without manifests.
	Components *repository.Components
}

// AddFlags adds --components and --image.
func (u *UserRelease) AddFlags(f *pflag.FlagSet) {
	f.StringVar(&u.Dir, "components", "",
		"directory with bootstrap-components.yaml, control-plane-components.yaml and metadata.yaml, which clusterctl installs instead of Drover")
	f.Var(&u.Images, "image", "pods with the image NAME, in any version, run BINARY as /manager (repeatable)")
}

// Read reads the manifests, if there are any, and checks that each of their images has a program.
func (u *UserRelease) Read() (err error) {
	if u.Dir == "" {
		return nil
	}
	if u.Components, err = repository.ReadComponents(u.Dir); err != nil {
		return err
	}
	var faults []error
	var used []string
	for _, image := range u.Components.Images {
		name := cri.Repository(image)
		if !u.Images.Has(image) && !slices.Contains(used, name) {
			faults = append(faults, fmt.Errorf("image %s of the release has no binary; add --image %s=BINARY", image, name))
		}
		used = append(used, name)
	}
	for name := range u.Images {
		if builtIn := (&host.Images{}).Has(name); !builtIn && !slices.Contains(used, name) {
			faults = append(faults, fmt.Errorf("--image %s: the release in %s does not use this image", name, u.Dir))
		}
	}
	return errors.Join(faults...)
}

// Nodes returns the number of nodes that the release needs in the management cluster, 0 without manifests.
func (u *UserRelease) Nodes() int {
	if u.Components == nil {
		return 0
	}
	return ManagerNodes
}

// Install installs Cluster API and the release in a lab with nodes. Without manifests, Install does nothing.
func (u *UserRelease) Install(ctx context.Context, lab Lab, say func(string)) (err error) {
	if u.Components == nil {
		return nil
	}
	dir, err := os.MkdirTemp("", "lab-install-")
	if err != nil {
		return fmt.Errorf("failed to install the release: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	return Attempt(func() {
		Require(os.Mkdir(filepath.Join(dir, "logs"), 0o755))
		r := &Run{Lab: lab, Log: &timeline.Log{}, Dir: dir, progress: say}
		Require(r.connect())
		r.install(ctx, u.Components)
	})
}
