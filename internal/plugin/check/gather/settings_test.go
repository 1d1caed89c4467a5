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
	const before, target = "v1.36.1+rke2r1", "v1.37.0+rke2r1"
	g := NewWithT(t)
	errors := func(runs, spec string) []string {
		r := &reader{stored: &controlplanev1.RKE2ControlPlane{}, observation: &model.Observation{Machines: []model.Machine{{Version: runs}}}}
		r.stored.Spec.Version, r.stored.Status.Version = spec, runs
		r.Target, _ = version.OfKubernetes(target)
		r.scope = &scope.Scope{ControlPlane: r.withVersion(target)}
		return r.step().Errors
	}
	g.Expect(errors(before, before)).To(ContainElement(ContainSubstring("upgrade to v1.36.2+rke2r1 first")))
	g.Expect(errors(before, target)).To(Equal(errors(before, before)))
	g.Expect(errors(target, target)).To(BeEmpty())
}
