// Package apiserver starts a real API server with etcd for the duration of a test (Start) or of all tests in a package
// (Main).
//
// The programs are in bin/envtest (`make envtest`), or in the directory in KUBEBUILDER_ASSETS. Package loopback provides
// the addresses. The programs are stopped even if tests fail.
package apiserver

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/drover-project/drover/test/support/loopback"
	"github.com/drover-project/drover/test/support/need"
)

const (
	// startLimit and stopLimit are timeouts for busy machines. Usually both take seconds.
	startLimit = 5 * time.Minute
	stopLimit  = time.Minute
	// requestLimit ends a request that hangs.
	requestLimit = 30 * time.Second
)

// Options configure the API server.
type Options struct {
	// Kinds and CRDs are installed at the start.
	Kinds []Kinds
	CRDs  []*apiextensionsv1.CustomResourceDefinition
	// Converted configures the API server to convert these kinds with the webhook server. The objects in CRDs are
	// changed in place.
	Converted bool
	// Mutating and Validating are the admission webhooks, which the webhook server serves.
	Mutating   []*admissionv1.MutatingWebhookConfiguration
	Validating []*admissionv1.ValidatingWebhookConfiguration
	// Arguments changes the command line, if not nil.
	Arguments func(*envtest.Arguments)
}

// Server is a running API server.
type Server struct {
	// Config is an administrator's client configuration.
	Config *rest.Config
	// Webhooks contains the address of the webhook server.
	Webhooks envtest.WebhookInstallOptions

	environment *envtest.Environment
	ctx         context.Context
	end         context.CancelFunc
	background  []chan error
}

// Start starts an API server until the end of the test.
func Start(t testing.TB, o Options) *Server {
	t.Helper()
	need.Envtest(t)
	s, err := start(context.WithoutCancel(t.Context()), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.stop(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// Main runs the tests of a package after prepare, and returns the exit code for TestMain. The context of prepare ends
// after the tests.
func Main(m *testing.M, o Options, prepare func(context.Context, *Server) error) int {
	code, err := run(m.Run, o, prepare)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return max(code, 1)
	}
	return code
}

func run(tests func() int, o Options, prepare func(context.Context, *Server) error) (code int, err error) {
	s, err := start(context.Background(), o)
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, s.stop()) }()
	if err := prepare(s.ctx, s); err != nil {
		return 1, err
	}
	return tests(), nil
}

func start(ctx context.Context, o Options) (*Server, error) {
	environment, err := newEnvironment(ctx, o)
	if err != nil {
		return nil, err
	}
	config, err := environment.Start()
	if err != nil {
		// After a failure, Start may leave some programs running.
		return nil, errors.Join(fmt.Errorf("start an API server: %w", err), environment.Stop())
	}
	s := &Server{Config: config, Webhooks: environment.WebhookInstallOptions, environment: environment}
	s.ctx, s.end = context.WithCancel(ctx)
	return s, nil
}

func newEnvironment(ctx context.Context, o Options) (*envtest.Environment, error) {
	serving := loopback.Address()
	environment := &envtest.Environment{
		CRDs: o.CRDs, ErrorIfCRDPathMissing: true,
		CRDInstallOptions:        envtest.CRDInstallOptions{MaxTime: startLimit},
		ControlPlaneStartTimeout: startLimit, ControlPlaneStopTimeout: stopLimit,
		WebhookInstallOptions: envtest.WebhookInstallOptions{
			MutatingWebhooks: o.Mutating, ValidatingWebhooks: o.Validating,
			// The kinds do not implement a conversion interface, because the conversion is in a separate package.
			IgnoreSchemeConvertible: o.Converted,
			LocalServingHost:        serving.Addr().String(), LocalServingPort: int(serving.Port()),
		},
	}
	for _, kinds := range o.Kinds {
		folder, err := kinds.folder(ctx)
		if err != nil {
			return nil, err
		}
		environment.CRDDirectoryPaths = append(environment.CRDDirectoryPaths, folder)
	}
	programs, err := need.FindEnvtest()
	if err != nil {
		return nil, err
	}
	peer := url.URL{Scheme: "http", Host: loopback.Address().String()}
	etcd := &envtest.Etcd{
		Path: filepath.Join(programs, "etcd"),
		URL:  &url.URL{Scheme: "http", Host: loopback.Address().String()},
	}
	etcd.Configure().Set("listen-peer-urls", peer.String())
	environment.ControlPlane.Etcd = etcd
	api, secure := environment.ControlPlane.GetAPIServer(), loopback.Address()
	api.Path = filepath.Join(programs, "kube-apiserver")
	api.Address, api.Port = secure.Addr().String(), strconv.Itoa(int(secure.Port()))
	if o.Arguments != nil {
		o.Arguments(api.Configure())
	}
	return environment, nil
}

// Kubectl returns the path of kubectl beside the API server's own program.
func Kubectl(t testing.TB) string {
	t.Helper()
	return filepath.Join(need.Envtest(t), "kubectl")
}

// stop ends the functions of Go, waits for their end and stops the server.
func (s *Server) stop() error {
	s.end()
	var errs []error
	for _, ended := range s.background {
		errs = append(errs, <-ended)
	}
	if err := s.environment.Stop(); err != nil {
		errs = append(errs, fmt.Errorf("stop the API server: %w", err))
	}
	return errors.Join(errs...)
}

// Go runs a function in the background, usually a manager. The function must not fail, and ends before the API server.
func (s *Server) Go(run func(context.Context) error) {
	ended := make(chan error, 1)
	s.background = append(s.background, ended)
	go func() { ended <- run(s.ctx) }()
}

// Client returns a client of the API server without a cache.
func (s *Server) Client(scheme *runtime.Scheme) (client.Client, error) {
	config := rest.CopyConfig(s.Config)
	config.Timeout = requestLimit
	c, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("make a client of the API server: %w", err)
	}
	return c, nil
}

// WebhookServer returns a webhook server for a manager, at the address that the API server calls.
func (s *Server) WebhookServer() webhook.Server {
	return webhook.NewServer(webhook.Options{
		Host: s.Webhooks.LocalServingHost, Port: s.Webhooks.LocalServingPort, CertDir: s.Webhooks.LocalServingCertDir,
	})
}
