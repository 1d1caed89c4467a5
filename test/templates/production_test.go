package templates

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/webhook/admission/controlplane"
)

const (
	topology     = "cluster-template-topology.yaml"
	exampleClass = "clusterclass-rke2-example.yaml"
)

// withBucket are the variables of docs/templates.md.
var withBucket = map[string]string{"S3_BUCKET": "example-snapshots", "S3_ENDPOINT": "s3.example:9000", "S3_REGION": "eu-central-1"}

// forEachPlatform runs a test for each template that has its own control plane.
func forEachPlatform(t *testing.T, test func(t *testing.T, name string)) {
	t.Helper()
	for _, name := range clusterTemplates(t) {
		if name != topology {
			t.Run(name, func(t *testing.T) { test(t, name) })
		}
	}
}

// strictly converts a value to a T, and fails for a field that T lacks.
func strictly[T any](t *testing.T, value any) *T {
	t.Helper()
	g, typed := NewWithT(t), new(T)
	text, err := yaml.Marshal(value)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(yaml.UnmarshalStrict(text, typed)).To(Succeed())
	return typed
}

func TestBucketIsOptional(t *testing.T) {
	want := &controlplanev1.EtcdS3{}
	NewWithT(t).Expect(yaml.UnmarshalStrict([]byte(`{bucket: example-snapshots, endpoint: "s3.example:9000", region: eu-central-1,
  folder: default/demo, enforceSslVerify: true, s3CredentialSecret: {name: demo-s3}}`), want)).To(Succeed())

	for _, name := range clusterTemplates(t) {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			g.Expect(strictly[controlplanev1.EtcdConfig](t, etcdOf(t, readWith(t, name, withBucket))).BackupConfig.S3).To(Equal(want))
			// Server-side apply refuses a null where the schema has an object.
			g.Expect(etcdOf(t, read(t, name))).To(BeEmpty())
			g.Expect(etcdOf(t, readWith(t, name, map[string]string{"S3_BUCKET": "", "S3_ENDPOINT": "s3.example"}))).To(BeEmpty())
		})
	}
}

// etcdOf returns serverConfig.etcd of a control plane, or the variable that sets it in a topology.
func etcdOf(t *testing.T, all objects) any {
	t.Helper()
	for _, cp := range all.ofKind("RKE2ControlPlane") {
		return field(cp.Object, "spec", "serverConfig", "etcd")
	}
	for _, variable := range only[clusterv1.Cluster](t, all, "Cluster").Spec.Topology.Variables {
		if variable.Name == "etcd" {
			return *strictly[any](t, variable.Value)
		}
	}
	return nil
}

func TestControlPlanesAreAdmittedWithoutAWarning(t *testing.T) {
	forEachPlatform(t, func(t *testing.T, name string) {
		for _, variables := range []map[string]string{nil, withBucket} {
			cp := strictly[controlplanev1.RKE2ControlPlane](t, readWith(t, name, variables).ofKind("RKE2ControlPlane")[0].Object)
			controlplane.Default(&cp.Spec)
			NewWithT(t).Expect(controlplane.Validate(nil, cp, nil)).To(BeZero())
		}
	})
}

// After its timeout, Cluster API deletes the host with the pods that a PodDisruptionBudget has kept there.
func TestNoDrainOverridesABudget(t *testing.T) {
	never := HaveValue(BeZero())
	forEachPlatform(t, func(t *testing.T, name string) {
		g, all := NewWithT(t), read(t, name)
		cp := only[controlplanev1.RKE2ControlPlane](t, all, "RKE2ControlPlane")
		controlplane.Default(&cp.Spec)
		g.Expect(cp.Spec.MachineTemplate.Spec.Deletion.NodeDrainTimeoutSeconds).To(never)
		workers := only[clusterv1.MachineDeployment](t, all, "MachineDeployment")
		g.Expect(workers.Spec.Template.Spec.Deletion.NodeDrainTimeoutSeconds).To(Or(BeNil(), never))
	})
	class := only[clusterv1.ClusterClass](t, read(t, exampleClass), "ClusterClass").Spec
	NewWithT(t).Expect(class.ControlPlane.Deletion.NodeDrainTimeoutSeconds).To(never)
	NewWithT(t).Expect(class.Workers.MachineDeployments).To(HaveEach(HaveField("Deletion.NodeDrainTimeoutSeconds", never)))
}

// bePatient matches a health check that waits for a slow join and for a reboot, and does nothing in a network partition.
func bePatient() OmegaMatcher {
	const (
		joinSeconds   = 20 * 60
		rebootSeconds = 600
	)
	return And(
		// 0 means no limit.
		HaveField("Checks.NodeStartupTimeoutSeconds", HaveValue(Or(BeZero(), BeNumerically(">", joinSeconds)))),
		HaveField("Checks.UnhealthyNodeConditions", HaveEach(And(
			HaveField("Type", BeEquivalentTo("Ready")), HaveField("Status", Not(BeEquivalentTo("True"))),
			HaveField("TimeoutSeconds", HaveValue(BeNumerically(">=", rebootSeconds)))))),
		HaveField("Remediation.TriggerIf.UnhealthyLessThanOrEqualTo", HaveValue(Equal(intstr.FromInt32(1)))),
		// Another controller would delete a server without Drover's checks.
		HaveField("Remediation.TemplateRef", BeZero()))
}

func TestEachMachineHasOneHealthCheck(t *testing.T) {
	forEachPlatform(t, func(t *testing.T, name string) {
		g, all := NewWithT(t), read(t, name)
		for _, machine := range []labels.Set{
			{clusterv1.ClusterNameLabel: "demo", clusterv1.MachineControlPlaneLabel: ""},
			{clusterv1.ClusterNameLabel: "demo", clusterv1.MachineDeploymentNameLabel: "demo-workers"},
		} {
			var checks []clusterv1.MachineHealthCheckSpec
			for _, object := range all.ofKind("MachineHealthCheck") {
				check := strictly[clusterv1.MachineHealthCheck](t, object.Object).Spec
				selector, err := metav1.LabelSelectorAsSelector(&check.Selector)
				g.Expect(err).NotTo(HaveOccurred())
				if check.ClusterName == "demo" && selector.Matches(machine) {
					checks = append(checks, check)
				}
			}
			g.Expect(checks).To(HaveLen(1), machine.String())
			if name == ssh {
				g.Expect(checks[0]).To(spareUnreachableHosts())
			} else {
				g.Expect(checks[0]).To(bePatient())
			}
		}
	})
	class := only[clusterv1.ClusterClass](t, read(t, exampleClass), "ClusterClass").Spec
	NewWithT(t).Expect(class.ControlPlane.HealthCheck).To(bePatient())
	NewWithT(t).Expect(class.Workers.MachineDeployments).To(HaveEach(HaveField("HealthCheck", bePatient())))
}
