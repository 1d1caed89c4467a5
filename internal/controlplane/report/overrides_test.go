package report

import (
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

func TestAnOverrideStaysUntilTheNextRollout(t *testing.T) {
	g := NewWithT(t)
	var status *controlplanev1.PDBOverridesStatus
	see := func(machines ...model.Machine) (added []controlplanev1.PDBOverride) {
		status, added = Overrides(status, model.Observation{Now: time.Now(), ControlPlane: model.ControlPlane{Replicas: 1}, Machines: machines})
		return added
	}
	outdated, current := model.Machine{Name: "a", Outdated: []string{"version"}}, model.Machine{Name: "b"}
	drained := func(pods model.ProtectedPods) model.Machine {
		m := outdated
		m.Deleting, m.Protected = true, &pods
		return m
	}
	g.Expect(see(drained(model.ProtectedPods{Unknown: true}), current)).To(HaveLen(1))
	g.Expect(see(drained(model.Protect(nil)), current)).To(BeEmpty())
	g.Expect(status).To(BeNil(), "no PDB protects the remaining pods")

	g.Expect(see(drained(model.Protect([]string{"shop/cart"})), current)).To(HaveLen(1))
	for _, machines := range [][]model.Machine{
		{drained(model.Protect([]string{"shop/cart"})), current},
		{drained(model.Protect(nil)), current}, // the pods are gone
		{outdated, current},                    // the next server of the same rollout
		{current},
		{current, {Name: "scaled-up"}},
		{outdated}, // the next rollout waits
	} {
		g.Expect(see(machines...)).To(BeEmpty())
		g.Expect(status.Drains).To(ConsistOf(HaveField("Pods", ConsistOf("shop/cart"))))
	}
	see(outdated, current)
	g.Expect(status).To(BeNil())
}

func TestOverridesAreBounded(t *testing.T) {
	g := NewWithT(t)
	var names []string
	var s model.Observation
	for i := range 100 {
		names = append(names, fmt.Sprint("shop/", strings.Repeat("x", 240), i))
		s.Machines = append(s.Machines, model.Machine{Name: fmt.Sprint(i), Protected: new(model.Protect(names))})
	}
	status, _ := Overrides(nil, s)
	g.Expect(status.Drains).To(And(HaveLen(10), HaveEach(HaveField("Pods", HaveLen(10)))))
	g.Expect(DescribeOverride(status.Drains[9])).To(Equal(
		"the drain before the restart of Machine 99 ended with 100 pods that a PDB protects (" + names[0] + " and 99 more)"))
}
