package release

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	utilsyaml "sigs.k8s.io/cluster-api/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/test/support/need"
)

func needHelm(t *testing.T) {
	t.Helper()
	_, err := exec.LookPath("helm")
	need.Capability(t, err == nil, "helm (https://helm.sh/docs/intro/install)")
}

// chart returns the archive that TestMain has built.
func chart() string {
	return filepath.Join(dist, "release", "drover-"+strings.TrimPrefix(version, "v")+".tgz")
}

// template runs `helm template` with values in YAML, and without a cluster.
func template(t *testing.T, archive, values string) ([]byte, error) {
	cmd := exec.CommandContext(t.Context(), "helm", "template", "drover", archive, "--kube-version=v1.31.0-eks-1", "--values=-")
	cmd.Env, cmd.Stdin = []string{"HOME=" + t.TempDir(), "KUBECONFIG=" + os.DevNull}, strings.NewReader(values)
	return cmd.CombinedOutput()
}

func rendered(t *testing.T, archive, values string) []*unstructured.Unstructured {
	t.Helper()
	out, err := template(t, archive, values)
	if err != nil {
		t.Fatalf("helm template: %v\n%s", err, out)
	}
	list, err := utilsyaml.ToUnstructured(out)
	if err != nil {
		t.Fatal(err)
	}
	var objects []*unstructured.Unstructured
	for i := range list {
		objects = append(objects, &list[i])
	}
	return objects
}

func TestChartEqualsTheManifests(t *testing.T) {
	needHelm(t)
	g := NewWithT(t)
	monitoring, err := utilsyaml.ToUnstructured(contents(t, filepath.Join(dist, "release"))["drover-monitoring.yaml"])
	g.Expect(err).NotTo(HaveOccurred())
	want := map[string]any{}
	for _, object := range released(t, "drover.yaml", nil) {
		if slices.Contains([]string{"CustomResourceDefinition", "Namespace"}, object.GetKind()) {
			g.Expect(unstructured.SetNestedField(object.Object, "keep", "metadata", "annotations", "helm.sh/resource-policy")).To(Succeed())
		}
		want[identity(object)] = object.Object
	}
	check := func(values string) {
		objects := rendered(t, chart(), values)
		g.Expect(len(objects)).To(Equal(len(want)))
		for _, object := range objects {
			g.Expect(object.Object).To(BeComparableTo(want[identity(object)]), identity(object))
		}
	}
	check("")
	// With --reuse-values, an upgrade has only the values of the previous release.
	check("{kubeconfigPolicy: null, runtimeExtension: null, networkPolicy: null}")
	for _, object := range monitoring {
		want[identity(&object)] = object.Object
	}
	check("monitoring: {enabled: true}")
}

func TestChartValues(t *testing.T) {
	needHelm(t)
	g := NewWithT(t)
	objects := rendered(t, chart(), `
image: {pullPolicy: Always}
imagePullSecrets: [{name: "123"}]
maxConcurrentRollouts: 1000000
waveSoakTime: 1h30m
fleetLabel: example.com/fleet
flags: ["--watch-filter=a: b # {{ .Release.Name }}"]
env: [{name: NO_PROXY, value: "*"}, {name: GOMEMLIMIT, value: 1GiB}]
tolerations: [{key: "no", value: "1e3"}]
nodeSelector: {zone: "010"}
affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]}}
priorityClassName: "null"
podLabels: {empty: "", team: "true"}
podAnnotations: {note: "a\n---\nkind: Secret\n"}
bootstrap: {resources: {requests: {cpu: 2}}}
controlPlane: {replicas: 2, flags: [--v=4], resources: {limits: {memory: 1Gi}}, serviceAccountAnnotations: {role: "0x1"}}
monitoring: {enabled: true, labels: {release: "2024-01-01"}}`)

	deployments := all[appsv1.Deployment](t, objects, "Deployment")
	g.Expect(deployments).To(HaveLen(2))
	for i, d := range deployments {
		want := one[appsv1.Deployment](t, released(t, components[i].file, map[string]string{
			"DROVER_MAX_CONCURRENT_ROLLOUTS": "1000000", "DROVER_WAVE_SOAK_TIME": "1h30m", "DROVER_FLEET_LABEL": "example.com/fleet",
		}), "Deployment")
		pod := &want.Spec.Template
		pod.Labels["empty"], pod.Labels["team"], pod.Annotations["note"] = "", "true", "a\n---\nkind: Secret\n"
		pod.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "123"}}
		pod.Spec.Tolerations = append(pod.Spec.Tolerations, corev1.Toleration{Key: "no", Value: "1e3"})
		pod.Spec.NodeSelector, pod.Spec.PriorityClassName = map[string]string{"zone": "010"}, "null"
		pod.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{TopologyKey: "zone"}}}}
		manager := &pod.Spec.Containers[0]
		manager.ImagePullPolicy = corev1.PullAlways
		manager.Args = append(manager.Args, "--watch-filter=a: b # {{ .Release.Name }}")
		manager.Env = slices.DeleteFunc(manager.Env, func(e corev1.EnvVar) bool { return e.Name == "GOMEMLIMIT" })
		manager.Env = append(manager.Env, corev1.EnvVar{Name: "NO_PROXY", Value: "*"}, corev1.EnvVar{Name: "GOMEMLIMIT", Value: "1GiB"})
		resources := "requests: {cpu: 2}"
		if i == 1 {
			want.Spec.Replicas, manager.Args, resources = ptr.To[int32](2), append(manager.Args, "--v=4"), "limits: {memory: 1Gi}"
		}
		g.Expect(yaml.Unmarshal([]byte(resources), &manager.Resources)).To(Succeed())
		g.Expect(d).To(BeComparableTo(want))
	}
	for _, object := range objects {
		hasRole := identity(object) == "ServiceAccount rke2-control-plane-system/rke2-control-plane-manager"
		g.Expect(object.GetAnnotations()["role"] == "0x1").To(Equal(hasRole), identity(object))
		monitors := strings.HasPrefix(object.GetName(), "drover")
		g.Expect(object.GetLabels()["release"] == "2024-01-01").To(Equal(monitors), identity(object))
	}
}

// The digest of the release would take precedence over the tag of the user.
func TestChartImage(t *testing.T) {
	needHelm(t)
	g, folder := NewWithT(t), t.TempDir()
	digest, other := "sha256:"+strings.Repeat("0f", 32), "sha256:"+strings.Repeat("1e", 32)
	g.Expect(command(t.Context(), root, "make", "manifests", "VERSION=v1.0.3-rc.1", "IMAGE=localhost:5000/drover:a@"+digest, "DIST="+folder)).To(Succeed())
	for values, want := range map[string]string{
		"{repository: localhost:1/mirror}": "localhost:1/mirror:a@" + digest,
		`{tag: "1.10"}`:                    "localhost:5000/drover:1.10",
		"{digest: " + other + "}":          "localhost:5000/drover@" + other,
		"{tag: b, digest: " + other + "}":  "localhost:5000/drover:b@" + other,
	} {
		objects := rendered(t, filepath.Join(folder, "release", "drover-1.0.3-rc.1.tgz"), "image: "+values)
		manager := HaveField("Spec.Template.Spec.Containers", ConsistOf(HaveField("Image", want)))
		g.Expect(all[appsv1.Deployment](t, objects, "Deployment")).To(ConsistOf(manager, manager))
	}
}

func TestChartRefusesBadValues(t *testing.T) {
	needHelm(t)
	for values, named := range map[string]string{
		"maxConcurentRollouts: 5":                            "maxConcurentRollouts",
		"maxConcurrentRollouts: -1":                          "maxConcurrentRollouts",
		"maxConcurrentRollouts: five":                        "maxConcurrentRollouts",
		"waveSoakTime: 60":                                   "waveSoakTime",
		"waveSoakTime: 1y":                                   "waveSoakTime",
		"flags: [--wave-soak-time=1h]":                       "Set the value waveSoakTime",
		"flags: [--fleet-label=fleet]":                       "Set the value fleetLabel",
		"fleetLabel: fleet=a":                                "fleetLabel",
		`aggregateRoles: "false"`:                            "aggregateRoles",
		"networkPolicy: {enabled: true}":                     "networkPolicy.apiServers is empty",
		"networkPolicy: {apiServers: [{cidr: 10.0.0.0/8}]}":  "cidr",
		"image: {tag: 1.10}":                                 "tag",
		"image: {repository: localhost/drover:v1}":           "repository",
		"flags: [v=2]":                                       "flags",
		"flags: [--max-concurrent-rollouts=5]":               "Set the value maxConcurrentRollouts",
		"controlPlane: {resources: {limit: {memory: 1Gi}}}":  "limit",
		"controlPlane: {resources: {limits: {memory: 1GB}}}": "memory",
		"tolerations: [{efect: NoSchedule}]":                 "efect",
		"nodeSelector: {ssd: true}":                          "ssd",
		"podLabels: {control-plane: mine}":                   "selects its pods",
		`monitoring: {enabled: "false"}`:                     "enabled",
	} {
		if out, err := template(t, chart(), values); err == nil || !strings.Contains(string(out), named) {
			t.Errorf("%s: %v, want an error with %q\n%.500s", values, err, named, out)
		}
	}
}
