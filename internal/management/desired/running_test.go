package desired_test

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

func TestSkewCountsWhatServersRun(t *testing.T) {
	const earlier, later = "v1.36.3+rke2r1", "v1.37.0+rke2r1"
	for name, c := range map[string]struct {
		worker, machine, kubelet string
		changes, allowed         bool
	}{
		"the same minor version":      {worker: "v1.36.9+rke2r1", machine: earlier, kubelet: earlier, allowed: true},
		"a newer minor version":       {worker: later, machine: earlier, kubelet: earlier},
		"without a release":           {worker: "v1.37.0", machine: earlier},
		"upgraded by another tool":    {worker: later, machine: earlier, kubelet: later, allowed: true},
		"the change may yet fail":     {worker: later, machine: earlier, kubelet: later, changes: true},
		"the host is behind":          {worker: later, machine: later, kubelet: earlier},
		"the worker has no version":   {machine: earlier, allowed: true},
		"the server has not reported": {worker: later, machine: later, allowed: true},
	} {
		m, upgraded := &clusterv1.Machine{}, &clusterv1.Machine{}
		upgraded.Name, upgraded.Spec.Version = "a", later
		m.Name, m.Spec.Version, m.Status.NodeInfo = "b", c.machine, &corev1.NodeSystemInfo{KubeletVersion: c.kubelet}
		if c.changes {
			m.Annotations = map[string]string{controlplanev1.ChangeAnnotation: "{}"}
		}
		if why := desired.Skew(c.worker, collections.FromMachines(upgraded, m)); (why == "") != c.allowed {
			t.Errorf("%s: %q", name, why)
		}
	}
}

func TestRunningVersionIsNoReplacementReason(t *testing.T) {
	g := NewWithT(t)
	cp, s := serverInPlace(t)
	cp.Spec.Version, s.Machine.Status.NodeInfo = "v1.38.0+rke2r1", &corev1.NodeSystemInfo{KubeletVersion: "v1.38.0+rke2r1"}
	g.Expect(replacementReasonsOf(cp, s)).To(Equal("version()"))
	cp.Spec.Version = "v1.38.1+rke2r1"
	g.Expect(replacementReasonsOf(cp, s)).To(ContainSubstring("skips a minor version"))
}

func TestTemplateForNewMachinesOnly(t *testing.T) {
	g := NewWithT(t)
	cp, s := server(t)
	ref := &cp.Spec.MachineTemplate.Spec.InfrastructureRef
	previous := ref.Name
	ref.Name, cp.Annotations = "new-image", map[string]string{controlplanev1.AcceptedTemplatesAnnotation: previous + "x"}
	g.Expect(replacementReasonsOf(cp, s)).To(HavePrefix("infrastructure("))
	cp.Annotations[controlplanev1.AcceptedTemplatesAnnotation] = "first, " + previous
	g.Expect(replacementReasonsOf(cp, s)).To(BeEmpty())
	ref.Kind = "OtherMachineTemplate"
	g.Expect(replacementReasonsOf(cp, s)).To(HavePrefix("infrastructure("))
}
