//go:build !race

// With the race detector, a program needs several times the memory.

package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// peakMemory returns the most memory that the manager has had, in MiB. The kernel can drop the pages of the binary.
func (m *sharedManager) peakMemory() int {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", m.process.Pid))
	m.Expect(err).NotTo(HaveOccurred())
	read := func(name string) (kib int) {
		_, line, _ := strings.Cut(string(status), name+":")
		_, err = fmt.Sscan(line, &kib)
		m.Expect(err).NotTo(HaveOccurred())
		return kib
	}
	return (read("VmHWM") - read("RssFile")) >> 10
}

// The limit is the least that docs/performance.md advises for other teams. Timeouts are long, so that only the limits end the replies.
func TestLargeRepliesLeaveTheManagerAlive(t *testing.T) {
	const limit = 384
	m := startSharedManager(t, []string{"--workload-call-timeout=25s"}, fmt.Sprintf("GOMEMLIMIT=%dMiB", limit), "GOGC=")
	list := func(kind, item string, count int) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			_, err := fmt.Fprintf(w, `{"kind":"%sList","apiVersion":"v1","items":[{}`, kind)
			for i := 0; i < count && err == nil; i++ {
				_, err = io.WriteString(w, ","+item)
			}
			_, _ = io.WriteString(w, "]}")
		}
	}
	padded := `{"metadata":{"annotations":{"a":"` + strings.Repeat("x", 200_000) + `"}}}`
	var refused []*controlplanev1.RKE2ControlPlane
	for i := range 10 {
		nodes := list("Node", padded, 5000)
		if i%3 == 0 {
			nodes = list("Node", "{}", 500_000)
		}
		server := m.teamServer(map[string]http.HandlerFunc{"/api/v1/nodes": nodes, "/api/v1/namespaces/kube-system/pods": list("Pod", padded, 150)})
		refused = append(refused, m.cluster(fmt.Sprint("team-", i%2), fmt.Sprint("c", i), server.kubeconfig("token: a")))
	}
	prod := m.cluster("other", "prod", m.teamServer(nil).kubeconfig("token: b"))
	for _, cp := range refused {
		m.Eventually(m.health(cp)).Should(HavePrefix("Drover refuses a reply"))
	}
	m.Eventually(m.health(prod)).Should(And(Not(BeEmpty()), Not(ContainSubstring("refuses"))))
	t.Logf("the manager has needed %d MiB", m.peakMemory())
	m.Expect(m.peakMemory()).To(BeNumerically("<", limit))
}
