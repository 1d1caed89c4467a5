package nodetask

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	pauseImage   = "docker.io/rancher/mirrored-pause:3.6"
	runtimeImage = "docker.io/rancher/rke2-runtime:v1.34.2-rke2r1"
)

// staticPod returns the mirror pod of RKE2's kube-proxy.
func staticPod(node, image string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: metav1.NamespaceSystem, Name: "kube-proxy-" + node,
			Labels:      map[string]string{"component": "kube-proxy", "tier": "control-plane"},
			Annotations: map[string]string{corev1.MirrorPodAnnotationKey: "hash"},
		},
		Spec:   corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Image: image}}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning},
	}
}

// wantImage starts a task on a new Node "w". An empty image stands for a refusal.
func (c *cluster) wantImage(args string, listed []string, want image) {
	c.t.Helper()
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "w", Annotations: map[string]string{"rke2.io/node-args": args}}}
	node.Status.NodeInfo.KubeletVersion = installed
	for _, name := range listed {
		node.Status.Images = append(node.Status.Images, corev1.ContainerImage{Names: []string{name}})
	}
	c.must(c.Create(c.t.Context(), node))
	err := Start(c.t.Context(), c, preparation("w"))
	var got image
	if pod, _ := c.objects(preparation("w")); pod.Name != "" {
		got = image{pod.Spec.Containers[0].Image, pod.Spec.Containers[0].ImagePullPolicy}
	}
	if refused := errors.As(err, &Refused{}) && strings.Contains(err.Error(), "no image of RKE2"); got != want || refused != (want == image{}) {
		c.t.Errorf("got %v, %v, want %v", got, err, want)
	}
}

func TestOnlyAStaticPodOfRKE2LendsItsImage(t *testing.T) {
	for name, change := range map[string]func(*corev1.Pod){
		"RKE2's":              func(*corev1.Pod) {},
		"a tenant's":          func(p *corev1.Pod) { p.Namespace = "shop" },
		"no static pod":       func(p *corev1.Pod) { p.Annotations = nil },
		"a forged annotation": func(p *corev1.Pod) { p.Status.Phase = corev1.PodPending },
		"another component":   func(p *corev1.Pod) { p.Name, p.Labels["component"] = "kube-vip-w", "kube-vip" },
		"another name":        func(p *corev1.Pod) { p.Name = "mine-w" },
		"a user's kube-proxy": func(p *corev1.Pod) { delete(p.Labels, "tier") },
	} {
		t.Run(name, func(t *testing.T) {
			c, pod, want := newCluster(t), staticPod("w", "static"), image{}
			change(pod)
			c.must(c.Create(t.Context(), pod))
			if name == "RKE2's" {
				want = image{"static", corev1.PullNever}
			}
			c.wantImage("", []string{"static"}, want)
		})
	}
}

func TestAWorkerWithoutStaticPodsLendsOnlyAnImageOfRKE2(t *testing.T) {
	const own, private = `["server","--system-default-registry","r.example:5000"]`, "r.example:5000/rancher/mirrored-pause:3.6"
	imitations := []string{
		"a.example/rancher/mirrored-pause:3.6", "docker.io/a/rancher/mirrored-pause:3.6", "docker.io/rancher/mirrored-pause-x:3.6",
		"docker.io.example/rancher/rke2-runtime:v1", "docker.io/rancher/mirrored-pause@sha256:0a", "docker.io/rancher/mirrored-pause:1@sha256:0a",
	}
	var full []string
	for i := range listedImages {
		full = append(full, fmt.Sprint("a.example/shop:", i))
	}
	present := func(name string) image { return image{name, corev1.PullNever} }
	for name, c := range map[string]struct {
		args, server, worker string
		listed               []string
		want                 image
	}{
		"imitations":                  {listed: imitations},
		"pause":                       {listed: append([]string{runtimeImage, pauseImage}, imitations...), want: present(pauseImage)},
		"runtime":                     {listed: append([]string{runtimeImage}, imitations...), want: present(runtimeImage)},
		"the registry of the servers": {server: own, listed: append([]string{private}, imitations...), want: present(private)},
		"the registry of a worker":    {worker: own, listed: []string{private}},
		"a chosen pause image":        {args: `["agent","--pause-image","r.example/p:1"]`, want: present("r.example/p:1")},
		"a chosen runtime image":      {args: `["agent","--runtime-image","r.example/r:1"]`, listed: []string{"r.example/r:1"}, want: present("r.example/r:1")},
		"a full list":                 {listed: full, want: image{runtimeImage, corev1.PullIfNotPresent}},
		"a full list and a registry":  {server: own, listed: full, want: image{"r.example:5000/rancher/rke2-runtime:v1.34.2-rke2r1", corev1.PullIfNotPresent}},
		"a full list and Prime":       {server: `["server","--prime","true"]`, listed: full, want: image{"registry.rancher.com/rancher/rke2-runtime:v1.34.2-rke2r1", corev1.PullIfNotPresent}},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := newCluster(t)
			for role, args := range map[string]string{"control-plane": c.server, "worker": c.worker} {
				cluster.must(cluster.Create(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{
					Name: role, Labels: map[string]string{"node-role.kubernetes.io/" + role: "true"}, Annotations: map[string]string{"rke2.io/node-args": args},
				}}))
			}
			cluster.wantImage(c.args, c.listed, c.want)
		})
	}
}
