package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/labclient"
)

func newKubectlCommand(dir *string) *cobra.Command {
	return &cobra.Command{
		Use:   "kubectl [--dir DIR] [--management NAME] [--cluster [NAMESPACE/]NAME] ARGS…",
		Short: "Run kubectl against a management cluster or a workload cluster",
		Example: "  lab kubectl get machines -A\n" +
			"  lab kubectl --cluster demo get nodes\n" +
			"  lab kubectl --management second get clusters\n" +
			"  lab kubectl drover explain demo",
		// All flags after the lab's own leading flags belong to kubectl.
		DisableFlagParsing: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			own, rest := splitFlags(args)
			if own.help {
				return cmd.Help()
			}
			if own.dir != "" {
				*dir = own.dir
			}
			return kubectl(cmd, *dir, own, rest)
		},
	}
}

type kubectlFlags struct {
	dir, management, cluster string
	help                     bool
}

// splitFlags removes the lab's own flags from the start of args.
func splitFlags(args []string) (own kubectlFlags, rest []string) {
	for len(args) > 0 {
		name, value, assigned := strings.Cut(args[0], "=")
		used := 1
		if !assigned && len(args) > 1 {
			value, used = args[1], 2
		}
		switch name {
		case "--dir":
			own.dir = value
		case "--management":
			own.management = value
		case "--cluster":
			own.cluster = value
		case "-h", "--help":
			own.help = true
			return own, args
		default:
			return own, args
		}
		args = args[used:]
	}
	return own, args
}

func kubectl(cmd *cobra.Command, dir string, own kubectlFlags, args []string) error {
	lab, err := labclient.Attach(dir)
	if err != nil {
		return err
	}
	bin, err := beside.Dir()
	if err != nil {
		return err
	}
	// kubectl finds the plugin that was built with the lab first.
	if err := os.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH")); err != nil {
		return fmt.Errorf("failed to set PATH: %w", err)
	}
	data, err := chosenKubeconfig(cmd.Context(), lab, own)
	if err != nil {
		return err
	}
	// kubectl may still need the cluster after a signal.
	ctx, stop := context.WithCancel(context.WithoutCancel(cmd.Context()))
	defer stop()
	child, kubeconfig, err := kubectlProcess(ctx, lab, filepath.Join(bin, "kube"), data, args)
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(kubeconfig) }()
	child.Env = append(child.Environ(), kubectlVariables(lab, kubeconfig)...)
	child.Stdin, child.Stdout, child.Stderr = cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr()
	return runInForeground(child)
}

// kubectlVariables make kubectl write only to the run directory, and ignore the preferences of the user.
func kubectlVariables(lab *labclient.Lab, kubeconfig string) []string {
	return []string{"KUBECONFIG=" + kubeconfig, "KUBECTL_KUBERC=false", "KUBECACHEDIR=" + filepath.Join(string(lab.Folder()), "kubectl-cache")}
}

func chosenKubeconfig(ctx context.Context, lab *labclient.Lab, own kubectlFlags) ([]byte, error) {
	if own.cluster == "" {
		return lab.ManagementKubeconfig(own.management)
	}
	return lab.WorkloadKubeconfig(ctx, own.management, clusterKey(own.cluster))
}

// kubectlProcess returns kubectl and the file of its kubeconfig. kubectl's own commands connect only to the server of
// the kubeconfig. They run outside, where port-forward and URLs work. A plugin may connect to any address that it reads.
func kubectlProcess(ctx context.Context, lab *labclient.Lab, kube string, kubeconfig []byte, args []string) (child *exec.Cmd, file string, err error) {
	argv := append([]string{"kubectl"}, args...)
	if !callsPlugin(args) || servesBrowser(args) {
		file, err = lab.Localise(ctx, kubeconfig)
		return exec.CommandContext(ctx, kube, argv...), file, err
	}
	if child, err = lab.Inside(ctx, kube, argv...); err != nil {
		return nil, "", err
	}
	file, err = lab.WriteKubeconfig(kubeconfig)
	return child, file, err
}

// callsPlugin reports whether PATH contains a plugin for the first arguments, by kubectl's rule for names.
func callsPlugin(args []string) bool {
	name := "kubectl"
	for _, arg := range args {
		if strings.HasPrefix(arg, "-") {
			break
		}
		name += "-" + strings.ReplaceAll(arg, "-", "_")
		if _, err := exec.LookPath(name); err == nil {
			return true
		}
	}
	return false
}

// servesBrowser reports whether the command is `drover ui`, which reads only the cluster of the kubeconfig.
func servesBrowser(args []string) bool {
	return len(args) >= 2 && args[0] == "drover" && args[1] == "ui"
}

// runInForeground runs a process until the process ends, and returns its exit code as a shell does. The process gets
// Ctrl-C from the terminal, and SIGTERM from this process.
func runInForeground(child *exec.Cmd) error {
	terminated, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := child.Start(); err != nil {
		return fmt.Errorf("failed to run %s: %w", child.Path, err)
	}
	defer context.AfterFunc(terminated, func() { _ = child.Process.Signal(syscall.SIGTERM) })()
	err := child.Wait()
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return err
	}
	if status := exit.Sys().(syscall.WaitStatus); status.Signaled() {
		return exitCode(128 + int(status.Signal()))
	}
	return exitCode(exit.ExitCode())
}

// clusterKey reads [NAMESPACE/]NAME.
func clusterKey(text string) client.ObjectKey {
	if namespace, name, ok := strings.Cut(text, "/"); ok {
		return client.ObjectKey{Namespace: namespace, Name: name}
	}
	return client.ObjectKey{Namespace: "default", Name: text}
}
