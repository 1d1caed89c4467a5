package cri

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/drover-project/drover/lab/internal/machine/sandbox"
)

// root is the file system of a container. root is in memory and contains the files of the image, the volumes of the
// pod, a few devices, and /proc.
type root struct {
	// Dir is an empty directory of the machine for the mount.
	Dir string `json:"dir"`
	// ReadOnly makes everything except for the volumes read-only.
	ReadOnly bool `json:"readOnly,omitempty"`
}

// surroundings are the files of the machine that all containers with an image see.
var surroundings = []string{
	"/proc", "/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom", "/etc/hosts", "/etc/resolv.conf",
}

// mounts returns the mounts of an image, without the volumes of the pod.
func (i *Image) mounts() []mount {
	var mounts []mount
	for _, path := range surroundings {
		mounts = append(mounts, mount{Source: path, Target: path})
	}
	for _, path := range slices.Sorted(maps.Keys(i.Files)) {
		mounts = append(mounts, mount{Source: i.Files[path], Target: path, ReadOnly: true})
	}
	return mounts
}

// enter creates the file system and makes it the root of this process. Afterwards only the mounts lead to files of the
// machine.
func (r root) enter(mounts []mount) error {
	if err := unix.Mount("tmpfs", r.Dir, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, "mode=0755"); err != nil {
		return fmt.Errorf("make root file system: %w", err)
	}
	tmp := filepath.Join(r.Dir, "tmp")
	if err := os.Mkdir(tmp, 0o777); err != nil {
		return fmt.Errorf("make root file system: %w", err)
	}
	if err := os.Chmod(tmp, 0o777|os.ModeSticky); err != nil {
		return fmt.Errorf("make root file system: %w", err)
	}
	// Outer mounts come first, because a mount hides everything below.
	ordered := slices.Clone(mounts)
	slices.SortStableFunc(ordered, func(a, b mount) int { return strings.Compare(a.Target, b.Target) })
	for _, m := range ordered {
		m.Target = filepath.Join(r.Dir, m.Target)
		if err := m.mount(); err != nil {
			return fmt.Errorf("mount %s on %s: %w", m.Source, m.Target, err)
		}
	}
	if r.ReadOnly {
		if err := sandbox.SetReadOnly(r.Dir, true, 0); err != nil {
			return err
		}
	}
	return sandbox.Pivot(r.Dir)
}

// user is the user of a container's processes.
type user struct {
	UID    int   `json:"uid"`
	GID    int   `json:"gid"`
	Groups []int `json:"groups,omitempty"`
	// NoNewPrivileges prevents programs from gaining privileges.
	NoNewPrivileges bool `json:"noNewPrivileges,omitempty"`
}

// userOf returns the user of a pod's security context, by default the user of the image.
func userOf(config *runtimeapi.ContainerConfig, image *Image) *user {
	security := config.GetLinux().GetSecurityContext()
	u := &user{UID: image.user(), GID: image.user(), NoNewPrivileges: security.GetNoNewPrivs()}
	if id := security.GetRunAsUser(); id != nil {
		u.UID = int(id.GetValue())
	}
	if id := security.GetRunAsGroup(); id != nil {
		u.GID = int(id.GetValue())
	}
	for _, group := range security.GetSupplementalGroups() {
		u.Groups = append(u.Groups, int(group))
	}
	return u
}

// become changes the user of this process, which also removes all capabilities unless the user is root.
func (u user) become() error {
	if u.NoNewPrivileges {
		if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
			return fmt.Errorf("give up new privileges: %w", err)
		}
	}
	if err := unix.Setgroups(u.Groups); err != nil {
		return fmt.Errorf("set groups: %w", err)
	}
	if err := unix.Setgid(u.GID); err != nil {
		return fmt.Errorf("become group %d: %w", u.GID, err)
	}
	if err := unix.Setuid(u.UID); err != nil {
		return fmt.Errorf("become user %d: %w", u.UID, err)
	}
	return nil
}
