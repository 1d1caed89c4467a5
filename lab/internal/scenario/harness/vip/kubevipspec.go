package vip

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/cluster-api/cmd/clusterctl/client/yamlprocessor"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/machine/apiproxy"
	"github.com/drover-project/drover/lab/internal/machine/guest"
	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
)

const (
	// KubeVIPImage is the image whose binary the user brings with --image.
	KubeVIPImage = host.KubeVIPImage
	// kubeVIPTemplate is the template of the release whose kube-vip the scenarios run.
	kubeVIPTemplate = "cluster-template-metal3.yaml"
	// apiServiceAddress is the first address of the Services of Spec.cluster.
	apiServiceAddress = "10.46.0.1"
)

// WithKubeVIP adds the DaemonSet of the template. Its pods reach the API at the Service kubernetes, through another server.
func WithKubeVIP(s harness.Spec) harness.Spec {
	const unit = "lab-api-proxy.service"
	s.Manifests = templateManifests(filepath.Join(harness.Must(beside.Dir()), "repository", repository.RKE2, kubeVIPTemplate))
	for name, manifest := range s.Manifests {
		s.Manifests[name] = throughService(manifest)
	}
	// A command and no file, because scenarios replace the list of files.
	s.Commands = append(s.Commands,
		fmt.Sprintf(`printf '[Service]\nExecStart=%s %s %s\nRestart=always\n[Install]\nWantedBy=multi-user.target\n' >%s`,
			paths.LabBinary, apiproxy.Applet, apiServiceAddress, filepath.Join(paths.LocalUnitDir, unit)),
		"systemctl enable --now "+unit)
	return BehindVirtualAddress(s)
}

// throughService removes the variables with which a DaemonSet uses its own API server. Most users' manifests lack them.
func throughService(manifest string) string {
	documents := strings.Split(manifest, "\n---\n")
	for i, document := range documents {
		var set appsv1.DaemonSet
		harness.Require(sigsyaml.Unmarshal([]byte(document), &set))
		if set.Kind != "DaemonSet" {
			continue
		}
		c := &set.Spec.Template.Spec.Containers[0]
		c.Env = slices.DeleteFunc(c.Env, func(e corev1.EnvVar) bool { return strings.HasPrefix(e.Name, "KUBERNETES_SERVICE_") })
		documents[i] = string(harness.Must(sigsyaml.Marshal(set)))
	}
	return strings.Join(documents, "\n---\n")
}

// templateManifests returns the data of the ConfigMap in a template, with the values of the lab.
func templateManifests(file string) map[string]string {
	template, err := os.ReadFile(file)
	harness.Require(err, "read the template of the release (`make build` makes it)")
	values := map[string]string{"CONTROL_PLANE_ENDPOINT_IP": Address, "VIP_NETWORK_INTERFACE": guest.Interface}
	processor := yamlprocessor.NewSimpleProcessor()
	for name, byDefault := range harness.Must(processor.GetVariableMap(template)) {
		if byDefault == nil && values[name] == "" {
			values[name] = "unused"
		}
	}
	documents := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(harness.Must(processor.Process(template, func(name string) (string, error) {
		return values[name], nil
	}))), 0)
	for {
		var document corev1.ConfigMap
		harness.Require(documents.Decode(&document), "find a ConfigMap in", file)
		if document.Kind == "ConfigMap" {
			return document.Data
		}
	}
}
