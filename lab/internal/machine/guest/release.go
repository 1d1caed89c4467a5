package guest

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/machine/cgroup"
	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// releasePrelude runs before RKE2's own install script on a machine with published releases.
//
//go:embed release.sh
var releasePrelude string

// kubeletSettings are the settings below /proc/sys that a kubelet writes (k8s.io/component-helpers/node/util/sysctl).
var kubeletSettings = []string{
	"vm/overcommit_memory", "vm/panic_on_oom", "kernel/panic", "kernel/panic_on_oops", "kernel/keys/root_maxkeys", "kernel/keys/root_maxbytes",
}

// prepareForRelease gives the machine what a published release of RKE2 needs, with its own containerd and kubelet.
func prepareForRelease(groups []cgroup.Group) error {
	if err := cgroup.Enter(groups); err != nil {
		return err
	}
	if err := ownKubeletSettings(); err != nil {
		return fmt.Errorf("kernel settings: %w", err)
	}
	// The kubelet shares mounts with containers.
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_SHARED, ""); err != nil {
		return fmt.Errorf("share mounts: %w", err)
	}
	return nil
}

// ownKubeletSettings puts files in the place of the settings, which belong to the whole computer.
func ownKubeletSettings() error {
	for _, name := range kubeletSettings {
		setting := filepath.Join("/proc/sys", name)
		value, err := os.ReadFile(setting)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return err
		}
		own := filepath.Join(paths.RunDir, strings.ReplaceAll(name, "/", "-"))
		if err := os.WriteFile(own, value, 0o644); err != nil {
			return err
		}
		if err := unix.Mount(own, setting, "", unix.MS_BIND, ""); err != nil {
			return fmt.Errorf("mount %s: %w", setting, err)
		}
	}
	return nil
}

// installer returns what get.rke2.io answers on this machine: RKE2's own script where there are published releases, else the
// lab's.
func installer() (string, error) {
	script, err := os.ReadFile(filepath.Join(paths.ReleaseDir, "install.sh"))
	if errors.Is(err, fs.ErrNotExist) {
		return installScript, nil
	}
	return releasePrelude + string(script), err
}
