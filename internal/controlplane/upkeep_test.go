package controlplane

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/tools/events"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/event"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/upkeep"
	"github.com/drover-project/drover/internal/management/scope"
)

// A step that fails repeatedly is reported once, with the first text for its cause. The time between attempts
// increases.
func TestUpkeepThatKeepsFailing(t *testing.T) {
	const step = "update the kubeconfig"
	at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	recorder := events.NewFakeRecorder(10)
	r := &Reconciler{Recorder: recorder}
	r.watches.woken = make(chan event.GenericEvent, 10)
	s := &scope.Scope{ControlPlane: &controlplanev1.RKE2ControlPlane{}, Cluster: &clusterv1.Cluster{}}
	var failures upkeepFailures
	for i, test := range []struct {
		after, retry time.Duration
		text         string
		want         []string
		reported     bool
		woken        bool
	}{
		{0, 10 * time.Second, "request 1 timed out", nil, false, true}, // the first upkeep of all
		{10 * time.Second, 10 * time.Second, "request 2 timed out", nil, false, false},
		{30 * time.Second, 30 * time.Second, "request 3 timed out", []string{"Failed to update the kubeconfig: request 1 timed out"}, true, true},
		{time.Minute, time.Minute, "request 4 timed out", []string{"Failed to update the kubeconfig: request 1 timed out"}, false, false},
		{time.Hour, upkeepInterval, "forbidden", []string{"Failed to update the kubeconfig: forbidden"}, true, true},
		{2 * time.Hour, upkeepInterval, "", nil, false, true},
		{3 * time.Hour, 10 * time.Second, "forbidden", nil, false, false}, // fails anew
	} {
		var problems []upkeep.Problem
		if test.text != "" {
			problems = []upkeep.Problem{{Step: step, Err: errors.New(test.text)}}
		}
		now := at.Add(test.after)
		next := failures.next(problems, now, "demo")
		r.reportUpkeep(t.Context(), s, failures, next)
		failures = next
		if diff := cmp.Diff(test.want, failures.fact(now).Value); diff != "" || failures.retry(now) != test.retry {
			t.Errorf("run %d: again after %s\n%s", i, failures.retry(now), diff)
		}
		if reported, woken := drained(recorder.Events) > 0, drained(r.watches.woken) > 0; reported != test.reported || woken != test.woken {
			t.Errorf("run %d: reported %t, status written %t", i, reported, woken)
		}
	}
}

func drained[T any](c chan T) int {
	for n := 0; ; n++ {
		select {
		case <-c:
		default:
			return n
		}
	}
}
