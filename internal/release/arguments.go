package release

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// The keys of config.yaml with the arguments of the components of Kubernetes.
const (
	kubelet           = "kubelet-arg"
	kubeProxy         = "kube-proxy-arg"
	apiServer         = "kube-apiserver-arg"
	controllerManager = "kube-controller-manager-arg"
	scheduler         = "kube-scheduler-arg"
	cloudController   = "kube-cloud-controller-manager-arg"
)

const (
	sourceOfFlags = "the definitions of the flags in k8s.io/kubernetes, apiserver, cloud-provider and controller-manager, " +
		"compared between the first releases of the minor versions, and the changelogs of Kubernetes"
	sourceOfGates = "the definitions of the feature gates in k8s.io/kubernetes, apiserver, controller-manager and component-base, " +
		"compared between the first releases of the minor versions"
)

// removedFlags contains the minor version that has removed a flag, by the key of config.yaml. For the scheduler and the
// cloud controller, only gates count.
var removedFlags = map[string]map[string]int{
	kubelet: byName(map[int]string{
		31: "iptables-drop-bit iptables-masquerade-bit keep-terminated-pod-volumes",
		34: "cloud-config register-schedulable",
		35: "pod-infra-container-image",
		37: `application-metrics-count-limit boot-id-file container-hints containerd containerd-namespace enable-load-reader
			event-storage-age-limit event-storage-event-limit global-housekeeping-interval log-cadvisor-usage machine-id-file
			storage-driver-buffer-duration storage-driver-db storage-driver-host storage-driver-password storage-driver-secure
			storage-driver-table storage-driver-user`,
	}),
	apiServer: byName(map[int]string{
		31: "cloud-provider-gce-l7lb-src-cidrs cloud-provider-gce-lb-src-cidrs",
		33: "cloud-config cloud-provider",
	}),
	controllerManager: byName(map[int]string{
		31: `horizontal-pod-autoscaler-downscale-delay horizontal-pod-autoscaler-upscale-delay volume-host-allow-local-loopback
			volume-host-cidr-denylist`,
		37: "concurrent-service-syncs",
	}),
	kubeProxy: byName(map[int]string{31: "proxy-port-range"}),
}

// removedAPIs contains the minor version from which the API server no longer registers a version of an API.
var removedAPIs = byName(map[int]string{
	32: "coordination.k8s.io/v1alpha1",
	34: "networking.k8s.io/v1alpha1",
	35: "storagemigration.k8s.io/v1alpha1",
	36: "autoscaling/v2beta1 autoscaling/v2beta2 scheduling.k8s.io/v1alpha1",
	37: "scheduling.k8s.io/v1alpha2",
})

func byName(byMinor map[int]string) map[string]int {
	out := map[string]int{}
	for number, names := range byMinor {
		for name := range strings.FieldsSeq(names) {
			out[name] = number
		}
	}
	return out
}

func sorted[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// flag returns the pattern for an argument up to its value, in each notation that effective.Split reads.
func flag(name string) string { return "^[- ]*" + strings.ReplaceAll(name, "-", "[-_]") + "[-+]*" }

// flagLists is the condition for a flag whose value is a list with commas.
func flagLists(key, name, item string) Condition { return has(key, flag(name)+"=(.*,)? *"+item) }

func argumentChanges() []Change { return slices.Concat(flagChanges(), apiChanges(), gateChanges()) }

func flagChanges() []Change {
	var rows []Change
	for _, key := range sorted(removedFlags) {
		component := strings.TrimSuffix(key, "-arg")
		for _, name := range sorted(removedFlags[key]) {
			since := removedFlags[key][name]
			rows = append(rows, Change{
				Since: minor(since), Name: component + " --" + name, When: []Condition{has(key, flag(name)+"(=|$)")}, Effect: NoStart,
				Problem: fmt.Sprintf("Kubernetes 1.%d has removed the flag --%s, and %s does not start with the flag", since, name, component),
				Advice:  "remove the argument", Source: sourceOfFlags,
			})
		}
	}
	return rows
}

func apiChanges() []Change {
	var rows []Change
	for _, name := range sorted(removedAPIs) {
		rows = append(rows, Change{
			Since: minor(removedAPIs[name]), Name: "kube-apiserver --runtime-config=" + name, Effect: NoStart,
			When: []Condition{flagLists(apiServer, "runtime-config", regexp.QuoteMeta(name)+" *([/=,]|$)")},
			Problem: fmt.Sprintf("Kubernetes 1.%d has removed the API %s, and kube-apiserver does not start if runtime-config names the API",
				removedAPIs[name], name),
			Advice: "remove the API from the argument",
			Source: "k8s.io/kubernetes: pkg/apis/*/install; k8s.io/apiserver: pkg/server/resourceconfig",
		})
	}
	return rows
}

func gateChanges() []Change {
	var rows []Change
	add := func(gate, name, values, problem string, since int, until Start) {
		// The API server and the controller manager accept the name of the component before a gate.
		pattern := "(^|" + flag("feature-gates") + "=(.*,)? *(kube:)? *)" + gate + " *= *(" + values + ") *(,|$)"
		keys := []string{apiServer, cloudController, controllerManager, kubeProxy, scheduler, kubelet, KubeletFile}
		rows = append(rows, Change{
			Since: minor(since), Until: until, Name: name, When: []Condition{{Keys: keys, Pattern: pattern}}, Effect: NoStart,
			Problem: problem + ", and the component does not start with this setting", Advice: "remove the gate", Source: sourceOfGates,
		})
	}
	for _, gate := range sorted(removedGates) {
		since := removedGates[gate]
		add(gate, gate, yes+"|"+no, fmt.Sprintf("Kubernetes 1.%d has removed the feature gate %s", since, gate), since, nil)
	}
	for _, lock := range []struct {
		gates  map[string]int
		to     bool
		others string
	}{{lockedOn, true, no}, {lockedOff, false, yes}} {
		for _, gate := range sorted(lock.gates) {
			var until Start
			if removal, isRemoved := removedGates[gate]; isRemoved {
				until = minor(removal)
			}
			problem := fmt.Sprintf("the feature gate %s is locked to %t in Kubernetes 1.%d and later", gate, lock.to, lock.gates[gate])
			add(gate, fmt.Sprintf("%s=%t", gate, !lock.to), lock.others, problem, lock.gates[gate], until)
		}
	}
	return rows
}
