//go:build host

package host

import (
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/need"
)

// The variables with the files of k0smotron that the user brings.
const (
	binaryVariable  = "K0SMOTRON"
	releaseVariable = "K0SMOTRON_RELEASE"
)

// k0smotron is the real infrastructure provider with an API server. The test plays Cluster API's controllers.
type k0smotron struct {
	t               *testing.T
	binary, release string
	kube            client.Client
}

// needK0smotron ends the test if the user has not brought the provider.
func needK0smotron(t *testing.T) *k0smotron {
	t.Helper()
	k := &k0smotron{t: t, binary: os.Getenv(binaryVariable), release: os.Getenv(releaseVariable)}
	need.Capability(t, k.binary != "" && k.release != "", "k0smotron ("+binaryVariable+"=BINARY "+releaseVariable+"=DIR)")
	return k
}

// start runs the provider in the network of the host, where the provider reaches only the host and the API server.
func (k *k0smotron) start(h *Host) {
	k.t.Helper()
	t, dir := k.t, k.t.TempDir()
	logf.SetLogger(logr.Discard())
	server := apiserver.Start(t, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.ClusterAPI}, CRDs: k.crds()})
	scheme, err := apiserver.Scheme()
	must(t, err)
	k.kube, err = server.Client(scheme)
	must(t, err)
	address, err := url.Parse(server.Config.Host)
	must(t, err)
	h.forward(address.Host)
	kubeconfig := apiserver.Kubeconfig(t, server.Config, &clientcmdapi.AuthInfo{ClientCertificateData: server.Config.CertData, ClientKeyData: server.Config.KeyData})

	// The provider always serves its conversion webhook, with the certificate at this path.
	must(t, os.CopyFS(filepath.Join(dir, "k8s-webhook-server", "serving-certs"), os.DirFS(server.Webhooks.LocalServingCertDir)))
	log, err := os.Create(filepath.Join(dir, "log"))
	must(t, err)
	cmd := exec.CommandContext(t.Context(), "nsenter", "--target="+h.init, "--net", k.binary, "--enable-controller=infrastructure",
		"--metrics-bind-address=0", "--health-probe-bind-address=0", "--kubeconfig="+kubeconfig)
	cmd.Env, cmd.Stdout, cmd.Stderr = []string{"HOME=" + dir, "TMPDIR=" + dir}, log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(t, cmd.Start())
	must(t, log.Close())
	t.Cleanup(func() {
		_ = cmd.Wait() // the end of the test has killed the process
		if t.Failed() {
			output, _ := os.ReadFile(log.Name())
			t.Logf("end of the provider's log:\n%s", output[max(0, len(output)-8000):])
		}
	})
}

// crds returns the CRDs of the release. All objects have the stored version, so nothing is converted.
func (k *k0smotron) crds() []*apiextensionsv1.CustomResourceDefinition {
	options := &envtest.CRDInstallOptions{Paths: []string{filepath.Join(k.release, "infrastructure-components.yaml")}, ErrorIfPathMissing: true}
	must(k.t, envtest.ReadCRDFiles(options))
	for _, crd := range options.CRDs {
		crd.Spec.Conversion = nil
	}
	return options.CRDs
}

// create makes the objects of a cluster with one Machine, and returns its RemoteMachine.
func (k *k0smotron) create(c sshCluster, key, data []byte) *unstructured.Unstructured {
	k.t.Helper()
	t, ctx := k.t, k.t.Context()
	named := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: name, Labels: map[string]string{clusterv1.ClusterNameLabel: c.name}}
	}
	cluster := &clusterv1.Cluster{ObjectMeta: named(c.name), Spec: clusterv1.ClusterSpec{Paused: new(false)}}
	must(t, k.kube.Create(ctx, cluster))
	meta.SetStatusCondition(&cluster.Status.Conditions,
		metav1.Condition{Type: clusterv1.ClusterInfrastructureReadyCondition, Status: metav1.ConditionTrue, Reason: clusterv1.ReadyReason})
	must(t, k.kube.Status().Update(ctx, cluster))

	remote := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"pool": c.name + "-servers"}}}
	remote.SetGroupVersionKind(c.host.GroupVersionKind().GroupVersion().WithKind("RemoteMachine"))
	machine := &clusterv1.Machine{ObjectMeta: named(c.name), Spec: clusterv1.MachineSpec{
		ClusterName: c.name, Bootstrap: clusterv1.Bootstrap{DataSecretName: &c.name},
		InfrastructureRef: clusterv1.ContractVersionedObjectReference{APIGroup: remote.GroupVersionKind().Group, Kind: remote.GetKind(), Name: c.name},
	}}
	for _, o := range []client.Object{
		&corev1.Secret{ObjectMeta: named(c.name + "-ssh"), Data: map[string][]byte{"value": key}},
		&corev1.Secret{ObjectMeta: named(c.name), Data: map[string][]byte{"value": data}}, c.host, machine,
	} {
		must(t, k.kube.Create(ctx, o))
	}
	remote.SetNamespace(machine.Namespace)
	remote.SetName(c.name)
	remote.SetLabels(machine.Labels)
	remote.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(machine, clusterv1.GroupVersion.WithKind("Machine"))})
	must(t, k.kube.Create(ctx, remote))
	return remote
}

// result waits for the end of the first try, and returns the status of the provider's condition.
func (k *k0smotron) result(remote *unstructured.Unstructured) (status any) {
	k.t.Helper()
	NewWithT(k.t).Eventually(func(g Gomega) {
		g.Expect(k.kube.Get(k.t.Context(), client.ObjectKeyFromObject(remote), remote)).To(Succeed())
		conditions, _, _ := unstructured.NestedSlice(remote.Object, "status", "conditions")
		i := slices.IndexFunc(conditions, func(c any) bool { return c.(map[string]any)["type"] == "BootstrapExecSucceeded" })
		g.Expect(i).NotTo(Equal(-1), "the provider has no result")
		status = conditions[i].(map[string]any)["status"]
	}, patience, "500ms").Should(Succeed())
	return status
}

// remove deletes a RemoteMachine, and returns when the provider has run the cleanup.
func (k *k0smotron) remove(remote *unstructured.Unstructured) {
	k.t.Helper()
	must(k.t, k.kube.Delete(k.t.Context(), remote))
	NewWithT(k.t).Eventually(func() error {
		return k.kube.Get(k.t.Context(), client.ObjectKeyFromObject(remote), remote)
	}, patience, "500ms").Should(Satisfy(apierrors.IsNotFound))
}
