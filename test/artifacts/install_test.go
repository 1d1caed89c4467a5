//go:build release

package artifacts

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/registry"
)

// playDeploymentController reports each Deployment as rolled out, if its image does not have the tag "missing".
func playDeploymentController(t *testing.T, kube kubernetes.Interface) {
	t.Helper()
	rollOut := func(object any) {
		d := object.(*appsv1.Deployment).DeepCopy()
		if d.Status.ObservedGeneration == d.Generation || strings.HasSuffix(d.Spec.Template.Spec.Containers[0].Image, ":missing") {
			return
		}
		d.Status = appsv1.DeploymentStatus{ObservedGeneration: d.Generation, Replicas: 1, UpdatedReplicas: 1, ReadyReplicas: 1, AvailableReplicas: 1}
		// After a conflict, another event follows.
		_, _ = kube.AppsV1().Deployments(d.Namespace).UpdateStatus(context.WithoutCancel(t.Context()), d, metav1.UpdateOptions{})
	}
	factory := informers.NewSharedInformerFactory(kube, 0)
	_, err := factory.Apps().V1().Deployments().Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: rollOut, UpdateFunc: func(_, object any) { rollOut(object) },
	})
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	factory.Start(t.Context().Done())
	t.Cleanup(factory.Shutdown)
}

// The steps build on each other.
func TestMakeInstall(t *testing.T) {
	g, server, images := NewWithT(t), apiserver.Start(t, apiserver.Options{}), registry.Start(t)
	playDeploymentController(t, kubernetes.NewForConfigOrDie(server.Config))
	config := apiserver.Kubeconfig(t, server.Config, &clientcmdapi.AuthInfo{ClientCertificateData: server.Config.CertData, ClientKeyData: server.Config.KeyData})
	program, cacheFolder := apiserver.Kubectl(t), t.TempDir()
	kubectl := func(line string) string {
		t.Helper()
		return output(t, program, append([]string{"--kubeconfig", config, "--cache-dir", cacheFolder}, strings.Fields(line)...)...)
	}
	const deployments = "get deployments -A -o jsonpath={.items[*]"
	r := smallTree(t).with("PATH="+filepath.Dir(program)+":"+os.Getenv("PATH"), "KUBECACHEDIR="+cacheFolder,
		"DOCKER_CONFIG="+images.DockerConfig, "IMAGE="+images.Host+"/drover", cached, thisHost)

	r.refuses(t, "kubectl has no current context", "install")
	r = r.with("KUBECONFIG=" + config)
	r.refuses(t, "Cluster API is not installed", "install")
	kubectl("create -f " + output(t, "go", "list", "-m", "-f", "{{.Dir}}", "sigs.k8s.io/cluster-api") + "/core/config/crd/bases/cluster.x-k8s.io_machines.yaml")

	kubectl("create deployment rke2-bootstrap-controller-manager --image=localhost/caprke2")
	kubectl("label deployment --all cluster.x-k8s.io/provider=bootstrap-rke2")
	r.refuses(t, "follow docs/migrate-from-caprke2.md", "install")
	kubectl("delete deployment --all")

	advice := r.refuses(t, "Secret pull is missing", "install", "PULL_SECRET=pull")
	g.Expect(kubectl("get crds,namespaces -o name")).NotTo(ContainSubstring("rke2"), "a refusal changes nothing")
	for line := range strings.Lines(advice) {
		if step, found := strings.CutPrefix(line, "  kubectl "); found {
			kubectl(step)
		}
	}

	for _, text := range []string{"first", "second"} {
		r.setText(t, text)
		r.make(t, "push")
		r.make(t, "install", "PULL_SECRET=pull")
		installed := strings.Fields(kubectl(deployments + "..image}"))
		g.Expect(installed).To(HaveExactElements(HavePrefix(images.Host+"/drover:"+version+"@"), installed[0]))
		g.Expect(output(t, images.Pull(t, installed[0]))).To(Equal(text))
	}
	g.Expect(strings.Fields(kubectl(deployments + "..imagePullSecrets[*].name}"))).To(Equal([]string{"pull", "pull"}))
	r.refuses(t, "Set PULL_SECRET=pull", "install")
	r = r.with("PULL_SECRET=pull")
	r.make(t, "install")
	g.Expect(kubectl(deployments+".metadata.generation}")).To(Equal("2 2"), "only the second image changed the Deployments")

	// The limit of rollouts changes only by name.
	for _, limit := range []string{"5", "3", "0"} {
		r.make(t, "install", "DROVER_MAX_CONCURRENT_ROLLOUTS="+limit)
		g.Expect(kubectl(deployments + "..args}")).To(ContainSubstring(`"--max-concurrent-rollouts=` + limit + `"`))
		if limit != "0" {
			r.refuses(t, "Set DROVER_MAX_CONCURRENT_ROLLOUTS="+limit, "install", "OVERWRITE=true")
		}
	}

	r.make(t, "install", "DROVER_WAVE_SOAK_TIME=1h30m")
	g.Expect(kubectl(deployments + "..args}")).To(ContainSubstring(`"--wave-soak-time=1h30m"`))
	r.refuses(t, "Set DROVER_WAVE_SOAK_TIME=1h30m", "install", "OVERWRITE=true")
	r.make(t, "install", "DROVER_WAVE_SOAK_TIME=0")

	r.make(t, "install", "DROVER_FLEET_LABEL=example.com/fleet", "DROVER_AGGREGATE_ROLES=false")
	g.Expect(kubectl(deployments + "..args}")).To(ContainSubstring(`"--fleet-label=example.com/fleet"`))
	r.refuses(t, "Set DROVER_FLEET_LABEL=example.com/fleet", "install", "DROVER_AGGREGATE_ROLES=false", "OVERWRITE=true")
	r.refuses(t, "Set DROVER_AGGREGATE_ROLES=false", "install", "DROVER_FLEET_LABEL=", "OVERWRITE=true")
	r.make(t, "install", "DROVER_FLEET_LABEL=", "DROVER_AGGREGATE_ROLES=true")

	kubectl(`-n rke2-bootstrap-system patch deployment rke2-bootstrap-controller-manager --type=json ` +
		`-p [{"op":"add","path":"/spec/template/spec/containers/0/args/-","value":"--watch-filter=mine"}]`)
	r.refuses(t, "OVERWRITE=true", "install")
	g.Expect(kubectl(deployments + "..args}")).To(ContainSubstring("mine"))
	r.refuses(t, "rke2-bootstrap-controller-manager is not ready", "install", "OVERWRITE=true", "IMAGE="+images.Host+"/drover:missing", "INSTALL_TIMEOUT=1s")
	g.Expect(kubectl(deployments + "..args}")).NotTo(ContainSubstring("mine"))
}
