package rke2

import (
	"os"
	"path/filepath"

	"github.com/k3s-io/k3s/pkg/cli/cert"
	"github.com/k3s-io/k3s/pkg/datadir"
	"github.com/urfave/cli/v2"
)

// forceRestart is the file in the data directory that makes the next start end all static pods.
const forceRestart = "force-restart"

// rotateCertificates is `rke2 certificate rotate`, which adds forceRestart to k3s' command (pkg/cli/cmds/cert.go of
// rancher/rke2).
func rotateCertificates(c *cli.Context) error {
	data, err := datadir.LocalHome(c.String("data-dir"), false)
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(data, forceRestart), nil, 0o600); err != nil {
		return err
	}
	return cert.Rotate(c)
}
