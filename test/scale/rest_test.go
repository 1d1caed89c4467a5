package scale

import (
	"fmt"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/clustertest"
)

// patience is for busy machines.
const patience = 5 * time.Minute

// settled starts a manager and waits until n control planes are settled.
func settled(t *testing.T, n int) (*manager, *managementCluster) {
	t.Helper()
	management := startManagement(t, startWorkload(t, servers))
	for i := range n {
		management.add(t, fmt.Sprintf("c%d", i))
	}
	begin := time.Now()
	m := startManager(t, management)
	NewWithT(t).Eventually(func() float64 { return m.sum(t, "drover_settled") }).WithTimeout(patience).WithPolling(time.Second).Should(BeEquivalentTo(n))
	t.Logf("%d control planes are settled after %s, %.1f CPU s, %d tunnels", n, time.Since(begin).Round(time.Second),
		m.sum(t, "process_cpu_seconds_total"), management.workload.kubelets.opened.Load())
	return m, management
}

// A reconcile of a healthy control plane sends no request to the management cluster.
// Its requests to the workload cluster are counted, and the goroutines that end when the
// cluster is deleted.
func TestNeedsOfACluster(t *testing.T) {
	g := NewWithT(t)
	const clusters = 3
	m, management := settled(t, clusters)
	workload := management.workload
	quiet := func(g Gomega) {
		g.Expect(workload.kubelets.open.Load()).To(BeZero(), "open tunnels")
		g.Expect(m.sum(t, "controller_runtime_active_workers")).To(BeZero())
	}
	g.Eventually(quiet).WithTimeout(patience).WithPolling(time.Second).Should(Succeed())

	// What follows the start, such as owner references, may still be missing at first.
	g.Eventually(func(g Gomega) {
		managementBefore, workloadBefore, tunnels := requestsTo(t, management.Config), requestsTo(t, workload.config), workload.kubelets.opened.Load()
		workload.touch(t)
		g.Eventually(workload.kubelets.opened.Load).WithTimeout(patience).Should(BeEquivalentTo(tunnels + servers*clusters))
		g.Eventually(quiet).WithTimeout(patience).WithPolling(time.Second).Should(Succeed())
		g.Expect(requestsTo(t, management.Config).since(managementBefore)).To(BeEmpty())
		g.Expect(requestsTo(t, workload.config).since(workloadBefore)).To(ConsistOf(
			"PATCH pods 1", // of the test
			fmt.Sprintf("LIST nodes %d", clusters), fmt.Sprintf("LIST pods %d", clusters), fmt.Sprintf("CONNECT pods/portforward %d", servers*clusters)))
	}).WithTimeout(patience).Should(Succeed())

	before := m.sum(t, "go_goroutines")
	for i := range clusters {
		management.remove(t, fmt.Sprintf("c%d", i))
	}
	g.Eventually(func() float64 { return (before - m.sum(t, "go_goroutines")) / clusters }).WithTimeout(patience).WithPolling(time.Second).
		Should(BeNumerically("~", 7, 3), "goroutines of a cluster")
	g.Expect(m.sum(t, "rest_client_requests_total", host(workload.config.Host))).To(BeZero(), "series of deleted clusters")
	g.Expect(m.sum(t, "rest_client_requests_total", host(management.Config.Host), `method="GET"`)).NotTo(BeZero(), "reads of the management cluster")
	g.Expect(m.sum(t, "rest_client_requests_total", `host="workload"`)).NotTo(BeZero(), "requests to workload clusters")
}

// touch changes a static pod, which causes one reconcile of each control plane.
func (w *workloadCluster) touch(t *testing.T) {
	t.Helper()
	pod := clustertest.Pod(workload.Etcd, w.members.Members[0].Node())
	patch := client.RawPatch("application/merge-patch+json", fmt.Appendf(nil, `{"metadata":{"labels":{"touched":"%d"}}}`, time.Now().UnixNano()))
	if err := w.api.Patch(t.Context(), pod, patch); err != nil {
		t.Fatal(err)
	}
}
