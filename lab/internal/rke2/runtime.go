package rke2

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// runtimeScripts stand in for the binaries of RKE2's runtime image. Like containerd, the first starts the shim under its
// path with all links resolved. The shim stays as the ancestor of all containers, and rke2-killall.sh looks for its path.
var runtimeScripts = map[string]string{
	"containerd":              "#!/bin/sh\nexec \"$(readlink -f \"$0\")-shim-runc-v2\" \"$@\"\n",
	"containerd-shim-runc-v2": "#!/bin/sh\n" + paths.LabBinary + " cri \"$@\"\nexit\n",
}

// stageRuntime makes DATA/bin lead to the runtime of a release, with the file operations of RKE2 (Stage in pkg/bootstrap
// of rancher/rke2): nothing is synced, and the file .extracted alone says that the runtime is whole.
func stageRuntime(data, release string) error {
	tag := strings.ReplaceAll(release, "+", "-")
	image := "index.docker.io/rancher/rke2-runtime:" + tag
	sum := sha256.Sum256([]byte(image))
	dir := filepath.Join(data, "data", fmt.Sprintf("%s-%x", tag, sum[:6]))
	bin, marker, link := filepath.Join(dir, "bin"), filepath.Join(dir, ".extracted"), filepath.Join(data, "bin")
	if !exists(bin) || !exists(marker) {
		if err := unpackRuntime(bin); err != nil {
			return fmt.Errorf("failed to unpack the runtime: %w", err)
		}
		if err := os.WriteFile(marker, []byte(image), 0o644); err != nil {
			return err
		}
	}
	return errors.Join(os.RemoveAll(link), os.Symlink(bin, link), removeOtherRuntimes(dir))
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func unpackRuntime(bin string) error {
	kubectl := filepath.Join(bin, "kubectl")
	errs := []error{os.MkdirAll(bin, 0o755), os.RemoveAll(kubectl), os.Symlink(paths.KubeBinary, kubectl)}
	for name, script := range runtimeScripts {
		errs = append(errs, os.WriteFile(filepath.Join(bin, name), []byte(script), 0o755))
	}
	return errors.Join(errs...)
}

// removeOtherRuntimes removes the runtimes of other releases, unless their shim still runs.
func removeOtherRuntimes(current string) error {
	// The patterns are valid, so there is no error.
	dirs, _ := filepath.Glob(filepath.Join(filepath.Dir(current), "v[0-9]*"))
	processes, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	var errs []error
	for _, dir := range dirs {
		isShim := func(process string) bool {
			command, _ := os.ReadFile(process) // the process may have ended
			return bytes.Contains(command, []byte(filepath.Base(dir)+"/bin/containerd-shim"))
		}
		if dir != current && !slices.ContainsFunc(processes, isShim) {
			errs = append(errs, os.RemoveAll(dir))
		}
	}
	return errors.Join(errs...)
}
