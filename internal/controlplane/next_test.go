package controlplane

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/workload"
)

// A healthy control plane in its desired state is reconciled rarely. All others are
// reconciled more often.
func TestNextReconcile(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	waits := func(recheck time.Duration) run {
		return run{decision: model.Decision{Waits: []model.Wait{{Recheck: recheck}}}}
	}
	under := func(rule string, recheck time.Duration) run {
		return run{decision: model.Decision{Waits: []model.Wait{{Rule: rule, Recheck: recheck}}}}
	}
	unreachable := waits(2 * time.Second)
	unreachable.observation.ControlPlane.Initialized = true
	unmatched := run{observation: model.Observation{Etcd: model.Etcd{Members: model.Known([]model.Member{{ID: 1}}, now)}}}
	silent := run{observation: model.Observation{ControlPlane: model.ControlPlane{Datastore: model.External}, Machines: []model.Machine{{
		Node: model.Known(model.Node{Exists: true, Ready: model.ConditionUnknown}, now),
	}}}}
	lacksSecret := run{observation: model.Observation{Cluster: model.Cluster{CertificateProblem: "the Secret does not exist"}}}
	due := run{observation: model.Observation{Now: now, Machines: []model.Machine{{OutdatedAt: now.Add(time.Minute)}}}}
	changes := func(lasted time.Duration) run {
		r := unreachable
		r.observation.Machines = []model.Machine{{Change: &model.Change{Step: model.StepSwitch, State: model.ChangeRunning, For: lasted}}}
		return r
	}
	for name, c := range map[string]struct {
		run              run
		components, etcd metav1.ConditionStatus
		want             time.Duration
		low              bool
	}{
		"healthy":                    {run{}, metav1.ConditionTrue, metav1.ConditionTrue, restInterval, true},
		"a Secret is missing":        {lacksSecret, metav1.ConditionTrue, metav1.ConditionTrue, recheckInterval, true},
		"external datastore":         {run{}, metav1.ConditionTrue, "", restInterval, true},
		"a member has an alarm":      {run{}, metav1.ConditionTrue, metav1.ConditionFalse, recheckInterval, false},
		"a kubelet is down":          {run{}, metav1.ConditionUnknown, metav1.ConditionTrue, recheckInterval, false},
		"a watch reports the end":    {waits(0), metav1.ConditionTrue, metav1.ConditionTrue, recheckInterval, false},
		"a window opens in an hour":  {under(plan.WaitForMaintenanceWindow, time.Hour), metav1.ConditionTrue, metav1.ConditionTrue, time.Hour, true},
		"the rollout is queued":      {under(plan.WaitForRolloutSlot, 0), metav1.ConditionTrue, metav1.ConditionTrue, restInterval, true},
		"a server is drained":        {waits(unreachableInterval), metav1.ConditionTrue, metav1.ConditionTrue, unreachableInterval, false},
		"a member is to be promoted": {waits(2 * time.Second), metav1.ConditionTrue, metav1.ConditionTrue, 2 * time.Second, false},
		"the cluster is unreachable": {unreachable, metav1.ConditionTrue, metav1.ConditionTrue, unreachableInterval, true},
		"a Machine becomes outdated": {due, metav1.ConditionTrue, metav1.ConditionTrue, time.Minute + time.Second, true},
		"the only server restarts":   {changes(0), metav1.ConditionTrue, metav1.ConditionTrue, time.Second, true},
		"a restart takes long":       {changes(time.Hour), metav1.ConditionTrue, metav1.ConditionTrue, 15 * time.Second, true},
		"more actions follow":        {run{decision: model.Decision{Action: model.FinishDeletion{}}}, metav1.ConditionTrue, metav1.ConditionTrue, afterActions, false},
		"actions were refused":       {run{refused: true, decision: model.Decision{Action: model.FinishDeletion{}}}, metav1.ConditionTrue, metav1.ConditionTrue, time.Second, false},
		"an outage has just begun":   {run{observation: unreachable.observation}, metav1.ConditionTrue, metav1.ConditionTrue, recheckInterval, true},
		"a member is unmatched":      {unmatched, metav1.ConditionTrue, metav1.ConditionTrue, 15 * time.Second, false},
		"a server is unreachable":    {silent, metav1.ConditionTrue, "", 15 * time.Second, false},
	} {
		conditions := []metav1.Condition{{Type: controlplanev1.ControlPlaneComponentsHealthyCondition, Status: c.components}}
		if c.etcd != "" {
			conditions = append(conditions, metav1.Condition{Type: controlplanev1.EtcdClusterHealthyCondition, Status: c.etcd})
		}
		got := next(situation{run: &c.run, conditions: conditions}).result()
		if got.RequeueAfter != c.want {
			t.Errorf("%s: next reconcile after %s, want %s", name, got.RequeueAfter, c.want)
		}
		if got := next(situation{run: &c.run, conditions: conditions, syncPeriod: 40 * time.Second, random: 0.5}); got.after != min(c.want, 38*time.Second) {
			t.Errorf("%s: with a sync period, next reconcile after %s", name, got.after)
		}
		if *got.Priority < 0 != c.low {
			t.Errorf("%s: priority %d", name, *got.Priority)
		}
	}
}

// attempted is a Monitor that last tried to connect at a time.
type attempted struct {
	unreachable
	at time.Time
}

func (a attempted) Probes(client.ObjectKey) workload.Probes {
	return workload.Probes{Last: a.at}
}

// After a restart, each cluster is observed once, with a connection, and not also before.
func TestObservationAwaitsFirstConnection(t *testing.T) {
	began := func(before time.Duration) func() time.Time {
		return func() time.Time { return time.Now().Add(-before) }
	}
	for name, c := range map[string]struct {
		started     func() time.Time
		attempt     time.Time
		initialized bool
		want        bool
	}{
		"just started":           {began(0), time.Time{}, true, true},
		"the connection failed":  {began(0), time.Now(), true, false},
		"a new cluster":          {began(0), time.Time{}, false, false},
		"no attempt in a minute": {began(connectionGrace), time.Time{}, true, false},
		"without a Monitor":      {nil, time.Time{}, true, false},
	} {
		s := &scope.Scope{ControlPlane: &controlplanev1.RKE2ControlPlane{}, Cluster: &clusterv1.Cluster{}}
		if c.initialized {
			s.ControlPlane.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true"}
		}
		r := &Reconciler{Clusters: attempted{at: c.attempt}, watches: watches{started: c.started}}
		if got := r.awaitsConnection(s); got != c.want {
			t.Errorf("%s: waits %t", name, got)
		}
	}
}
