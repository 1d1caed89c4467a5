package takeover_test

import (
	"fmt"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/caprke2"
)

// adopted is a cluster that CAPRKE2 created.
type adopted struct {
	*world
	caprke2.Cluster
	release release
}

// newAdopted creates the objects of a running cluster with three servers. The Cluster is paused until adopt, so that
// Drover sees all objects at once.
func newAdopted(w *world, r release, ownerVersion string) *adopted {
	w.Helper()
	in := &adopted{world: w, release: r, Cluster: caprke2.Cluster{Cluster: w.cluster(ptr.To(true)), OwnerVersion: ownerVersion}}
	template := template(w.namespace, w.clusterRef(nil))
	w.put(template)
	in.putControlPlane()
	var first *bootstrapv1.RKE2Config
	for i := range 3 {
		config := in.putServer(template, i)
		if i == 0 {
			first = config
		}
	}
	in.putSecrets(first)
	w.put(in.Lock("demo-cp-m0abc"))
	return in
}

// adopt ends the pause.
func (in *adopted) adopt() {
	in.Helper()
	in.pause(nil)
}

func (in *adopted) putControlPlane() {
	in.Helper()
	cp := &controlplanev1.RKE2ControlPlane{
		ObjectMeta: in.meta("demo-cp", map[string]string{clusterv1.ClusterNameLabel: "demo"}, in.clusterRef(ptr.To(true))),
		Spec:       commonSpec(),
	}
	cp.Finalizers, cp.Annotations = in.release.finalizers, in.release.annotations
	if in.release.spec != nil {
		in.release.spec(&cp.Spec)
	}
	in.put(cp)
	in.ControlPlane = cp
	in.setStatus(cp, func() { in.SetControlPlaneStatus(3) })
}

// putServer creates a server and plays Cluster API's part.
func (in *adopted) putServer(template *unstructured.Unstructured, i int) *bootstrapv1.RKE2Config {
	in.Helper()
	s, err := in.NewServer(template, caprke2.Names{
		Machine: fmt.Sprintf("demo-cp-m%dabc", i), Config: fmt.Sprintf("demo-cp-c%djkl", i), Infrastructure: fmt.Sprintf("demo-cp-i%dxyz", i),
	})
	in.Expect(err).NotTo(HaveOccurred())
	if in.release.server != nil {
		in.release.server(s)
	}
	in.Expect(s.Save(in.ctx, api)).To(Succeed())
	if in.release.metadataApplied {
		in.Expect(in.ApplyMetadata(in.ctx, api, s)).To(Succeed())
	}

	m := &clusterv1.Machine{}
	in.get(s.Machine.Name, m)
	before := m.DeepCopy()
	m.Finalizers = []string{clusterv1.MachineFinalizer}
	m.Spec.Bootstrap.DataSecretName = &s.Config.Name
	m.Spec.ProviderID = "test://" + in.namespace + "/" + s.Infrastructure.GetName()
	in.Expect(api.Patch(in.ctx, m, client.MergeFrom(before), caprke2.Manager)).To(Succeed())
	in.setStatus(m, func() { withStatus(m, i) })
	for _, o := range []client.Object{s.Infrastructure, s.Config} {
		before := o.DeepCopyObject().(client.Object)
		o.SetOwnerReferences(append(o.GetOwnerReferences(), *metav1.NewControllerRef(m, clusterv1.GroupVersion.WithKind("Machine"))))
		in.Expect(api.Patch(in.ctx, o, client.MergeFrom(before), caprke2.Manager)).To(Succeed())
	}

	in.put(in.BootstrapSecret(s.Config, []byte("## template: jinja\n#cloud-config\n")))
	in.setStatus(s.Config, func() { caprke2.SetConfigStatus(s.Config) })
	return s.Config
}

// withStatus sets what Cluster API and CAPRKE2 report about a server.
func withStatus(m *clusterv1.Machine, i int) {
	m.Status.NodeRef.Name = fmt.Sprintf("node-%d", i)
	m.Status.Initialization.InfrastructureProvisioned, m.Status.Initialization.BootstrapDataSecretCreated = ptr.To(true), ptr.To(true)
	m.Status.Addresses = clusterv1.MachineAddresses{{Type: clusterv1.MachineInternalIP, Address: fmt.Sprintf("10.0.0.1%d", i)}}
	m.Status.Phase = string(clusterv1.MachinePhaseRunning)
	caprke2.SetMachineConditions(m)
	for _, kind := range []string{"Ready", "Available"} {
		conditions.Set(m, metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: kind})
	}
}
