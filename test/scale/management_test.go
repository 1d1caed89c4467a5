package scale

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/etcdtest"
	"github.com/drover-project/drover/test/support/loopback"
)

// managementCluster contains control planes whose servers have all joined.
type managementCluster struct {
	*apiserver.Server
	api      client.Client
	workload *workloadCluster
	// other is the CA for everything but etcd.
	other etcd.CA
}

func startManagement(t *testing.T, w *workloadCluster) *managementCluster {
	t.Helper()
	server := apiserver.Start(t, apiserver.Options{
		Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI},
		CRDs: []*apiextensionsv1.CustomResourceDefinition{
			apiserver.InfrastructureKind(clustertest.InfraGroup, "v1beta2", "LabMachine"),
			apiserver.InfrastructureKind(clustertest.InfraGroup, "v1beta2", "LabMachineTemplate"),
		},
	})
	scheme, err := apiserver.Scheme()
	if err != nil {
		t.Fatal(err)
	}
	m := &managementCluster{Server: server, workload: w, other: etcdtest.NewCA(t, t.TempDir())}
	if m.api, err = server.Client(scheme); err != nil {
		t.Fatal(err)
	}
	m.create(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: clustertest.Namespace}})
	m.create(t, clustertest.Template("t"))
	return m
}

func (m *managementCluster) create(t *testing.T, obj client.Object) {
	t.Helper()
	if err := m.api.Create(t.Context(), obj); err != nil {
		t.Fatalf("create %T %s: %v", obj, obj.GetName(), err)
	}
}

// status writes the status of an object.
func (m *managementCluster) status(t *testing.T, obj client.Object) {
	t.Helper()
	if err := m.api.Status().Update(t.Context(), obj); err != nil {
		t.Fatalf("status of %T %s: %v", obj, obj.GetName(), err)
	}
}

// add adds a control plane with all its servers.
func (m *managementCluster) add(t *testing.T, name string) {
	t.Helper()
	cluster := builder.Cluster(clustertest.Namespace, name, name)
	cluster.Spec.ControlPlaneEndpoint = clusterv1.APIEndpoint{Host: serverAddress, Port: 6443}
	cluster.Spec.InfrastructureRef = builder.Ref("LabCluster", name)
	m.create(t, cluster)
	cluster.Status.Initialization = clusterv1.ClusterInitializationStatus{InfrastructureProvisioned: ptr.To(true), ControlPlaneInitialized: ptr.To(true)}
	m.status(t, cluster)
	cp := builder.ControlPlane(cluster, "LabMachineTemplate", "t")
	cp.Annotations = map[string]string{controlplanev1.FirstServerByAnnotation: controlplanev1.FirstServerByDrover, controlplanev1.InitializedAnnotation: "true"}
	cp.Spec.Replicas = ptr.To(int32(len(m.workload.members.Members)))
	m.create(t, cp)
	m.secrets(t, name)
	for i, member := range m.workload.members.Members {
		m.addServer(t, cluster, cp, fmt.Sprintf("%s-%d", name, i), member.Node())
	}
}

// remove deletes a Cluster. The Monitor then ends the connection.
func (m *managementCluster) remove(t *testing.T, name string) {
	t.Helper()
	if err := m.api.Delete(t.Context(), &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: name}}); err != nil {
		t.Fatalf("delete Cluster %s: %v", name, err)
	}
}

func (m *managementCluster) addServer(t *testing.T, cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane, name, node string) {
	t.Helper()
	server, err := desired.NewServer(cp, cluster, clustertest.Template("t"), name, "")
	if err != nil {
		t.Fatal(err)
	}
	metav1.SetMetaDataAnnotation(&server.Config.ObjectMeta, clusterv1.MachineCertificatesExpiryDateAnnotation, time.Now().AddDate(1, 0, 0).UTC().Format(time.RFC3339))
	m.create(t, server.Infrastructure)
	m.create(t, server.Config)
	m.create(t, server.Machine)
	provision(server.Machine, node)
	m.status(t, server.Machine)
}

// serverAddress is the address of all Machines and endpoints.
var serverAddress = loopback.Address().Addr().String()

func provision(m *clusterv1.Machine, node string) {
	m.Status.NodeRef.Name = node
	m.Status.Initialization.InfrastructureProvisioned = ptr.To(true)
	m.Status.Addresses = clusterv1.MachineAddresses{{Type: clusterv1.MachineInternalIP, Address: serverAddress}}
}

func (m *managementCluster) secrets(t *testing.T, cluster string) {
	t.Helper()
	names := secrets.Names(cluster)
	content := map[string]map[string][]byte{
		names.Token:      {secrets.ValueKey: []byte("token")},
		names.AgentToken: {secrets.ValueKey: []byte("agent token")},
		names.Kubeconfig: {secrets.ValueKey: m.workload.kubeconfig(t)},
	}
	for _, purpose := range secrets.Purposes(false) {
		ca := m.other
		if purpose == secrets.EtcdCA {
			ca = m.workload.members.CA
		}
		content[secrets.CAName(cluster, purpose)] = map[string][]byte{secrets.CertKey: ca.Certificate, secrets.PrivateKeyKey: ca.Key}
	}
	for name, data := range content {
		m.create(t, &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: name, Labels: map[string]string{clusterv1.ClusterNameLabel: cluster}},
			Data:       data,
		})
	}
}
