// Package clusterctl runs the unmodified clusterctl, and creates the inventory of clusterctl in a management cluster.
package clusterctl

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/beside"
)

// Command is a clusterctl that reads and writes nothing outside of one directory.
type Command struct {
	// Binary is the path of the program.
	Binary string
	// Home is the home directory for clusterctl. A missing directory is created.
	Home string
}

// Beside returns the clusterctl that was built beside this binary.
func Beside(home string) (Command, error) {
	binary, err := beside.Program("clusterctl")
	if err != nil {
		return Command{}, err
	}
	return Command{Binary: binary, Home: home}, nil
}

// Config is the content of clusterctl's configuration file. All keys except "providers" and "images" are variables for
// templates.
type Config map[string]any

// Run runs clusterctl until ctx ends, and copies the output to out. After a failure, the error contains the exit code.
func (c Command) Run(ctx context.Context, out io.Writer, config Config, args ...string) error {
	file, err := c.writeConfig(config)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, c.Binary, append(args, "--config="+file)...)
	cmd.Dir = c.Home
	cmd.Env = c.environment()
	cmd.Stdout, cmd.Stderr = out, out
	// After the end of ctx, child processes must not delay the return.
	cmd.WaitDelay = 5 * time.Second
	if err := cmd.Run(); err != nil {
		if ctx.Err() != nil {
			err = ctx.Err()
		}
		return fmt.Errorf("clusterctl %s: %w", args[0], err)
	}
	return nil
}

// WriteScript writes a script that runs clusterctl with this configuration instead of the user's. Unlike Run, the script
// passes the environment on, because the environment contains the kubeconfig and variables for manifests.
func (c Command) WriteScript(path string, config Config) error {
	if _, err := c.writeConfig(config); err != nil {
		return err
	}
	var words []string
	for _, word := range append(c.isolation(), c.Binary) {
		words = append(words, "'"+strings.ReplaceAll(word, "'", `'\''`)+"'")
	}
	return os.WriteFile(path, []byte("#!/bin/sh\nexec env "+strings.Join(words, " ")+` "$@"`+"\n"), 0o700)
}

func (c Command) writeConfig(config Config) (path string, err error) {
	data, err := yaml.Marshal(config)
	if err != nil {
		return "", fmt.Errorf("clusterctl configuration: %w", err)
	}
	// clusterctl reads this file unless --config names another.
	path = filepath.Join(c.Home, "config", "cluster-api", "clusterctl.yaml")
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return "", fmt.Errorf("make clusterctl's home: %w", err)
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		return "", fmt.Errorf("write clusterctl configuration: %w", err)
	}
	return path, nil
}

// environment returns the environment of clusterctl. The environment of this process is not inherited, because it may
// contain a kubeconfig, proxy or token of the user.
func (c Command) environment() []string { return append(c.isolation(), "PATH="+os.Getenv("PATH")) }

// isolation returns the variables that keep clusterctl in its home, and that disable the search for newer versions.
func (c Command) isolation() []string {
	return []string{
		"HOME=" + c.Home,
		"XDG_CONFIG_HOME=" + filepath.Join(c.Home, "config"),
		"XDG_CACHE_HOME=" + filepath.Join(c.Home, "cache"),
		"XDG_DATA_HOME=" + filepath.Join(c.Home, "data"),
		"TMPDIR=" + c.Home,
		"CLUSTERCTL_DISABLE_VERSIONCHECK=true",
		"GOPROXY=off",
	}
}
