package harness

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// StopSeconds is the time between the eviction and the end of a slow pod.
	StopSeconds = 60
	// BriefSeconds is the same time for scenarios that only need a drain. Cluster API checks a drain every 20 s.
	BriefSeconds = 18
	// trapSlack is the part of this time that the kubelet needs. The process sleeps the rest after SIGTERM. Cluster API
	// checks a drain every 20 s, so a pod that ends shortly after 60 s would cost 80 s and distort the measurement.
	trapSlack    = 2
	graceSeconds = 90
	// CoverPods is more than the number of servers that exist at one time.
	CoverPods = 7
	// TermMark is the output of a slow pod after SIGTERM.
	TermMark = "received SIGTERM"
)

// SlowLabels select the slow pods. The probes watch these pods.
var SlowLabels = client.MatchingLabels{"app": "slow"}

// slowScript returns the script of a pod that needs some seconds to stop. The pod waits in the background, so that the
// trap runs immediately.
func slowScript(seconds int) string {
	return fmt.Sprintf(`trap 'echo %s; sleep %d; echo stopped; exit 0' TERM; echo up; while :; do sleep 1 & wait $!; done`,
		TermMark, seconds-trapSlack)
}

// Deployment runs a shell script in pods. The pods use the network of the Node.
func Deployment(name string, replicas int, script string, pod corev1.PodSpec) *appsv1.Deployment {
	labels := map[string]string{"app": name}
	pod.AutomountServiceAccountToken, pod.HostNetwork = ptr.To(false), true
	pod.Containers = []corev1.Container{{
		Name: name, Image: "lab/shell", ImagePullPolicy: corev1.PullIfNotPresent, Command: []string{"/bin/sh", "-c", script},
	}}
	return &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: Namespace},
		Spec: appsv1.DeploymentSpec{
			Replicas: ptr.To(int32(replicas)),
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: pod},
		},
	}
}

// slowDeployment runs one slow pod per server.
func slowDeployment(replicas, seconds int) *appsv1.Deployment {
	return Deployment("slow", replicas, slowScript(seconds), corev1.PodSpec{
		TerminationGracePeriodSeconds: ptr.To(int64(graceSeconds)),
		NodeSelector:                  map[string]string{"node-role.kubernetes.io/control-plane": "true"},
		Tolerations: []corev1.Toleration{
			{Key: "node-role.kubernetes.io/control-plane", Operator: corev1.TolerationOpExists},
			{Key: "node-role.kubernetes.io/etcd", Operator: corev1.TolerationOpExists},
		},
		Affinity: &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
				LabelSelector: &metav1.LabelSelector{MatchLabels: SlowLabels}, TopologyKey: corev1.LabelHostname,
			}},
		}},
	})
}

// PlacePod puts a pod that stops quickly on a Node, which need not have the labels of a server yet.
func (c *Cluster) PlacePod(ctx context.Context, node string) {
	template := slowDeployment(1, trapSlack+1).Spec.Template
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "on-" + node, Namespace: Namespace, Labels: template.Labels}, Spec: template.Spec}
	pod.Spec.NodeName, pod.Spec.NodeSelector = node, nil
	Create(ctx, c.Workload, pod)
}

// SlowBudget lets one slow pod be away at a time.
func SlowBudget() *policyv1.PodDisruptionBudget {
	return &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Name: "slow", Namespace: Namespace},
		Spec: policyv1.PodDisruptionBudgetSpec{
			MaxUnavailable: ptr.To(intstr.FromInt32(1)),
			Selector:       &metav1.LabelSelector{MatchLabels: SlowLabels},
		},
	}
}

// RunPods puts one pod that needs some seconds to stop on each server, protected by a budget, and waits until all are ready.
func (c *Cluster) RunPods(ctx context.Context, seconds int) {
	c.Run.Note("running %d pods that need %d s to stop, one per server, with a disruption budget", c.Spec.Servers, seconds)
	Create(ctx, c.Workload, SlowBudget(), slowDeployment(c.Spec.Servers, seconds))
	c.WaitPods(ctx)
}

// CoverServers puts a pod that stops quickly on each server. Spare pods are pending, so each new server gets a pod, too.
// The budget requires one pod, which suits every number of servers.
func (c *Cluster) CoverServers(ctx context.Context) {
	c.Run.Note("running a pod on each server, with a disruption budget")
	budget, pods := c.Cover()
	Create(ctx, c.Workload, budget, pods)
	c.WaitPods(ctx)
}

// Cover returns the objects of CoverServers.
func (c *Cluster) Cover() (*policyv1.PodDisruptionBudget, *appsv1.Deployment) {
	budget := SlowBudget()
	budget.Spec.MaxUnavailable, budget.Spec.MinAvailable = nil, ptr.To(intstr.FromInt32(1))
	pods := slowDeployment(CoverPods, trapSlack+1)
	if c.Spec.PodsOnWorkers {
		pods.Spec.Template.Spec.NodeSelector = nil
	}
	return budget, pods
}

// WaitPods waits until the slow pods of all servers are ready.
func (c *Cluster) WaitPods(ctx context.Context) {
	pods := c.Spec.Servers
	if c.Spec.PodsOnWorkers {
		pods += c.Spec.Workers
	}
	Require(c.Run.WaitFor(ctx, "the slow pods", func(ctx context.Context) (bool, string, error) {
		d := &appsv1.Deployment{}
		err := c.Workload.Get(ctx, client.ObjectKey{Namespace: Namespace, Name: "slow"}, d)
		return d.Status.ReadyReplicas == int32(pods), fmt.Sprintf("%d ready", d.Status.ReadyReplicas), err
	}))
}

// allowHostNetwork exempts the pods of scenarios from the Pod Security of the CIS profile.
func (c *Cluster) allowHostNetwork(ctx context.Context) {
	Patch(ctx, c.Workload, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: Namespace}},
		Fields{"metadata": Fields{"labels": Fields{"pod-security.kubernetes.io/enforce": "privileged"}}})
}
