package guest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// boot processes the user data and records the result. At later boots, boot only starts the enabled services.
func boot(ctx context.Context, m *manager) {
	if isThere(paths.BootResultFile) {
		m.startUnits()
		return
	}
	if isThere(paths.PreviousInstanceFile) {
		// What the previous instance has enabled starts too.
		m.startUnits()
	}
	result := BootResult{State: BootSucceeded}
	if err := workOff(ctx, m); err != nil {
		result = BootResult{State: BootFailed, Message: err.Error()}
	}
	if err := recordBoot(result); err != nil {
		fmt.Fprintln(os.Stderr, "machine-services:", err)
	}
	report(Report{Boot: &result})
}

// messageLimit is the maximum length of the output in the result's message (bytes).
const messageLimit = 1024

// workOff processes the user data in the order of a first boot: Ignition before all services, cloud-init after their
// start.
func workOff(ctx context.Context, m *manager) error {
	if isThere(paths.IgnitionFile) {
		if err := runUserData(ctx, ignitionApplet, paths.IgnitionFile); err != nil {
			return err
		}
		return m.startEnabled()
	}
	if isThere(paths.UserDataFile) {
		return runUserData(ctx, cloudInit, paths.UserDataFile)
	}
	return nil
}

func isThere(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// runUserData runs the program for user data as a separate process, so that a failure does not affect the service
// manager. After a failure, the message is the end of the output.
func runUserData(ctx context.Context, applet, file string) error {
	cmd := exec.CommandContext(ctx, paths.LabBinary, applet, file)
	cmd.Env = environment()
	cmd.Dir = "/"
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("user data: %w: %s", err, stderr.Bytes()[max(0, stderr.Len()-messageLimit):])
	}
	return nil
}

func recordBoot(result BootResult) error {
	data, err := json.Marshal(result)
	if err != nil {
		return fmt.Errorf("boot result: %w", err)
	}
	return replaceFile(paths.BootResultFile, data)
}
