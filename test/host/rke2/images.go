//go:build host

package main

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"
)

var archiveName = regexp.MustCompile(`^[^.].*\.tar(\.gz|\.zst)?$`)

// archives returns the paths of the image archives.
func archives(c *config) []string {
	all, _ := filepath.Glob(filepath.Join(c.DataDir, "agent/images/*")) // the pattern is valid
	return slices.DeleteFunc(all, func(file string) bool { return !archiveName.MatchString(filepath.Base(file)) })
}

// readArchive calls use with the unpacked content.
func readArchive(name string, use func(io.Reader) error) error {
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	var content io.Reader = file
	switch filepath.Ext(name) {
	case ".gz":
		content, err = gzip.NewReader(file)
	case ".zst":
		content, err = zstd.NewReader(file, zstd.WithDecoderConcurrency(1))
	}
	if err != nil {
		return err
	}
	return use(content)
}

// hasImage reports whether manifest.json of an archive has one of the names. RKE2 does not read an OCI index.
func hasImage(archive string, names ...string) bool {
	var images []struct{ RepoTags []string }
	err := readArchive(archive, func(content io.Reader) error {
		for reader := tar.NewReader(content); ; {
			header, err := reader.Next()
			if err != nil {
				return err
			}
			if header.Name == "manifest.json" {
				return json.NewDecoder(reader).Decode(&images)
			}
		}
	})
	for _, image := range images {
		if slices.ContainsFunc(image.RepoTags, func(tag string) bool {
			return slices.Contains(names, tag) || slices.Contains(names, "docker.io/"+tag)
		}) {
			return err == nil
		}
	}
	return false
}

// stageRuntime takes the runtime image from an archive or from the registry, never from containerd, and forgets the
// previous image (pkg/bootstrap of RKE2).
func stageRuntime(c *config) error {
	version, err := ownVersion()
	if err != nil {
		return err
	}
	image := c.RuntimeImage
	if image == "" {
		image = c.Registry + "/rancher/rke2-runtime:" + strings.ReplaceAll(version, "+", "-")
	}
	mark := filepath.Join(c.DataDir, "data/.extracted")
	if staged, _ := os.ReadFile(mark); string(staged) == image { // missing at first
		return nil
	}
	_, repository, _ := strings.Cut(image, "/")
	if !slices.ContainsFunc(archives(c), func(archive string) bool { return hasImage(archive, image, "docker.io/"+repository) }) &&
		(exists("/no-registry") || !exists("/srv/registry/"+path.Base(image))) {
		return fmt.Errorf("failed to get runtime image %s", image)
	}
	return write(mark, image)
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// importArchives imports the archives that are not in done. While /hold-import exists, the function imports nothing.
func importArchives(ctx context.Context, c *config, done map[string]bool) {
	present := archives(c)
	for name := range done {
		if !slices.Contains(present, name) {
			delete(done, name)
		}
	}
	imported := map[string]object{}
	for _, name := range present {
		if _, tried := done[name]; !tried && !exists("/hold-import") {
			done[name] = readArchive(name, func(content io.Reader) error {
				cmd := exec.CommandContext(ctx, "ctr", "--address="+containerdSocket, "--namespace=k8s.io", "images", "import", "--no-unpack", "-")
				cmd.Stdin, cmd.Stderr = content, os.Stderr
				return cmd.Run()
			}) == nil
		}
		if done[name] {
			imported[name] = object{}
		}
	}
	// As in RKE2, the record is written only if the file exists.
	if record, err := os.OpenFile(filepath.Join(c.DataDir, "agent/images/.cache.json"), os.O_WRONLY|os.O_TRUNC, 0); err == nil {
		if err := errors.Join(json.NewEncoder(record).Encode(imported), record.Close()); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
}

// watchArchives imports the present archives, and then each new archive until the context ends.
func watchArchives(ctx context.Context, c *config) {
	done := map[string]bool{}
	importArchives(ctx, c, done)
	go func() {
		for ctx.Err() == nil {
			time.Sleep(300 * time.Millisecond)
			importArchives(ctx, c, done)
		}
	}()
}
