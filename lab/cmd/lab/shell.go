package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/labclient"
	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
)

// interactiveShell reads no start-up file, because such files often set PATH and KUBECONFIG.
var interactiveShell = []string{"env", `PS1=(lab) \W \$ `, "bash", "--norc"}

func newShellCommand(dir *string) *cobra.Command {
	c := &cobra.Command{
		Use:   "shell [COMMAND ARGS…]",
		Short: "Open a shell in which kubectl, its plugins and clusterctl work with the lab",
		Long: "Runs bash, or a command, in the network of the lab, with your files and your terminal. KUBECONFIG names the\n" +
			"management cluster. PATH begins with kubectl, kubectl-drover and clusterctl as they were built with the lab, and\n" +
			"clusterctl installs from the built release. The shell reaches nothing outside of the lab, and your browser does\n" +
			"not reach the shell: run `lab kubectl drover ui` in another terminal.",
		Example: "  lab shell\n" +
			"  lab shell clusterctl describe cluster demo\n" +
			"  lab shell bash my-script.sh",
		RunE: onLab(dir, shell),
	}
	// Flags after the command belong to the command.
	c.Flags().SetInterspersed(false)
	return c
}

func shell(cmd *cobra.Command, lab *labclient.Lab, argv []string) error {
	if len(argv) == 0 {
		argv = interactiveShell
	}
	// Ctrl-C is for the commands in the shell, and must not end the shell.
	child, err := lab.Inside(context.WithoutCancel(cmd.Context()), argv[0], argv[1:]...)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp(string(lab.Folder()), "shell-")
	if err != nil {
		return fmt.Errorf("failed to prepare the shell: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	variables, err := prepareShell(lab, dir)
	if err != nil {
		return fmt.Errorf("failed to prepare the shell: %w", err)
	}
	child.Env = append(child.Env, variables...)
	child.Stdin, child.Stdout, child.Stderr = cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr()
	return runInForeground(child)
}

// prepareShell writes the tools of a shell and their files to dir, and returns the environment variables of the shell.
func prepareShell(lab *labclient.Lab, dir string) ([]string, error) {
	bin, err := beside.Dir()
	if err != nil {
		return nil, err
	}
	data, err := lab.ManagementKubeconfig("")
	if err != nil {
		return nil, err
	}
	// `kubectl config` changes only this copy.
	kubeconfig := filepath.Join(dir, "kubeconfig")
	if err := os.WriteFile(kubeconfig, data, 0o600); err != nil {
		return nil, err
	}
	if err := os.Symlink(filepath.Join(bin, "kube"), filepath.Join(dir, "kubectl")); err != nil {
		return nil, err
	}
	releases, err := repository.Lay(filepath.Join(dir, "repository"))
	if err != nil {
		return nil, err
	}
	tool, err := clusterctl.Beside(filepath.Join(dir, "home"))
	if err != nil {
		return nil, err
	}
	if err := tool.WriteScript(filepath.Join(dir, "clusterctl"), releases.Config()); err != nil {
		return nil, err
	}
	path := strings.Join([]string{dir, bin, os.Getenv("PATH")}, string(os.PathListSeparator))
	return append(kubectlVariables(lab, kubeconfig), "PATH="+path), nil
}
