package scale

import (
	"net"
	"testing"

	corev1 "k8s.io/api/core/v1"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/etcdtest"
)

// servers is how many servers each control plane has.
const servers = 3

// workloadCluster is the workload cluster of all control planes.
type workloadCluster struct {
	api      client.Client
	config   *rest.Config
	kubelets *kubelets
	members  *etcdtest.Cluster
	// url is the address of the API server for the manager.
	url            string
	kubeletAddress *net.TCPAddr
}

func startWorkload(t *testing.T, n int) *workloadCluster {
	t.Helper()
	server := apiserver.Start(t, apiserver.Options{})
	api, err := server.Client(clientgoscheme.Scheme)
	if err != nil {
		t.Fatal(err)
	}
	w := &workloadCluster{api: api, config: server.Config, members: etcdtest.Start(t, n), url: server.Config.Host}
	w.kubelets = &kubelets{members: w.members}
	w.kubeletAddress = w.kubelets.serve(t)
	for _, member := range w.members.Members {
		w.addNode(t, member.Node())
	}
	return w
}

// addNode adds the Node of a server with its static pods.
func (w *workloadCluster) addNode(t *testing.T, name string) {
	t.Helper()
	node := clustertest.Node(name)
	node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: w.kubeletAddress.IP.String()}}
	node.Status.DaemonEndpoints.KubeletEndpoint.Port = int32(w.kubeletAddress.Port)
	w.create(t, node)
	for _, component := range []string{workload.APIServer, workload.ControllerManager, workload.Scheduler, workload.Etcd} {
		pod := clustertest.Pod(component, node.Name)
		pod.Spec.Containers = []corev1.Container{{Name: component, Image: component}}
		pod.Status.Phase = corev1.PodRunning
		w.create(t, pod)
	}
}

// create creates an object with its status.
func (w *workloadCluster) create(t *testing.T, obj client.Object) {
	t.Helper()
	status := obj.DeepCopyObject().(client.Object)
	if err := w.api.Create(t.Context(), obj); err != nil {
		t.Fatal(err)
	}
	status.SetResourceVersion(obj.GetResourceVersion())
	status.SetUID(obj.GetUID())
	if err := w.api.Status().Update(t.Context(), status); err != nil {
		t.Fatal(err)
	}
}

// kubeconfig returns the content of the kubeconfig Secret.
func (w *workloadCluster) kubeconfig(t *testing.T) []byte {
	t.Helper()
	config := clientcmdapi.NewConfig()
	config.Clusters["it"] = &clientcmdapi.Cluster{Server: w.url, CertificateAuthorityData: w.config.CAData}
	config.AuthInfos["it"] = &clientcmdapi.AuthInfo{ClientCertificateData: w.config.CertData, ClientKeyData: w.config.KeyData}
	config.Contexts["it"] = &clientcmdapi.Context{Cluster: "it", AuthInfo: "it"}
	config.CurrentContext = "it"
	text, err := clientcmd.Write(*config)
	if err != nil {
		t.Fatal(err)
	}
	return text
}
