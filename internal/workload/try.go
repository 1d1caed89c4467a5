package workload

import (
	"context"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
)

// Try returns nil if a kubeconfig works. The request needs permissions, so that an anonymous client fails. It uses a
// new connection, because an existing one proves nothing about the present certificate.
func (k Kubeconfigs) Try(ctx context.Context, kubeconfig []byte) error {
	config, err := configOf(kubeconfig)
	if err != nil {
		return err
	}
	k.prepare(config, "") // the account of the upkeep has the namespace
	security, err := rest.TLSConfigFor(config)
	if err != nil {
		return err
	}
	proxy := config.Proxy
	if proxy == nil {
		proxy = http.ProxyFromEnvironment
	}
	transport, err := rest.HTTPWrappersForConfig(config, &http.Transport{TLSClientConfig: security, DisableKeepAlives: true, Proxy: proxy, TLSHandshakeTimeout: LongestObservation})
	if err != nil {
		return err
	}
	c, err := corev1client.NewForConfigAndClient(config, &http.Client{Transport: transport})
	if err != nil {
		return err
	}
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	_, err = c.Namespaces().Get(ctx, SystemNamespace, metav1.GetOptions{})
	return cause(err)
}
