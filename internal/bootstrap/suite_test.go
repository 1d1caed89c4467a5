package bootstrap

import (
	"context"
	"os"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/drover-project/drover/test/support/apiserver"
)

// api is a client of the API server without a cache. The controller runs at the same time.
var api client.Client

// underTest is the running reconciler.
var underTest *Reconciler

func TestMain(m *testing.M) {
	log.SetLogger(klog.Background())
	os.Exit(apiserver.Main(m, apiserver.Options{
		Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI},
		CRDs:  []*apiextensionsv1.CustomResourceDefinition{apiserver.InfrastructureKind("infrastructure.cluster.x-k8s.io", "v1", "TestMachine")},
	}, apiserver.WithManager(prepare)))
}

// prepare runs the reconciler.
func prepare(ctx context.Context, mgr ctrl.Manager, admin client.Client) error {
	api = admin
	underTest = &Reconciler{Client: mgr.GetClient(), APIReader: mgr.GetAPIReader()}
	return underTest.SetupWithManager(ctx, mgr, controller.Options{MaxConcurrentReconciles: 4})
}
