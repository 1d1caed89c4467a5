package observe

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/workload"
)

// Components returns the names of the static pods that a server of this control
// plane runs.
func Components(cp *controlplanev1.RKE2ControlPlane) []string {
	out := []string{workload.APIServer, workload.ControllerManager}
	if !render.OfServers(&cp.Spec).IsTrue("disable-scheduler") {
		out = append(out, workload.Scheduler)
	}
	if cp.Spec.ServerConfig.ExternalDatastoreSecret == nil {
		out = append(out, workload.Etcd)
	}
	return out
}

func nodeFacts(s *scope.Scope, w workloadView, out *model.Machine) {
	out.Node = nodeFact(w, out.NodeName)
	if out.Node.Value.Exists {
		for key, value := range s.ControlPlane.Spec.AgentConfig.NodeAnnotations {
			if current, found := w.nodes[out.NodeName].Annotations[key]; !found || current != value {
				out.Node.Value.AnnotationsOutdated = true
			}
		}
	}
	out.Components = map[string]model.Fact[bool]{}
	for _, name := range Components(s.ControlPlane) {
		out.Components[name] = componentFact(w, out, name)
	}
	// Many settings turn the cloud controller off, also those of other servers, so only a pod that exists counts.
	if name := workload.CloudControllerManager; w.pods[out.NodeName][name] != nil {
		out.Components[name] = componentFact(w, out, name)
	}
	out.PendingPods = pendingPods(w, out)
}

// pendingPods returns the unhealthy components whose pod does not exist, or has not reported yet. Nil for none.
func pendingPods(w workloadView, m *model.Machine) map[string]model.PodState {
	isReadiness := func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady }
	out := map[string]model.PodState{}
	for name, health := range m.Components {
		switch pod := w.pods[m.NodeName][name]; {
		case !health.Known:
		case pod == nil, !m.Node.Value.Exists:
			out[name] = model.PodMissing
		case !slices.ContainsFunc(pod.Status.Conditions, isReadiness):
			out[name] = model.PodStarting
		}
	}
	if len(out) == 0 {
		return nil
	}
	return out
}

// kubeletVersion returns "" for a Node that is unknown.
func (w workloadView) kubeletVersion(name string) string {
	if node := w.nodes[name]; node != nil {
		return node.Status.NodeInfo.KubeletVersion
	}
	return ""
}

func nodeFact(w workloadView, name string) model.Fact[model.Node] {
	if name == "" {
		return model.Unknown[model.Node]("the Machine has no Node yet", w.at)
	}
	if w.problem != "" {
		return model.Unknown[model.Node](w.problem, w.at)
	}
	node := w.nodes[name]
	if node == nil {
		return model.Known(model.Node{}, w.at)
	}
	n := model.Node{Exists: true, Ready: readyOf(node)}
	if c := readyCondition(node); c != nil {
		n.ReadySince = c.LastTransitionTime.Time
	}
	_, n.Excluded = node.Labels[corev1.LabelNodeExcludeBalancers]
	n.RemovalRequested = workload.RemovalRequested(node)
	return model.Known(n, w.at)
}

// readyOf returns the Ready condition: False if the Node does not exist, and
// Unknown if its kubelet does not report.
func readyOf(node *corev1.Node) model.ConditionStatus {
	if node == nil {
		return model.ConditionFalse
	}
	c := readyCondition(node)
	if c == nil || c.Status == corev1.ConditionUnknown {
		return model.ConditionUnknown
	}
	return model.ConditionStatusOf(c.Status == corev1.ConditionTrue)
}

func readyCondition(node *corev1.Node) *corev1.NodeCondition {
	for i := range node.Status.Conditions {
		if node.Status.Conditions[i].Type == corev1.NodeReady {
			return &node.Status.Conditions[i]
		}
	}
	return nil
}

// componentFact reports the health of a static pod. The pod's Ready condition is
// only valid while the kubelet reports.
func componentFact(w workloadView, m *model.Machine, component string) model.Fact[bool] {
	switch {
	case !m.Node.Known:
		return model.Unknown[bool](m.Node.Reason, w.at)
	case !m.Node.Value.Exists:
		return unhealthy("Node "+m.NodeName+" does not exist", w.at)
	case m.Node.Value.Ready == model.ConditionUnknown:
		return model.Unknown[bool]("the kubelet of Node "+m.NodeName+" does not report", w.at)
	case w.podsProblem != "":
		return model.Unknown[bool](w.podsProblem, w.at)
	}
	pod, ok := w.pods[m.NodeName][component]
	if !ok {
		return unhealthy(fmt.Sprintf("pod %s-%s does not exist", component, m.NodeName), w.at)
	}
	return podFact(pod, w.at)
}

func podFact(pod *corev1.Pod, at time.Time) model.Fact[bool] {
	for _, c := range pod.Status.Conditions {
		if c.Type != corev1.PodReady {
			continue
		}
		if c.Status == corev1.ConditionTrue {
			return model.Known(true, at)
		}
		return unhealthy(strings.TrimSpace(fmt.Sprintf("pod %s is not ready: %s %s", pod.Name, c.Reason, c.Message)), at)
	}
	return unhealthy(fmt.Sprintf("pod %s is starting", pod.Name), at)
}

// unhealthy returns a known false value with a reason.
func unhealthy(why string, at time.Time) model.Fact[bool] {
	f := model.Known(false, at)
	f.Reason = why
	return f
}

func podsByNode(pods []corev1.Pod) map[string]map[string]*corev1.Pod {
	out := map[string]map[string]*corev1.Pod{}
	for i := range pods {
		node, component := pods[i].Spec.NodeName, pods[i].Labels[workload.ComponentLabel]
		if out[node] == nil {
			out[node] = map[string]*corev1.Pod{}
		}
		out[node][component] = &pods[i]
	}
	return out
}
