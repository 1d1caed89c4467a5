package release

import (
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// A manager for one namespace has permissions only in this namespace and its own. The manager creates a cluster there,
// and ignores a cluster in another namespace.
func TestOneNamespace(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	bootstrap, controlPlane := kustomized(t, "config/namespaced/bootstrap"), kustomized(t, "config/namespaced/control-plane")
	for _, objects := range [][]*rbacv1.ClusterRoleBinding{
		all[rbacv1.ClusterRoleBinding](t, bootstrap, "ClusterRoleBinding"), all[rbacv1.ClusterRoleBinding](t, controlPlane, "ClusterRoleBinding"),
	} {
		g.Expect(objects).To(HaveLen(1))
		g.Expect(objects[0].RoleRef.Name).To(HaveSuffix("-cluster-scope"))
	}
	g.Expect(one[appsv1.Deployment](t, bootstrap, "Deployment").Spec.Template.Spec.Containers[0].Args).To(ContainElement("--namespace=$(WATCHED_NAMESPACE)"))

	p := startPlane(t)
	i := p.installRelease(t, bootstrap, controlPlane)
	// The manager has no right for Machines in all namespaces, and writes the kubeconfig despite the policy.
	p.installKubeconfigPolicy(t, p.as(t, i.bootstrap.account), "default")
	elsewhere := p.newCluster(t, "elsewhere", "second", nil)
	p.newCluster(t, "default", "first", nil).started(t)

	g.Expect(elsewhere.controlPlane(t).Finalizers).To(BeEmpty(), "a control plane of another namespace was touched")
	machines, err := elsewhere.machines(t.Context())
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(machines).To(BeEmpty())
	for m, own := range map[*manager]string{i.bootstrap: "rke2-bootstrap-system", i.controlPlane: "rke2-control-plane-system"} {
		p.stayedWithin(t, m.account)
		g.Expect(p.touched(t, m.account)).To(ConsistOf("default", own))
		wide := slices.DeleteFunc(p.clusterWide(t, m.account), func(resource string) bool {
			return resource == "apiextensions.k8s.io/customresourcedefinitions"
		})
		g.Expect(wide).To(BeEmpty(), "asked for objects of all namespaces")
	}
}

// The released file has a variable wherever the sources have the namespace default. 123 must not become a number.
func TestNamespacedComponentsAreTheSources(t *testing.T) {
	g := NewWithT(t)
	objects := released(t, "namespaced-components.yaml", map[string]string{"WATCHED_NAMESPACE": "123"})
	sources := slices.Concat(kustomized(t, "config/namespaced/bootstrap"), kustomized(t, "config/namespaced/control-plane"))
	var got, want []string
	for _, object := range objects {
		got = append(got, identity(object))
	}
	for _, object := range sources {
		want = append(want, strings.Replace(identity(object), " default/", " 123/", 1))
	}
	g.Expect(got).To(ConsistOf(want))
	for _, d := range all[appsv1.Deployment](t, objects, "Deployment") {
		g.Expect(d.Spec.Template.Spec.Containers[0].Env).To(ContainElement(corev1.EnvVar{Name: "WATCHED_NAMESPACE", Value: "123"}))
	}
}

// Reconcilers ignore objects without the label. Webhooks process all objects.
func TestWatchFilter(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	p := startPlane(t)
	i := p.installRelease(t, released(t, "bootstrap-components.yaml", nil), released(t, "control-plane-components.yaml", nil), "--watch-filter=mine")
	others := p.newCluster(t, "default", "theirs", map[string]string{"cluster.x-k8s.io/watch-filter": "theirs"})
	none := p.newCluster(t, "default", "nobodys", nil)
	mine := p.newCluster(t, "default", "mine", map[string]string{"cluster.x-k8s.io/watch-filter": "mine"})
	mine.started(t)

	for _, c := range []cluster{others, none} {
		controlPlane := c.controlPlane(t)
		g.Expect(controlPlane.Finalizers).To(BeEmpty(), c.name)
		g.Expect(controlPlane.Status.Conditions).To(ConsistOf(HaveField("Reason", controlplanev1.WaitingForControllerReason)), "the default status")
		controlPlane.Status.Conditions = nil
		g.Expect(controlPlane.Status).To(Equal(controlplanev1.RKE2ControlPlaneStatus{}), c.name)
		g.Expect(*controlPlane.Spec.MachineTemplate.Spec.Deletion.NodeVolumeDetachTimeoutSeconds).To(Equal(int32(300)), "defaults are for all objects")
	}
	i.refuses(t)
}
