package guest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/uuid"
	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// The config drive that Ironic writes on a bare-metal host. User data mounts the config drive by its label and reads
// the metadata of the host (https://docs.openstack.org/nova/latest/user/metadata.html).
const (
	configDrive     = "config-2"
	configDriveDir  = paths.RunDir + "/" + configDrive
	configDriveFile = configDriveDir + "/openstack/latest/meta_data.json"
)

// writeConfigDrive writes the metadata that Metal3 provides to a host.
func writeConfigDrive(instance Instance) error {
	metadata, err := json.Marshal(map[string]string{
		"uuid": uuid.NewSHA1(uuid.NameSpaceURL, []byte(instance.identity())).String(), "name": instance.Hostname, "hostname": instance.Hostname,
		"local-hostname": instance.Hostname, "local_hostname": instance.Hostname,
	})
	if err != nil {
		return fmt.Errorf("config drive: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(configDriveFile), 0o755); err != nil {
		return fmt.Errorf("config drive: %w", err)
	}
	return replaceFile(configDriveFile, metadata)
}

// mountMain mounts the config drive by its label. All other calls go to the computer's own mount.
func mountMain(args []string) int {
	byLabel := slices.Contains(args, configDrive) || slices.Contains(args, "/dev/disk/by-label/"+configDrive)
	if !byLabel {
		return delegate("mount", args)
	}
	if err := unix.Mount(configDriveDir, args[len(args)-1], "", unix.MS_BIND, ""); err != nil {
		fmt.Fprintf(os.Stderr, "mount: %s: %v\n", args[len(args)-1], err)
		return exitFailure
	}
	return 0
}
