package keys

import (
	"os"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

const (
	own   = "rke2.controlplane.cluster.x-k8s.io/"
	hold  = controlplanev1.HoldRolloutAnnotation
	order = controlplanev1.RolloutOrderAnnotation
)

func one(name, value string) map[string]string { return map[string]string{name: value} }

func annotated(name, value string) *controlplanev1.RKE2ControlPlane {
	return &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{Name: "cp", Annotations: one(name, value)}}
}

func only(message string) OmegaMatcher {
	return ConsistOf(HaveField("Message", ContainSubstring(message)))
}

// Each key of the reference is known, or belongs to another project and is taken for no mistake.
func TestEveryKeyOfTheReference(t *testing.T) {
	g := NewWithT(t)
	page, err := os.ReadFile("../../../docs/reference/annotations.md")
	g.Expect(err).NotTo(HaveOccurred())
	listed := map[string]bool{}
	for _, match := range regexp.MustCompile("(finalizer )?`([a-z0-9.-]+\\.io/[\\w.-]+)`").FindAllStringSubmatch(string(page), -1) {
		name := match[2]
		listed[name] = true
		if _, isKnown := find(name); !isKnown && match[1] == "" {
			g.Expect(keyMap{}.problem(name)).To(BeEmpty(), "add %s to known", name)
		}
	}
	for _, k := range known {
		g.Expect(listed).To(HaveKey(k.name))
		g.Expect(keyMap{isLabel: k.isLabel, reaches: k.on}.problem(k.name)).To(Or(BeEmpty(), HavePrefix(`"" `)), k.name)
	}
	for name := range syntaxes {
		g.Expect(listed).To(HaveKey(name))
	}
}

func TestNearMissesNameTheKey(t *testing.T) {
	for given, want := range map[string]string{
		own + "hold-rollouts": hold, own + "Hold-Rollout": hold, own + "holdRollout": hold, own + "hold": hold, own + "hold-rolout": hold,
		own + "rollout-hold": hold, "controlplane.cluster.x-k8s.io/hold-rollout": hold, "cluster.x-k8s.io/hold-rollout": hold, "hold-rollout": hold,
		"rke2.bootstrap.cluster.x-k8s.io/hold-rollout": hold, "rke2.controlplane.cluster.k8s.io/hold-rollout": hold, "drover.io/hold-rollout": hold,
		own + "rollout_order": order, own + "wave": order, own + "order": order,
		own + "restartedat": controlplanev1.RestartedAtAnnotation, "cluster.x-k8s.io/restartedat": controlplanev1.RestartedAtAnnotation,
		own + "ignored-health-check": controlplanev1.IgnoredHealthChecksAnnotation, own + "ignore-charts": controlplanev1.IgnoredChartsAnnotation,
		"cluster.x-k8s.io/pause": clusterv1.PausedAnnotation, own + "paused": clusterv1.PausedAnnotation,
		"cluster.x-k8s.io/pasued": clusterv1.PausedAnnotation, "cluster.x-k8s.io/restartAt": controlplanev1.RestartedAtAnnotation,
		own + "inplace": controlplanev1.InPlaceAnnotation + " of a MachineDeployment",
	} {
		NewWithT(t).Expect(OfControlPlane(annotated(given, "1"))).To(ConsistOf(HaveField("Message", HaveSuffix("you probably mean the annotation "+want))), given)
	}
	NewWithT(t).Expect(OfControlPlane(annotated(own+"colour", "1"))).To(only("is no key of Drover"))
}

func TestKeysOfOthersAreNoMistakes(t *testing.T) {
	for name := range strings.FieldsSeq(`example.com/hold-rollout rollout-wave wave order hold paused in-place argocd.argoproj.io/sync-wave
		controlplane.cluster.x-k8s.io/skip-coredns controlplane.cluster.x-k8s.io/legacy controlplane.cluster.x-k8s.io/remediation-for
		controlplane.cluster.x-k8s.io/rke2-server-configuration topology.cluster.x-k8s.io/hold-upgrade-sequence topology.cluster.x-k8s.io/defer-upgrade
		clusterctl.cluster.x-k8s.io/block-move cluster.x-k8s.io/managed-by cluster.x-k8s.io/provider kubectl.kubernetes.io/restartedAt`) {
		cp := annotated(name, "")
		cp.Labels = one(name, "")
		NewWithT(t).Expect(OfControlPlane(cp)).To(BeEmpty(), name)
	}
}

func TestValues(t *testing.T) {
	for name, values := range map[string][2]string{
		hold: {"", "False"}, order: {"-3", "2147483648"}, controlplanev1.PassWaveAnnotation: {"3", "abc"},
		controlplanev1.RestartedAtAnnotation: {"2026-03-09T09:00:00Z", "now"}, controlplanev1.LoadBalancerExclusionAnnotation: {"false", "False"},
		controlplanev1.RemediateSingleServerAnnotation: {"true", "yes"}, controlplanev1.IgnoredChartsAnnotation: {"rke2-canal, rke2-coredns", "a;b"},
		controlplanev1.AcceptedTemplatesAnnotation: {"a,b", "[a]"}, controlplanev1.IgnoredHealthChecksAnnotation: {"shop", "sohp"},
	} {
		good, bad := annotated(name, values[0]), annotated(name, values[1])
		good.Spec.Rollout.HealthChecks = []controlplanev1.HealthCheck{{Name: "shop"}}
		bad.Spec = good.Spec
		NewWithT(t).Expect(OfControlPlane(good)).To(BeEmpty(), name)
		NewWithT(t).Expect(OfControlPlane(bad)).To(only(`"`+values[1]+`"`), name)
	}
}

func TestKeysOnWrongObjects(t *testing.T) {
	const elsewhere = "has an effect only on a control plane: set spec.rollout.hold"
	g, held := NewWithT(t), one(hold, "x")
	cp := &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{Labels: held}}
	g.Expect(OfControlPlane(cp)).To(only("has no effect as a label"))
	cp.Labels, cp.Spec.MachineTemplate.ObjectMeta.Annotations = nil, held
	g.Expect(OfControlPlane(cp)).To(only(elsewhere))
	g.Expect(OfControlPlane(annotated(controlplanev1.SequenceAnnotation, "1"))).To(only("only Drover sets this annotation, on a Machine"))
	g.Expect(OfControlPlane(annotated(bootstrapv1.DataLimitAnnotation, "1"))).To(only("only on an RKE2Config"))

	template := &controlplanev1.RKE2ControlPlaneTemplate{}
	template.Spec.Template.ObjectMeta.Annotations = held
	g.Expect(OfControlPlaneTemplate(template)).To(BeEmpty())
	template.Annotations = held
	g.Expect(OfControlPlaneTemplate(template)).To(only(elsewhere))
	template.Annotations, template.Spec.Template.ObjectMeta.Annotations = nil, one(controlplanev1.InitializedAnnotation, "true")
	g.Expect(OfControlPlaneTemplate(template)).To(only("only Drover sets"))

	workers := &bootstrapv1.RKE2ConfigTemplate{}
	workers.Spec.Template.ObjectMeta.Annotations = one(bootstrapv1.DataLimitAnnotation, "0")
	workers.Spec.Template.Spec.AgentConfig.NodeAnnotations = one(controlplanev1.SkipRotationAnnotation, "")
	g.Expect(OfConfigTemplate(workers)).To(BeEmpty())
	workers.Annotations = one(controlplanev1.InPlaceAnnotation, "Prefer")
	g.Expect(OfConfigTemplate(workers)).To(only("only on a MachineDeployment"))
}

func TestTopology(t *testing.T) {
	g := NewWithT(t)
	// As the topology controller copies them.
	describe := func(annotations map[string]string) []string {
		cluster, cp := &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Name: "c"}}, annotated("", "")
		cluster.Spec.Topology.ControlPlane.Metadata.Annotations = annotations
		cluster.Spec.Topology.Workers.MachineDeployments = []clusterv1.MachineDeploymentTopology{
			{Metadata: clusterv1.ObjectMeta{Annotations: one(controlplanev1.InPlaceAnnotation, "Prefer")}},
		}
		cp.Annotations, cp.Spec.MachineTemplate.ObjectMeta.Annotations = annotations, annotations
		return Describe(cluster, cp)
	}
	g.Expect(describe(map[string]string{hold: "x", order: "1", bootstrapv1.DataLimitAnnotation: "0"})).To(BeEmpty())
	g.Expect(describe(one(hold+"s", "x"))).To(ConsistOf(HavePrefix("Cluster c: spec.topology.controlPlane.metadata.annotations[" + hold + "s]: ")))
	cluster := &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{hold: "x", clusterv1.PausedAnnotation: ""}}}
	g.Expect(OfCluster(cluster)).To(only("only on a control plane"))
}

func writtenBy(manager, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: "a", Annotations: one(name, "true"), ManagedFields: []metav1.ManagedFieldsEntry{
		{Manager: manager, FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:annotations":{"f:` + name + `":{}}}}`)},
		{Manager: "kubectl-create", FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:annotations":{"f:other":{}}}}`)},
	}}
}

func TestOnlyUsersAreWarnedAboutRecordsAndCopies(t *testing.T) {
	g, none := NewWithT(t), &metav1.ObjectMeta{}
	for manager, findings := range map[string]int{"kubectl-annotate": 1, "helm": 1, "drover": 0, "clusterctl": 0, "capi-topology": 0, "velero": 0} {
		record := writtenBy(manager, controlplanev1.RolloutPlaceAnnotation)
		g.Expect(EditedRecords(none, &record, ControlPlane)).To(HaveLen(findings), manager)
		g.Expect(EditedRecords(&record, &record, ControlPlane)).To(BeEmpty(), manager)
		config := &bootstrapv1.RKE2Config{ObjectMeta: writtenBy(manager, hold)}
		config.OwnerReferences = []metav1.OwnerReference{{Kind: "Machine"}}
		g.Expect(OfConfig(config)).To(HaveLen(findings), manager)
	}
	exported := writtenBy("kubectl-create", controlplanev1.InitializedAnnotation)
	exported.Annotations[desired.SnapshotPrefixAnnotation] = "a"
	g.Expect(EditedRecords(none, &exported, ControlPlane)).To(BeEmpty())
}
