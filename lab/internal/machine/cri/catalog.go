package cri

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// nonRoot is the usual user of images without a shell.
const nonRoot = 65532

// Image defines the files and the command of containers. Containers with an image see no other files of the machine.
type Image struct {
	// Files are binaries of the machine by their path in the container.
	Files map[string]string `json:"files"`
	// Entrypoint is the default command.
	Entrypoint []string `json:"entrypoint,omitempty"`
	// AsRoot makes root the default user.
	AsRoot bool `json:"asRoot,omitempty"`
}

// manager is the path of the program in the images of Cluster API providers.
const manager = "/manager"

// ImageOf returns an image that contains only one binary of the machine.
func ImageOf(program string) Image {
	return Image{Files: map[string]string{manager: program}, Entrypoint: []string{manager}}
}

// user returns the ID of the default user and group.
func (i *Image) user() int {
	if i.AsRoot {
		return 0
	}
	return nonRoot
}

// ProgramName returns the name that the binary of an image has in Options.ProgramDir.
func ProgramName(image string) string { return url.PathEscape(Repository(image)) }

// store finds images.
type store struct {
	catalog    Catalog
	programDir string
}

// find returns the image with this name, or nil for a container that sees all files of the machine.
func (s store) find(name string) (*Image, error) {
	if s.catalog != nil || s.programDir == "" {
		return s.catalog.find(name)
	}
	program := filepath.Join(s.programDir, ProgramName(name))
	if info, err := os.Stat(program); err == nil && info.Mode().IsRegular() {
		image := ImageOf(program)
		image.AsRoot = true
		return &image, nil
	}
	return nil, nil
}

// Catalog contains the images that can be pulled, by repository. Every version of an image exists. With a nil catalog,
// every image exists, and containers see all files of the machine.
type Catalog map[string]Image

// ReadCatalog reads a catalog from a JSON file.
func ReadCatalog(path string) (Catalog, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read images: %w", err)
	}
	catalog := Catalog{}
	if err := json.Unmarshal(data, &catalog); err != nil {
		return nil, fmt.Errorf("read images in %s: %w", path, err)
	}
	return catalog, nil
}

// find returns the image with this name. A nil catalog always returns nil.
func (c Catalog) find(name string) (*Image, error) {
	if c == nil {
		return nil, nil
	}
	image, ok := c[Repository(name)]
	if !ok {
		return nil, fmt.Errorf("the lab has no image %s; it has %s", name, strings.Join(slices.Sorted(maps.Keys(c)), ", "))
	}
	return &image, nil
}

// Repository returns the name of an image without tag and digest.
func Repository(name string) string {
	name, _, _ = strings.Cut(name, "@")
	if colon := strings.LastIndex(name, ":"); colon > strings.LastIndex(name, "/") {
		name = name[:colon]
	}
	return name
}

// commandOf returns the command of the container.
func commandOf(config *runtimeapi.ContainerConfig, image *Image) []string {
	command := config.GetCommand()
	if len(command) == 0 && image != nil {
		command = image.Entrypoint
	}
	argv := append(append([]string{}, command...), config.GetArgs()...)
	if len(argv) == 0 && image == nil {
		return sleeper
	}
	return argv
}
