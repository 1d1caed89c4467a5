package network

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/wait"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/machine/web"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const service, callerPod = "web", "caller"

// traffic is a client that calls a Service by name.
type traffic struct {
	*harness.Cluster
	// before is the number of calls before the first answer.
	before int
	// stop ends the watch of the endpoints, and returns the Services that were without one.
	stop func() []string
}

// runWeb makes a pod run the applet, in a network of its own.
func runWeb(pod *corev1.PodSpec, args ...string) {
	const program = "/" + web.Applet
	pod.HostNetwork = false
	pod.Volumes = []corev1.Volume{{Name: "lab", VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: paths.LabBinary}}}}
	pod.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "lab", MountPath: program, ReadOnly: true}}
	pod.Containers[0].Command = append([]string{program}, args...)
}

// startTraffic puts a pod of the Service on each server, and the client on the worker. It returns after the first answer.
func startTraffic(ctx context.Context, c *harness.Cluster) *traffic {
	c.Run.Note("running a Service on the servers, and its client on the worker")
	budget, pods := c.Cover()
	runWeb(&pods.Spec.Template.Spec, web.Serve)
	pods.Spec.Template.Spec.Containers[0].ReadinessProbe = &corev1.Probe{
		ProbeHandler: corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(web.Port)}}, PeriodSeconds: 2, TimeoutSeconds: 10,
	}
	harness.Create(ctx, c.Workload, budget, pods, &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: service},
		Spec:       corev1.ServiceSpec{Selector: harness.SlowLabels, Ports: []corev1.ServicePort{{Port: web.Port}}},
	})
	c.WaitPods(ctx)

	caller := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: callerPod},
		Spec:       harness.Deployment(callerPod, 1, "", corev1.PodSpec{NodeName: c.Workers(ctx)[0].Status.NodeRef.Name}).Spec.Template.Spec,
	}
	runWeb(&caller.Spec, web.Call, fmt.Sprintf("http://%s:%d", service, web.Port))
	harness.Create(ctx, c.Workload, caller)
	t := &traffic{Cluster: c}
	c.WaitNone(ctx, "the first answer of the Service", func(ctx context.Context) []string {
		results := t.results(ctx)
		t.before = slices.IndexFunc(results, func(r web.Result) bool { return r.Failure == "" })
		if t.before < 0 {
			return []string{"no call was answered"}
		}
		return nil
	})
	t.stop = t.watchEndpoints(ctx)
	return t
}

// results returns the calls since the first answer.
func (t *traffic) results(ctx context.Context) (results []web.Result) {
	pods := harness.Must(corev1client.NewForConfig(t.Config)).Pods(harness.Namespace)
	log := harness.Must(pods.GetLogs(callerPod, &corev1.PodLogOptions{}).Do(ctx).Raw())
	for lines := json.NewDecoder(bytes.NewReader(log)); lines.More(); {
		var r web.Result
		harness.Require(lines.Decode(&r))
		results = append(results, r)
	}
	return results[max(t.before, 0):]
}

// watchEndpoints looks for moments in which the Service or CoreDNS has no ready pod. Unlike a call that takes too long,
// such a moment is no effect of a busy computer.
func (t *traffic) watchEndpoints(ctx context.Context) (stop func() []string) {
	ctx, cancel := context.WithCancel(ctx)
	found := make(chan []string, 1)
	go func() {
		var empty []string
		wait.UntilWithContext(ctx, func(ctx context.Context) {
			for _, name := range []string{service, dnsDeployment} {
				if !slices.Contains(empty, name) && t.lacksEndpoints(ctx, name) {
					t.Run.Step("Service %s has no ready pod", name)
					empty = append(empty, name)
				}
			}
		}, harness.PollPeriod)
		found <- empty
	}()
	return func() []string {
		cancel()
		return <-found
	}
}

// lacksEndpoints reports whether the API server says that a Service has no ready pod.
func (t *traffic) lacksEndpoints(ctx context.Context, name string) bool {
	ctx, cancel := context.WithTimeout(ctx, harness.LookTimeout)
	defer cancel()
	list := &discoveryv1.EndpointSliceList{}
	if t.Workload.List(ctx, list, client.MatchingLabels{discoveryv1.LabelServiceName: name}) != nil {
		return false
	}
	return !slices.ContainsFunc(list.Items, func(slice discoveryv1.EndpointSlice) bool {
		return slices.ContainsFunc(slice.Endpoints, func(e discoveryv1.Endpoint) bool { return ptr.Deref(e.Conditions.Ready, true) })
	})
}

// finish waits until each present pod of the Service has answered, and records what the client saw.
func (t *traffic) finish(ctx context.Context) {
	t.WaitPods(ctx)
	var results []web.Result
	t.WaitNone(ctx, "a new call to be answered by each server's pod", func(ctx context.Context) []string {
		pods := &corev1.PodList{}
		harness.Require(t.Workload.List(ctx, pods, harness.SlowLabels, client.MatchingFields{"status.phase": string(corev1.PodRunning)}))
		results = t.results(ctx)
		// The client makes four calls a second.
		latest := results[max(len(results)-40, 0):]
		var silent []string
		for _, pod := range pods.Items {
			if !slices.ContainsFunc(latest, func(r web.Result) bool { return r.Pod == pod.Name }) {
				silent = append(silent, pod.Name)
			}
		}
		return silent
	})
	var failures []string
	for _, r := range results {
		if r.Failure != "" {
			failures = append(failures, r.Ended.Format(time.TimeOnly)+" "+r.Failure)
		}
	}
	t.Run.CheckNone("Services", "CoreDNS and the Service always had a ready pod", t.stop(), "%d calls by name, %d failed %s",
		len(results), len(failures), strings.Join(failures[:min(len(failures), 3)], "; "))
	t.Run.Figure(timeline.AtMost("longest gap of the pod that calls a Service by name", web.LongestGap(results), harness.GapTarget))
}
