package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/comparison"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

type planeSpec = controlplanev1.RKE2ControlPlaneSpec

// limitedPlane is a control plane with one server, under a limit of concurrent rollouts.
type limitedPlane struct {
	*scope.Scope
	t *testing.T
	w *clustertest.World
	// unrecorded is true if the infrastructure machine does not name its template.
	unrecorded bool
}

func newLimitedPlane(t *testing.T) *limitedPlane {
	t.Helper()
	w := clustertest.New(t, 0)
	w.AddServer(0)
	return &limitedPlane{Scope: w.Scope(), t: t, w: w}
}

func (p *limitedPlane) observe() model.Observation {
	o := observer(p.w, &network{})
	o.SlotState = func(*controlplanev1.RKE2ControlPlane) model.Slot { return model.SlotQueued }
	observed, err := o.Observe(p.t.Context(), p.Scope)
	NewWithT(p.t).Expect(err).NotTo(HaveOccurred())
	return observed
}

func (p *limitedPlane) slot() model.Slot { return p.observe().ControlPlane.Slot }

// complete gives the server the current spec.
func (p *limitedPlane) complete() {
	template := clustertest.Template(p.ControlPlane.Spec.MachineTemplate.Spec.InfrastructureRef.Name)
	server, err := desired.NewServer(p.ControlPlane, p.Cluster, template, "m0", "a")
	NewWithT(p.t).Expect(err).NotTo(HaveOccurred())
	if p.unrecorded {
		server.Infrastructure.SetAnnotations(nil)
	}
	p.Machines["m0"], p.Configs["m0"], p.Infrastructure["m0"] = server.Machine, server.Config, scope.External{Object: server.Infrastructure}
}

// rollOut completes a change with a slot.
func (p *limitedPlane) rollOut(change func(*planeSpec)) {
	change(&p.ControlPlane.Spec)
	NewWithT(p.t).Expect(p.slot()).To(Equal(model.SlotQueued), "the change")
	metav1.SetMetaDataAnnotation(&p.ControlPlane.ObjectMeta, controlplanev1.RolloutFromAnnotation, comparison.From(p.Scope, p.observe().Machines))
	metav1.SetMetaDataAnnotation(&p.ControlPlane.ObjectMeta, controlplanev1.RolloutEndedAtAnnotation, time.Now().Format(time.RFC3339))
	p.complete()
}

func addCommand(s *planeSpec) { s.PreRKE2Commands = append(s.PreRKE2Commands, "true") }

func TestRevertOfACompletedRolloutNeedsNoSlot(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*planeSpec)
		unrecorded bool
	}{
		"config":               {change: addCommand},
		"template is unknown":  {change: addCommand, unrecorded: true},
		"server configuration": {change: func(s *planeSpec) { s.ServerConfig.ClusterDomain = "example.org" }},
		"template":             {change: func(s *planeSpec) { s.MachineTemplate.Spec.InfrastructureRef.Name = "other" }},
		"with settings of the boot": {change: func(s *planeSpec) {
			addCommand(s)
			s.StopOnCommandFailure = true
			s.RegistrationMethod, s.RegistrationAddress = controlplanev1.RegistrationAddress, "10.0.0.9"
		}},
		"with annotations of Nodes": {change: func(s *planeSpec) {
			addCommand(s)
			s.AgentConfig.NodeAnnotations = map[string]string{"team": "shop"}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			g, p := NewWithT(t), newLimitedPlane(t)
			p.unrecorded = c.unrecorded
			p.complete()
			good := p.ControlPlane.Spec.DeepCopy()
			p.rollOut(c.change)

			p.ControlPlane.Spec = *good.DeepCopy()
			g.Expect(p.observe().Machines[0].Outdated).NotTo(BeEmpty())
			g.Expect(p.slot()).To(Equal(model.SlotNotNeeded), "the revert")
			p.ControlPlane.Spec.PostRKE2Commands = []string{"false"}
			g.Expect(p.slot()).To(Equal(model.SlotQueued), "the revert with a further change")

			p.ControlPlane.Spec = *good
			p.complete()
			c.change(&p.ControlPlane.Spec)
			g.Expect(p.slot()).To(Equal(model.SlotQueued), "the change again")
		})
	}
}

func TestTemplateOfAnotherKindIsNoRevert(t *testing.T) {
	p := newLimitedPlane(t)
	p.rollOut(addCommand)
	p.ControlPlane.Spec.PreRKE2Commands = nil
	p.ControlPlane.Spec.MachineTemplate.Spec.InfrastructureRef.Kind = "OtherMachineTemplate"
	NewWithT(t).Expect(p.slot()).To(Equal(model.SlotQueued))
}

func TestRestartNeedsASlotAndKeepsTheRevert(t *testing.T) {
	g, p := NewWithT(t), newLimitedPlane(t)
	p.Machines["m0"].CreationTimestamp = metav1.Unix(1, 0)
	p.ControlPlane.Spec.Rollout.After = metav1.Unix(2, 0)
	g.Expect(p.slot()).To(Equal(model.SlotQueued))
	g.Expect(comparison.From(p.Scope, p.observe().Machines)).To(BeEmpty())
	metav1.SetMetaDataAnnotation(&p.ControlPlane.ObjectMeta, controlplanev1.RolloutOrderAnnotation, controlplanev1.RolloutOrderUnlimited)
	g.Expect(p.slot()).To(Equal(model.SlotNotNeeded))
}
