package catalog

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/qualify"
	"github.com/drover-project/drover/lab/internal/scenario"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
)

// The directories that a user can bring.
const (
	kubeVIP   = "kube-vip"
	k0smotron = "k0smotron"
	rke2      = "rke2"
	caprke2   = "caprke2"
	helm3     = "helm-3"
	helm4     = "helm-4"
)

const (
	originFile = "ORIGIN"
	// longestOrigin is in bytes.
	longestOrigin = 400
)

// readers check a directory, so that a mistake in it never counts as a failure of the product. Each returns the
// variables that commands need for the directory.
var readers = map[string]func(dir string) (env []string, err error){
	kubeVIP: readKubeVIP, k0smotron: readK0smotron, rke2: readRKE2, caprke2: readCAPRKE2, helm3: readHelm, helm4: readHelm,
}

// Brought has the binaries that the repository does not build, by the name of their directory.
type Brought map[string]broughtDir

type broughtDir struct {
	path, origin string
	env          []string
}

// ReadBrought reads the user's directory, "" for none.
func ReadBrought(root string) (Brought, error) {
	b := Brought{}
	if root == "" {
		return b, nil
	}
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(root)
	errs := []error{err}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			b[e.Name()], err = readDir(filepath.Join(root, e.Name()))
			errs = append(errs, err)
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, fmt.Errorf("failed to read BROUGHT (see docs/qualify.md):\n%w", err)
	}
	return b, nil
}

func readDir(dir string) (broughtDir, error) {
	name := filepath.Base(dir)
	read, known := readers[name]
	if !known {
		return broughtDir{}, fmt.Errorf("%s is none of the directories %s", dir, strings.Join(slices.Sorted(maps.Keys(readers)), ", "))
	}
	text, err := os.ReadFile(filepath.Join(dir, originFile))
	origin := strings.Join(strings.Fields(strings.TrimPrefix(string(text), "\uFEFF")), " ")
	if origin == "" || len(origin) > longestOrigin || !utf8.ValidString(origin) {
		return broughtDir{}, errors.Join(err,
			fmt.Errorf("%s/%s must name the version and the source of the files, in up to %d bytes of UTF-8", dir, originFile, longestOrigin))
	}
	env, err := read(dir)
	return broughtDir{path: dir, origin: name + ": " + origin, env: env}, err
}

// uses gives a check those of the directories that the user has brought.
func (b Brought) uses(c qualify.Check, names ...string) qualify.Check {
	for _, name := range names {
		if dir, found := b[name]; found {
			c.Env, c.With = append(c.Env, dir.env...), append(c.With, dir.origin)
		}
	}
	return c
}

// needs is like uses, for a check that can't begin without the directory.
func (b Brought) needs(c qualify.Check, name string) qualify.Check {
	if _, found := b[name]; !found {
		c.Lacks = append(c.Lacks, "BROUGHT/"+name)
	}
	return b.uses(c, name)
}

func readKubeVIP(dir string) ([]string, error) {
	return []string{"KUBE_VIP=" + dir + "/kube-vip"}, checkStatic(dir + "/kube-vip")
}

func readK0smotron(dir string) ([]string, error) {
	_, componentsErr := os.Stat(dir + "/infrastructure-components.yaml")
	_, metadataErr := os.Stat(dir + "/metadata.yaml")
	return []string{"K0SMOTRON=" + dir + "/manager", "K0SMOTRON_RELEASE=" + dir, "PROVIDER_CRDS=" + dir},
		errors.Join(checkStatic(dir+"/manager"), componentsErr, metadataErr)
}

func readRKE2(dir string) ([]string, error) {
	_, err := scenario.ReadUpgrades(dir)
	return []string{"RKE2=" + dir}, err
}

func readCAPRKE2(dir string) ([]string, error) {
	components, err := repository.ReadComponents(dir)
	if err != nil {
		return nil, err
	}
	if len(components.Images) != 2 {
		return nil, fmt.Errorf("the components in %s must have one image each, not %v", dir, components.Images)
	}
	bootstrap, controlPlane := dir+"/bootstrap", dir+"/control-plane"
	return []string{
		"CAPRKE2=" + dir, "CAPRKE2_BOOTSTRAP=" + components.Images[0] + "=" + bootstrap, "CAPRKE2_CONTROL_PLANE=" + components.Images[1] + "=" + controlPlane,
	}, errors.Join(checkStatic(bootstrap), checkStatic(controlPlane))
}

func readHelm(dir string) ([]string, error) {
	_, err := exec.LookPath(dir + "/helm")
	return []string{"PATH=" + dir + ":" + os.Getenv("PATH")}, err
}

// checkStatic returns why the lab can't run a file in place of an image.
func checkStatic(file string) error { return new(host.Images).Set("image=" + file) }
