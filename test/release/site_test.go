package release

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/test/support/apiserver"
)

// site is a management cluster that takes manifests as they are. The test plays what an API server lacks: the network
// of Services, the kubelet, and the controllers for Deployments, aggregated roles and namespaces.
type site struct {
	*plane
	// registry is the address of the only registry from which images are pulled.
	registry string
	// broken ends when a manager can't run, with the cause.
	broken context.Context
	breaks context.CancelCauseFunc
	// pods are the processes of Deployments, by namespace. Only the loop in startSite uses the map.
	pods map[string]*pod
	// endpoints are the addresses of the webhooks that are ready, by namespace.
	endpoints sync.Map
}

func startSite(t *testing.T, registry string) *site {
	t.Helper()
	s := &site{registry: registry, pods: map[string]*pod{}}
	s.broken, s.breaks = context.WithCancelCause(t.Context())
	network, egress := listenForServices(t)
	s.plane = startPlane(t, "egress-selector-config-file="+egress)
	// clusterctl and CAPRKE2 need the kinds of cert-manager.
	for _, kind := range []string{"Certificate", "Issuer"} {
		if err := s.kube.Create(t.Context(), apiserver.InfrastructureKind("cert-manager.io", "v1", kind)); err != nil {
			t.Fatal(err)
		}
	}
	services := &http.Server{Handler: http.HandlerFunc(s.connect), ReadHeaderTimeout: patience}
	var running sync.WaitGroup
	running.Go(func() { _ = services.Serve(network) })
	folder := t.TempDir()
	running.Go(func() {
		for tick := time.Tick(200 * time.Millisecond); t.Context().Err() == nil; <-tick {
			// The next round repeats what has failed.
			err := errors.Join(s.aggregateRoles(t), s.finalizeNamespaces(t.Context()), s.runDeployments(t, folder), s.runPods(t.Context()))
			if err != nil && t.Context().Err() == nil {
				t.Log(err)
			}
		}
		for namespace := range s.pods {
			s.stopPod(namespace)
		}
		_ = services.Close()
	})
	t.Cleanup(running.Wait)
	return s
}

// listenForServices returns a listener, and the file that makes the API server use the listener as its proxy to Services.
func listenForServices(t *testing.T) (net.Listener, string) {
	t.Helper()
	// The path of t.TempDir can be too long for a socket.
	folder, err := os.MkdirTemp("", "services-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(folder) })
	socket, file := filepath.Join(folder, "socket"), filepath.Join(folder, "egress.yaml")
	listener, err := net.Listen("unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	save(t, file, fmt.Sprintf(`{"apiVersion": "apiserver.k8s.io/v1beta1", "kind": "EgressSelectorConfiguration", "egressSelections": [
		{"name": "cluster", "connection": {"proxyProtocol": "HTTPConnect", "transport": {"uds": {"udsName": %q}}}}]}`, socket))
	return listener, file
}

// connect joins a connection to the address of a Service with the manager in the namespace of the Service.
func (s *site) connect(w http.ResponseWriter, r *http.Request) {
	services := &corev1.ServiceList{}
	if err := s.kube.List(r.Context(), services); err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	for _, service := range services.Items {
		address, ready := s.endpoints.Load(service.Namespace)
		if !ready || !strings.HasPrefix(r.RequestURI, service.Spec.ClusterIP+":") || service.Spec.Ports[0].TargetPort.StrVal != "webhook" {
			continue
		}
		manager, err := net.Dial("tcp", address.(string))
		if err != nil {
			break
		}
		join(w, manager)
		return
	}
	http.Error(w, "no pod is ready", http.StatusBadGateway)
}

func (s *site) aggregateRoles(t *testing.T) error {
	list := &rbacv1.ClusterRoleList{}
	if err := s.kube.List(t.Context(), list, client.HasLabels{"cluster.x-k8s.io/provider"}); err != nil {
		return err
	}
	var roles []*rbacv1.ClusterRole
	for i := range list.Items {
		roles = append(roles, &list.Items[i])
	}
	for _, role := range roles {
		if role.AggregationRule == nil {
			continue
		}
		if rules := sum(t, role.AggregationRule, roles); !equality.Semantic.DeepEqual(rules, role.Rules) {
			role.Rules = rules
			if err := s.kube.Update(t.Context(), role); err != nil {
				return err
			}
		}
	}
	return nil
}

// finalizeNamespaces ends the deletion of the namespace in which clusterctl tries cert-manager.
func (s *site) finalizeNamespaces(ctx context.Context) error {
	list := &corev1.NamespaceList{}
	err := s.kube.List(ctx, list)
	for _, namespace := range list.Items {
		if namespace.DeletionTimestamp != nil {
			namespace.Spec.Finalizers = nil
			err = errors.Join(err, s.kube.SubResource("finalize").Update(ctx, &namespace))
		}
	}
	return err
}

// save writes a file, and creates its directory.
func save(t *testing.T, file, content string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(content), 0o700)); err != nil {
		t.Fatal(err)
	}
}
