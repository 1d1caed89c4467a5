package controlplane

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/test/support/builder"
)

// kubelets contains the expiry of each reachable worker, by the UID of its Machine.
type kubelets struct{ sync.Map }

var workerKubelets = &kubelets{}

func (k *kubelets) KubeletExpiry(_ context.Context, _ *scope.Scope, m *clusterv1.Machine) (time.Time, error) {
	if at, found := k.Load(m.UID); found {
		return at.(time.Time), nil
	}
	return time.Time{}, errors.New("no answer")
}

func TestWorkerCertificatesReachStatusAndMetrics(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	server := w.machines()[0]
	before := server.DeepCopy()
	server.Status.CertificatesExpiryDate = metav1.Unix(4e9, 0)
	w.g.Expect(api.Status().Patch(w.ctx, &server, client.MergeFrom(before))).To(Succeed())
	join := func(name string, expiry int64) *clusterv1.Machine {
		m := builder.Worker(w.cluster, name)
		w.create(m)
		if expiry > 0 {
			workerKubelets.Store(m.UID, time.Unix(expiry, 0))
		}
		m.Status.NodeRef.Name = name
		w.g.Expect(api.Status().Update(w.ctx, m)).To(Succeed())
		return m
	}
	labels := `name="demo-cp",namespace="` + w.namespace + `"} `
	await := func(want controlplanev1.WorkerCertificatesStatus, series ...string) {
		t.Helper()
		w.g.Eventually(func(g Gomega) {
			g.Expect(w.get().Status.WorkerCertificates).To(Equal(&want))
			g.Expect(exposed(metrics.Registry, w.namespace)).To(ContainElements(series))
		}, patience, 100*time.Millisecond).Should(Succeed())
	}
	join("later", 5e9)
	first, unreachable := join("soon", 3e9), join("unreachable", 0)
	await(controlplanev1.WorkerCertificatesStatus{ExpireAt: metav1.Unix(3e9, 0), Machine: "soon", Unknown: 1, UnknownMachine: "unreachable"},
		"drover_certificates_expiry_timestamp_seconds{"+labels+"3e+09", "drover_worker_certificates_unknown{"+labels+"1",
		`drover_worker_certificates_expiry_timestamp_seconds{machine="soon",`+labels+"3e+09")

	t.Log("only the watch of the worker reports a renewal")
	w.g.Expect(api.Delete(w.ctx, unreachable)).To(Succeed())
	await(controlplanev1.WorkerCertificatesStatus{ExpireAt: metav1.Unix(3e9, 0), Machine: "soon"}, "drover_worker_certificates_unknown{"+labels+"0")
	workerKubelets.Store(first.UID, time.Unix(6e9, 0))
	w.g.Expect(api.Get(w.ctx, client.ObjectKeyFromObject(first), first)).To(Succeed())
	delete(first.Annotations, controlplanev1.WorkerCertificatesExpiryAnnotation)
	w.g.Expect(api.Update(w.ctx, first)).To(Succeed())
	await(controlplanev1.WorkerCertificatesStatus{ExpireAt: metav1.Unix(5e9, 0), Machine: "later"}, "drover_certificates_expiry_timestamp_seconds{"+labels+"4e+09")
}
