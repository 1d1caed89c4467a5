package guest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/machine/sandbox"
)

// diskMount is the path of the disk while the machine's directories are created.
const diskMount = paths.RunDir + "/disk"

// mountAll creates the mounts of the machine. The files of the computer become read-only. Writable directories are on the
// machine's disk or in memory. All mounts exist only in this machine's mount namespace.
func mountAll(config Config) error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make mounts private: %w", err)
	}
	if err := prepareDisk(config.Disk); err != nil {
		return err
	}
	if err := ownRoot(config.Disk); err != nil {
		return err
	}
	// The copies are created first, because later mounts may hide the sources.
	trees, err := cloneTrees(config)
	if err != nil {
		return err
	}
	if err := sandbox.SetReadOnly("/", true, unix.AT_RECURSIVE); err != nil {
		return err
	}
	if err := sandbox.SetReadOnly("/", false, 0); err != nil {
		return err
	}
	if err := mountTmpfs(config.Hidden, "mode=0755,size=4k", unix.MS_RDONLY); err != nil {
		return err
	}
	if err := mountRun(trees); err != nil {
		return err
	}
	if err := mountDisk(); err != nil {
		return err
	}
	if err := mountTmpfs("/dev/shm", "mode=1777,size=64m", 0); err != nil {
		return err
	}
	return mountProc()
}

// diskFolders are the directories of the disk that replace directories in the machine's root directory.
var diskFolders = map[string]os.FileMode{"var": 0o755, "root": 0o700, "tmp": 0o777 | os.ModeSticky}

// varFolders exist on every machine below /var.
var varFolders = []string{"cache", "lib/cloud/instance/scripts", "lib/kubelet", "lib/rancher", "log", "spool", "tmp"}

func prepareDisk(disk string) error {
	var folders []string
	for name := range diskFolders {
		folders = append(folders, filepath.Join(disk, name))
	}
	for _, name := range varFolders {
		folders = append(folders, filepath.Join(disk, "var", name))
	}
	for _, target := range sandbox.OverlayDirs {
		upper, work := overlayFolders(disk, target)
		if isThere(upper) {
			continue // the machine has booted before
		}
		folders = append(folders, work)
		if err := seedOverlay(target, upper); err != nil {
			return err
		}
	}
	for _, path := range folders {
		if err := os.MkdirAll(path, 0o755); err != nil {
			return fmt.Errorf("prepare disk: %w", err)
		}
	}
	for name, mode := range diskFolders {
		if err := os.Chmod(filepath.Join(disk, name), mode); err != nil {
			return fmt.Errorf("prepare disk: %w", err)
		}
	}
	if err := os.Symlink("/run", filepath.Join(disk, "var", "run")); err != nil && !os.IsExist(err) {
		return fmt.Errorf("prepare disk: %w", err)
	}
	return nil
}

// seedOverlay prepares an overlay. /etc is small and completely copied, because programs change files there. The other
// folders may be large, and only new files are created in their first levels.
func seedOverlay(target, upper string) error {
	if target == "/etc" {
		return sandbox.SeedOverlay(target, upper, 8, true)
	}
	return sandbox.SeedOverlay(target, upper, 2, false)
}

func overlayFolders(disk, target string) (upper, work string) {
	return filepath.Join(disk, "overlays", target, "upper"), filepath.Join(disk, "overlays", target, "work")
}

// cloneTrees returns copies of the disk, the programs and the published releases, by their paths in the machine.
func cloneTrees(config Config) (map[string]sandbox.Tree, error) {
	wanted := map[string]string{
		diskMount: config.Disk, paths.ReleaseDir: config.Releases, paths.LabBinary: config.LabBinary, paths.KubeBinary: config.KubeBinary,
	}
	for name, source := range config.Programs {
		wanted[filepath.Join(paths.ProgramDir, name)] = source
	}
	trees := map[string]sandbox.Tree{}
	for target, source := range wanted {
		if source == "" {
			continue
		}
		var err error
		if trees[target], err = sandbox.CopyTree(source, 0); err != nil {
			return nil, err
		}
	}
	return trees, nil
}

// mountRun creates an empty /run and mounts the copied trees below. Only the disk is writable.
func mountRun(trees map[string]sandbox.Tree) error {
	if err := mountTmpfs("/run", "mode=0755", 0); err != nil {
		return err
	}
	for _, path := range []string{paths.AppletDir, filepath.Dir(paths.LabBinary), paths.ProgramDir, "/run/lock"} {
		if err := os.MkdirAll(path, 0o755); err != nil {
			return fmt.Errorf("prepare /run: %w", err)
		}
	}
	for target, tree := range trees {
		if err := tree.Attach(target); err != nil {
			return err
		}
		if err := sandbox.SetReadOnly(target, target != diskMount, 0); err != nil {
			return err
		}
	}
	return nil
}

// mountDisk mounts the disk's directories and then hides the disk.
func mountDisk() error {
	for name := range diskFolders {
		if err := unix.Mount(filepath.Join(diskMount, name), "/"+name, "", unix.MS_BIND, ""); err != nil {
			return fmt.Errorf("mount /%s: %w", name, err)
		}
	}
	for _, target := range sandbox.OverlayDirs {
		upper, work := overlayFolders(diskMount, target)
		if err := sandbox.MountOverlay(target, upper, work); err != nil {
			return err
		}
	}
	if err := unix.Unmount(diskMount, unix.MNT_DETACH); err != nil {
		return fmt.Errorf("hide disk: %w", err)
	}
	return os.Remove(diskMount)
}

// mountProc mounts a /proc with the machine's own processes. Settings below /proc/sys that affect the computer are
// read-only. Network settings belong to the machine.
func mountProc() error {
	if err := unix.Mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, ""); err != nil {
		return fmt.Errorf("mount /proc: %w", err)
	}
	for _, step := range []struct {
		path     string
		readOnly bool
	}{{"/proc/sys", true}, {"/proc/sys/net", false}, {"/proc/sysrq-trigger", true}} {
		// Some of these paths do not exist in all kernels.
		if err := rebind(step.path, step.readOnly); err != nil && !errors.Is(err, unix.ENOENT) {
			return fmt.Errorf("protect %s: %w", step.path, err)
		}
	}
	return nil
}

func rebind(path string, readOnly bool) error {
	if err := unix.Mount(path, path, "", unix.MS_BIND, ""); err != nil {
		return err
	}
	return sandbox.SetReadOnly(path, readOnly, 0)
}

func mountTmpfs(target, options string, flags uintptr) error {
	if err := unix.Mount("tmpfs", target, "tmpfs", flags|unix.MS_NOSUID|unix.MS_NODEV, options); err != nil {
		return fmt.Errorf("mount tmpfs on %s: %w", target, err)
	}
	return nil
}
