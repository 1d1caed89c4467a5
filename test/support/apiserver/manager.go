package apiserver

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// Scheme returns a scheme with the kinds and versions of the reconcilers.
func Scheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		clientgoscheme.AddToScheme, apiextensionsv1.AddToScheme, clusterv1.AddToScheme, bootstrapv1.AddToScheme, controlplanev1.AddToScheme,
	} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("register kinds: %w", err)
		}
	}
	return scheme, nil
}

// Manager returns a manager that serves only the webhooks that a test adds. As in the
// product, no Secret or ConfigMap is read through the cache.
func (s *Server) Manager(scheme *runtime.Scheme) (ctrl.Manager, error) {
	return s.newManager(s.Config, scheme)
}

func (s *Server) newManager(config *rest.Config, scheme *runtime.Scheme) (ctrl.Manager, error) {
	mgr, err := ctrl.NewManager(config, ctrl.Options{
		Scheme: scheme, Metrics: metricsserver.Options{BindAddress: "0"}, WebhookServer: s.WebhookServer(),
		Client: client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}, &corev1.ConfigMap{}}}},
	})
	if err != nil {
		return nil, fmt.Errorf("create a manager: %w", err)
	}
	return mgr, nil
}

// SetUp adds controllers to a manager. The client is for the tests, and has no cache.
type SetUp func(ctx context.Context, mgr ctrl.Manager, admin client.Client) error

// WithManager returns the preparation for Main that runs a manager.
func WithManager(setUp SetUp) func(context.Context, *Server) error {
	return withManager(setUp, func(s *Server, _ context.Context, scheme *runtime.Scheme) (ctrl.Manager, error) {
		return s.Manager(scheme)
	})
}

// WithControlPlaneManager is WithManager with only the permissions of the shipped control-plane manager.
func WithControlPlaneManager(setUp SetUp) func(context.Context, *Server) error {
	return withManager(setUp, (*Server).controlPlaneManager)
}

func withManager(setUp SetUp, create func(*Server, context.Context, *runtime.Scheme) (ctrl.Manager, error)) func(context.Context, *Server) error {
	return func(ctx context.Context, s *Server) error {
		scheme, err := Scheme()
		if err != nil {
			return err
		}
		admin, err := s.Client(scheme)
		if err != nil {
			return err
		}
		mgr, err := create(s, ctx, scheme)
		if err != nil {
			return err
		}
		if err := setUp(ctx, mgr, admin); err != nil {
			return err
		}
		s.Go(mgr.Start)
		return nil
	}
}
