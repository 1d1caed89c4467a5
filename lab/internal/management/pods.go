package management

import (
	"crypto/x509/pkix"
	"fmt"
	"net/netip"
	"path/filepath"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// ServiceAddress is the cluster address of the Service kubernetes, at which pods reach the API server on port 443. The
// code that starts nodes must serve this address.
var ServiceAddress = netip.AddrFrom4([4]byte{10, 96, 0, 1})

// apiServerFlags returns additional flags for clusters with pods, or for clusters without pods.
func (p *Plane) apiServerFlags() []string {
	if !p.config.Pods {
		return []string{
			"--authorization-mode=RBAC",
			// No controller creates the default objects of service accounts.
			"--disable-admission-plugins=ServiceAccount",
		}
	}
	certs := p.dir("kubelet-client")
	args := []string{
		"--authorization-mode=Node,RBAC", "--enable-admission-plugins=NodeRestriction",
		// The API server calls a webhook of a Service at the address of the pod, because addresses of Services are not
		// routed.
		"--enable-aggregator-routing=true",
		"--kubelet-client-certificate=" + filepath.Join(certs, "tls.crt"), "--kubelet-client-key=" + filepath.Join(certs, "tls.key"),
		"--kubelet-preferred-address-types=InternalIP",
	}
	if p.config.OnlyRoot {
		args = append(args, "--disable-admission-plugins=PodSecurity")
	}
	return args
}

// controllers returns the programs that Start does not wait for.
func (p *Plane) controllers() []*program {
	if !p.config.Pods {
		// This controller manager only cleans up after deleted owners and namespaces, and fills roles such as view and edit.
		return []*program{
			p.controllerManager("--controllers=garbage-collector-controller,namespace-controller,clusterrole-aggregation-controller"),
		}
	}
	key := filepath.Join(p.dir("kube-apiserver"), "tls.key")
	return []*program{
		p.controllerManager("--service-account-private-key-file="+key, "--root-ca-file="+p.caFile()),
		p.kube("kube-scheduler", "--kubeconfig="+p.place.Kubeconfig(), "--leader-elect=false", "--bind-address=127.0.0.1"),
	}
}

func (p *Plane) controllerManager(args ...string) *program {
	return p.kube("kube-controller-manager", append([]string{
		"--kubeconfig=" + p.place.Kubeconfig(),
		"--leader-elect=false", "--bind-address=127.0.0.1", "--flex-volume-plugin-dir=" + p.dir("flex"),
	}, args...)...)
}

// CA returns the CA of the cluster (PEM).
func (p *Plane) CA() []byte { return p.ca.pem() }

// ServingCertificate returns a certificate of this CA for servers with these DNS names, and its key, both PEM.
func (p *Plane) ServingCertificate(names ...string) (cert, key []byte, err error) {
	made, err := p.ca.issue(pkix.Name{CommonName: names[0]}, names...)
	return made.cert, made.key, err
}

// NodeKubeconfig returns the kubeconfig of the kubelet with this node name.
func (p *Plane) NodeKubeconfig(node string) ([]byte, error) {
	return p.kubeconfig(pkix.Name{CommonName: "system:node:" + node, Organization: []string{"system:nodes"}})
}

// kubeconfig returns a kubeconfig with a new client certificate for this user.
func (p *Plane) kubeconfig(user pkix.Name) ([]byte, error) {
	client, err := p.ca.issue(user)
	if err != nil {
		return nil, err
	}
	const name = "lab"
	config := clientcmdapi.NewConfig()
	config.Clusters[name] = &clientcmdapi.Cluster{
		Server:                   fmt.Sprintf("https://%s:%d", p.address(), Port),
		CertificateAuthorityData: p.ca.pem(),
	}
	config.AuthInfos[name] = &clientcmdapi.AuthInfo{ClientCertificateData: client.cert, ClientKeyData: client.key}
	config.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name}
	config.CurrentContext = name
	data, err := clientcmd.Write(*config)
	if err != nil {
		return nil, fmt.Errorf("write kubeconfig: %w", err)
	}
	return data, nil
}
