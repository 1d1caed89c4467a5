// Package kubenode runs a node of the management cluster on a machine, with the real kubelet and the lab's
// container runtime. A node runs only one pod, because pods share the machine's network and their ports would collide.
package kubenode

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	kubeletconfig "k8s.io/kubelet/config/v1beta1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/kubeprogram"
	"github.com/drover-project/drover/lab/internal/machine/cri"
	"github.com/drover-project/drover/lab/internal/machine/guest"
	"github.com/drover-project/drover/lab/internal/machine/kubelet"
	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// Applet is the hidden command and the service that runs Main.
const Applet = guest.NodeService

const (
	// settingsDir contains the files of the user data: see UserData.
	settingsDir = "/etc/kubernetes"
	kubeconfig  = settingsDir + "/kubelet.kubeconfig"
	clientCA    = settingsDir + "/ca.crt"
	imagesFile  = settingsDir + "/images.json"

	settingsFile  = "/var/lib/kubelet/config.yaml"
	runtimeSocket = "/run/lab/cri/cri.sock"
	runtimeLog    = "/var/log/cri.log"
	// runtimeTimeout limits the start of the container runtime, which takes less than a second.
	runtimeTimeout = 10 * time.Second
	runtimePause   = 50 * time.Millisecond
	// kubeletGrace is the grace period of the kubelet.
	kubeletGrace = 10 * time.Second
)

// Main runs the container runtime and the kubelet until SIGTERM or until one of them ends, and returns the exit code.
func Main(args []string) int {
	if len(args) != 0 {
		fmt.Fprintln(os.Stderr, Applet+" takes no arguments")
		return 2
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := run(ctx); err != nil && ctx.Err() == nil {
		fmt.Fprintln(os.Stderr, Applet+":", err)
		return 1
	}
	return 0
}

func run(ctx context.Context) error {
	instance, err := readInstance()
	if err != nil {
		return err
	}
	if err := writeSettings(instance); err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var running sync.WaitGroup
	running.Go(func() { cancel(fmt.Errorf("container runtime: %w", runRuntime(ctx, instance))) })
	// The kubelet exits without a runtime.
	err = wait.PollUntilContextTimeout(ctx, runtimePause, runtimeTimeout, true, func(ctx context.Context) (bool, error) {
		return cri.Answers(ctx, runtimeSocket), nil
	})
	if err == nil {
		err = runKubelet(ctx, instance)
	} else {
		err = fmt.Errorf("the container runtime does not answer: %w", err)
	}
	cancel(err)
	running.Wait()
	return context.Cause(ctx)
}

func readInstance() (guest.Instance, error) {
	var instance guest.Instance
	data, err := os.ReadFile(paths.InstanceFile)
	if err != nil {
		return instance, fmt.Errorf("instance metadata: %w", err)
	}
	if err := json.Unmarshal(data, &instance); err != nil {
		return instance, fmt.Errorf("instance metadata: %w", err)
	}
	return instance, nil
}

func writeSettings(instance guest.Instance) error {
	for _, dir := range kubelet.Folders {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return fmt.Errorf("directory of the kubelet: %w", err)
		}
	}
	settings := kubeletconfig.KubeletConfiguration{
		TypeMeta:           metav1.TypeMeta{APIVersion: kubeletconfig.SchemeGroupVersion.String(), Kind: "KubeletConfiguration"},
		Address:            "0.0.0.0",
		HealthzBindAddress: "127.0.0.1",
		Authentication: kubeletconfig.KubeletAuthentication{
			Anonymous: kubeletconfig.KubeletAnonymousAuthentication{Enabled: ptr.To(false)},
			Webhook:   kubeletconfig.KubeletWebhookAuthentication{Enabled: ptr.To(true)},
			X509:      kubeletconfig.KubeletX509Authentication{ClientCAFile: clientCA},
		},
		Authorization:            kubeletconfig.KubeletAuthorization{Mode: kubeletconfig.KubeletAuthorizationModeWebhook},
		ContainerRuntimeEndpoint: "unix://" + runtimeSocket,
		FailSwapOn:               ptr.To(false),
		MaxPods:                  1,
		ProviderID:               instance.ProviderID,
	}
	kubelet.Adapt(&settings)
	data, err := yaml.Marshal(settings)
	if err != nil {
		return fmt.Errorf("settings of the kubelet: %w", err)
	}
	if err := os.WriteFile(settingsFile, data, 0o600); err != nil {
		return fmt.Errorf("settings of the kubelet: %w", err)
	}
	return nil
}

func runRuntime(ctx context.Context, instance guest.Instance) error {
	images, err := cri.ReadCatalog(imagesFile)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(runtimeSocket), 0o755); err != nil {
		return err
	}
	log, err := os.OpenFile(runtimeLog, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o640)
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	return cri.Run(ctx, cri.Options{Socket: runtimeSocket, NodeIP: instance.IP.String(), Images: images, Log: log})
}

// runKubelet returns when the kubelet has ended, which happens only after a failure. The service manager then restarts
// both programs.
func runKubelet(ctx context.Context, instance guest.Instance) error {
	cmd := exec.CommandContext(ctx, paths.KubeBinary, "kubelet",
		"--config="+settingsFile, "--kubeconfig="+kubeconfig, "--hostname-override="+instance.Name,
		"--root-dir=/var/lib/kubelet", "--cert-dir=/var/lib/kubelet/pki", "--node-ip="+instance.IP.String())
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = kubeletGrace
	// The environment of this process is not passed on, because the kubelet would report itself as ready.
	cmd.Env = append(kubeprogram.Environment(), "PATH="+paths.SearchPath, "HOME=/root")
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start kubelet: %w", err)
	}
	if _, err := daemon.SdNotify(false, daemon.SdNotifyReady); err != nil {
		return errors.Join(fmt.Errorf("tell the service manager: %w", err), cmd.Cancel(), cmd.Wait())
	}
	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("kubelet: %w", err)
	}
	return errors.New("the kubelet has ended")
}
