package controlplane

import (
	"errors"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/clustertest"
)

type neverProbed struct{}

func (neverProbed) Probes(client.ObjectKey) workload.Probes {
	return workload.Probes{}
}

// The status lists every outdated server, also if no server is to be replaced.
func TestPendingServersWithChangesInPlace(t *testing.T) {
	const field = "spec.preRKE2Commands needs a replacement"
	for name, c := range map[string]struct {
		mode               model.InPlaceMode
		replicas           int
		replacementReasons []string
		want               any
	}{
		"in place":    {model.InPlacePrefer, 3, nil, BeEmpty()},
		"replaced":    {model.InPlacePrefer, 3, []string{field}, ConsistOf(field)},
		"neither":     {model.InPlaceRequire, 3, []string{field}, ConsistOf(field)},
		"two servers": {model.InPlaceRequire, 2, nil, ConsistOf(ContainSubstring("spec.replicas is 2"))},
	} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.New(t, 0)
			observed := model.Observation{ControlPlane: model.ControlPlane{Replicas: c.replicas, MaxSurge: 1, InPlace: c.mode}}
			for i := range c.replicas {
				observed.Machines = append(observed.Machines, model.Machine{
					Name: w.AddServer(i).Name, Outdated: []string{"changed"}, ReplacementReasons: c.replacementReasons,
					Node: model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, observed.Now),
				})
			}
			rollout := report.Make((&Reconciler{Client: w.Management, Clusters: neverProbed{}}).input(t.Context(), run{scope: w.Scope(), observation: observed})).Status.Rollout
			NewWithT(t).Expect(rollout).NotTo(BeNil())
			NewWithT(t).Expect(rollout.Pending).To(And(HaveLen(c.replicas), HaveEach(HaveField("Obstacles", c.want))))
		})
	}
}

func TestOnlyALastingFailureToFollowIsReported(t *testing.T) {
	w := clustertest.New(t, 0)
	g, r, s := NewWithT(t), &Reconciler{Client: w.Management, Clusters: neverProbed{}}, w.Scope()
	failures := func(responds bool) []string {
		observed := model.Observation{Etcd: model.Etcd{Members: model.Fact[[]model.Member]{Known: responds}}}
		return r.input(t.Context(), run{scope: s, observation: observed, followErr: errors.New("forbidden")}).Failures
	}
	g.Expect(failures(false)).To(BeEmpty())
	g.Expect(failures(false)).To(BeEmpty())
	g.Expect(failures(true)).To(BeEmpty())
	g.Expect(failures(true)).To(ConsistOf("Failed to follow a change in place: forbidden"))
}
