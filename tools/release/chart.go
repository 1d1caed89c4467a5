package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/yaml"
)

// writeChart writes the archive of the Helm chart into the folder out: the files of the folder source, and the
// manifests, which the templates read.
func writeChart(version, source, out string, manifests []string) error {
	files, err := readFolder(source)
	if err != nil {
		return fmt.Errorf("failed to read the chart in %s: %w", source, err)
	}
	for _, manifest := range manifests {
		if files["manifests/"+filepath.Base(manifest)], err = os.ReadFile(manifest); err != nil {
			return err
		}
	}
	chartVersion := strings.TrimPrefix(version, "v")
	files["Chart.yaml"], err = yaml.Marshal(object{
		"apiVersion":  "v2",
		"name":        "drover",
		"description": "Cluster API bootstrap and control-plane providers for RKE2",
		"home":        homepage,
		"version":     chartVersion,
		"appVersion":  version,
		// With "-0", versions such as v1.33.1-eks-1 match.
		"kubeVersion": ">=1.31.0-0",
	})
	if err != nil {
		return err
	}
	archive, err := packChart(files)
	if err != nil {
		return fmt.Errorf("failed to pack the chart: %w", err)
	}
	return os.WriteFile(filepath.Join(out, "drover-"+chartVersion+".tgz"), archive, 0o644)
}

// readFolder returns the files below a folder by their relative paths, without hidden files such as those of editors.
func readFolder(folder string) (map[string][]byte, error) {
	tree, files := os.DirFS(folder), map[string][]byte{}
	err := fs.WalkDir(tree, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(entry.Name(), ".") {
			return err
		}
		files[path], err = fs.ReadFile(tree, path)
		return err
	})
	return files, err
}

// packChart returns the same bytes for the same files, unlike `helm package`.
func packChart(files map[string][]byte) ([]byte, error) {
	var packed bytes.Buffer
	compressor := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressor)
	for _, path := range slices.Sorted(maps.Keys(files)) {
		header := &tar.Header{Name: "drover/" + path, Mode: 0o644, Size: int64(len(files[path])), ModTime: time.Unix(0, 0)}
		if err := archive.WriteHeader(header); err != nil {
			return nil, err
		}
		if _, err := archive.Write(files[path]); err != nil {
			return nil, err
		}
	}
	err := errors.Join(archive.Close(), compressor.Close())
	return packed.Bytes(), err
}
