// Package labclient starts and controls labs, for the command line and for scenarios.
package labclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
)

// Lab is a client of a running lab. The methods are safe for concurrent use.
type Lab struct {
	*control.Client

	folder     runfolder.Folder
	process    *runfolder.Process // nil if unknown
	management *rest.Config
	wait       func() error // waits for the sandbox; nil when another process started it
}

// Attach connects to the lab in the directory dir.
func Attach(dir string) (*Lab, error) {
	folder, err := runfolder.At(dir)
	if err != nil {
		return nil, err
	}
	state, alive, err := folder.Alive()
	if err != nil {
		return nil, err
	}
	if !alive {
		return nil, fmt.Errorf("no lab is running in %s; start one with `lab up`, or name its directory with --dir", folder)
	}
	return attach(folder, state.Process)
}

func attach(folder runfolder.Folder, process *runfolder.Process) (lab *Lab, err error) {
	lab = &Lab{Client: control.NewClient(folder.ControlSocket()), folder: folder, process: process}
	lab.management, err = lab.managementConfig("")
	return lab, err
}

// Folder returns the run directory.
func (l *Lab) Folder() runfolder.Folder { return l.folder }

// PID returns the ID of the first process of the lab, 0 if unknown. All other processes are its descendants.
func (l *Lab) PID() int {
	if l.process == nil {
		return 0
	}
	return l.process.PID
}

// Management returns the administrator's client configuration of the management cluster.
func (l *Lab) Management() *rest.Config { return rest.CopyConfig(l.management) }

// clientOf returns a client of a management cluster. The client supports the kinds of Kubernetes and Cluster API as Go
// types, and all others as unstructured objects.
func clientOf(management *rest.Config) (client.WithWatch, error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), clusterv1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("client of the management cluster: %w", err)
	}
	c, err := client.NewWithWatch(management, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("client of the management cluster: %w", err)
	}
	return c, nil
}

// Exec runs a command inside a machine and returns what it printed, standard
// output first, and its exit code.
func (l *Lab) Exec(ctx context.Context, machine string, argv ...string) (output string, exitCode int, err error) {
	result, err := l.Client.Exec(ctx, machine, control.ExecRequest{Argv: argv})
	return string(result.Stdout) + string(result.Stderr), result.ExitCode, err
}

// WriteFile writes a file inside a machine.
func (l *Lab) WriteFile(ctx context.Context, machine, path string, content []byte) error {
	result, err := l.Client.Exec(ctx, machine, control.ExecRequest{Argv: []string{"/bin/sh", "-c", `cat >"$0"`, path}, Stdin: content})
	if err == nil && result.ExitCode != 0 {
		err = fmt.Errorf("exit code %d: %s", result.ExitCode, result.Stderr)
	}
	if err != nil {
		return fmt.Errorf("failed to write %s in machine %s: %w", path, machine, err)
	}
	return nil
}

// MachineNames lists the clusters' machines that exist, also those that have
// been switched off. The nodes of the management cluster are not among them.
// A host of a pool has the name of its LabMachine, and a free host is left out.
func (l *Lab) MachineNames(ctx context.Context) ([]string, error) {
	machines, err := l.Machines(ctx)
	if err != nil {
		return nil, err
	}
	names := []string{}
	for _, m := range machines {
		if m.Cluster != "" {
			names = append(names, cmp.Or(m.Owner, m.Name))
		}
	}
	return names, nil
}
