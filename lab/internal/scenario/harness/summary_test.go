package harness

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestWithALogTheOutputIsShort(t *testing.T) {
	const start = "=== fake: A test.\n[T] starting a lab in DIR\n[T] upgrading\n[T] ending the lab\n"
	const figures = "\nFIGURE  MEASURED  TARGET\ntime    1h0m0s    ≤ 1m0s, missed\n\n"
	for name, tc := range map[string]struct {
		end  func(r *Run, interrupt func())
		want string
	}{
		"passed": {func(*Run, func()) {}, figures + "PASS  all 1 checks, after T\nFull log: LOG\n"},
		"failed": {func(r *Run, _ func()) {
			r.Check("etcd", "has quorum", false, "1 voter")
			Require(errors.New("no answer"))
		}, figures + "FAIL  etcd: has quorum: 1 voter\nFAIL  no answer\nFull log: LOG\nlogs kept in DIR/logs\n"},
		"interrupted": {func(_ *Run, interrupt func()) { interrupt(); Require(context.Canceled) }, "Full log: LOG\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("TMPDIR", t.TempDir())
			log := Must(os.Create(filepath.Join(t.TempDir(), "demo.log")))
			defer func() { _ = log.Close() }()
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			out, dir := &bytes.Buffer{}, ""
			err := Play(ctx, []Scenario{{Name: "fake", Purpose: "A test.", Play: func(_ context.Context, r *Run) {
				dir = r.Dir
				r.Note("upgrading")
				r.Log.Append(timeline.Event{Kind: timeline.MachineGone, Machine: "cp-1"})
				r.Check("thing", "holds", true, "as measured")
				r.Figure(timeline.AtMost("time", time.Hour, time.Minute))
				tc.end(r, interrupt)
			}}}, Options{Out: out, Log: log, Start: func(context.Context, string, Setup, func(string)) (Lab, error) {
				return fakeLab{ended: new(bool)}, nil
			}})
			got := strings.NewReplacer(dir, "DIR", log.Name(), "LOG").Replace(out.String())
			got = regexp.MustCompile(`(\[|after )[\d:ms]+`).ReplaceAllString(got, "${1}T")
			if got != start+tc.want || (err == nil) != (name == "passed") {
				t.Errorf("%v\n%s\nwant\n%s", err, got, start+tc.want)
			}
			for _, want := range []string{"] upgrading\n", "] cp-1: machine is gone\n", "as measured\n"} {
				if full := string(Must(os.ReadFile(log.Name()))); !strings.Contains(full, want) {
					t.Errorf("the log lacks %q:\n%s", want, full)
				}
			}
		})
	}
}

func TestASurplusServerIsNoPartOfTheDesiredNumber(t *testing.T) {
	management, workload := fake.NewClientBuilder().WithScheme(Scheme), fake.NewClientBuilder().WithScheme(Scheme)
	for _, name := range []string{"old", "new"} {
		labels := map[string]string{clusterv1.ClusterNameLabel: "x", clusterv1.MachineControlPlaneLabel: ""}
		m := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Namespace: Namespace, Name: name, Labels: labels}}
		m.Spec.Version, m.Status.NodeRef.Name = VersionOld, name
		management.WithObjects(m)
		workload.WithObjects(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: corev1.NodeStatus{
			Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}},
		}})
	}
	c := &Cluster{Run: &Run{Management: management.Build()}, Workload: workload.Build(), Spec: Spec{Name: "x"}}
	got := Must(c.Missing(t.Context(), 1, VersionOld))
	if want := []string{"servers: 2 current, 1 desired", "ready Nodes: 2 current, 1 desired"}; !slices.Equal(got[:2], want) {
		t.Errorf("%q, want %q", got, want)
	}
}
