// Package rke2 is the program rke2 of the lab's machines. Registration on port 9345, tokens, certificates, the
// membership of etcd, the controllers of Nodes, members and passwords, and snapshots are k3s' own code, as in RKE2. This
// package holds what RKE2 adds to k3s: other defaults, the control plane as static pods, and the removal of these pods.
package rke2

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/k3s-io/k3s/pkg/cli/cert"
	"github.com/k3s-io/k3s/pkg/cli/cmds"
	"github.com/k3s-io/k3s/pkg/cli/etcdsnapshot"
	"github.com/k3s-io/k3s/pkg/cli/secretsencrypt"
	"github.com/k3s-io/k3s/pkg/cli/token"
	"github.com/k3s-io/k3s/pkg/configfilearg"
	"github.com/k3s-io/k3s/pkg/daemons/executor"
	"github.com/k3s-io/k3s/pkg/version"
	"github.com/urfave/cli/v2"

	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/ownrelease"
)

// Main runs the command that os.Args name, for example `rke2 server`, and returns the exit code.
func Main() int {
	if err := run(); err != nil && !errors.Is(err, context.Canceled) {
		fmt.Fprintln(os.Stderr, "rke2:", err)
		return 1
	}
	return 0
}

func run() error {
	if err := setVersions(); err != nil {
		return err
	}
	node := &node{}
	executor.Set(node)
	app := newApp(node)
	args, err := configfilearg.DefaultParser.Parse(os.Args)
	if err != nil {
		return fmt.Errorf("failed to read the configuration: %w", err)
	}
	return app.Run(args)
}

// setVersions makes this process report the release of the file bin/rke2 that has started the process.
func setVersions() error {
	version.Version, version.GitCommit = os.Getenv(ownrelease.Variable), "lab"
	// k3s ends when the Go release is not the one that Kubernetes was released with.
	version.UpstreamGolang, _, _ = strings.Cut(runtime.Version(), " ")
	// The image may name any release. The lab's Kubernetes then reports its own version.
	if _, err := os.Stat(paths.ImageReleaseFile); err != nil && !ownrelease.Runs(version.Version) {
		return fmt.Errorf("the lab cannot run version %q, only releases of %s and %s", version.Version, ownrelease.Kubernetes, ownrelease.NextMinor)
	}
	return nil
}

// reportedRelease returns the version that the Kubernetes programs of this release report.
func reportedRelease() string {
	if ownrelease.Runs(version.Version) {
		return version.Version
	}
	return ownrelease.Kubernetes
}

func newApp(node *node) *cli.App {
	serve, join := cmds.NewServerCommand(node.runServer), cmds.NewAgentCommand(runAgent)
	serve.Flags = append(serve.Flags, ownFlags()...)
	// k3s ignores a key of config.yaml that is not listed here, with a warning.
	configfilearg.DefaultParser.ValidFlags["server"] = serve.Flags
	configfilearg.DefaultParser.ValidFlags["agent"] = join.Flags

	app := cmds.NewApp()
	app.DisableSliceFlagSeparator = true
	app.Commands = []*cli.Command{
		serve, join,
		cmds.NewEtcdSnapshotCommands(etcdsnapshot.Delete, etcdsnapshot.List, etcdsnapshot.Prune, etcdsnapshot.Save),
		cmds.NewTokenCommands(token.Create, token.Delete, token.Generate, token.List, token.Rotate),
		cmds.NewSecretsEncryptCommands(secretsencrypt.Status, secretsencrypt.Enable, secretsencrypt.Disable,
			secretsencrypt.Prepare, secretsencrypt.Rotate, secretsencrypt.Reencrypt, secretsencrypt.RotateKeys),
		cmds.NewCertCommands(cert.Check, rotateCertificates, cert.RotateCA),
	}
	return app
}
