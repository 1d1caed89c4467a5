// Package ownrelease describes the releases of the lab's own RKE2: their versions and their files.
package ownrelease

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

const (
	// Kubernetes is the version of the lab's Kubernetes, KUBE_VERSION in the Makefile.
	Kubernetes = "v1.36.3"
	// NextMinor is a further name for the same binaries.
	NextMinor = "v1.37.0"
	// Variable is the environment variable in which bin/rke2 of a release passes its version to the program.
	Variable = "LAB_RKE2_RELEASE"
)

// The files of a release, named like those of RKE2.
const (
	Checksums = "sha256sum-" + runtime.GOARCH + ".txt"
	Tarball   = "rke2.linux-" + runtime.GOARCH + ".tar.gz"
	Images    = "rke2-images.linux-" + runtime.GOARCH + ".tar.zst"
)

// noImages is a Zstandard frame without content (RFC 8878).
const noImages = "\x28\xb5\x2f\xfd\x20\x00\x01\x00\x00"

// The scripts that an archive of RKE2 contains beside the program.
var (
	//go:embed rke2-killall.sh
	killallScript string
	//go:embed rke2-uninstall.sh
	uninstallScript string
)

var wellFormed = regexp.MustCompile(`^v\d+\.\d+\.\d+(-rc\d+)?\+rke2r\d+$`)

// Runs reports whether every machine can run a release, and reports the release as its version.
func Runs(version string) bool {
	kubernetes, _, _ := strings.Cut(version, "+")
	// Kubernetes lets its programs report a release candidate of their own version.
	own := kubernetes == Kubernetes || strings.HasPrefix(kubernetes, Kubernetes+"-")
	return wellFormed.MatchString(version) && (own || kubernetes == NextMinor)
}

// Files returns the files of a release by name, the same bytes at each call. The error is for a malformed version.
func Files(version string) (map[string][]byte, error) {
	if !wellFormed.MatchString(version) {
		return nil, fmt.Errorf("%q is not an RKE2 version, such as %s+rke2r1", version, Kubernetes)
	}
	tarball, err := pack(map[string]string{
		// The version is in the binary, so a copy of the file keeps its version.
		"bin/rke2":                               "#!/bin/sh\n" + Variable + "=" + version + " exec " + paths.RKE2Program + " \"$@\"\n",
		"bin/rke2-killall.sh":                    killallScript,
		"bin/rke2-uninstall.sh":                  uninstallScript,
		"lib/systemd/system/rke2-server.service": unit("server"),
		"lib/systemd/system/rke2-agent.service":  unit("agent"),
		"share/rke2/rke2-cis-sysctl.conf":        "# A lab machine shares the kernel settings of the CIS profile with its computer.\n",
	})
	if err != nil {
		return nil, fmt.Errorf("failed to pack RKE2 %s: %w", version, err)
	}
	sums := fmt.Appendf(nil, "%x  %s\n%x  %s\n", sha256.Sum256([]byte(noImages)), Images, sha256.Sum256(tarball), Tarball)
	return map[string][]byte{Checksums: sums, Tarball: tarball, Images: []byte(noImages)}, nil
}

func unit(service string) string {
	return `[Unit]
Description=RKE2 of the lab (` + service + `)
Wants=network-online.target
After=network-online.target

[Install]
WantedBy=multi-user.target

[Service]
Type=notify
EnvironmentFile=-/etc/default/%N
EnvironmentFile=-/etc/sysconfig/%N
EnvironmentFile=-/usr/local/lib/systemd/system/%N.env
KillMode=process
TimeoutStartSec=0
Restart=always
RestartSec=5s
ExecStart=/usr/local/bin/rke2 ` + service + "\n"
}

// pack returns a compressed archive of files by path. The files in bin are executable.
func pack(files map[string]string) ([]byte, error) {
	var out bytes.Buffer
	compressed := gzip.NewWriter(&out)
	archive := tar.NewWriter(compressed)
	for _, path := range slices.Sorted(maps.Keys(files)) {
		header := &tar.Header{Name: path, Mode: 0o644, Size: int64(len(files[path]))}
		if strings.HasPrefix(path, "bin/") {
			header.Mode = 0o755
		}
		if err := archive.WriteHeader(header); err != nil {
			return nil, err
		}
		if _, err := archive.Write([]byte(files[path])); err != nil {
			return nil, err
		}
	}
	err := errors.Join(archive.Close(), compressed.Close())
	return out.Bytes(), err
}
