package fleet

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apiextensions "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/keyutil"
)

const (
	// CRDs is the number of CustomResourceDefinitions in each cluster, as with a network plugin, an ingress controller,
	// cert-manager and monitoring.
	CRDs = 60
	// crdsInGroup is the number of CustomResourceDefinitions in one API group.
	crdsInGroup = 5
	// token is the password of the administrator. The servers are reachable only in the network of the benchmark.
	token = "bench"
	// startLimit is the maximum time for the start of an API server on a busy computer.
	startLimit = 10 * time.Minute
)

// APIServers starts real API servers, which share one etcd.
type APIServers struct {
	// Kube is the binary of Kubernetes, and Etcd the URL of etcd.
	Kube, Etcd string
	// Dir is the directory for certificates and logs.
	Dir string
	// Port is the port of all API servers.
	Port uint16
}

// start returns when an API server serves all CustomResourceDefinitions. The server ends with ctx.
func (s APIServers) start(ctx context.Context, address netip.Addr, serving tls.Certificate, clientCA []byte) (*rest.Config, error) {
	dir := filepath.Join(s.Dir, "kube-apiserver-"+address.String())
	if err := writeCredentials(dir, serving, clientCA); err != nil {
		return nil, fmt.Errorf("write the certificates of an API server: %w", err)
	}
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	key := filepath.Join(dir, "tls.key")
	cmd := exec.CommandContext(ctx, s.Kube, "kube-apiserver",
		"--etcd-servers="+s.Etcd, "--etcd-prefix=/"+address.String(),
		"--bind-address="+address.String(), "--advertise-address="+address.String(), fmt.Sprint("--secure-port=", s.Port),
		"--tls-cert-file="+filepath.Join(dir, "tls.crt"), "--tls-private-key-file="+key,
		"--client-ca-file="+filepath.Join(dir, "ca.crt"), "--token-auth-file="+filepath.Join(dir, "tokens"), "--authorization-mode=RBAC",
		"--service-account-issuer=https://lab.invalid", "--service-account-key-file="+key, "--service-account-signing-key-file="+key,
		"--service-cluster-ip-range=10.96.0.0/16", "--endpoint-reconciler-type=none", "--kubelet-preferred-address-types=InternalIP")
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start an API server: %w", err)
	}
	go func() { _ = cmd.Wait() }()
	config := &rest.Config{
		Host: "https://" + netip.AddrPortFrom(address, s.Port).String(), BearerToken: token,
		TLSClientConfig: rest.TLSClientConfig{Insecure: true}, QPS: -1, Timeout: time.Minute,
	}
	if err := installCRDs(ctx, config); err != nil {
		return nil, fmt.Errorf("start an API server: %w; see %s", err, log.Name())
	}
	return config, nil
}

func writeCredentials(dir string, serving tls.Certificate, clientCA []byte) error {
	key, err := keyutil.MarshalPrivateKeyToPEM(serving.PrivateKey)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for name, content := range map[string][]byte{
		"tls.crt": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: serving.Certificate[0]}), "tls.key": key,
		"ca.crt": clientCA, "tokens": []byte(token + ",bench,bench,system:masters\n"),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// installCRDs waits for an API server, and returns when its discovery has the last CustomResourceDefinition.
func installCRDs(ctx context.Context, config *rest.Config) error {
	c, err := apiextensions.NewForConfig(config)
	if err != nil {
		return err
	}
	await := func(isDone func(context.Context) bool) error {
		return wait.PollUntilContextTimeout(ctx, time.Second/2, startLimit, true, func(ctx context.Context) (bool, error) { return isDone(ctx), nil })
	}
	isReady := func(ctx context.Context) bool { return c.RESTClient().Get().AbsPath("/readyz").Do(ctx).Error() == nil }
	if err := await(isReady); err != nil {
		return err
	}
	for i := range CRDs {
		if _, err := c.ApiextensionsV1().CustomResourceDefinitions().Create(ctx, definition(i), metav1.CreateOptions{}); err != nil {
			return err
		}
	}
	last := definition(CRDs - 1).Spec
	return await(func(context.Context) bool {
		served, err := c.Discovery().ServerResourcesForGroupVersion(last.Group + "/v1")
		return err == nil && slices.ContainsFunc(served.APIResources, func(r metav1.APIResource) bool { return r.Name == last.Names.Plural })
	})
}

func definition(i int) *apiextensionsv1.CustomResourceDefinition {
	group, plural := fmt.Sprintf("addon%d.example.com", i/crdsInGroup), fmt.Sprintf("addonsetting%ds", i)
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: plural + "." + group},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: group, Scope: apiextensionsv1.NamespaceScoped,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: plural, Kind: fmt.Sprint("AddonSetting", i)},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: "v1", Served: true, Storage: true,
				Schema:       &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{Type: "object"}},
				Subresources: &apiextensionsv1.CustomResourceSubresources{Status: &apiextensionsv1.CustomResourceSubresourceStatus{}},
			}},
		},
	}
}
