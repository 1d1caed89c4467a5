package repository

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/version"
	clusterctlv1 "sigs.k8s.io/cluster-api/cmd/clusterctl/api/v1alpha3"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/management/manifest"
)

// Components is a release of any bootstrap and control-plane provider.
type Components struct {
	dir string
	// Version is the first version of the newest series in the metadata, because the files name no version.
	Version string
	// Images are the images of the Deployments.
	Images []string
}

// ReadComponents reads a directory with the components of both providers and their metadata.
func ReadComponents(dir string) (*Components, error) {
	c := &Components{dir: dir}
	if err := errors.Join(c.readImages(bootstrapComponents), c.readImages(controlPlaneComponents), c.readVersion()); err != nil {
		return nil, fmt.Errorf("failed to read the release in %s, which must contain %s, %s and %s: %w",
			dir, bootstrapComponents, controlPlaneComponents, metadataFile, err)
	}
	return c, nil
}

func (c *Components) readImages(file string) error {
	objects, err := manifest.Load([]string{filepath.Join(c.dir, file)}, nil)
	if err != nil {
		return err
	}
	before := len(c.Images)
	for _, o := range objects {
		containers, _, _ := unstructured.NestedSlice(o.Object, "spec", "template", "spec", "containers")
		for _, container := range containers {
			fields, _ := container.(map[string]any)
			if image, ok := fields["image"].(string); ok {
				c.Images = append(c.Images, image)
			}
		}
	}
	if len(c.Images) == before {
		return fmt.Errorf("%s contains no Deployment", file)
	}
	return nil
}

func (c *Components) readVersion() error {
	data, err := os.ReadFile(filepath.Join(c.dir, metadataFile))
	if err != nil {
		return err
	}
	var metadata clusterctlv1.Metadata
	if err := yaml.Unmarshal(data, &metadata); err != nil {
		return fmt.Errorf("%s: %w", metadataFile, err)
	}
	if len(metadata.ReleaseSeries) == 0 {
		return fmt.Errorf("%s contains no releaseSeries", metadataFile)
	}
	newest := version.MajorMinor(0, 0)
	for _, series := range metadata.ReleaseSeries {
		if v := version.MajorMinor(uint(series.Major), uint(series.Minor)); v.GreaterThan(newest) {
			newest = v
		}
	}
	c.Version = fmt.Sprintf("v%d.%d.0", newest.Major(), newest.Minor())
	return nil
}

// Add adds a release under the name of Drover's providers. The files of a release with the same version are replaced.
func (r Repository) Add(c *Components) error {
	for _, p := range r.providers() {
		if p.Name != RKE2 {
			continue
		}
		target := filepath.Join(filepath.Dir(filepath.Dir(p.path)), c.Version)
		if err := c.copyTo(target, filepath.Base(p.path)); err != nil {
			return err
		}
	}
	return nil
}

// WithInfrastructure returns the repository with the release of an infrastructure provider, under a name. dir contains
// the components and the metadata, and the version is the first of the newest series.
func (r Repository) WithInfrastructure(name, dir string) (Repository, error) {
	c := &Components{dir: dir}
	if err := errors.Join(c.readImages(infrastructureComponents), c.readVersion()); err != nil {
		return r, fmt.Errorf("failed to read the release in %s, which must contain %s and %s: %w", dir, infrastructureComponents, metadataFile, err)
	}
	kind := clusterctlv1.InfrastructureProviderType
	p := provider{name, kind, filepath.Join(r.Dir, clusterctlv1.ManifestLabel(name, kind), c.Version, infrastructureComponents)}
	r.brought = append(slices.Clone(r.brought), p)
	return r, c.copyTo(filepath.Dir(p.path), infrastructureComponents)
}

// copyTo copies a file with components, and the metadata.
func (c *Components) copyTo(target, components string) error {
	for _, file := range []string{components, metadataFile} {
		data, err := os.ReadFile(filepath.Join(c.dir, file))
		if err == nil {
			err = errors.Join(os.MkdirAll(target, 0o755), os.WriteFile(filepath.Join(target, file), data, 0o644))
		}
		if err != nil {
			return fmt.Errorf("failed to add the release in %s: %w", c.dir, err)
		}
	}
	return nil
}
