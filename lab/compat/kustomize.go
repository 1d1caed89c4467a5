package compat

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"
)

// kustomizations are the file names that kustomize recognizes.
var kustomizations = []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}

// buildFolder returns the output of kustomize for a directory, and the files that contain only patches. Users do not apply
// these files separately.
func buildFolder(root, file string) (manifest []byte, patches []string, err error) {
	dir := path.Dir(file)
	text, err := os.ReadFile(filepath.Join(root, file))
	if err != nil {
		return nil, nil, err
	}
	k := &types.Kustomization{}
	if err := yaml.Unmarshal(text, k); err != nil {
		return nil, nil, err
	}
	if err := k.FixKustomizationPreMarshalling(filesys.MakeFsOnDisk()); err != nil {
		return nil, nil, err
	}
	for _, patch := range k.Patches {
		if patch.Path != "" {
			patches = append(patches, path.Join(dir, patch.Path))
		}
	}
	options := krusty.MakeDefaultOptions()
	options.LoadRestrictions = types.LoadRestrictionsNone
	made, err := krusty.MakeKustomizer(options).Run(filesys.MakeFsOnDisk(), filepath.Join(root, dir))
	if err != nil {
		return nil, patches, fmt.Errorf("kustomize: %w", err)
	}
	manifest, err = made.AsYaml()
	return manifest, patches, err
}

// loadFile returns a file as a sample, nil if the file is no sample.
func loadFile(root, file string) (s *sample, patches []string) {
	switch {
	case slices.Contains(kustomizations, path.Base(file)):
		raw, patches, err := buildFolder(root, file)
		return newSample(file, raw, err), patches
	case slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(path.Ext(file))):
		raw, err := os.ReadFile(filepath.Join(root, file))
		s = newSample(file, raw, err)
		if s.unreadable != nil && isHelmTemplate(root, file) {
			s.unreadable = errors.New("it is a template of a Helm chart: check the output of `helm template`")
			s.ignored = !bytes.Contains(s.raw, []byte("RKE2"))
		}
	}
	return s, nil
}

func isHelmTemplate(root, file string) bool {
	chart, _, found := strings.Cut("./"+file, "/templates/")
	_, err := os.Stat(filepath.Join(root, chart, "Chart.yaml"))
	return found && err == nil
}
