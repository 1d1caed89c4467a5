package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/datadriven"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/test/support/pages"
)

// exampleFleet returns the clusters of docs/operate/explain.md.
func exampleFleet(t *testing.T) []fleet.Cluster {
	unreachable, overdue := settledPlane(t, "edge", "oslo"), settledPlane(t, "shop", "search")
	setCondition(unreachable, "Available", metav1.ConditionUnknown, controlplanev1.ConnectionDownReason, "The workload cluster is unreachable")
	unreachable.Status.Etcd = &controlplanev1.EtcdStatus{}
	overdue.Status.CertificatesExpireAt = metav1.NewTime(time.Now().AddDate(0, 0, 12))
	blocked := rollOut(settledPlane(t, "shop", "staging"), 1, 25*time.Minute, controlplanev1.Wait{
		Rule: plan.RequireHealthyControlPlane, Message: "Node staging-cp-7xk2p of Machine staging-cp-7xk2p is not Ready", NeedsOperator: true,
	})
	rolling := rollOut(settledPlane(t, "edge", "lima"), 2, 40*time.Second, controlplanev1.Wait{
		Rule: "join_one_server_at_a_time", Message: "Machine lima-cp-9fh4s is joining and waits for its Node to register",
	})
	blocked.Annotations = map[string]string{controlplanev1.RolloutPlaceAnnotation: ""}
	rolling.Annotations = blocked.Annotations
	var out []fleet.Cluster
	for _, cp := range []*controlplanev1.RKE2ControlPlane{
		settledPlane(t, "tools", "ci"), unreachable, overdue, blocked, rolling,
		rollOut(settledPlane(t, "edge", "pune"), 0, 50*time.Minute, controlplanev1.Wait{
			Rule: plan.WaitForRolloutSlot, Message: "the rollout waits for a free rollout slot",
		}),
		rollOut(settledPlane(t, "shop", "prod"), 0, 50*time.Minute, controlplanev1.Wait{
			Rule: plan.WaitForMaintenanceWindow, Message: "the rollout waits for the next maintenance window, which opens on Saturday 2026-03-07 22:00 Europe/Berlin",
		}),
	} {
		if cp.Namespace == "shop" {
			cp.Status.Workers = &controlplanev1.WorkersStatus{Desired: 5, Available: 5}
		}
		out = append(out, fleet.ClusterOf(cp))
	}
	slices.SortFunc(out, fleet.Compare)
	return out
}

func printerOn(out *bytes.Buffer, columns, rows int) *statusPrinter {
	return &statusPrinter{out: out, table: fleet.Table{Namespaces: true}, size: func() (int, int) { return columns, rows }}
}

// TestStatusTexts compares the table on terminals of several widths. The flag -rewrite updates the expected texts and the page.
func TestStatusTexts(t *testing.T) {
	datadriven.RunTest(t, "testdata/status", func(t *testing.T, d *datadriven.TestData) string {
		var out bytes.Buffer
		var columns int
		d.ScanArgs(t, "columns", &columns)
		p := printerOn(&out, columns, 24)
		p.table.Wide = d.HasArg("wide")
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(time.Until(time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)))
			NewWithT(t).Expect(p.all(exampleFleet(t), time.Now())).To(Succeed())
		})
		if d.HasArg("shown") {
			pages.Rewrite(t, "../../docs/operate", d.Expected, out.String())
			NewWithT(t).Expect(os.ReadFile(statusPage)).To(ContainSubstring("$ kubectl drover status -A\n%s```", out.String()))
		}
		return out.String()
	})
}

func TestStatusWatchOnATerminal(t *testing.T) {
	g, all, now := NewWithT(t), exampleFleet(t), time.Now()
	var out bytes.Buffer
	w := &statusWatch{statusPrinter: printerOn(&out, 80, 9)}
	show := func(v fleet.View) string {
		out.Reset()
		g.Expect(w.show(v, now)).To(Succeed())
		g.Expect(strings.Count(out.String(), "\n")).To(BeNumerically("<", 9), "the screen would scroll")
		return out.String()
	}
	g.Expect(show(fleet.View{Clusters: all})).To(And(HavePrefix("\x1b[H"), ContainSubstring("oslo"), ContainSubstring("… and 5 more\n"), ContainSubstring("7 clusters")))
	g.Expect(show(fleet.View{Clusters: all})).To(BeEmpty())
	g.Expect(show(fleet.View{Clusters: all, Disconnected: errors.New("refused\x1b[5m")})).To(And(
		ContainSubstring("DISCONNECTED"), ContainSubstring("refused\ufffd[5m"), ContainSubstring("oslo"),
	))
	g.Expect(show(fleet.View{Clusters: all[1:]})).To(And(ContainSubstring("Gone (deleted): edge/oslo at"), Not(ContainSubstring("DISCONNECTED"))))
}

func TestStatusWatchOfNothingYet(t *testing.T) {
	g, all, now := NewWithT(t), exampleFleet(t), time.Now()
	var out bytes.Buffer
	w := &statusWatch{statusPrinter: printerOn(&out, 0, 0)}
	for _, v := range []fleet.View{{}, {Clusters: all[:1]}, {Clusters: all[:2]}, {Clusters: all[:2]}} {
		now = now.Add(time.Hour)
		g.Expect(w.show(v, now)).To(Succeed())
	}
	g.Expect(out.String()).To(MatchRegexp(`^Found no cluster .*\nNAMESPACE .*\nedge +oslo .*\nshop +staging .*\n$`))
}

func TestStatusWatchAsJSON(t *testing.T) {
	g, all := NewWithT(t), exampleFleet(t)
	var out bytes.Buffer
	w := &statusWatch{statusPrinter: printerOn(&out, 80, 24)}
	w.output.format = "json"
	for _, v := range []fleet.View{{Clusters: all}, {Clusters: all}, {Clusters: all, Disconnected: errors.New("refused")}, {Clusters: all[1:]}} {
		g.Expect(w.show(v, time.Now())).To(Succeed())
	}
	var got [][]any
	for d := json.NewDecoder(&out); d.More(); {
		var o overview
		g.Expect(d.Decode(&o)).To(Succeed())
		got = append(got, []any{len(o.Clusters), len(o.Deleted), o.Summary.Total, o.Disconnected})
	}
	g.Expect(got).To(Equal([][]any{{7, 0, 7, ""}, {0, 0, 7, "refused"}, {0, 1, 6, ""}}))
}
