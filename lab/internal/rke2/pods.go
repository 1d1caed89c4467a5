package rke2

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/k3s-io/k3s/pkg/server"
	"github.com/k3s-io/k3s/pkg/version"
	"github.com/sirupsen/logrus"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/kubeprogram"
	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// The components that run as static pods of a server. The names are also those of the programs in the kube binary.
const (
	etcd              = "etcd"
	apiServer         = "kube-apiserver"
	controllerManager = "kube-controller-manager"
	scheduler         = "kube-scheduler"
	// CloudController is the name of the cloud controller.
	CloudController = "cloud-controller-manager"
)

// components are in the order in which RKE2 removes them.
var components = []string{apiServer, scheduler, controllerManager, CloudController, etcd}

// probeToken lets the kubelet probe an API server, which refuses anonymous requests. The token has no role. RKE2 runs
// kubectl with a certificate instead (pkg/podtemplate/spec.go of rancher/rke2), which takes 0.1 s of a processor each time.
const probeToken = "lab-probe"

// health is where a component answers on the loopback address.
type health struct {
	scheme      corev1.URIScheme
	port        int
	live, ready string
	headers     []corev1.HTTPHeader
}

var healths = map[string]health{
	etcd: {scheme: corev1.URISchemeHTTP, port: 2381, live: "/health?serializable=true"},
	apiServer: {
		scheme: corev1.URISchemeHTTPS, port: 6443, live: "/livez", ready: "/readyz",
		headers: []corev1.HTTPHeader{{Name: "Authorization", Value: "Bearer " + probeToken}},
	},
	controllerManager: {scheme: corev1.URISchemeHTTPS, port: 10257, live: "/healthz"},
	scheduler:         {scheme: corev1.URISchemeHTTPS, port: 10259, live: "/healthz"},
	CloudController:   {scheme: corev1.URISchemeHTTPS, port: 10258, live: "/healthz"},
}

// probe has RKE2's numbers, except for the start: RKE2 looks every 10 s.
func (h health) probe(path string, period, failures int32) *corev1.Probe {
	if path == "" {
		return nil
	}
	return &corev1.Probe{
		ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{
			Host: "127.0.0.1", Scheme: h.scheme, Port: intstr.FromInt(h.port), Path: path, HTTPHeaders: h.headers,
		}},
		PeriodSeconds: period, FailureThreshold: failures, TimeoutSeconds: 15,
	}
}

func (n *node) pod(component string, args []string, fileHash string) corev1.Pod {
	release, env := reportedRelease(), []string{"FILE_HASH=" + fileHash}
	if component == etcd {
		// The revisions of a release have the same etcd, which an upgrade then leaves running.
		release, _, _ = strings.Cut(release, "+")
	} else {
		env = append(env, "LAB_VERSION="+release)
	}
	env = slices.Concat(env, kubeprogram.Environment(), n.options.StringSlice(component+extraEnv))
	container := corev1.Container{
		Name: component, Image: "lab/" + component + ":" + strings.ReplaceAll(release, "+", "-"), ImagePullPolicy: corev1.PullIfNotPresent,
		Command: append([]string{paths.KubeBinary, component}, args...),
	}
	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		container.Env = append(container.Env, corev1.EnvVar{Name: name, Value: value})
	}
	health := healths[component]
	container.StartupProbe = health.probe(health.live, 1, 240)
	container.LivenessProbe = health.probe(health.live, 10, 8)
	container.ReadinessProbe = health.probe(health.ready, 5, 3)
	return corev1.Pod{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{
			Name: component, Namespace: metav1.NamespaceSystem, Labels: map[string]string{"component": component, "tier": "control-plane"},
		},
		Spec: corev1.PodSpec{HostNetwork: true, PriorityClassName: "system-cluster-critical", Containers: []corev1.Container{container}},
	}
}

// manifest returns a component's pod. As in RKE2, the UID is a hash of the pod, and the pod contains a hash of its files.
func (n *node) manifest(component string, args, files []string) ([]byte, error) {
	fileHash, err := hashFiles(args, files)
	if err != nil {
		return nil, fmt.Errorf("failed to hash the files of %s: %w", component, err)
	}
	pod := n.pod(component, args, fileHash)
	data, err := yaml.Marshal(pod)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(data)
	pod.UID = types.UID(hex.EncodeToString(sum[:16]))
	return yaml.Marshal(pod)
}

// writePod puts a component's pod in place. files are those that the component reads and args do not name. The kubelet
// never sees a part of the manifest.
func (n *node) writePod(component string, args []string, files ...string) error {
	data, err := n.manifest(component, args, files)
	if err != nil {
		return err
	}
	file := n.podFile(component)
	if current, err := os.ReadFile(file); err == nil && slices.Equal(current, data) {
		return nil
	}
	// The kubelet ignores files that begin with a dot.
	temporary := filepath.Join(filepath.Dir(file), "."+component)
	if err := os.WriteFile(temporary, data, 0o600); err != nil {
		return err
	}
	return os.Rename(temporary, file)
}

func (n *node) podFile(component string) string {
	return filepath.Join(n.config.AgentConfig.PodManifests, component+".yaml")
}

// removePodsWithMember removes the static pods once this server's Node is deleted or its etcd member is to be removed, as
// RKE2 does (pkg/rke2/spc.go of rancher/rke2). k3s only removes the member. Nothing puts the two in an order.
func (n *node) removePodsWithMember(ctx context.Context, sc *server.Context) error {
	remove := "etcd." + version.Program + ".cattle.io/remove"
	sc.Core.Core().V1().Node().OnChange(ctx, "static-pods", func(_ string, object *corev1.Node) (*corev1.Node, error) {
		if object == nil || object.Name != n.config.AgentConfig.NodeName {
			return object, nil
		}
		if object.DeletionTimestamp == nil && object.Annotations[remove] != "true" {
			return object, nil
		}
		logrus.Infof("Removing the static pods of %s", object.Name)
		return object, n.removePods()
	})
	return nil
}

func (n *node) removePods() error {
	var errs []error
	for _, component := range components {
		if err := os.Remove(n.podFile(component)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			errs = append(errs, fmt.Errorf("failed to remove a static pod: %w", err))
		}
	}
	return errors.Join(errs...)
}
