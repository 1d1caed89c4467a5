package controlplane

import (
	"context"
	"strconv"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/controllers/clustercache"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// failedProbes is the number of failed health probes of every cluster.
type failedProbes int

func (n failedProbes) GetHealthCheckingState(context.Context, client.ObjectKey) clustercache.HealthCheckingState {
	return clustercache.HealthCheckingState{ConsecutiveFailures: int(n)}
}

func runningControlPlane(name string) *scope.Scope {
	meta := metav1.ObjectMeta{Name: name, Annotations: map[string]string{controlplanev1.InitializedAnnotation: "true"}}
	return &scope.Scope{ControlPlane: &controlplanev1.RKE2ControlPlane{ObjectMeta: meta}, Cluster: &clusterv1.Cluster{}, Machines: collections.Machines{"m": {}}}
}

func TestUnreachableClustersTakeTurns(t *testing.T) {
	g, r, now := NewWithT(t), &Reconciler{Clusters: failedProbes(1)}, time.Now()
	for i := range 300 {
		g.Expect(r.untilTurn(t.Context(), runningControlPlane(strconv.Itoa(i)), now)).To(Equal(time.Duration(i) * time.Second / 2))
	}
	s := runningControlPlane("20")
	g.Expect(r.untilTurn(t.Context(), s, now.Add(time.Second))).To(Equal(9*time.Second), "an event does not change the turn")
	g.Expect(r.untilTurn(t.Context(), s, now.Add(10*time.Second))).To(BeZero())
	g.Expect(r.untilTurn(t.Context(), s, now.Add(10*time.Second))).To(Equal(140*time.Second), "the next turn comes after all others")
	g.Expect(r.reconcile(t.Context(), s)).To(HaveField("RequeueAfter", unreachableInterval), "nothing is observed")
	r.Clusters = failedProbes(0)
	g.Expect(r.untilTurn(t.Context(), s, now)).To(BeZero(), "the cluster responds again, and no outage was observed")
}

func TestFirstObservationAfterAnOutageNeedsATurn(t *testing.T) {
	g, now, s := NewWithT(t), time.Now(), runningControlPlane("a")
	r := &Reconciler{Clusters: failedProbes(5), turns: turns{free: now.Add(time.Minute)}}
	unobserved := model.Snapshot{ControlPlane: model.ControlPlane{Initialized: true}}
	r.rememberForTurn(t.Context(), s, unobserved)
	r.Clusters = failedProbes(0)
	g.Expect(r.untilTurn(t.Context(), s, now)).To(Equal(time.Minute))
	now = now.Add(time.Minute)
	g.Expect(r.untilTurn(t.Context(), s, now)).To(BeZero())
	r.rememberForTurn(t.Context(), s, unobserved)
	g.Expect(r.untilTurn(t.Context(), s, now)).To(BeZero(), "a failed observation is no outage while probes succeed")
}

func TestUrgentWorkNeedsNoTurn(t *testing.T) {
	deleted := ptr.To(metav1.Now())
	for name, change := range map[string]func(*scope.Scope){
		"the first server starts":      func(s *scope.Scope) { s.ControlPlane.Annotations, s.Machines = nil, nil },
		"the spec has changed":         func(s *scope.Scope) { s.ControlPlane.Generation++ },
		"a restore is requested":       func(s *scope.Scope) { s.Restore = &scope.Restore{} },
		"the control plane is deleted": func(s *scope.Scope) { s.ControlPlane.DeletionTimestamp = deleted },
		"the Cluster is deleted":       func(s *scope.Scope) { s.Cluster.DeletionTimestamp = deleted },
		"a Machine is deleted":         func(s *scope.Scope) { s.Machines["m"].DeletionTimestamp = deleted },
		"a Machine needs remediation": func(s *scope.Scope) {
			s.Machines["m"].Status.Conditions = []metav1.Condition{
				{Type: clusterv1.MachineHealthCheckSucceededCondition, Status: metav1.ConditionFalse},
				{Type: clusterv1.MachineOwnerRemediatedCondition, Status: metav1.ConditionFalse},
			}
		},
	} {
		r, s := &Reconciler{Clusters: failedProbes(1), turns: turns{free: deleted.Add(time.Hour)}}, runningControlPlane("a")
		change(s)
		NewWithT(t).Expect(r.untilTurn(t.Context(), s, deleted.Time)).To(BeZero(), name)
	}
}

func TestEvidenceNeedsNoTurn(t *testing.T) {
	now := time.Now()
	members := func(list ...model.Member) model.Etcd { return model.Etcd{Members: model.Known(list, now)} }
	for name, test := range map[string]struct {
		last model.Snapshot
		want time.Duration
	}{
		"nothing is known":      {model.Snapshot{Machines: []model.Machine{{Name: "m"}}}, time.Hour},
		"a member is unmatched": {model.Snapshot{Etcd: members(model.Member{ID: 1})}, 0},
		"a server is unreachable": {model.Snapshot{ControlPlane: model.ControlPlane{Datastore: model.External}, Machines: []model.Machine{{
			Name: "m", NodeName: "m", Node: model.Known(model.Node{Exists: true, Ready: model.ConditionUnknown}, now),
		}}}, 0},
	} {
		r := &Reconciler{Clusters: failedProbes(1), turns: turns{free: now.Add(time.Hour)}}
		r.rememberForTurn(t.Context(), runningControlPlane("a"), test.last)
		NewWithT(t).Expect(r.untilTurn(t.Context(), runningControlPlane("a"), now)).To(Equal(test.want), name)
	}
}
