// Package release finds published releases of RKE2 in a directory, and checks whether a lab can run them here.
package release

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/drover-project/drover/lab/internal/machine/cgroup"
	"github.com/drover-project/drover/lab/internal/machine/sandbox"
)

const docs = "See docs/laboratory.md, section \"A published release of RKE2\"."

// Find returns the versions of the releases in a directory, the oldest first. The directory contains RKE2's install script and, for
// each release, a directory that is named after the version.
func Find(dir string) ([]string, error) {
	found, err := filepath.Glob(filepath.Join(dir, "v*+rke2r*"))
	if err != nil {
		return nil, fmt.Errorf("releases in %s: %w", dir, err)
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%s contains no directory with the name of a release, such as v1.36.3+rke2r1", dir)
	}
	needed := []string{"../install.sh"}
	for _, name := range []string{"rke2.linux-%s.tar.gz", "rke2-images.linux-%s.tar.*", "sha256sum-%s.txt"} {
		needed = append(needed, fmt.Sprintf(name, runtime.GOARCH))
	}
	numbers := map[string]*version.Version{}
	var errs []error
	for _, folder := range found {
		name := filepath.Base(folder)
		// The number after +rke2r counts like a fourth part of the version.
		numbers[name], err = version.ParseGeneric(strings.Replace(name, "+rke2r", ".", 1))
		errs = append(errs, err)
		for _, file := range needed {
			if files, _ := filepath.Glob(filepath.Join(folder, file)); len(files) == 0 {
				errs = append(errs, fmt.Errorf("%s is missing", filepath.Join(folder, file)))
			}
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	return slices.SortedFunc(maps.Keys(numbers), func(a, b string) int {
		if numbers[a].LessThan(numbers[b]) {
			return -1
		}
		return 1
	}), nil
}

// Check returns what a lab lacks to run the releases in a directory.
func Check(dir string) []sandbox.Problem {
	var problems []sandbox.Problem
	if _, err := Find(dir); err != nil {
		problems = append(problems, sandbox.Problem{What: err.Error(), Mend: docs})
	}
	if os.Getuid() != 0 || sandbox.InUserNamespace() {
		return append(problems, sandbox.Problem{What: "a published release of RKE2 needs root", Mend: "Run the lab with sudo."})
	}
	groups, err := cgroup.Create("check")
	if err := errors.Join(err, cgroup.Remove(groups)); err != nil {
		problems = append(problems, sandbox.Problem{What: err.Error(), Mend: docs})
	}
	return problems
}
