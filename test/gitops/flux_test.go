//go:build recipes

package gitops

import (
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/plugin/rollout"
	"github.com/drover-project/drover/internal/verdict"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/installers"
)

// fleet is a world whose cluster comes from Git, with the Kustomization of the page.
type fleet struct {
	*world
	flux          *installers.Flux
	kustomization *unstructured.Unstructured
	// files is the content of the next commit.
	files map[string]string
}

// newFleet starts Flux with arguments. The patch changes the Kustomization of the page.
func newFleet(t *testing.T, patch string, args ...string) *fleet {
	w := newWorld(t)
	f := &fleet{world: w, flux: installers.StartFlux(t, server.Config, w.namespace, args...), files: map[string]string{}}
	f.kustomization = f.flux.Apply(block(t, "Flux", "kind: Kustomization"))
	changes, err := yaml.YAMLToJSON([]byte(patch))
	w.Expect(err).NotTo(HaveOccurred())
	w.patch(f.kustomization, "%s", changes)
	f.add(`{apiVersion: cluster.x-k8s.io/v1beta2, kind: Cluster, metadata: {name: demo},
  spec: {controlPlaneRef: {apiGroup: controlplane.cluster.x-k8s.io, kind: RKE2ControlPlane, name: demo}}}`)
	return f
}

// add puts an object into the next commit, in place of the object of the same kind.
func (f *fleet) add(format string, args ...any) {
	object := &unstructured.Unstructured{}
	f.Expect(yaml.Unmarshal(fmt.Appendf(nil, format, args...), object)).To(Succeed())
	object.SetNamespace(f.namespace)
	text, err := yaml.Marshal(object)
	f.Expect(err).NotTo(HaveOccurred())
	f.files["workload-clusters/"+object.GetKind()+".yaml"] = string(text)
}

// commit commits the control plane with a version.
func (f *fleet) commit(version string) {
	f.add(strings.ReplaceAll(controlPlanes["v1beta2"], "\t", " "), version, "small")
	f.flux.Commit(f.files)
}

func (f *fleet) read(object client.Object) {
	f.Helper()
	f.Expect(api.Get(f.Context(), client.ObjectKey{Namespace: f.namespace, Name: "demo"}, object)).To(Succeed())
}

func (f *fleet) version() string {
	cp := &controlplanev1.RKE2ControlPlane{}
	f.read(cp)
	return cp.Spec.Version
}

// revertsBadRollout creates a cluster, and commits the revert while Flux waits for a server that does not start. It
// returns the Machine of that server.
func (f *fleet) revertsBadRollout() *clusterv1.Machine {
	f.template("small")
	f.commit(previous)
	f.flux.Waits(f.kustomization)
	f.provision(f.cluster())
	f.ready(f.start(joined))
	f.flux.Ready(f.kustomization)
	f.commit(bad)
	stuck := f.start(late)
	f.flux.Waits(f.kustomization)
	f.commit(previous)
	return stuck
}

func (f *fleet) recovers(stuck *clusterv1.Machine) {
	f.Eventually(f.version, patience, 100*time.Millisecond).Should(Equal(previous))
	f.finish(stuck)
	f.flux.Ready(f.kustomization)
}

func TestRecipeForARevert(t *testing.T) {
	t.Parallel()
	t.Run("by default, the revert waits until the control plane has failed", func(t *testing.T) {
		t.Parallel()
		f := newFleet(t, "{}")
		f.files["other/witness.yaml"] = fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: witness, namespace: %s}\n", f.namespace)
		witness := f.flux.Apply(`{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: witness},
  spec: {sourceRef: {kind: GitRepository, name: flux-system}, path: ./other, interval: 10m, prune: false}}`)
		stuck := f.revertsBadRollout()
		f.flux.Ready(witness)
		f.Expect(f.flux.Attempted(f.kustomization)).To(BeFalse())
		f.Expect(f.version()).To(Equal(bad))
		// The time until Stalled begins when Drover has seen the server.
		f.until(status.InProgressStatus, "Progressing", "rke2-server has not started", status.CurrentStatus)
		f.pass(verdict.StallAfterRetries)
		f.recovers(stuck)
	})
	t.Run("with the feature gate", func(t *testing.T) {
		t.Parallel()
		var file struct{ Patches []struct{ Patch string } }
		var operations []struct{ Value string }
		g := NewWithT(t)
		g.Expect(yaml.Unmarshal([]byte(block(t, "Apply a revert immediately", "patches:")), &file)).To(Succeed())
		g.Expect(yaml.Unmarshal([]byte(file.Patches[0].Patch), &operations)).To(Succeed())
		f := newFleet(t, "{}", operations[0].Value)
		f.recovers(f.revertsBadRollout())
	})
	t.Run("with a short timeout", func(t *testing.T) {
		t.Parallel()
		f := newFleet(t, "spec: {timeout: 30s, retryInterval: 5s}")
		f.recovers(f.revertsBadRollout())
	})
}

// kubectl runs commands in the namespace of the world.
func (f *fleet) kubectl(commands string) {
	f.Helper()
	cmd := exec.CommandContext(f.Context(), "bash", "-ec", strings.ReplaceAll(commands, "kubectl ", "kubectl -n "+f.namespace+" "))
	administrator := &clientcmdapi.AuthInfo{ClientCertificateData: server.Config.CertData, ClientKeyData: server.Config.KeyData}
	cmd.Env = []string{"PATH=" + filepath.Dir(apiserver.Kubectl(f.T)), "HOME=" + f.TempDir(), "KUBECONFIG=" + apiserver.Kubeconfig(f.T, server.Config, administrator)}
	out, err := cmd.CombinedOutput()
	f.Expect(err).NotTo(HaveOccurred(), "%s", out)
}

// asPlugin returns the configuration of `kubectl drover`.
func asPlugin() *rest.Config {
	config := rest.CopyConfig(server.Config)
	config.UserAgent = inspect.UserAgent
	return config
}

func (f *fleet) holdWithKubectl() {
	f.kubectl("kubectl annotate rke2controlplane demo " + controlplanev1.HoldRolloutAnnotation + "=test")
}

func (f *fleet) holdWithPlugin() {
	writer, err := operate.NewClient(asPlugin())
	f.Expect(err).NotTo(HaveOccurred())
	holder := rollout.Holder{Client: writer, Console: operate.NewConsole(nil, io.Discard)}
	f.Expect(holder.Hold(f.Context(), []client.ObjectKey{{Namespace: f.namespace, Name: "demo"}}, "")).To(Succeed())
}

// stops reports whether the rollout is held, the control plane is paused, and the Cluster is paused.
func (f *fleet) stops() [3]bool {
	cp, cluster := &controlplanev1.RKE2ControlPlane{}, &clusterv1.Cluster{}
	f.read(cp)
	f.read(cluster)
	return [3]bool{cp.Annotations[controlplanev1.HoldRolloutAnnotation] != "", cp.Annotations[clusterv1.PausedAnnotation] != "", ptr.Deref(cluster.Spec.Paused, false)}
}

const (
	withMerge    = "spec: {wait: false}"
	withoutMerge = "spec: {wait: false, commonMetadata: null}"
)

func TestRecipeForAPauseAndAHold(t *testing.T) {
	t.Parallel()
	commands := block(t, "Keep a pause or a hold", "kubectl annotate")
	plain := strings.ReplaceAll(commands, keptByFlux, "")
	for name, c := range map[string]struct {
		patch, commands string
		hold            func(*fleet)
		kept            bool
	}{
		"by default":                            {withoutMerge, plain, (*fleet).holdWithKubectl, false},
		"with the plugin and the field manager": {withoutMerge, commands, (*fleet).holdWithPlugin, true},
		"with the annotation":                   {withMerge, plain, (*fleet).holdWithKubectl, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFleet(t, c.patch)
			f.commit(previous)
			f.flux.Ready(f.kustomization)
			c.hold(f)
			f.kubectl(c.commands)
			f.Expect(f.stops()).To(HaveEach(true))
			f.commit(next)
			f.flux.Ready(f.kustomization)
			f.Expect(f.version()).To(Equal(next))
			f.Expect(f.stops()).To(HaveEach(c.kept))

			f.add(`{apiVersion: cluster.x-k8s.io/v1beta2, kind: Cluster, metadata: {name: demo}, spec: {paused: false}}`)
			f.commit(next)
			f.flux.Ready(f.kustomization)
			f.Expect(f.stops()).To(Equal([3]bool{c.kept, c.kept, false}), "a field that is in Git")
		})
	}
}

func TestRecipeKeepsTheConfirmationOfThePlugin(t *testing.T) {
	t.Parallel()
	f := newFleet(t, withoutMerge)
	f.add(`{apiVersion: controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2Rotation, metadata: {name: demo}, spec: {clusterName: demo, what: Token}}`)
	f.commit(previous)
	f.flux.Ready(f.kustomization)
	plugin, err := operate.New(asPlugin(), client.ObjectKey{Namespace: f.namespace, Name: "demo"}, operate.NewConsole(nil, io.Discard))
	f.Expect(err).NotTo(HaveOccurred())
	f.Expect(plugin.Rotate(t.Context(), operate.RotateOptions{What: controlplanev1.RotateToken, AcceptOutage: true})).To(Succeed())
	f.commit(previous)
	f.flux.Ready(f.kustomization)
	rotation := &controlplanev1.RKE2Rotation{}
	f.read(rotation)
	f.Expect(rotation.Spec.AcceptOutage).To(BeTrue())
}

func TestRecipeForAClusterClass(t *testing.T) {
	t.Parallel()
	f := newFleet(t, block(t, "Clusters with a ClusterClass", "healthCheckExprs"))
	f.patch(f.kustomization, `{"spec":{"timeout":"30s"}}`)
	f.flux.Commit(f.files)
	f.flux.Fails(f.kustomization)

	cluster := &clusterv1.Cluster{}
	f.read(cluster)
	for kind, value := range map[string]metav1.ConditionStatus{
		clusterv1.ClusterTopologyReconciledCondition: "True", clusterv1.ClusterAvailableCondition: "True",
		clusterv1.ClusterRollingOutCondition: "False", clusterv1.ClusterScalingUpCondition: "False", clusterv1.ClusterScalingDownCondition: "False",
	} {
		conditions.Set(cluster, metav1.Condition{Type: kind, Status: value, Reason: "AtRest"})
	}
	f.Expect(api.Status().Update(t.Context(), cluster)).To(Succeed())
	f.flux.Commit(f.files)
	f.flux.Ready(f.kustomization)
}
