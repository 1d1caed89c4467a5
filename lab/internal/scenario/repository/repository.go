// Package repository lays out a clusterctl local repository: a directory from which
// clusterctl installs Cluster API's core, Drover's release and the lab's
// infrastructure without a network.
package repository

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	clusterctlv1 "sigs.k8s.io/cluster-api/cmd/clusterctl/api/v1alpha3"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
)

// RKE2 is the name of Drover's providers, as users of clusterctl write it.
const RKE2 = "rke2"

// Infrastructure is the name of the lab's infrastructure provider.
const Infrastructure = "lab"

// droverImage is the image of both of Drover's managers.
const droverImage = "ghcr.io/drover-project/drover"

const (
	coreComponents           = "core-components.yaml"
	bootstrapComponents      = "bootstrap-components.yaml"
	controlPlaneComponents   = "control-plane-components.yaml"
	infrastructureComponents = "infrastructure-components.yaml"
	metadataFile             = "metadata.yaml"
)

// Repository is a local repository that has been laid out.
type Repository struct {
	// Dir is its directory.
	Dir string
	// Core and Drover are the versions in the repository.
	Core, Drover string
	// brought are the providers of WithInfrastructure.
	brought []provider
}

// Lay lays a repository out in dir, which need not exist. The content comes from the directory of this binary.
func Lay(dir string) (Repository, error) {
	bin, err := beside.Dir()
	if err != nil {
		return Repository{}, err
	}
	return lay(dir, filepath.Join(bin, "repository"))
}

// lay copies from a directory with one version of Cluster API (cluster-api/VERSION) and the output of `make release` (rke2).
func lay(dir, from string) (Repository, error) {
	core, err := filepath.Glob(filepath.Join(from, "cluster-api", "v*"))
	if err != nil || len(core) != 1 {
		return Repository{}, errors.Join(err, fmt.Errorf("%s holds %d versions of Cluster API, not 1; run `make build`", from, len(core)))
	}
	release := filepath.Join(from, RKE2)
	components, err := os.ReadFile(filepath.Join(release, bootstrapComponents))
	if err != nil {
		return Repository{}, fmt.Errorf("the release that is to be installed is missing; run `make build`: %w", err)
	}
	_, image, found := strings.Cut(string(components), "image: "+droverImage+":")
	if !found {
		return Repository{}, fmt.Errorf("read release %s: no container has an image %s:VERSION", release, droverImage)
	}
	version, _, _ := strings.Cut(image, "\n")
	r := Repository{Dir: dir, Core: filepath.Base(core[0]), Drover: version}
	for _, p := range r.providers() {
		target := filepath.Dir(p.path)
		switch p.Name {
		case Infrastructure:
			err = writeInfrastructure(target)
		case RKE2:
			err = os.CopyFS(target, os.DirFS(release))
		default:
			err = os.CopyFS(target, os.DirFS(core[0]))
		}
		if err != nil {
			return r, fmt.Errorf("lay out repository: provider %s: %w", p.Name, err)
		}
	}
	return r, nil
}

// provider is an entry of the repository.
type provider struct {
	Name string
	Type clusterctlv1.ProviderType
	path string // of its components
}

func (r Repository) providers() []provider {
	entry := func(name string, kind clusterctlv1.ProviderType, version, components string) provider {
		return provider{name, kind, filepath.Join(r.Dir, clusterctlv1.ManifestLabel(name, kind), version, components)}
	}
	return append([]provider{
		entry("cluster-api", clusterctlv1.CoreProviderType, r.Core, coreComponents),
		entry(RKE2, clusterctlv1.BootstrapProviderType, r.Drover, bootstrapComponents),
		entry(RKE2, clusterctlv1.ControlPlaneProviderType, r.Drover, controlPlaneComponents),
		entry(Infrastructure, clusterctlv1.InfrastructureProviderType, infrastructureVersion, infrastructureComponents),
	}, r.brought...)
}

// Asset is the path of a file of Drover's release.
func (r Repository) Asset(name string) string {
	return filepath.Join(r.Dir, clusterctlv1.ManifestLabel(RKE2, clusterctlv1.BootstrapProviderType), r.Drover, name)
}

// Config is the configuration with which clusterctl uses this repository and
// no other.
func (r Repository) Config() clusterctl.Config {
	var providers []map[string]string
	for _, p := range r.providers() {
		location := url.URL{Scheme: "file", Path: p.path}
		providers = append(providers, map[string]string{"name": p.Name, "type": string(p.Type), "url": location.String()})
	}
	return clusterctl.Config{
		"providers": providers,
		// The manifests in the module name the image of its main branch.
		"images": map[string]any{"cluster-api": map[string]any{"repository": "registry.k8s.io/cluster-api", "tag": r.Core}},
	}
}

// AddRelease adds another version of Drover for upgrades. The manifests are those of the existing version, with the
// image of the new version.
func (r Repository) AddRelease(version string) error {
	for _, p := range r.providers() {
		if p.Name != RKE2 {
			continue
		}
		components, err := os.ReadFile(p.path)
		if err != nil {
			return fmt.Errorf("add release %s: %w", version, err)
		}
		current := filepath.Dir(p.path)
		target := filepath.Join(filepath.Dir(current), version)
		if err := os.CopyFS(target, os.DirFS(current)); err != nil {
			return fmt.Errorf("add release %s: %w", version, err)
		}
		changed := strings.ReplaceAll(string(components), droverImage+":"+r.Drover, droverImage+":"+version)
		if changed == string(components) {
			return fmt.Errorf("add release %s: %s does not name the image %s:%s", version, p.path, droverImage, r.Drover)
		}
		if err := os.WriteFile(filepath.Join(target, filepath.Base(p.path)), []byte(changed), 0o644); err != nil {
			return fmt.Errorf("add release %s: %w", version, err)
		}
	}
	return nil
}
