//go:build host

package main

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"crypto/sha256"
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
	"golang.org/x/sys/unix"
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

// runtimeFiles stand for the programs of the runtime image.
var runtimeFiles = map[string]string{
	"containerd": `exec /usr/bin/containerd "$@"`, "ctr": `exec /usr/bin/ctr "$@"`,
	"crictl": `exec /usr/libexec/crictl "$@"`, "kubectl": `exec /usr/libexec/kubectl "$@"`,
	shim: `flock -n ` + etcdLock + ` sh -c 'sleep infinity; :' etcd "--config-file=$ETCD_CONFIG"; :`,
}

// stageRuntime takes the runtime image from an archive or from the registry, never from containerd. It writes without a
// sync, trusts its mark, and removes other runtimes (pkg/bootstrap of RKE2).
func stageRuntime(c *config) error {
	version, err := ownVersion()
	if err != nil {
		return err
	}
	image := c.RuntimeImage
	if image == "" {
		image = c.Registry + "/rancher/rke2-runtime:" + strings.ReplaceAll(version, "+", "-")
	}
	own := filepath.Join(c.DataDir, "data", fmt.Sprintf("v%.6x", sha256.Sum256([]byte(image))))
	if !exists(own+"/bin") || !exists(own+"/.extracted") {
		if err := extractRuntime(c, image, own); err != nil {
			return err
		}
	}
	link := filepath.Join(c.DataDir, "bin")
	_, _ = os.RemoveAll(link), os.Symlink(own+"/bin", link) // as RKE2 does
	all, err := filepath.Glob(filepath.Join(c.DataDir, "data/v*"))
	for _, other := range slices.DeleteFunc(all, func(dir string) bool { return dir == own }) {
		// RKE2 removes the files in any order, so the mark may come last.
		_ = os.Remove(other + "/bin/containerd") // may be missing
		instant("RKE2 has begun to remove the previous runtime")
		err = errors.Join(err, os.RemoveAll(other))
	}
	return err
}

func extractRuntime(c *config, image, dir string) error {
	_, repository, _ := strings.Cut(image, "/")
	if !slices.ContainsFunc(archives(c), func(archive string) bool { return hasImage(archive, image, "docker.io/"+repository) }) &&
		(exists("/no-registry") || !exists("/srv/registry/"+path.Base(image))) {
		return fmt.Errorf("failed to get runtime image %s", image)
	}
	err := os.MkdirAll(dir+"/bin", 0o755)
	for name, command := range runtimeFiles {
		err = errors.Join(err, os.WriteFile(dir+"/bin/"+name, []byte("#!/bin/sh\n"+command+"\n"), 0o755))
	}
	if err != nil {
		return err
	}
	return write(dir+"/.extracted", image)
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// unpackOption: containerd can't unpack onto an overlay.
func unpackOption(c *config) string {
	var disk unix.Statfs_t
	if unix.Statfs(filepath.Join(c.DataDir, "agent/containerd"), &disk) != nil || disk.Type == unix.OVERLAYFS_SUPER_MAGIC {
		return "--no-unpack"
	}
	return "--snapshotter=overlayfs"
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
				cmd := exec.CommandContext(ctx, "ctr", "--address="+containerdSocket, "--namespace=k8s.io", "images", "import", unpackOption(c), "-")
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
