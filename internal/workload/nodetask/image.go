package nodetask

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The names of RKE2's images (rke2: pkg/images).
const (
	publicRegistry    = "docker.io"
	primeRegistry     = "registry.rancher.com"
	pauseRepository   = "/rancher/mirrored-pause:"
	runtimeRepository = "/rancher/rke2-runtime:"
)

// listedImages is the kubelet's default limit for the status of a Node. The kubelet lists the largest images.
const listedImages = 50

var (
	staticComponents = []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "cloud-controller-manager", "kube-proxy"}
	tagPattern       = regexp.MustCompile(`^\w[-.\w]*$`)
	kubeletPattern   = regexp.MustCompile(`^v[0-9][-.0-9a-z]*\+rke2r[0-9]+$`)
)

// image is the image of a task's pod.
type image struct {
	name   string
	policy corev1.PullPolicy
}

// findImage returns one of RKE2's own images for a node. The pod is privileged and may get the token of the cluster, so
// no image counts that a user of the cluster can choose.
func findImage(ctx context.Context, c client.Client, node *corev1.Node) (image, error) {
	pods := &corev1.PodList{}
	if err := c.List(ctx, pods, client.InNamespace(metav1.NamespaceSystem), client.MatchingFields{"spec.nodeName": node.Name}); err != nil {
		return image{}, fmt.Errorf("failed to list the pods of Node %s: %w", node.Name, err)
	}
	if name := cmp.Or(staticImage(node.Name, pods.Items), settingOf(node, "pause-image"), listedImage(node, publicRegistry, primeRegistry)); name != "" {
		return image{name, corev1.PullNever}, nil
	}
	registry, err := registryOf(ctx, c, node)
	if err != nil {
		return image{}, err
	}
	if name := listedImage(node, registry); name != "" {
		return image{name, corev1.PullNever}, nil
	}
	// A full list hides the small images. The name of the runtime image follows from the release, and RKE2 has got that
	// image from an archive, which containerd has imported too, or from the registry.
	if version := node.Status.NodeInfo.KubeletVersion; len(node.Status.Images) >= listedImages && kubeletPattern.MatchString(version) {
		return imageOfRuntime(settingOf(node, "runtime-image"), registry, version), nil
	}
	return image{}, Refused{"Node " + node.Name + " has no image of RKE2 for the task's pod: no static pod of RKE2 runs there, and the status of the Node " +
		"lists neither RKE2's pause image nor its runtime image. Set pause-image in config.yaml on the host, and restart RKE2"}
}

func imageOfRuntime(own, registry, release string) image {
	return image{cmp.Or(own, registry+runtimeRepository+strings.ReplaceAll(release, "+", "-")), corev1.PullIfNotPresent}
}

// image is findImage for a host without a Node, which has no mirror pods and no list of images.
func (n *MissingNode) image(ctx context.Context, c client.Client, node *corev1.Node) (image, error) {
	if !kubeletPattern.MatchString(n.Release) {
		return image{}, Refused{"the release on the host of Node " + node.Name + " is unknown"}
	}
	registry, err := registryOf(ctx, c, node)
	return imageOfRuntime(n.RuntimeImage, cmp.Or(strings.TrimSuffix(n.Registry, "/"), registry), n.Release), err
}

// staticImage returns the image of a static pod that RKE2 has written (rke2: pkg/podtemplate), or "". A user can create a
// pod with the annotation of a mirror pod, but no kubelet runs such a pod.
func staticImage(node string, pods []corev1.Pod) string {
	var images []string
	for _, pod := range pods {
		component := pod.Labels["component"]
		isRunByKubelet := pod.Annotations[corev1.MirrorPodAnnotationKey] != "" && pod.Status.Phase == corev1.PodRunning
		isOfRKE2 := slices.Contains(staticComponents, component) && pod.Labels["tier"] == "control-plane" && pod.Name == component+"-"+node
		if isRunByKubelet && isOfRKE2 {
			images = append(images, pod.Spec.Containers[0].Image)
		}
	}
	if len(images) == 0 {
		return ""
	}
	return slices.Min(images)
}

// listedImage returns the pause image or the runtime image from the status of a Node, or "". Only whole names with a tag
// count: any registry can have a repository with such a name, and a mirror may serve any digest under any name.
func listedImage(node *corev1.Node, registries ...string) string {
	var names []string
	for _, listed := range node.Status.Images {
		names = append(names, listed.Names...)
	}
	slices.Sort(names)
	for _, repository := range []string{pauseRepository, runtimeRepository} {
		for _, trusted := range registries {
			for _, name := range names {
				if tag, found := strings.CutPrefix(name, trusted+repository); found && tagPattern.MatchString(tag) {
					return name
				}
			}
		}
	}
	if own := settingOf(node, "runtime-image"); slices.Contains(names, own) {
		return own
	}
	return ""
}

// registryOf returns the registry of RKE2's images. An agent takes the registry from the servers. No kubelet can give
// its Node the label of a server.
func registryOf(ctx context.Context, c client.Client, node *corev1.Node) (string, error) {
	servers := &corev1.NodeList{}
	if err := c.List(ctx, servers, client.HasLabels{"node-role.kubernetes.io/control-plane"}); err != nil {
		return "", fmt.Errorf("failed to list the Nodes of the servers: %w", err)
	}
	registry := publicRegistry
	for _, n := range append(servers.Items, *node) {
		if own := settingOf(&n, "system-default-registry"); own != "" {
			return strings.TrimSuffix(own, "/"), nil
		}
		if settingOf(&n, "prime") == "true" {
			registry = primeRegistry
		}
	}
	return registry, nil
}

// settingOf returns a setting that RKE2 reports on its Node, or "". The arguments there include config.yaml, and have
// each value as an item of its own (k3s: pkg/nodeconfig).
func settingOf(node *corev1.Node, key string) string {
	var args []string
	var env map[string]string
	// An annotation that is missing or invalid has no setting.
	_ = json.Unmarshal([]byte(node.Annotations["rke2.io/node-args"]), &args)
	_ = json.Unmarshal([]byte(node.Annotations["rke2.io/node-env"]), &env)
	value := env["RKE2_"+strings.ToUpper(strings.ReplaceAll(key, "-", "_"))]
	for i := 1; i < len(args); i++ {
		if args[i-1] == "--"+key {
			value = args[i]
		}
	}
	return value
}
