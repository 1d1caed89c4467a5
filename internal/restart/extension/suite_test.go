package extension_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/drover-project/drover/internal/manager"
	"github.com/drover-project/drover/internal/restart/extension"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/loopback"
)

const patience = 3 * time.Minute

var (
	// server is the management cluster, and also every workload cluster. api has no cache.
	server *apiserver.Server
	api    client.Client
	caller *http.Client
	// leader is the address of a manager with the released permissions, whose clock is ahead by skipped.
	leader  string
	skipped atomic.Int64
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(apiserver.Main(m, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}}, prepare))
}

func prepare(ctx context.Context, s *apiserver.Server) error {
	server = s
	scheme, err := manager.Scheme()
	if err != nil {
		return err
	}
	if api, err = s.Client(scheme); err != nil {
		return err
	}
	if err := grantReleasedRole(ctx, "manager"); err != nil {
		return err
	}
	as := rest.CopyConfig(s.Config)
	as.Impersonate.UserName = "manager"
	mgr, err := ctrl.NewManager(as, ctrl.Options{
		Scheme: scheme, Metrics: metricsserver.Options{BindAddress: "0"}, WebhookServer: s.WebhookServer(),
		Controller: config.Controller{SkipNameValidation: ptr.To(true)},
	})
	if err != nil {
		return err
	}
	hooks := &extension.Extension{Now: func() time.Time { return time.Now().Add(time.Duration(skipped.Load())) }}
	if err := hooks.SetupWithManager(mgr); err != nil {
		return err
	}
	s.Go(mgr.Start)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(s.Webhooks.LocalServingCAData)
	caller = &http.Client{Timeout: patience, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	leader = address(s.Webhooks.LocalServingPort)
	return nil
}

func address(port int) string {
	return "https://" + net.JoinHostPort(server.Webhooks.LocalServingHost, strconv.Itoa(port))
}

func grantReleasedRole(ctx context.Context, user string) error {
	file, err := os.Open("../../../config/control-plane/cluster_role.yaml")
	if err != nil {
		return err
	}
	role := &rbacv1.ClusterRole{}
	for roles := yaml.NewYAMLToJSONDecoder(file); err == nil && role.Name != "manager"; {
		role = &rbacv1.ClusterRole{}
		err = roles.Decode(role)
	}
	return errors.Join(err, file.Close(), api.Create(ctx, role), api.Create(ctx, &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: user},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: user}},
	}))
}

// follower starts the product's manager for one namespace and the watch filter "mine", and returns its address. The
// manager never becomes the leader.
func (w *world) follower() string {
	w.create(&coordinationv1.Lease{
		ObjectMeta: w.meta("rke2-controlplane-manager-leader-election-capi"),
		Spec:       coordinationv1.LeaseSpec{HolderIdentity: ptr.To("other"), LeaseDurationSeconds: ptr.To[int32](36000)},
	})
	port := int(loopback.Address().Port())
	mgr, err := manager.New(context.WithoutCancel(w.Context()), server.Config, manager.Options{
		ControlPlane: true, RuntimeExtension: true, Namespace: w.namespace, WatchFilter: "mine", SyncPeriod: time.Hour,
		Webhooks: manager.Webhooks{Port: port, CertDir: server.Webhooks.LocalServingCertDir}, ScratchDir: w.TempDir(),
		Metrics: metricsserver.Options{BindAddress: "0"},
		LeaderElection: manager.LeaderElection{
			Enabled: true, Namespace: w.namespace, LeaseDuration: time.Hour, RenewDeadline: time.Minute, RetryPeriod: 10 * time.Second,
		},
	})
	w.must(err)
	server.Go(mgr.Start)
	return address(port)
}
