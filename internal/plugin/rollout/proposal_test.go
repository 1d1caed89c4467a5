package rollout

import (
	"bytes"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/test/support/reporttest"
)

func TestARefusedVersionHasNoPlanAndNoSkip(t *testing.T) {
	g, w := NewWithT(t), &world{}
	w.cluster("prod", reporttest.OldVersion, "1")
	key := w.keys[0]
	c, err := readOne(t.Context(), w.client(t), key)
	g.Expect(err).NotTo(HaveOccurred())
	blockedBy := func(name check.Name) string {
		var out bytes.Buffer
		p := &proposal{
			target: target, clusters: []*cluster{c},
			checks: map[client.ObjectKey]check.Cluster{key: {Checks: []check.Check{{Name: name, Result: check.Blocked}}}},
			plans:  map[client.ObjectKey]check.Plan{key: {Settled: true, Replaced: 1}},
		}
		g.Expect(p.write(operate.NewConsole(nil, &out))).To(MatchError(ErrNeedsOperator))
		return out.String()
	}
	g.Expect(blockedBy(check.Budgets)).To(And(ContainSubstring("1 replaced"), ContainSubstring("--skip")))
	g.Expect(blockedBy(check.Version)).To(And(ContainSubstring("choose another version"), Not(ContainSubstring("1 replaced")), Not(ContainSubstring("--skip"))))
}

func TestAWayBackWithoutANewServerAsksForARestart(t *testing.T) {
	g, w := NewWithT(t), &world{}
	w.cluster("prod", reporttest.OldVersion, "1")
	key := w.keys[0]
	c, err := readOne(t.Context(), w.client(t), key)
	g.Expect(err).NotTo(HaveOccurred())
	written := func(plan check.Plan) string {
		var out bytes.Buffer
		p := &proposal{target: target, checks: map[client.ObjectKey]check.Cluster{key: {GoesBack: true}}, plans: map[client.ObjectKey]check.Plan{key: plan}}
		p.writeCluster(operate.NewConsole(nil, &out), c)
		return out.String()
	}
	g.Expect(written(check.Plan{LosesHosts: true})).To(ContainSubstring("restart RKE2"))
	g.Expect(written(check.Plan{LosesHosts: true, Replaced: 1})).NotTo(ContainSubstring("restart RKE2"))
	g.Expect(written(check.Plan{InPlace: 1})).NotTo(ContainSubstring("restart RKE2"))
}
