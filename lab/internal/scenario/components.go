package scenario

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/machine/cri"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// onComponents are the scenarios that run with any provider's release. The others need Drover's features or processes.
var onComponents = []string{
	takeover.Name, foundingBug.Name, scale313.Name, singleServerReplace.Name, surgeZero.Name, allDeleted.Name, hostKilledDraining.Name,
}

// UserRelease is a provider's release that the user brings: manifests, and programs in place of images.
type UserRelease struct {
	Images host.Images
	dir    string
	// components is nil before Read, and without manifests.
	components *repository.Components
}

// AddFlags adds --components and --image.
func (u *UserRelease) AddFlags(f *pflag.FlagSet) {
	f.StringVar(&u.dir, "components", "",
		"folder with bootstrap-components.yaml, control-plane-components.yaml and metadata.yaml, which clusterctl installs instead of Drover")
	f.Var(&u.Images, "image", "pods with the image NAME, in any version, run PROGRAM as /manager (repeatable)")
}

// Read reads the manifests, if there are any, and checks that each of their images has a program.
func (u *UserRelease) Read() (err error) {
	if u.dir == "" {
		return nil
	}
	if u.components, err = repository.ReadComponents(u.dir); err != nil {
		return err
	}
	var faults []error
	var used []string
	for _, image := range u.components.Images {
		name := cri.Repository(image)
		if !u.Images.Has(image) && !slices.Contains(used, name) {
			faults = append(faults, fmt.Errorf("image %s of the release has no program; add --image %s=PROGRAM", image, name))
		}
		used = append(used, name)
	}
	for name := range u.Images {
		if builtIn := (&host.Images{}).Has(name); !builtIn && !slices.Contains(used, name) {
			faults = append(faults, fmt.Errorf("--image %s: the release in %s does not use this image", name, u.dir))
		}
	}
	return errors.Join(faults...)
}

// Nodes returns the number of nodes that the release needs in the management cluster, 0 without manifests.
func (u *UserRelease) Nodes() int {
	if u.components == nil {
		return 0
	}
	return managerNodes
}

// Install installs Cluster API and the release in a laboratory with nodes. Without manifests, Install does nothing.
func (u *UserRelease) Install(ctx context.Context, lab Lab, say func(string)) (err error) {
	if u.components == nil {
		return nil
	}
	dir, err := os.MkdirTemp("", "lab-install-")
	if err != nil {
		return fmt.Errorf("failed to install the release: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	return attempt(func() {
		require(os.Mkdir(filepath.Join(dir, "logs"), 0o755))
		r := &Run{Lab: lab, Log: &timeline.Log{}, dir: dir, progress: say}
		require(r.connect())
		r.install(ctx, u.components)
	})
}

// use returns the scenarios as they run with the release. Of all scenarios, those remain that can.
func (u *UserRelease) use(scenarios []Scenario, all bool) ([]Scenario, error) {
	onlyKubeVIP := len(u.Images) == 1 && u.Images.Has(kubeVIPImage)
	if u.dir == "" && (len(u.Images) == 0 || onlyKubeVIP) {
		return scenarios, nil
	}
	if err := u.Read(); err != nil {
		return nil, err
	}
	var out []Scenario
	for _, s := range scenarios {
		s.setup.Images = u.Images
		switch {
		case u.components == nil && (s.setup.Nodes > 0 || s.Image != ""):
			out = append(out, s)
		case u.components != nil && slices.Contains(onComponents, s.Name):
			s.setup.Nodes, s.setup.ProviderLater, s.components = u.Nodes(), false, u.components
			out = append(out, s)
		case all:
		case u.components == nil:
			return nil, fmt.Errorf("scenario %s runs no image; add --components with the manifests that name the images", s.Name)
		default:
			return nil, fmt.Errorf("scenario %s does not run with --components, only %s", s.Name, strings.Join(onComponents, ", "))
		}
	}
	return out, nil
}

// install installs Cluster API, the infrastructure provider and a release with clusterctl.
func (r *Run) install(ctx context.Context, components *repository.Components) {
	i := r.newInstallation(must(r.Lab.LocalManagementKubeconfig(ctx, "")))
	require(i.repository.Add(components))
	r.installed = &installedRelease{installation: i, version: components.Version}
	r.Note("clusterctl init: Cluster API %s, and the release as %s", i.repository.Core, components.Version)
	i.setProviders(ctx, components.Version, "init", "--core=cluster-api", "--infrastructure="+repository.Infrastructure)
}

// installedRelease is the user's release in the management cluster.
type installedRelease struct {
	*installation
	version string
}

// setProviders runs a command of clusterctl for a version of both providers, and waits until their webhooks answer.
func (i *installation) setProviders(ctx context.Context, version string, command ...string) {
	release := repository.RKE2 + ":" + version
	i.clusterctl(ctx, append(command, "--bootstrap="+release, "--control-plane="+release,
		"--wait-providers", fmt.Sprintf("--wait-provider-timeout=%d", patience/2/time.Second))...)
	i.r.waitWebhooks(ctx)
}
