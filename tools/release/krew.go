package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"sigs.k8s.io/yaml"
)

const homepage = "https://github.com/drover-project/drover"

var archiveName = regexp.MustCompile(`_([a-z0-9]+)_([a-z0-9]+)\.(tar\.gz|zip)$`)

type object = map[string]any

// printKrew prints the manifest that lets krew install the archives from the page of the release.
func printKrew(version string, archives []string) error {
	var platforms []object
	for _, archive := range archives {
		parts := archiveName.FindStringSubmatch(archive)
		if parts == nil {
			return fmt.Errorf("the name of %s does not end with a platform", archive)
		}
		data, err := os.ReadFile(archive)
		if err != nil {
			return err
		}
		program := "kubectl-drover"
		if parts[1] == "windows" {
			program += ".exe"
		}
		platforms = append(platforms, object{
			"selector": object{"matchLabels": object{"os": parts[1], "arch": parts[2]}},
			"uri":      homepage + "/releases/download/" + version + "/" + filepath.Base(archive),
			"sha256":   fmt.Sprintf("%x", sha256.Sum256(data)),
			"bin":      program,
		})
	}
	manifest, err := yaml.Marshal(object{
		"apiVersion": "krew.googlecontainertools.github.com/v1alpha2",
		"kind":       "Plugin",
		"metadata":   object{"name": "drover"},
		"spec": object{
			"version":          version,
			"homepage":         homepage,
			"shortDescription": "Inspect, back up and restore RKE2 control planes",
			"description":      "Explains what Drover, a Cluster API provider for RKE2, does with a control plane.\nTakes and restores etcd snapshots.\n",
			"platforms":        platforms,
		},
	})
	if err != nil {
		return err
	}
	_, err = os.Stdout.Write(manifest)
	return err
}
