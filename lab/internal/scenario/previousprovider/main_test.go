package previousprovider

import (
	"context"
	"os"
	"testing"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/apiserver"
)

// api is a client of a real API server without controllers.
var api client.Client

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	kinds := []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI, apiserver.Laboratory}
	os.Exit(apiserver.Main(m, apiserver.Options{Kinds: kinds}, func(_ context.Context, s *apiserver.Server) (err error) {
		scheme := clientgoscheme.Scheme
		for _, add := range []func(*runtime.Scheme) error{clusterv1.AddToScheme, bootstrapv1.AddToScheme, controlplanev1.AddToScheme} {
			if err := add(scheme); err != nil {
				return err
			}
		}
		api, err = s.Client(scheme)
		return err
	}))
}
