package main

import (
	"archive/tar"
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// user is the one that images without root conventionally run as.
const user = "65532:65532"

// file is one file of the image.
type file struct {
	path string
	data []byte
	mode int64
}

type platformImage struct {
	image    v1.Image
	platform *v1.Platform
}

// build is one image.
type build struct {
	// Created is the time of the image and of every file in it.
	Created time.Time
	// Name is the full name with the tag, Version that of the program.
	Name, Version string
}

// writeImage writes the layout of an image to out. Each folder is named OS_ARCH, and holds LICENSE and manager.
func writeImage(name, version, epoch, out string, folders []string) error {
	seconds, err := strconv.ParseInt(epoch, 10, 64)
	if err != nil {
		return fmt.Errorf("failed to read the time of the image: %w", err)
	}
	b := build{Created: time.Unix(seconds, 0).UTC(), Name: name, Version: version}
	var images []platformImage
	for _, folder := range folders {
		platform := &v1.Platform{}
		platform.OS, platform.Architecture, _ = strings.Cut(filepath.Base(folder), "_")
		files := []file{{path: "LICENSE", mode: 0o444}, {path: "manager", mode: 0o555}}
		for i := range files {
			if files[i].data, err = os.ReadFile(filepath.Join(folder, files[i].path)); err != nil {
				return err
			}
		}
		image, err := b.image(platform, files)
		if err != nil {
			return fmt.Errorf("image for %s: %w", platform, err)
		}
		images = append(images, platformImage{image, platform})
	}
	return b.write(images, out)
}

// image puts files, and nothing else, into an image for a platform.
func (b build) image(platform *v1.Platform, files []file) (v1.Image, error) {
	archive, err := b.archive(files)
	if err != nil {
		return nil, err
	}
	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(archive)), nil },
		tarball.WithMediaType(types.OCILayer), tarball.WithCompressedCaching)
	if err != nil {
		return nil, err
	}
	base := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	image, err := mutate.Append(base, mutate.Addendum{Layer: layer, History: v1.History{
		Author: "drover", Created: v1.Time{Time: b.Created}, CreatedBy: "tools/release",
	}})
	if err != nil {
		return nil, err
	}
	config, err := image.ConfigFile()
	if err != nil {
		return nil, err
	}
	config = config.DeepCopy()
	config.OS, config.Architecture, config.Variant = platform.OS, platform.Architecture, platform.Variant
	config.Created = v1.Time{Time: b.Created}
	config.Config = v1.Config{User: user, WorkingDir: "/", Entrypoint: []string{"/manager"}, Labels: map[string]string{
		"org.opencontainers.image.source":   homepage,
		"org.opencontainers.image.version":  b.Version,
		"org.opencontainers.image.licenses": "Apache-2.0",
	}}
	return mutate.ConfigFile(image, config)
}

func (b build) archive(files []file) ([]byte, error) {
	buffer := &bytes.Buffer{}
	w := tar.NewWriter(buffer)
	for _, f := range files {
		header := &tar.Header{Name: f.path, Size: int64(len(f.data)), Mode: f.mode, ModTime: b.Created, Typeflag: tar.TypeReg, Format: tar.FormatPAX}
		if err := w.WriteHeader(header); err != nil {
			return nil, fmt.Errorf("archive %s: %w", f.path, err)
		}
		if _, err := w.Write(f.data); err != nil {
			return nil, fmt.Errorf("archive %s: %w", f.path, err)
		}
	}
	return buffer.Bytes(), w.Close()
}

// write replaces the folder out by a layout with one image for all platforms.
func (b build) write(images []platformImage, out string) error {
	index := mutate.IndexMediaType(empty.Index, types.OCIImageIndex)
	for _, i := range images {
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: i.image, Descriptor: v1.Descriptor{Platform: i.platform}})
	}
	if err := os.RemoveAll(out); err != nil {
		return err
	}
	path, err := layout.Write(out, empty.Index)
	if err != nil {
		return fmt.Errorf("write %s: %w", out, err)
	}
	tag := b.Name[strings.LastIndex(b.Name, ":")+1:]
	names := map[string]string{"org.opencontainers.image.ref.name": tag, "io.containerd.image.name": b.Name}
	if err := path.AppendIndex(index, layout.WithAnnotations(names)); err != nil {
		return fmt.Errorf("write %s: %w", out, err)
	}
	return nil
}
