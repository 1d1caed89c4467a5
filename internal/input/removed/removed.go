// Package removed knows the flags and feature gates that Kubernetes 1.31 to 1.37 have removed or locked. A component
// does not start with such a setting.
package removed

import (
	"fmt"
	"strconv"
	"strings"
)

// NewestMinor is the newest minor version whose removals are known.
const NewestMinor = 37

// flags contains the minor version that has removed a flag, by the key of config.yaml. Source: the definitions of the
// flags in the modules k8s.io/kubernetes, apiserver, cloud-provider and controller-manager, compared between the first
// releases of 1.30 to 1.37, and the changelogs of Kubernetes. For the scheduler and the cloud controller, only gates count.
var flags = map[string]map[string]int{
	"kubelet-arg": byName(map[int]string{
		31: "iptables-drop-bit iptables-masquerade-bit keep-terminated-pod-volumes",
		34: "cloud-config register-schedulable",
		35: "pod-infra-container-image",
		37: `application-metrics-count-limit boot-id-file container-hints containerd containerd-namespace enable-load-reader
			event-storage-age-limit event-storage-event-limit global-housekeeping-interval log-cadvisor-usage machine-id-file
			storage-driver-buffer-duration storage-driver-db storage-driver-host storage-driver-password storage-driver-secure
			storage-driver-table storage-driver-user`,
	}),
	"kube-apiserver-arg": byName(map[int]string{
		31: "cloud-provider-gce-l7lb-src-cidrs cloud-provider-gce-lb-src-cidrs",
		33: "cloud-config cloud-provider",
	}),
	"kube-controller-manager-arg": byName(map[int]string{
		31: `horizontal-pod-autoscaler-downscale-delay horizontal-pod-autoscaler-upscale-delay volume-host-allow-local-loopback
			volume-host-cidr-denylist`,
		37: "concurrent-service-syncs",
	}),
	"kube-proxy-arg":                    byName(map[int]string{31: "proxy-port-range"}),
	"kube-scheduler-arg":                {},
	"kube-cloud-controller-manager-arg": {},
}

func byName(byMinor map[int]string) map[string]int {
	out := map[string]int{}
	for minor, names := range byMinor {
		for name := range strings.FieldsSeq(names) {
			out[name] = minor
		}
	}
	return out
}

// Split returns the name and value of an argument, as RKE2 (k3s-io/k3s: pkg/util, GetArgs) and Kubernetes read them.
func Split(argument string) (name, value string) {
	name, value, _ = strings.Cut(strings.TrimLeft(argument, "- "), "=")
	return strings.ReplaceAll(strings.TrimRight(name, "+-"), "_", "-"), value
}

// InArgument returns why a component of Kubernetes 1.minor does not start with an argument, nothing if no reason is
// known. key is the key of config.yaml. With the minor version 0, all versions count. The texts contain no values.
func InArgument(key, argument string, minor int) []string {
	known, isComponent := flags[key]
	name, value := Split(argument)
	if since := known[name]; reached(since, minor) {
		return []string{fmt.Sprintf("Kubernetes 1.%d has removed the flag --%s, and %s does not start with the flag: remove the argument",
			since, name, strings.TrimSuffix(key, "-arg"))}
	}
	if !isComponent || name != "feature-gates" {
		return nil
	}
	var out []string
	for pair := range strings.SplitSeq(value, ",") {
		gate, text, _ := strings.Cut(pair, "=")
		// The API server and the controller manager accept the name of the component before a gate.
		gate = strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(gate), "kube:"))
		if enabled, err := strconv.ParseBool(strings.TrimSpace(text)); err == nil {
			out = append(out, InGate(gate, enabled, minor)...)
		}
	}
	return out
}

// InGate is InArgument for one feature gate.
func InGate(gate string, enabled bool, minor int) []string {
	const effect = "and the component does not start with this setting: remove the gate"
	if since := removedGates[gate]; reached(since, minor) {
		return []string{fmt.Sprintf("Kubernetes 1.%d has removed the feature gate %s, %s", since, gate, effect)}
	}
	since := lockedOn[gate]
	if enabled {
		since = lockedOff[gate]
	}
	if reached(since, minor) {
		return []string{fmt.Sprintf("the feature gate %s is locked to %t in Kubernetes 1.%d and later, %s", gate, !enabled, since, effect)}
	}
	return nil
}

func reached(since, minor int) bool { return since > 0 && (minor == 0 || minor >= since) }
