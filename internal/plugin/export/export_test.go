package export

import (
	"bytes"
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	files "github.com/drover-project/drover/internal/plugin/manifest"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/need"
)

var prod = client.ObjectKey{Namespace: "shop", Name: "prod"}

// management is a real API server with the namespaces of testdata/objects.yaml.
type management struct {
	Gomega
	client.Client
	t      *testing.T
	server *apiserver.Server
	// objects are those that fill has created, by target.
	objects map[string]*unstructured.Unstructured
}

func newManagement(t *testing.T) *management {
	log.SetLogger(logr.Discard())
	options := apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}}
	for _, kind := range []string{"Cluster", "ClusterTemplate", "MachineTemplate", "MachinePool", "RemediationTemplate"} {
		options.CRDs = append(options.CRDs, apiserver.InfrastructureKind("infrastructure.cluster.x-k8s.io", "v1beta2", "Metal"+kind))
	}
	m := &management{Gomega: NewWithT(t), t: t, server: apiserver.Start(t, options), objects: map[string]*unstructured.Unstructured{}}
	scheme, err := apiserver.Scheme()
	m.Expect(err).NotTo(HaveOccurred())
	m.Client, err = m.server.Client(scheme)
	m.Expect(err).NotTo(HaveOccurred())
	for _, name := range []string{"shop", "classes"} {
		m.Expect(m.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})).To(Succeed())
	}
	return m
}

func (m *management) fill() {
	content, err := os.ReadFile("testdata/objects.yaml")
	m.Expect(err).NotTo(HaveOccurred())
	objects, err := files.Read(bytes.NewReader(content), "input")
	m.Expect(err).NotTo(HaveOccurred())
	for _, o := range objects {
		o.SetNamespace(cmp.Or(o.GetNamespace(), prod.Namespace))
		m.Expect(m.Create(m.t.Context(), &o, client.FieldValidation(metav1.FieldValidationStrict))).To(Succeed())
		m.objects[targetOf(&o.Unstructured).String()] = &o.Unstructured
	}
}

func merge(patch string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(patch)) }

func (m *management) collect() (*Export, error) { return Collect(m.t.Context(), m.Client, prod) }

// without returns the error of an export while some Secrets do not exist.
func (m *management) without(names ...string) error {
	for _, name := range names {
		o := m.objects["Secret shop/"+name]
		m.Expect(m.Delete(m.t.Context(), o)).To(Succeed())
		defer func() { m.Expect(m.Create(m.t.Context(), manifest(o))).To(Succeed()) }()
	}
	_, err := m.collect()
	return err
}

func TestExport(t *testing.T) {
	m := newManagement(t)
	m.fill()
	m.Expect(m.without()).To(MatchError(ContainSubstring("the first server of Cluster shop/prod has not started")))
	// As in an adopted cluster, only the status shows the start.
	plane := m.objects["RKE2ControlPlane shop/prod-cp"]
	m.Expect(m.Status().Patch(t.Context(), plane, merge(`{"status":{"initialization":{"controlPlaneInitialized":true}}}`))).To(Succeed())
	e, err := m.collect()
	m.Expect(err).NotTo(HaveOccurred())

	t.Log("the export has each object of the Cluster once, and no other")
	var want, got []string
	for name := range m.objects {
		if !strings.Contains(name, "other") {
			want = append(want, name)
		}
	}
	byName := map[string]*unstructured.Unstructured{}
	for _, o := range e.Objects {
		got, byName[targetOf(o).String()] = append(got, targetOf(o).String()), o
		m.Expect(o.Object).NotTo(HaveKey("status"))
		for key := range o.Object["metadata"].(map[string]any) {
			m.Expect(key).To(BeElementOf("name", "namespace", "labels", "annotations"))
		}
	}
	m.Expect(got).To(ConsistOf(want))
	m.Expect(got[len(got)-1]).To(Equal("Cluster shop/prod"))
	m.Expect(e.Warnings).To(ConsistOf(
		"MetalCluster shop/prod refers to Secret classes/other-tenant, which is not in the file.",
		"MetalCluster shop/prod refers to IPPool addresses, which is not in the file.",
		"MetalCluster shop/prod refers to Secret shop/gone, which is not in the file.",
		HavePrefix("The file contains ClusterClass classes/class from another namespace"),
	))

	t.Log("records of the lost objects are left out")
	m.Expect(byName["RKE2ControlPlane shop/prod-cp"].GetAnnotations()).To(Equal(map[string]string{
		"example.com/team": "shop", controlplanev1.HoldRolloutAnnotation: "freeze", controlplanev1.InitializedAnnotation: "true",
		controlplanev1.FirstServerByAnnotation: "drover", controlplanev1.EndedOperationsAnnotation: "[]", controlplanev1.FormerTokensAnnotation: "cccccccccccc",
		"rke2.controlplane.cluster.x-k8s.io/snapshot-prefix": "none",
	}))
	m.Expect(byName["RKE2ControlPlane shop/prod-cp"].GetLabels()).To(HaveKey("topology.cluster.x-k8s.io/owned"))
	m.Expect(byName["Secret shop/prod-token-agent"].GetAnnotations()).To(HaveLen(1))
	content, err := e.Encode(nil)
	m.Expect(err).NotTo(HaveOccurred())
	for _, lost := range []string{"lost-host", "other-generated", "revision", "pending-hooks"} {
		m.Expect(string(content)).NotTo(ContainSubstring(lost))
	}
	for _, kept := range []string{"dataSecretName: own-data", "id: 9007199254740993", "host: 192.0.2.1", "immutable: true", "hold: true", "order: unlimited"} {
		m.Expect(string(content)).To(ContainSubstring(kept))
	}

	t.Log("kubectl creates the same objects in another management cluster")
	second := newManagement(t)
	kubeconfig := apiserver.Kubeconfig(t, second.server.Config, &clientcmdapi.AuthInfo{
		ClientCertificateData: second.server.Config.CertData, ClientKeyData: second.server.Config.KeyData,
	})
	kubectl := exec.Command(filepath.Join(need.Envtest(t), "kubectl"), "create", "-f", "-", "--kubeconfig", kubeconfig, "--cache-dir", t.TempDir())
	kubectl.Stdin = bytes.NewReader(content)
	output, err := kubectl.CombinedOutput()
	m.Expect(err).NotTo(HaveOccurred(), string(output))
	m.Expect(second.collect()).To(BeComparableTo(e))

	t.Log("an export that no restore could use is an error")
	m.Expect(m.without("s3")).To(MatchError(HavePrefix("RKE2ControlPlane shop/prod-cp, spec.serverConfig.etcd.backupConfig.s3.endpointCAsecret: failed to read Secret shop/s3")))
	for _, name := range []string{"registry", "own-data", "prod-token", "prod-token-agent", "prod-ca", "prod-cca", "prod-etcd", "prod-peer-etcd"} {
		m.Expect(m.without(name)).To(MatchError(ContainSubstring("failed to read Secret shop/" + name + ":")))
	}
	m.Expect(m.Patch(t.Context(), plane, merge(`{"metadata":{"annotations":{"`+controlplanev1.FirstServerByAnnotation+`":null}}}`))).To(Succeed())
	m.Expect(m.without("prod-token-agent", "prod-etcd", "prod-peer-etcd")).To(Succeed(), "an adopted cluster")

	t.Log("admission refuses a stored value in a new object")
	const labels = `{"agentConfig":{"nodeLabels":["node-role.kubernetes.io/worker=true"]}}`
	m.Expect(m.Patch(t.Context(), plane, merge(`{"spec":`+labels+`}`))).To(Succeed())
	m.Expect(m.Patch(t.Context(), m.objects["RKE2ConfigTemplate shop/workers"], merge(`{"spec":{"template":{"spec":`+labels+`}}}`))).To(Succeed())
	m.Expect(m.collect()).To(HaveField("Warnings", ContainElements(
		ContainSubstring("refuses RKE2ControlPlane shop/prod-cp because of spec.agentConfig.nodeLabels[0]"),
		ContainSubstring("refuses RKE2ConfigTemplate shop/workers because of spec.template.spec.agentConfig.nodeLabels[0]"),
	)))

	m.Expect(m.Patch(t.Context(), plane, merge(`{"spec":{"serverConfig":{"etcd":null}}}`))).To(Succeed())
	m.Expect(m.collect()).To(HaveField("Warnings", ContainElement(ContainSubstring("has no bucket"))))
	m.Expect(m.Patch(t.Context(), plane, merge(`{"spec":{"serverConfig":{"externalDatastoreSecret":{"name":"s3"}}}}`))).To(Succeed())
	m.Expect(m.collect()).To(HaveField("Warnings", ContainElement(ContainSubstring("new servers start at once"))))

	m.Expect(m.Patch(t.Context(), m.objects["Secret shop/prod-token"], merge(`{"stringData":{"value":"from-git"}}`))).To(Succeed())
	m.Expect(m.Patch(t.Context(), plane, merge(`{"metadata":{"annotations":{"`+controlplanev1.FormerTokensAnnotation+`":"`+secrets.TokenHash("from-git")+`"}}}`))).To(Succeed())
	m.Expect(m.collect()).To(HaveField("Warnings", ContainElement(HavePrefix("Secret prod-token has a token that a rotation has replaced"))))

	m.Expect(m.Patch(t.Context(), m.objects["Secret shop/prod-token"], merge(`{"data":null}`))).To(Succeed())
	m.Expect(m.without()).To(MatchError(ContainSubstring("key value is missing")))
}
