package guest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/ownrelease"
)

// imageInstaller is the path of RKE2's install script on images for machines without a network
// (https://docs.rke2.io/install/airgap).
const imageInstaller = "/opt/install.sh"

// artifactsCommand is the name of artifactsMain in a machine.
const artifactsCommand = "lab-artifacts"

// writeArtifacts adds a release of RKE2 to the machine at the first boot, as if the image contained the release.
func writeArtifacts(release string) error {
	if release == "" || isThere(paths.ImageReleaseFile) {
		return nil
	}
	if err := writeOwnRelease(release, filepath.Dir(paths.ImageReleaseFile)); err != nil {
		return fmt.Errorf("artifacts of the image: %w", err)
	}
	return errors.Join(replaceFile(imageInstaller, []byte(installScript)), replaceFile(paths.ImageReleaseFile, []byte(release+"\n")))
}

// artifactsMain puts the files of a release into a directory, as an administrator does in an air gap.
func artifactsMain(args []string) int {
	if len(args) != 2 {
		fmt.Fprintf(os.Stderr, "usage: %s VERSION DIR\n", artifactsCommand)
		return exitFailure
	}
	write := writeOwnRelease
	if isThere(paths.ReleaseDir) {
		write = copyPublishedRelease
	}
	if err := write(args[0], args[1]); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", artifactsCommand, err)
		return exitFailure
	}
	return 0
}

func writeOwnRelease(version, dir string) error {
	files, err := ownrelease.Files(version)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, content := range files {
		if err := replaceFile(filepath.Join(dir, name), content); err != nil {
			return err
		}
	}
	return nil
}

func copyPublishedRelease(version, dir string) error {
	source := filepath.Join(paths.ReleaseDir, version)
	if !isThere(source) {
		return fmt.Errorf("the lab was started without RKE2 %s", version)
	}
	return os.CopyFS(dir, os.DirFS(source))
}

// openArtifact opens a file of a release that the machine can run.
func openArtifact(version, name string) (io.ReadCloser, error) {
	if isThere(paths.ReleaseDir) {
		return os.OpenInRoot(paths.ReleaseDir, filepath.Join(version, name))
	}
	files, err := ownrelease.Files(version)
	if err != nil || !ownrelease.Runs(version) || files[name] == nil {
		return nil, fs.ErrNotExist
	}
	return io.NopCloser(bytes.NewReader(files[name])), nil
}
