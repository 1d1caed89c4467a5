package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/go-logr/logr"
	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/plugin/permission"
)

// Log lines of libraries would disturb the output, and errors are returned anyway. klog has no lock for its logger.
func init() {
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
}

// access is the kubeconfig, chosen by the rules of kubectl.
type access struct {
	rules     *clientcmd.ClientConfigLoadingRules
	overrides clientcmd.ConfigOverrides
}

// add adds the flags that choose a kubeconfig and override its values.
func (a *access) add(flags *pflag.FlagSet) {
	a.rules = clientcmd.NewDefaultClientConfigLoadingRules()
	flags.StringVar(&a.rules.ExplicitPath, "kubeconfig", "", "Path to the kubeconfig of the management cluster")
	clientcmd.BindOverrideFlags(&a.overrides, flags, clientcmd.RecommendedConfigOverrideFlags(""))
}

// open returns a session for the Cluster that has a name, or whose control plane has that name.
func (a *access) open(ctx context.Context, name string) (*inspect.Session, error) {
	_, s, err := a.resolve(ctx, name)
	return s, err
}

// resolve is open, and also returns the chosen management cluster.
func (a *access) resolve(ctx context.Context, name string) (*rest.Config, *inspect.Session, error) {
	config, key, err := a.load(name)
	if err != nil {
		return nil, nil, err
	}
	s, err := inspect.NewSession(config, key)
	if err != nil {
		return nil, nil, err
	}
	return config, s, s.Resolve(ctx)
}

// newWriter returns a client that may write, and the recorder of its missing permissions.
func newWriter(config *rest.Config) (client.Client, *permission.Recorder, error) {
	config, denied := recorded(config)
	// The checks show the warnings of admission.
	config.WarningHandler = rest.NoWarnings{}
	c, err := operate.NewClient(config)
	return c, denied, err
}

// recorded returns a copy of a configuration whose missing permissions are recorded.
func recorded(config *rest.Config) (*rest.Config, *permission.Recorder) {
	config, denied := rest.CopyConfig(config), &permission.Recorder{}
	config.UserAgent = inspect.UserAgent
	denied.Watch(permission.Management, config)
	return config, denied
}

// load returns the chosen management cluster, and the key of a Cluster in the chosen
// namespace. The name may have the form NAMESPACE/NAME, which the commands print.
func (a *access) load(cluster string) (*rest.Config, client.ObjectKey, error) {
	kubeconfig := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(a.rules, &a.overrides)
	config, err := kubeconfig.ClientConfig()
	if err != nil {
		return nil, client.ObjectKey{}, fmt.Errorf("kubeconfig: %w", err)
	}
	namespace, _, err := kubeconfig.Namespace()
	if err != nil {
		return nil, client.ObjectKey{}, fmt.Errorf("kubeconfig: %w", err)
	}
	if own, name, hasNamespace := strings.Cut(cluster, "/"); hasNamespace {
		if flag := a.overrides.Context.Namespace; own == "" || name == "" || (flag != "" && flag != own) {
			return nil, client.ObjectKey{}, fmt.Errorf("%q is no name of a cluster in the chosen namespace: use NAME, or NAMESPACE/NAME without -n", cluster)
		}
		namespace, cluster = own, name
	}
	return config, client.ObjectKey{Namespace: namespace, Name: cluster}, nil
}
