package ignition

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/coreos/ignition/v2/config/v3_6/types"
	"k8s.io/utils/ptr"

	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/machine/userdata"
)

// writeUnits writes units, and the preset with which the service manager enables them at the first boot. The preset is
// always written, because the machine would otherwise see the preset of the computer that runs the lab.
func writeUnits(root string, units []types.Unit) error {
	var preset strings.Builder
	for _, unit := range units {
		if err := writeUnit(root, unit); err != nil {
			return fmt.Errorf("systemd.units (%s): %w", unit.Name, err)
		}
		if unit.Enabled != nil {
			verb := "disable"
			if *unit.Enabled {
				verb = "enable"
			}
			fmt.Fprintf(&preset, "%s %s\n", verb, unit.Name)
		}
	}
	return writeUnitFile(root, paths.PresetFile, preset.String())
}

func writeUnit(root string, unit types.Unit) error {
	path := filepath.Join(paths.LocalUnitDir, unit.Name)
	files := map[string]*string{path: unit.Contents}
	for _, dropin := range unit.Dropins {
		files[filepath.Join(path+".d", dropin.Name)] = dropin.Contents
	}
	for path, content := range files {
		if ptr.Deref(content, "") == "" {
			continue
		}
		if err := writeUnitFile(root, path, *content); err != nil {
			return err
		}
	}
	if unit.Mask == nil {
		return nil
	}
	return mask(filepath.Join(root, path), *unit.Mask)
}

// writeUnitFile replaces an existing file, because units need no overwrite.
func writeUnitFile(root, path, content string) error {
	if err := os.RemoveAll(filepath.Join(root, path)); err != nil {
		return err
	}
	// Without an owner, the file belongs to root.
	_, err := userdata.File{Path: path, Content: []byte(content), Mode: defaultFileMode}.Write(root)
	return err
}

func mask(path string, masked bool) error {
	if !masked {
		if target, err := os.Readlink(path); err == nil && target == os.DevNull {
			return os.Remove(path)
		}
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), defaultDirectoryMode); err != nil {
		return err
	}
	if err := os.RemoveAll(path); err != nil {
		return err
	}
	return os.Symlink(os.DevNull, path)
}
