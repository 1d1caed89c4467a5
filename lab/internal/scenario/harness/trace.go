package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const controlPlaneNamespace = "rke2-control-plane-system"

// scratchOf returns the directory on the node that a manager's pod has as /scratch, with a final slash.
func scratchOf(pod *corev1.Pod) string {
	return "/var/lib/kubelet/pods/" + string(pod.UID) + "/volumes/kubernetes.io~empty-dir/scratch/"
}

// ManagerScratch returns the node of the installed control-plane manager, and its directory /scratch there.
func (r *Run) ManagerScratch(ctx context.Context) (node, dir string) {
	pod := r.waitNewManager(ctx, controlPlaneNamespace, func(*corev1.Pod) bool { return true })
	return pod.Spec.NodeName, scratchOf(pod)
}

// TraceInstalledManager restarts the pod of the control-plane manager with a decision trace. save copies the trace to
// the logs, where it is compared with the model at the end of the run. The copy leaves out the control planes in mocked,
// as NAMESPACE/NAME: they have no etcd that the model could follow.
func (r *Run) TraceInstalledManager(ctx context.Context, mocked ...string) (save func(context.Context)) {
	const file = "drover-decisions.ndjson"
	const flag = "--decision-trace=/scratch/" + file
	manager := &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: controlPlaneNamespace, Name: "rke2-control-plane-controller-manager"},
	}
	patch := fmt.Appendf(nil, `[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": %q}]`, flag)
	Require(r.Management.Patch(ctx, manager, client.RawPatch(types.JSONPatchType, patch)), "add", flag)
	pod := r.waitNewManager(ctx, manager.Namespace, func(pod *corev1.Pod) bool { return slices.Contains(pod.Spec.Containers[0].Args, flag) })
	return func(ctx context.Context) {
		trace := Must(r.Script(ctx, pod.Spec.NodeName, "cat "+scratchOf(pod)+file))
		trace = strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(trace)), func(line string) bool {
			var record struct{ ControlPlane string }
			return json.Unmarshal([]byte(line), &record) == nil && slices.Contains(mocked, record.ControlPlane)
		}), "")
		if trace == "" {
			Require(errors.New("the decision trace is empty"))
		}
		Require(os.WriteFile(filepath.Join(r.Dir, "logs", file), []byte(trace), 0o644))
	}
}
