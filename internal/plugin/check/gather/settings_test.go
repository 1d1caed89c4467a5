package gather

import (
	"testing"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

func TestTheStepBeginsAtTheVersionThatRuns(t *testing.T) {
	const before, target = "v1.36.3+rke2r1", "v1.37.0+rke2r1"
	g := NewWithT(t)
	warnings := func(runs, spec string) []string {
		r := &reader{stored: &controlplanev1.RKE2ControlPlane{}, observation: &model.Observation{Machines: []model.Machine{{Version: runs}}}}
		r.stored.Spec.Version, r.stored.Status.Version = spec, runs
		r.Target, _ = version.OfKubernetes(target)
		r.scope = &scope.Scope{ControlPlane: r.withVersion(target)}
		return r.step().Warnings
	}
	g.Expect(warnings(before, before)).To(ContainElement(HavePrefix("spec.serverConfig.ingressController")))
	g.Expect(warnings(before, target)).To(Equal(warnings(before, before)))
	g.Expect(warnings(target, target)).To(BeEmpty())
}
