package rke2

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/k3s-io/k3s/pkg/cli/cmds"
	"github.com/k3s-io/k3s/pkg/daemons/config"
	"github.com/k3s-io/k3s/pkg/daemons/executor"
	"github.com/k3s-io/k3s/pkg/signals"
	"github.com/k3s-io/k3s/pkg/version"
	"github.com/sirupsen/logrus"
	"github.com/urfave/cli/v2"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"sigs.k8s.io/yaml"
)

// node starts the components of a server or an agent when k3s asks for them. k3s works out the arguments and the order.
type node struct {
	// options are those of `rke2 server`; nil on an agent.
	options *cli.Context
	config  *config.Node
	// data is RKE2's data directory.
	data                    string
	apiReady                <-chan struct{}
	etcdReady, runtimeReady chan struct{}
	// apiWritten is true once this process has written the manifest of the API server.
	apiWritten atomic.Bool
}

var _ executor.Executor = &node{}

// Bootstrap is called before every other method.
func (n *node) Bootstrap(ctx context.Context, config *config.Node, agent cmds.Agent) error {
	n.config, n.data = config, agent.DataDir
	n.apiReady = n.awaitAPI(ctx)
	n.etcdReady, n.runtimeReady = make(chan struct{}), make(chan struct{})
	return errors.Join(os.MkdirAll(config.AgentConfig.PodManifests, 0o750),
		stageRuntime(n.data, version.Version), n.link(kubeletLog, "agent/logs/kubelet.log"))
}

// link makes a file available at RKE2's path in the data directory, where users' commands look for the file.
func (n *node) link(target, path string) error {
	file := filepath.Join(n.data, path)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	if err := os.Symlink(target, file); err != nil && !errors.Is(err, os.ErrExist) {
		return err
	}
	return nil
}

// ETCD starts the member, and reports etcd as ready once test succeeds: the member votes then. settings is nil when the
// cluster has an external datastore.
func (n *node) ETCD(ctx context.Context, running *sync.WaitGroup, settings *executor.ETCDConfig, extra []string, test executor.TestFunc) error {
	go func() {
		for err := test(ctx, true); err != nil; err = test(ctx, true) {
			// RKE2 logs the reason too, and the ways out of `explain` send operators to it.
			logrus.Infof("etcd is not ready: %v", err)
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Second):
			}
		}
		close(n.etcdReady)
	}()
	if settings == nil {
		return nil
	}
	file, err := settings.ToConfigFile(extra)
	if err != nil {
		return fmt.Errorf("failed to write the configuration of etcd: %w", err)
	}
	if settings.ForceNewCluster {
		// RKE2 ends etcd after a cluster reset. Otherwise, the next start would find the data locked.
		running.Go(func() {
			<-ctx.Done()
			if err := endStaticPod(n.data, etcd); err != nil {
				logrus.Error(err)
			}
		})
	}
	// As in RKE2, another configuration makes another pod, which the kubelet starts in place of the old one.
	return n.writePod(etcd, []string{"--config-file=" + file},
		settings.ServerTrust.CertFile, settings.ServerTrust.KeyFile, settings.ServerTrust.TrustedCAFile,
		settings.PeerTrust.CertFile, settings.PeerTrust.KeyFile, settings.PeerTrust.TrustedCAFile)
}

// CurrentETCDOptions returns the options that the member was first started with. k3s repeats them when the service starts
// again, so that the pod does not change.
func (n *node) CurrentETCDOptions() (executor.InitialOptions, error) {
	var options executor.InitialOptions
	data, err := os.ReadFile(filepath.Join(n.data, "server", "db", "etcd", "config"))
	if errors.Is(err, os.ErrNotExist) {
		return options, nil
	}
	if err != nil {
		return options, err
	}
	return options, yaml.Unmarshal(data, &options)
}

// APIServer starts the API server when etcd is ready. As in RKE2, the API server has no manifest until then.
func (n *node) APIServer(ctx context.Context, args []string) error {
	if err := os.Remove(n.podFile(apiServer)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := os.WriteFile(n.probeTokenFile(), []byte(probeToken+",lab-probe,lab-probe\n"), 0o600); err != nil {
		return fmt.Errorf("failed to write the token of the probes: %w", err)
	}
	n.writePodAfter(ctx, n.etcdReady, apiServer, n.apiServerArgs(args))
	return nil
}

func (n *node) probeTokenFile() string { return filepath.Join(n.data, "agent", "probe-token.csv") }

func (n *node) apiServerArgs(args []string) []string {
	out := []string{"--token-auth-file=" + n.probeTokenFile()}
	if file := n.options.String(auditPolicy); file != "" {
		out = append(out, "--audit-policy-file="+file, "--audit-log-path="+filepath.Join(n.data, "server", "logs", "audit.log"))
	}
	if file := n.options.String(podSecurity); file != "" {
		out = append(out, "--admission-control-config-file="+file)
	}
	for _, arg := range args {
		// Only k3s' own API server has this flag.
		if !strings.HasPrefix(arg, "--advertise-port=") {
			out = append(out, arg)
		}
	}
	return out
}

// sharePort lets a new pod start while the previous pod still runs. RKE2 does not give this flag to the API server.
const sharePort = "--permit-port-sharing=true"

// ControllerManager starts the controller manager when the API server is ready.
func (n *node) ControllerManager(ctx context.Context, args []string) error {
	n.writePodAfter(ctx, n.apiReady, controllerManager, append([]string{sharePort}, args...))
	return nil
}

// Scheduler starts the scheduler when a Node can run pods.
func (n *node) Scheduler(ctx context.Context, nodeReady <-chan struct{}, args []string) error {
	n.writePodAfter(ctx, nodeReady, scheduler, append([]string{sharePort}, args...))
	return nil
}

// CloudControllerManager starts k3s' cloud controller when its rights exist. The cloud controller initializes Nodes.
func (n *node) CloudControllerManager(ctx context.Context, rbacReady <-chan struct{}, args []string) error {
	if !n.config.AgentConfig.DisableCCM {
		n.writePodAfter(ctx, rbacReady, CloudController, args)
	}
	return nil
}

func (n *node) writePodAfter(ctx context.Context, ready <-chan struct{}, component string, args []string) {
	go func() {
		select {
		case <-ctx.Done():
		case <-ready:
			if err := n.writePod(component, args); err != nil {
				signals.RequestShutdown(fmt.Errorf("failed to start %s: %w", component, err))
			} else if component == apiServer {
				n.apiWritten.Store(true)
			}
		}
	}()
}

// APIServerHandlers returns nothing: the API server has a port of its own.
func (*node) APIServerHandlers(context.Context) (authenticator.Request, http.Handler, error) {
	return nil, http.NotFoundHandler(), nil
}

// APIServerReadyChan is closed when an API server answers.
func (n *node) APIServerReadyChan() <-chan struct{} { return n.apiReady }

// ETCDReadyChan is closed when the member votes.
func (n *node) ETCDReadyChan() <-chan struct{} { return n.etcdReady }

// CRIReadyChan is closed when the container runtime answers.
func (n *node) CRIReadyChan() <-chan struct{} { return n.runtimeReady }

// IsSelfHosted reports that etcd needs the kubelet.
func (*node) IsSelfHosted() bool { return true }

// KubeProxy does nothing: the lab has no virtual addresses of Services.
func (*node) KubeProxy(context.Context, []string) error { return nil }

// CNI does nothing: pods share the network of their machine.
func (*node) CNI(context.Context, *sync.WaitGroup, *config.Node) error { return nil }

var errNoRuntime = errors.New("the lab has a container runtime of its own")

// Containerd is not called, because container-runtime-endpoint is set.
func (*node) Containerd(context.Context, *config.Node) error { return errNoRuntime }

// Docker always fails.
func (*node) Docker(context.Context, *config.Node) error { return errNoRuntime }
