package rke2

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/k3s-io/k3s/pkg/agent/cri"
	"github.com/k3s-io/k3s/pkg/daemons/config"
	"github.com/k3s-io/k3s/pkg/daemons/executor"
	"github.com/sirupsen/logrus"
	kubeletconfig "k8s.io/kubelet/config/v1beta1"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/kubeprogram"
	"github.com/drover-project/drover/lab/internal/machine/kubelet"
	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// runtimeSocket is where RKE2's containerd listens.
const runtimeSocket = "/run/k3s/containerd/containerd.sock"

// kubeletLog is beside the other logs of a machine. A link leads from RKE2's own path to the file.
const kubeletLog = "/var/log/kubelet.log"

// CRI starts the lab's container runtime, unless the runtime still runs from an earlier start of the service.
func (n *node) CRI(ctx context.Context, config *config.Node) error {
	if connection, err := cri.Connection(ctx, runtimeSocket); err == nil {
		defer close(n.runtimeReady)
		return connection.Close()
	}
	if err := os.MkdirAll(filepath.Dir(runtimeSocket), 0o755); err != nil {
		return err
	}
	args := []string{"--socket", runtimeSocket, "--node-ip", config.AgentConfig.NodeIP, "--state", filepath.Join(n.data, "agent", "containers")}
	// Not bound to ctx: containers live on when the service stops, as with containerd.
	cmd := exec.Command(filepath.Join(n.data, "bin", "containerd"), args...) //nolint:noctx // see above
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := start(cmd, "/var/log/cri.log"); err != nil {
		return err
	}
	go func() { _ = cmd.Wait() }()
	return executor.CloseIfNilErr(cri.WaitForService(ctx, runtimeSocket, "CRI"), n.runtimeReady)
}

// Kubelet keeps the kubelet running until ctx ends.
func (n *node) Kubelet(ctx context.Context, args []string) error {
	args, err := kubeletArgs(args)
	if err != nil {
		return fmt.Errorf("failed to configure the kubelet: %w", err)
	}
	for _, dir := range kubelet.Folders {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return err
		}
	}
	go func() {
		// The kernel kills the kubelet when this process ends, as with RKE2: the signal comes when the thread ends.
		runtime.LockOSThread()
		for ctx.Err() == nil {
			cmd := exec.CommandContext(ctx, paths.KubeletProgram, args...)
			cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
			cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
			err := start(cmd, kubeletLog)
			if err == nil {
				err = cmd.Wait()
			}
			logrus.Infof("The kubelet has ended: %v", err)
			select {
			case <-ctx.Done():
			case <-time.After(2 * time.Second):
			}
		}
	}()
	return nil
}

// start starts a program with an environment of its own: the program must not find the socket of the service manager.
func start(cmd *exec.Cmd, log string) error {
	file, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	cmd.Env = append(kubeprogram.Environment(), "LAB_VERSION="+reportedRelease(), "PATH="+paths.SearchPath, "HOME=/root")
	cmd.Stdout, cmd.Stderr = file, file
	return cmd.Start()
}

// kubeletArgs replaces k3s' directory of settings by one file, which the lab's kubelet reads.
func kubeletArgs(args []string) ([]string, error) {
	var out []string
	for _, arg := range args {
		dir, isFolder := strings.CutPrefix(arg, "--config-dir=")
		if !isFolder {
			out = append(out, arg)
			continue
		}
		settings, err := mergeSettings(dir)
		if err != nil {
			return nil, err
		}
		kubelet.Adapt(&settings)
		// The user's provider ID wins: that of a file here, and the argument provider-id in the kubelet.
		if settings.ProviderID == "" {
			if settings.ProviderID, err = providerID(); err != nil {
				return nil, err
			}
		}
		data, err := yaml.Marshal(settings)
		if err != nil {
			return nil, err
		}
		file := filepath.Join(filepath.Dir(dir), "kubelet.yaml")
		if err := os.WriteFile(file, data, 0o600); err != nil {
			return nil, err
		}
		out = append(out, "--config="+file)
	}
	return out, nil
}

// mergeSettings reads the files of a directory as the kubelet does: in the order of their names, and a later one wins.
func mergeSettings(dir string) (kubeletconfig.KubeletConfiguration, error) {
	var merged kubeletconfig.KubeletConfiguration
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(path) != ".conf" {
			return err
		}
		data, err := os.ReadFile(path)
		return errors.Join(err, yaml.Unmarshal(data, &merged))
	})
	return merged, err
}

// providerID returns what a cloud controller of the infrastructure provider would set. If the result is empty, the
// kubelet registers without a provider ID, and RKE2's own cloud controller sets rke2://NAME unless it is disabled.
func providerID() (string, error) {
	var instance struct{ ProviderID string }
	data, err := os.ReadFile(paths.InstanceFile)
	if err != nil {
		return "", err
	}
	err = json.Unmarshal(data, &instance)
	return instance.ProviderID, err
}
