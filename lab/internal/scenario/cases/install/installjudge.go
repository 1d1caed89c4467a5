package install

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/machine/sandbox"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// judgeManagers compares the processes on the nodes with the manifests.
func judgeManagers(ctx context.Context, i *harness.Installation, version string) {
	for _, d := range harness.ManagerDeployments {
		judgeManager(ctx, i, d, version)
	}
	judgeCertificates(ctx, i)
}

func judgeManager(ctx context.Context, i *harness.Installation, d harness.ManagerDeployment, version string) {
	deployment := &appsv1.Deployment{}
	harness.Require(i.Run.Management.Get(ctx, client.ObjectKey{Namespace: d.Namespace, Name: d.Name}, deployment), "manager", d.Name)
	available := deployment.Status.AvailableReplicas == 1 && deployment.Status.UpdatedReplicas == 1
	i.Run.Check(d.Name, "available", available, "%d of %d replicas", deployment.Status.AvailableReplicas, *deployment.Spec.Replicas)
	container := deployment.Spec.Template.Spec.Containers[0]
	if d.Drover {
		i.Run.Check(d.Name, "image of the release", strings.HasSuffix(container.Image, ":"+version), "%s", container.Image)
	}
	var pod *corev1.Pod
	harness.Require(i.Run.WaitFor(ctx, "the one pod of "+d.Name, func(ctx context.Context) (bool, string, error) {
		pods, err := pods(ctx, i, deployment)
		if err != nil || len(pods) != 1 {
			return false, fmt.Sprintf("it has %d pods", len(pods)), err
		}
		pod = &pods[0]
		return true, "", nil
	}))
	process := process(ctx, i, pod)
	want := append(slices.Clone(container.Command), container.Args...)
	i.Run.Check(d.Name, "runs with the arguments of its manifest", slices.Equal(process.argv, want),
		"%d arguments, one is %q", len(process.argv), d.Argument)
	i.Run.Check(d.Name, "takes the variables of the user", strings.Contains(strings.Join(process.argv, " "), d.Argument), "%s", d.Argument)
	if !sandbox.Privileged() {
		i.Run.Step("%s runs as user %s: the lab of an ordinary user has no other, so this is not checked", d.Name, process.uid)
		return
	}
	i.Run.Check(d.Name, "is not root, has no capabilities", process.uid == "65532" && strings.Trim(process.capabilities, "0") == "",
		"user %s, capabilities %s", process.uid, process.capabilities)
}

// pods returns the pods of a Deployment that are not about to go. For a moment after an upgrade there are more than one:
// clusterctl deletes the old Deployment, and its pods follow when the garbage collector has noticed.
func pods(ctx context.Context, i *harness.Installation, d *appsv1.Deployment) ([]corev1.Pod, error) {
	pods := &corev1.PodList{}
	if err := i.Run.Management.List(ctx, pods, client.InNamespace(d.Namespace), client.MatchingLabels(d.Spec.Selector.MatchLabels)); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(pods.Items, func(p corev1.Pod) bool { return p.DeletionTimestamp != nil }), nil
}

// managerProcess describes a manager's process on its node.
type managerProcess struct {
	argv              []string
	uid, capabilities string
}

// processScript prints the user, the effective capabilities and the command line of the one process of the program /manager.
const processScript = `for p in /proc/[0-9]*; do
  [ "$(readlink $p/exe)" = /manager ] || continue
  awk '/^Uid:/ {print $2} /^CapEff:/ {print $2}' $p/status
  tr '\0' '\n' < $p/cmdline
done`

func process(ctx context.Context, i *harness.Installation, pod *corev1.Pod) managerProcess {
	output := harness.Must(i.Run.Script(ctx, pod.Spec.NodeName, processScript))
	lines := strings.Split(strings.TrimRight(output, "\n"), "\n")
	if len(lines) < 3 {
		harness.Require(fmt.Errorf("no process of %s runs on %s: %q", pod.Name, pod.Spec.NodeName, output))
	}
	return managerProcess{uid: lines[0], capabilities: lines[1], argv: lines[2:]}
}

// judgeCertificates records who created the certificates of the webhooks.
func judgeCertificates(ctx context.Context, i *harness.Installation) {
	for _, d := range harness.ManagerDeployments {
		if !d.Drover {
			continue
		}
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(schema.GroupVersionKind{Group: "cert-manager.io", Version: "v1", Kind: "CertificateList"})
		harness.Require(i.Run.Management.List(ctx, list, client.InNamespace(d.Namespace)), "certificates in", d.Namespace)
		i.Run.Check(d.Name, "needs no cert-manager", len(list.Items) == 0, "%d Certificates in %s", len(list.Items), d.Namespace)
	}
}
