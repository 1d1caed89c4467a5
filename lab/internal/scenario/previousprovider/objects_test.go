package previousprovider

import (
	"context"
	"crypto/rsa"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/certs"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/caprke2"
)

type fields = map[string]any

// manifests are what a user applies, in a namespace of its own.
func manifests(namespace string) []client.Object {
	object := func(apiVersion, kind, name string, spec fields) client.Object {
		return &unstructured.Unstructured{Object: fields{
			"apiVersion": apiVersion, "kind": kind, "metadata": fields{"name": name, "namespace": namespace}, "spec": spec,
		}}
	}
	return []client.Object{
		object("cluster.x-k8s.io/v1beta2", "Cluster", "demo", fields{
			"clusterNetwork":       fields{"pods": fields{"cidrBlocks": []any{"10.45.0.0/16"}}, "services": fields{"cidrBlocks": []any{"10.46.0.0/16"}}},
			"controlPlaneEndpoint": fields{"host": "10.77.0.9", "port": int64(6443)},
			"controlPlaneRef":      fields{"apiGroup": "controlplane.cluster.x-k8s.io", "kind": "RKE2ControlPlane", "name": "demo"},
			"infrastructureRef":    fields{"apiGroup": "infrastructure.cluster.x-k8s.io", "kind": "LabCluster", "name": "demo"},
		}),
		object("infrastructure.cluster.x-k8s.io/v1beta2", "LabMachineTemplate", "servers", fields{"template": fields{"spec": fields{}}}),
		object("controlplane.cluster.x-k8s.io/v1beta2", "RKE2ControlPlane", "demo", fields{
			"replicas": int64(1), "version": "v1.36.3+rke2r1", "rolloutStrategy": fields{"type": "RollingUpdate"}, "agentConfig": fields{"format": "cloud-config"},
			"serverConfig": fields{"cni": "none", "etcd": fields{"exposeMetrics": true}, "disableComponents": fields{"kubernetesComponents": []any{"cloudController"}}},
			"machineTemplate": fields{"spec": fields{
				"infrastructureRef": fields{"apiGroup": "infrastructure.cluster.x-k8s.io", "kind": "LabMachineTemplate", "name": "servers"},
				"deletion":          fields{"nodeDrainTimeoutSeconds": int64(120)},
			}},
		}),
	}
}

// prepared applies the manifests, plays Cluster API's part, and prepares the cluster as CAPRKE2 does.
func prepared(t *testing.T) (context.Context, *WithT, *builder) {
	t.Helper()
	g := NewWithT(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	g.Expect(api.Create(ctx, namespace)).To(Succeed())
	objects := manifests(namespace.Name)
	for _, o := range objects {
		g.Expect(api.Create(ctx, o)).To(Succeed())
	}
	key := client.ObjectKey{Namespace: namespace.Name, Name: "demo"}
	cluster := &clusterv1.Cluster{}
	g.Expect(api.Get(ctx, key, cluster)).To(Succeed())
	cluster.Status.Initialization.InfrastructureProvisioned = ptr.To(true)
	g.Expect(api.Status().Update(ctx, cluster)).To(Succeed())
	plane := objects[2]
	plane.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: clusterv1.GroupVersion.String(), Kind: "Cluster", Name: cluster.Name, UID: cluster.UID}})
	g.Expect(api.Update(ctx, plane)).To(Succeed())
	b := newBuilder(Provider{Client: api, Cluster: key, Say: func(string) {}})
	g.Expect(b.prepare(ctx)).To(Succeed())
	return ctx, g, b
}

func TestPreparedCluster(t *testing.T) {
	ctx, g, b := prepared(t)
	secret := func(name string) *corev1.Secret {
		s := &corev1.Secret{}
		g.Expect(api.Get(ctx, client.ObjectKey{Namespace: b.Cluster.Namespace, Name: name}, s)).To(Succeed())
		g.Expect(s.Labels).To(HaveKeyWithValue(clusterv1.ClusterNameLabel, "demo"), name)
		g.Expect(metav1.GetControllerOf(s)).NotTo(BeNil(), name)
		return s
	}
	for _, name := range []string{"demo-ca", "demo-cca", "demo-etcd", "demo-peer-etcd"} {
		s := secret(name)
		g.Expect(s.Type).To(Equal(clusterv1.ClusterSecretType), name)
		g.Expect(metav1.IsControlledBy(s, b.made.ControlPlane)).To(BeTrue(), name)
		cert, err := certs.DecodeCertPEM(s.Data["tls.crt"])
		g.Expect(err).NotTo(HaveOccurred(), name)
		g.Expect(cert.PublicKey).To(BeAssignableToTypeOf(&rsa.PublicKey{}), name)
		g.Expect(cert.IsCA).To(BeTrue(), name)
		g.Expect(cert.SerialNumber.Sign()).To(BeZero(), name)
		g.Expect(cert.Subject.CommonName).To(Equal("kubernetes"), name)
		g.Expect(cert.NotAfter.Sub(cert.NotBefore).Hours()/24/365).To(BeNumerically("~", 10, .1), name)
	}
	token := secret("demo-token")
	g.Expect(string(token.Data["value"])).To(MatchRegexp(`^[0-9a-f]{32}$`))
	g.Expect(metav1.IsControlledBy(token, b.made.Cluster)).To(BeTrue())

	kubeconfig := secret("demo-kubeconfig")
	g.Expect(kubeconfig.Type).To(Equal(corev1.SecretTypeOpaque))
	config, err := clientcmd.Load(kubeconfig.Data["value"])
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(config.CurrentContext).To(Equal("demo-admin@demo"))
	g.Expect(config.Clusters["demo"].Server).To(Equal("https://10.77.0.9:6443"))
	g.Expect(config.Clusters["demo"].CertificateAuthorityData).To(Equal(secret("demo-ca").Data["tls.crt"]))
}

func TestServersOfBothVersions(t *testing.T) {
	ctx, g, b := prepared(t)
	g.Expect(b.settings(true)).To(Equal(fields{
		"token": b.token, "server": "https://10.77.0.9:9345", "tls-san": []string{"10.77.0.9"}, "cni": []string{"none"},
		"cluster-cidr": "10.45.0.0/16", "service-cidr": "10.46.0.0/16", "disable-cloud-controller": true, "etcd-expose-metrics": true,
	}))
	template, err := b.template(ctx)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(template.GetOwnerReferences()).To(ConsistOf(HaveField("Kind", "Cluster")))
	for _, ownerVersion := range []string{olderVersion, newerVersion} {
		b.made.OwnerVersion = ownerVersion
		s, err := b.newServer(template)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(s.Save(ctx, b.Client)).To(Succeed())
		g.Expect(b.made.ApplyMetadata(ctx, b.Client, s)).To(Succeed())
		g.Expect(sets.New(s.Infrastructure.GetName(), s.Config.Name, s.Machine.Name)).To(HaveLen(3))
		checkMachine(ctx, g, b, s, ownerVersion)
		g.Expect(b.publishData(ctx, s.Config, []byte("data"))).To(Succeed())
		g.Expect(s.Config.Spec.AgentConfig.Format).To(BeEquivalentTo("cloud-config"))
		g.Expect(conditions.IsTrue(s.Config, "DataSecretAvailable")).To(BeTrue())
	}
	g.Expect(b.publishControlPlane(ctx, 2)).To(Succeed())
	g.Expect(b.made.ControlPlane.Status.UpToDateReplicas).To(HaveValue(BeEquivalentTo(2)))
}

func checkMachine(ctx context.Context, g *WithT, b *builder, s caprke2.Server, ownerVersion string) {
	m := &clusterv1.Machine{}
	g.Expect(api.Get(ctx, client.ObjectKeyFromObject(s.Machine), m)).To(Succeed())
	g.Expect(metav1.GetControllerOf(m)).To(HaveValue(And(
		HaveField("APIVersion", "controlplane.cluster.x-k8s.io/"+ownerVersion), HaveField("UID", b.made.ControlPlane.UID),
	)))
	g.Expect(m.ManagedFields).To(ConsistOf(And(
		HaveField("Manager", "rke2controlplane"), HaveField("Operation", metav1.ManagedFieldsOperationApply),
	)))
	g.Expect(m.Annotations).To(And(HaveLen(2), HaveKey(controlplanev1.PreTerminateHookCleanupAnnotation)))
	g.Expect(m.Annotations[controlplanev1.ServerConfigurationAnnotation]).To(MatchJSON(
		`{"cni": "none", "disableComponents": {"kubernetesComponents": ["cloudController"]}, "etcd": {"exposeMetrics": true, "backupConfig": {}}}`,
	))
	g.Expect(m.Spec.Deletion.NodeDrainTimeoutSeconds).To(HaveValue(BeEquivalentTo(120)))
	g.Expect(s.Infrastructure.GetAnnotations()).To(And(
		HaveKeyWithValue(clusterv1.TemplateClonedFromNameAnnotation, "servers"),
		HaveKeyWithValue(clusterv1.TemplateClonedFromGroupKindAnnotation, "LabMachineTemplate.infrastructure.cluster.x-k8s.io"),
	))
}

func TestUnsupportedSettingsAreRefused(t *testing.T) {
	g := NewWithT(t)
	controlPlane := &controlplanev1.RKE2ControlPlane{}
	b := &builder{made: caprke2.Cluster{Cluster: &clusterv1.Cluster{}, ControlPlane: controlPlane}}
	_, err := b.settings(false)
	g.Expect(err).NotTo(HaveOccurred())
	controlPlane.Spec.ServerConfig.BindAddress = "::"
	_, err = b.settings(false)
	g.Expect(err).To(MatchError(ContainSubstring("remove the other settings")))
}
