package scenario

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/cluster-api/cmd/clusterctl/client/yamlprocessor"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/machine/apiproxy"
	"github.com/drover-project/drover/lab/internal/machine/guest"
	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
)

const (
	kubeVIPImage = "ghcr.io/kube-vip/kube-vip"
	// kubeVIPTemplate is the template of the release whose kube-vip the scenarios run.
	kubeVIPTemplate = "cluster-template-metal3.yaml"
	// kubeVIPLease is the default Lease of kube-vip.
	kubeVIPLease = "plndr-cp-lock"
	// apiServiceAddress is the first address of the Services of Spec.cluster.
	apiServiceAddress = "10.46.0.1"
)

// kubeVIPLabels select the pods of kube-vip.
var kubeVIPLabels = map[string]string{"app.kubernetes.io/name": "kube-vip"}

// withKubeVIP adds the DaemonSet of the template. Its pods reach the API at the Service kubernetes, through another server.
func (s Spec) withKubeVIP() Spec {
	const unit = "lab-api-proxy.service"
	s.Manifests = templateManifests(filepath.Join(must(beside.Dir()), "repository", repository.RKE2, kubeVIPTemplate))
	for name, manifest := range s.Manifests {
		s.Manifests[name] = throughService(manifest)
	}
	// A command and no file, because scenarios replace the list of files.
	s.Commands = append(s.Commands,
		fmt.Sprintf(`printf '[Service]\nExecStart=%s %s %s\nRestart=always\n[Install]\nWantedBy=multi-user.target\n' >%s`,
			paths.LabBinary, apiproxy.Applet, apiServiceAddress, filepath.Join(paths.LocalUnitDir, unit)),
		"systemctl enable --now "+unit)
	return s.behindVirtualAddress()
}

// throughService removes the variables with which a DaemonSet uses its own API server. Most users' manifests lack them.
func throughService(manifest string) string {
	documents := strings.Split(manifest, "\n---\n")
	for i, document := range documents {
		var set appsv1.DaemonSet
		if require(sigsyaml.Unmarshal([]byte(document), &set)); set.Kind != "DaemonSet" {
			continue
		}
		c := &set.Spec.Template.Spec.Containers[0]
		c.Env = slices.DeleteFunc(c.Env, func(e corev1.EnvVar) bool { return strings.HasPrefix(e.Name, "KUBERNETES_SERVICE_") })
		documents[i] = string(must(sigsyaml.Marshal(set)))
	}
	return strings.Join(documents, "\n---\n")
}

// templateManifests returns the data of the ConfigMap in a template, with the values of the laboratory.
func templateManifests(file string) map[string]string {
	template, err := os.ReadFile(file)
	require(err, "read the template of the release (`make build` makes it)")
	values := map[string]string{"CONTROL_PLANE_ENDPOINT_IP": virtualAddress, "VIP_NETWORK_INTERFACE": guest.Interface}
	processor := yamlprocessor.NewSimpleProcessor()
	for name, byDefault := range must(processor.GetVariableMap(template)) {
		if byDefault == nil && values[name] == "" {
			values[name] = "unused"
		}
	}
	documents := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(must(processor.Process(template, func(name string) (string, error) {
		return values[name], nil
	}))), 0)
	for {
		var document corev1.ConfigMap
		require(documents.Decode(&document), "find a ConfigMap in", file)
		if document.Kind == "ConfigMap" {
			return document.Data
		}
	}
}

// withStaticKubeVIP adds kube-vip as a static pod that uses its own API server. Unlike in the template, the timings are
// those of client-go, the Lease has another name, and the holder's identity is not the name of its Node.
func (s Spec) withStaticKubeVIP() Spec {
	container := corev1.Container{
		Name: "kube-vip", Image: kubeVIPImage + ":v0.8.9", Args: []string{"manager"},
		VolumeMounts: []corev1.VolumeMount{{Name: "kubeconfig", MountPath: "/etc/kubernetes/admin.conf"}},
	}
	for _, env := range [][2]string{
		{"address", virtualAddress}, {"vip_interface", guest.Interface}, {"cp_enable", "true"}, {"vip_arp", "true"},
		{"vip_leaderelection", "true"}, {"vip_leasename", "api-lock"},
		{"vip_leaseduration", "15"}, {"vip_renewdeadline", "10"}, {"vip_retryperiod", "2"},
	} {
		container.Env = append(container.Env, corev1.EnvVar{Name: env[0], Value: env[1]})
	}
	kubeconfig := &corev1.HostPathVolumeSource{Path: "/etc/rancher/rke2/rke2.yaml", Type: ptr.To(corev1.HostPathFile)}
	pod := corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{Name: "kube-vip", Namespace: metav1.NamespaceSystem, Labels: kubeVIPLabels},
		Spec: corev1.PodSpec{
			Containers: []corev1.Container{container}, HostNetwork: true,
			HostAliases: []corev1.HostAlias{{IP: "127.0.0.1", Hostnames: []string{"kubernetes"}}},
			Volumes:     []corev1.Volume{{Name: "kubeconfig", VolumeSource: corev1.VolumeSource{HostPath: kubeconfig}}},
		},
	}
	s.Files = append(s.Files, fields{"path": "/var/lib/rancher/rke2/agent/pod-manifests/kube-vip.yaml", "content": string(must(sigsyaml.Marshal(pod)))})
	s.Commands = append(s.Commands, `echo "node-name: node-$(hostname)" >>/etc/rancher/rke2/config.yaml`)
	return s.behindVirtualAddress()
}
