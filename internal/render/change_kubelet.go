package render

import (
	"reflect"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/input/effective"
)

// kubeletSetting is a setting of the kubelet as an argument, and as a key of a KubeletConfiguration. One may be empty.
type kubeletSetting struct{ argument, key string }

// fixedKubeletSettings count only at the registration, or the checkpoints, control groups and DNS of running pods
// depend on them. RKE2 copies config and config-dir into its drop-in directory, and never removes the copy (k3s-io/k3s:
// pkg/daemons/agent, extractConfigArgs).
var fixedKubeletSettings = []kubeletSetting{
	{"cert-dir", ""}, {"cgroup-driver", "cgroupDriver"}, {"cgroup-root", "cgroupRoot"}, {"cgroups-per-qos", "cgroupsPerQOS"},
	{"cloud-provider", ""}, {"cluster-dns", "clusterDNS"}, {"cluster-domain", "clusterDomain"},
	{"config", ""}, {"config-dir", ""}, {"container-runtime-endpoint", "containerRuntimeEndpoint"},
	{"cpu-manager-policy", "cpuManagerPolicy"}, {"cpu-manager-policy-options", "cpuManagerPolicyOptions"},
	{"hostname-override", ""}, {"memory-manager-policy", "memoryManagerPolicy"}, {"node-ip", ""}, {"node-labels", ""},
	{"", "podLogsDir"}, {"protect-kernel-defaults", "protectKernelDefaults"}, {"provider-id", "providerID"},
	{"register-node", "registerNode"}, {"register-with-taints", "registerWithTaints"}, {"reserved-cpus", "reservedSystemCPUs"},
	{"reserved-memory", "reservedMemory"}, {"root-dir", ""}, {"topology-manager-policy", "topologyManagerPolicy"},
	{"topology-manager-policy-options", "topologyManagerPolicyOptions"}, {"topology-manager-scope", "topologyManagerScope"},
	{"", "userNamespaces"},
}

var fixedKubeletArguments, fixedKubeletKeys = kubeletNames(fixedKubeletSettings)

// reservations are part of the checkpoints of a static CPU or memory policy.
var reservations = []kubeletSetting{{"kube-reserved", "kubeReserved"}, {"system-reserved", "systemReserved"}}

// kubeletNames returns the arguments and the keys of settings.
func kubeletNames(settings []kubeletSetting) (arguments, keys []string) {
	for _, s := range settings {
		arguments = append(arguments, s.argument)
		keys = append(keys, s.key)
	}
	isEmpty := func(name string) bool { return name == "" }
	return slices.DeleteFunc(arguments, isEmpty), slices.DeleteFunc(keys, isEmpty)
}

// KubeletKeyExceptions returns the keys of the kubelet's configuration files that do not change in place.
func KubeletKeyExceptions() []string { return fixedKubeletKeys }

// isKubeletFile reports whether the kubelet reads a file of the spec as its configuration.
func (s *hostState) isKubeletFile(target string) bool {
	return slices.ContainsFunc(s.node.Config.KubeletFiles, func(f effective.KubeletFile) bool { return f.Path == target })
}

// hasStaticPolicy reports whether the kubelet assigns CPUs or memory to pods.
func (s *hostState) hasStaticPolicy() bool {
	cpu, _ := s.node.Config.Kubelet("cpu-manager-policy", "cpuManagerPolicy")
	memory, _ := s.node.Config.Kubelet("memory-manager-policy", "memoryManagerPolicy")
	return strings.EqualFold(cpu.Text, "static") || strings.EqualFold(memory.Text, "static")
}

// fixedInKubelet returns the settings that the running kubelet can't change.
func (s *hostState) fixedInKubelet() (arguments, keys []string) {
	if s.hasStaticPolicy() {
		return kubeletNames(slices.Concat(fixedKubeletSettings, reservations))
	}
	return fixedKubeletArguments, fixedKubeletKeys
}

// kubeletFileReplacementReason returns why a changed configuration file of the kubelet needs a replacement, or nothing.
func kubeletFileReplacementReason(was, want *hostState, target string) string {
	keys, why := changedKeysOfFile(was, want, target, "the kubelet")
	if why != "" {
		return why
	}
	_, fixed := was.fixedInKubelet()
	for _, key := range fixed {
		if !reflect.DeepEqual(keys[0][key], keys[1][key]) {
			return "a running node keeps its " + key
		}
	}
	return ""
}
