// Package management runs the management clusters of a lab: etcd, an API server, the garbage collector, and the
// providers' processes. The package must run inside a sandbox.
package management

import (
	"context"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/kubeprogram"
	"github.com/drover-project/drover/lab/internal/management/provider"
)

const (
	// Port is the port of a management cluster's API server.
	Port = 6443

	// EtcdURL is the address of etcd inside the site.
	EtcdURL = "http://127.0.0.1:2379"
	// etcdStatePort is the port at which etcd reports whether it is ready, also outside of its site.
	etcdStatePort = 2381
	// stepTimeout limits each step of the start, which takes a few seconds on an idle computer.
	stepTimeout = 3 * time.Minute
)

// Config configures a management cluster.
type Config struct {
	Folder runfolder.Folder
	// Name is the name of the management cluster, empty for the first one.
	Name string
	// Site is the address of the management cluster. All management clusters use the same ports.
	Site Site
	// Bin is the directory of the lab's binaries.
	Bin string
	// Providers are the providers of the cluster, Cluster API first.
	Providers []*provider.Provider
	// Pods is true if the cluster has nodes and runs pods. The cluster then has a scheduler and all controllers of
	// Kubernetes.
	Pods bool
	// OnlyRoot is true if the lab has no other users. All pods then run as root, and the API server does not
	// enforce Pod Security Standards.
	OnlyRoot bool
	// InPlaceUpdates is true if the providers run with their inPlaceArgs, and their runtime extensions are registered.
	InPlaceUpdates bool
}

// Site is an address with its own ports and its own 127.0.0.1.
type Site interface {
	Address() netip.Addr
	// Start starts a command at the site.
	Start(cmd *exec.Cmd) error
}

// Plane is a running management cluster.
type Plane struct {
	config Config
	place  runfolder.Plane
	ca     *ca
	rest   *rest.Config
}

// Start starts etcd and the API server, and returns when the API responds. All processes end with ctx.
func Start(ctx context.Context, config Config) (*Plane, error) {
	p := &Plane{config: config, place: config.Folder.Plane(config.Name)}
	if err := p.writeFiles(); err != nil {
		return nil, err
	}
	stepCtx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	etcd, server := p.etcd(), p.apiServer()
	go etcd.keep(ctx)
	if err := etcd.waitReady(stepCtx, httpOK(p.etcdState()+"/readyz")); err != nil {
		return nil, err
	}
	go server.keep(ctx)
	if err := server.waitReady(stepCtx, p.answers(p.rest.Host+"/readyz")); err != nil {
		return nil, err
	}
	for _, program := range p.controllers() {
		go program.keep(ctx)
	}
	if config.OnlyRoot {
		return p, p.runPodsAsRoot(stepCtx)
	}
	return p, nil
}

// REST returns the administrator's client configuration.
func (p *Plane) REST() *rest.Config { return rest.CopyConfig(p.rest) }

// address returns the address of the management cluster and its webhooks.
func (p *Plane) address() string { return p.config.Site.Address().String() }

func (p *Plane) etcdState() string { return fmt.Sprintf("http://%s:%d", p.address(), etcdStatePort) }

func (p *Plane) dir(name string) string { return filepath.Join(p.place.Data(), name) }

func (p *Plane) writeFiles() (err error) {
	if p.ca, err = newCA(); err != nil {
		return err
	}
	serving, err := p.servingPair("kube-apiserver")
	if err != nil {
		return err
	}
	// The API server requests logs from kubelets with this certificate.
	kubeletClient, err := p.ca.issue(pkix.Name{CommonName: "kube-apiserver-kubelet-client", Organization: []string{"system:masters"}})
	if err != nil {
		return err
	}
	err = errors.Join(serving.write(p.dir("kube-apiserver")), kubeletClient.write(p.dir("kubelet-client")), os.WriteFile(p.caFile(), p.ca.pem(), 0o600))
	if err != nil {
		return fmt.Errorf("write certificates: %w", err)
	}
	return p.writeKubeconfig()
}

func (p *Plane) caFile() string { return p.dir("ca.crt") }

func (p *Plane) servingPair(name string) (pair, error) {
	return p.ca.issue(pkix.Name{CommonName: name}, p.address(), "127.0.0.1", ServiceAddress.String(), "localhost")
}

func (p *Plane) writeKubeconfig() error {
	data, err := p.kubeconfig(pkix.Name{CommonName: "lab-admin", Organization: []string{"system:masters"}})
	if err != nil {
		return err
	}
	if err := os.WriteFile(p.place.Kubeconfig(), data, 0o600); err != nil {
		return fmt.Errorf("write kubeconfig: %w", err)
	}
	if p.rest, err = clientcmd.RESTConfigFromKubeConfig(data); err != nil {
		return fmt.Errorf("read kubeconfig: %w", err)
	}
	// Client-side limits must not delay the lab's own controllers.
	p.rest.QPS, p.rest.Burst = 200, 400
	return nil
}

func (p *Plane) kube(name string, args ...string) *program {
	argv := append([]string{filepath.Join(p.config.Bin, "kube"), name}, args...)
	return p.newProgram(name, []string{"GOGC=" + kubeprogram.GarbageCollection}, argv...)
}

// newProgram returns a program at the site of the management cluster.
func (p *Plane) newProgram(name string, env []string, argv ...string) *program {
	made := newProgram(name, p.place.Log(name), env, argv...)
	made.start = p.config.Site.Start
	return made
}

func (p *Plane) etcd() *program {
	return p.kube("etcd",
		"--name=management", "--data-dir="+p.dir("etcd"),
		"--listen-client-urls="+EtcdURL, "--advertise-client-urls="+EtcdURL,
		"--listen-peer-urls=http://127.0.0.1:2380", "--initial-advertise-peer-urls=http://127.0.0.1:2380",
		"--initial-cluster=management=http://127.0.0.1:2380", "--listen-metrics-urls="+p.etcdState(),
		// The data is deleted with the lab, and must not survive a power failure.
		"--unsafe-no-fsync", "--log-level=warn")
}

func (p *Plane) apiServer() *program {
	certs := p.dir("kube-apiserver")
	cert, key := filepath.Join(certs, "tls.crt"), filepath.Join(certs, "tls.key")
	return p.kube("kube-apiserver", append(p.apiServerFlags(),
		"--etcd-servers="+EtcdURL,
		// The API server listens only at this address, because load balancers use the same port at other addresses.
		"--advertise-address="+p.address(), "--bind-address="+p.address(), fmt.Sprintf("--secure-port=%d", Port),
		"--tls-cert-file="+cert, "--tls-private-key-file="+key, "--client-ca-file="+p.caFile(),
		"--service-cluster-ip-range=10.96.0.0/16",
		"--service-account-issuer=https://lab.invalid", "--service-account-key-file="+key, "--service-account-signing-key-file="+key,
		"--profiling=false")...)
}

// answers returns a check that succeeds if a URL of the management cluster returns the status 200.
func (p *Plane) answers(url string) func(context.Context) error {
	client, err := rest.HTTPClientFor(p.rest)
	if err != nil {
		return func(context.Context) error { return err }
	}
	return getOK(client, url)
}
