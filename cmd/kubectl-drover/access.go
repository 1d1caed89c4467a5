package main

import (
	"fmt"

	"github.com/go-logr/logr"
	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/drover-project/drover/internal/plugin/inspect"
)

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

// open returns a session for a Cluster in the chosen namespace. Nothing is read
// yet.
func (a *access) open(cluster string) (*inspect.Session, error) {
	config, key, err := a.load(cluster)
	if err != nil {
		return nil, err
	}
	return inspect.NewSession(config, key)
}

// load returns the chosen management cluster, and the key of a Cluster in the chosen
// namespace.
func (a *access) load(cluster string) (*rest.Config, client.ObjectKey, error) {
	// Log lines of libraries would disturb the output. Errors are returned anyway.
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	kubeconfig := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(a.rules, &a.overrides)
	config, err := kubeconfig.ClientConfig()
	if err != nil {
		return nil, client.ObjectKey{}, fmt.Errorf("kubeconfig: %w", err)
	}
	namespace, _, err := kubeconfig.Namespace()
	if err != nil {
		return nil, client.ObjectKey{}, fmt.Errorf("kubeconfig: %w", err)
	}
	return config, client.ObjectKey{Namespace: namespace, Name: cluster}, nil
}
