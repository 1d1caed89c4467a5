package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
)

// settledPlane returns the control plane of a healthy Cluster with all of its status.
func settledPlane(t testing.TB, namespace, cluster string) *controlplanev1.RKE2ControlPlane {
	cp := &controlplanev1.RKE2ControlPlane{}
	text, err := os.ReadFile("testdata/status-controlplane.yaml")
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	NewWithT(t).Expect(yaml.UnmarshalStrict(text, cp)).To(Succeed())
	cp.Namespace, cp.Name, cp.Labels = namespace, cluster+"-cp", map[string]string{clusterv1.ClusterNameLabel: cluster}
	cp.OwnerReferences = []metav1.OwnerReference{{APIVersion: clusterv1.GroupVersion.String(), Kind: "Cluster", Name: cluster, UID: "1"}}
	s := &cp.Status
	s.NewestSnapshot.TakenAt, s.CertificatesExpireAt = metav1.NewTime(time.Now().Add(-3*time.Hour)), metav1.NewTime(time.Now().AddDate(0, 0, 301))
	for status, kinds := range map[metav1.ConditionStatus][]string{
		metav1.ConditionTrue: {
			"Available", "Initialized", "CertificatesAvailable", "EtcdClusterHealthy", "ControlPlaneComponentsHealthy", "MachinesReady",
			"MachinesUpToDate", "UpkeepSucceeded", "SnapshotRecent",
		},
		metav1.ConditionFalse: {"RollingOut", "ScalingUp", "ScalingDown", "Remediating", "Deleting", "Paused", "Reconciling", "Stalled"},
	} {
		for _, kind := range kinds {
			setCondition(cp, kind, status, kind, "")
		}
	}
	return cp
}

func setCondition(cp *controlplanev1.RKE2ControlPlane, kind string, status metav1.ConditionStatus, reason, message string) {
	meta.SetStatusCondition(&cp.Status.Conditions, metav1.Condition{
		Type: kind, Status: status, Reason: reason, Message: message, ObservedGeneration: 1, LastTransitionTime: metav1.NewTime(time.Now().Add(-7 * time.Minute)),
	})
}

// rollOut makes a control plane wait in a rollout.
func rollOut(cp *controlplanev1.RKE2ControlPlane, upToDate int32, since time.Duration, w controlplanev1.Wait) *controlplanev1.RKE2ControlPlane {
	setCondition(cp, "RollingOut", metav1.ConditionTrue, "RollingOut", "")
	w.Since, w.Blockers = metav1.NewTime(time.Now().Add(-since)), []controlplanev1.Blocker{{Kind: "Machine", Name: "m"}}
	cp.Status.Waits, cp.Status.UpToDateReplicas = []controlplanev1.Wait{w}, &upToDate
	cp.Status.Versions = []clusterv1.StatusVersion{{Version: oldVersion, Replicas: 3 - upToDate}}
	return cp
}

// store creates a control plane with its status, and its Cluster with labels.
func store(ctx context.Context, api client.Client, cp *controlplanev1.RKE2ControlPlane, labels map[string]string) error {
	cluster := builder.Cluster(cp.Namespace, cp.OwnerReferences[0].Name, cp.Name)
	cluster.Labels = labels
	if err := api.Create(ctx, cluster); err != nil {
		return err
	}
	status := cp.Status.DeepCopy()
	if err := api.Create(ctx, cp, client.FieldOwner("helm")); err != nil {
		return err
	}
	cp.Status = *status
	return api.Status().Update(ctx, cp)
}

// gate is a proxy in front of an API server, which records requests and imitates faults.
type gate struct {
	*httptest.Server
	kubeconfig string

	mu       sync.Mutex
	requests []string
	// fault answers a request in place of the API server, if the result is true.
	fault func(http.ResponseWriter, *http.Request) bool
}

// newGate returns a gate that forwards requests with the identity of config.
func newGate(t *testing.T, config *rest.Config) *gate {
	target, err := url.Parse(config.Host)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.FlushInterval = -1
	proxy.Transport, err = rest.TransportFor(config)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	g := &gate{}
	g.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		g.mu.Lock()
		g.requests = append(g.requests, fmt.Sprintf("%s %s watch=%s", r.Method, r.URL.Path, r.URL.Query().Get("watch")))
		fault := g.fault
		g.mu.Unlock()
		if fault == nil || !fault(w, r) {
			proxy.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(g.Close)
	g.kubeconfig = apiserver.Kubeconfig(t, &rest.Config{Host: g.URL}, &clientcmdapi.AuthInfo{})
	return g
}

func (g *gate) fail(fault func(http.ResponseWriter, *http.Request) bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.fault = fault
}

func (g *gate) seen() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Clone(g.requests)
}
