package host

import (
	"debug/elf"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/machine/cri"
	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// managerImages are the images that nodes can always run: the lab's binaries, by the name of the image.
var managerImages = map[string]string{
	"registry.k8s.io/cluster-api/cluster-api-controller": "capi-core",
	"ghcr.io/drover-project/drover":                      "drover",
}

// Images are the user's binaries, by the name of the image without a tag. Images is the value of a repeatable flag.
type Images map[string]string

// Set adds NAME=BINARY, and checks that a container can run the binary. A tag or digest in NAME is ignored.
func (i *Images) Set(value string) error {
	name, program, _ := strings.Cut(value, "=")
	name = cri.Repository(name)
	if name == "" || program == "" || strings.ContainsAny(name, " \t") {
		return errors.New("expected NAME=BINARY, such as registry.example.com/team/provider=bin/manager")
	}
	program, err := filepath.Abs(program)
	if err != nil {
		return fmt.Errorf("failed to find the binary: %w", err)
	}
	if earlier, given := (*i)[name]; given && earlier != program {
		return fmt.Errorf("image %s already has the binary %s", name, earlier)
	}
	if err := checkProgram(program); err != nil {
		return err
	}
	if *i == nil {
		*i = Images{}
	}
	(*i)[name] = program
	return nil
}

// String returns the names of the images.
func (i *Images) String() string { return strings.Join(slices.Sorted(maps.Keys(*i)), ",") }

// Type returns the form of a value, for the help.
func (*Images) Type() string { return "NAME=BINARY" }

// Has reports whether nodes can run the image.
func (i *Images) Has(image string) bool {
	name := cri.Repository(image)
	return (*i)[name] != "" || managerImages[name] != ""
}

// checkProgram returns why a container without other files, whose user is not root, can't run the file.
func checkProgram(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("failed to find the binary: %w", err)
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a file", path)
	}
	if info.Mode()&0o001 == 0 {
		return fmt.Errorf("%s is not executable for the user of a container; run chmod a+rx", path)
	}
	file, err := elf.Open(path)
	if err != nil {
		return fmt.Errorf("%s is not a compiled binary for Linux: %w", path, err)
	}
	defer func() { _ = file.Close() }()
	if slices.ContainsFunc(file.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP }) {
		return fmt.Errorf("%s needs shared libraries, but the image contains only the binary; build with CGO_ENABLED=0", path)
	}
	return nil
}

// imagesOfNodes returns the binaries for nodes, and the images with these files. Binaries that were not built have
// no image. The user's images replace those of the lab.
func (h *host) imagesOfNodes() (programs map[string]string, images cri.Catalog, err error) {
	programs, images = map[string]string{}, cri.Catalog{}
	add := func(image, name, path string) {
		programs[name] = path
		images[image] = cri.ImageOf(filepath.Join(paths.ProgramDir, name))
	}
	for image, program := range managerImages {
		path := filepath.Join(h.bin, program)
		if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
			continue
		} else if err != nil {
			return nil, nil, fmt.Errorf("image %s: %w", image, err)
		}
		add(image, program, path)
	}
	// The machines of clusters have no catalog, and find these binaries by their names.
	for image, path := range h.Images {
		add(image, cri.ProgramName(image), path)
	}
	return programs, images, nil
}
