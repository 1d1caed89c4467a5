package observe_test

import (
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

func observeScope(t *testing.T, w *clustertest.World, s *scope.Scope) model.Observation {
	t.Helper()
	observed, err := observer(w, &network{}).Observe(t.Context(), s)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return observed
}

func TestNewEndpointOutdatesServersWithoutItsName(t *testing.T) {
	for spec, outdated := range map[string]bool{
		`{}`: true,
		`{serverConfig: {tlsSan: [API.example]}}`:                                                     false,
		`{agentConfig: {extraConfig: {tls-san+: [api.example]}}}`:                                     false,
		`{files: [{path: /etc/rancher/rke2/config.yaml.d/a.yaml, content: "tls-san+: api.example"}]}`: false,
		`{registrationMethod: address, registrationAddress: api.example}`:                             false,
	} {
		g, w := NewWithT(t), clustertest.New(t, 0)
		g.Expect(yaml.Unmarshal([]byte(spec), &w.ControlPlane.Spec)).To(Succeed())
		w.AddServer(0)
		s := w.Scope()
		s.ControlPlane.Spec = w.ControlPlane.Spec
		s.ControlPlane.Spec.Rollout.InPlace.Mode = controlplanev1.InPlaceRequire
		s.Cluster.Spec.ControlPlaneEndpoint.Host = "api.example"
		m := observeScope(t, w, s).Machines[0]
		g.Expect(!m.UpToDate()).To(Equal(outdated), "%s: %v", spec, m.Outdated)
		g.Expect(m.ReplacementReasons).To(BeEmpty())

		s.Cluster.Spec.ControlPlaneEndpoint.Host, s.Cluster.Spec.ControlPlaneEndpoint.Port = "10.0.0.100", 443
		g.Expect(observeScope(t, w, s).Machines[0].Outdated).To(BeEmpty(), "the host is set back")

		s.Cluster.Spec.ControlPlaneEndpoint.Host = "api.example"
		delete(s.Machines["m0"].Annotations, desired.EndpointHostsAnnotation)
		g.Expect(observeScope(t, w, s).Machines[0].Outdated).To(BeEmpty(), "a Machine of an earlier release")
		s.Machines["m0"].Annotations = desired.UpdatedMachine(s.ControlPlane, s.Cluster, s.Machines["m0"]).Annotations
		g.Expect(observeScope(t, w, s).Machines[0].Outdated).To(BeEmpty(), "its first record")
	}
}

func TestSettingsOfTheBootOutdateOnlyServersThatHaveNotJoined(t *testing.T) {
	for _, spec := range []string{
		`{registrationMethod: address, registrationAddress: join.example}`, `{registrationMethod: internal-first}`,
		`{gzipUserData: true}`, `{stopOnCommandFailure: true}`, `{agentConfig: {additionalUserData: {strict: true}}}`,
		`{agentConfig: {kubelet: {overrideImage: a, extraMounts: {/a: /b}}}}`, `{agentConfig: {install: {artifactURL: "https://mirror.example"}}}`,
	} {
		g, w := NewWithT(t), clustertest.New(t, 0)
		w.AddServer(0)
		w.AddServer(1)
		g.Expect(w.Workload.Delete(t.Context(), clustertest.Node("n1"))).To(Succeed())
		s := w.Scope()
		s.ControlPlane.Status.Initialization.ControlPlaneInitialized = ptr.To(true)
		s.Machines["m1"].Status.NodeRef.Name = ""
		s.Machines["m1"].Annotations[controlplanev1.SequenceAnnotation] = "2"
		g.Expect(yaml.UnmarshalStrict([]byte(spec), &s.ControlPlane.Spec)).To(Succeed())
		machines := observeScope(t, w, s).Machines
		g.Expect(machines[0].Outdated).To(BeEmpty(), spec)
		g.Expect(machines[1]).To(And(HaveField("Outdated", HaveLen(1)), HaveField("Superseded", true)), spec)

		w.Connected = false
		g.Expect(observeScope(t, w, s).Machines[1].Outdated).To(BeEmpty(), "after a move, the server may have a Node")
	}
}
