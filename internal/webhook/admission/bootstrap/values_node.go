package bootstrap

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	cliflag "k8s.io/component-base/cli/flag"
	kubeletapis "k8s.io/kubelet/pkg/apis"
)

// labels validates a value of the kubelet's flag --node-labels, as ValidateKubeletFlags of Kubernetes does. RKE2 joins
// the items of node-label with commas. A label without = has an empty value.
func labels(v value) {
	parsed := cliflag.ConfigurationMap{}
	if err := parsed.Set(v.text); err != nil {
		v.refuse(v.text, "%v", err)
	}
	for _, key := range sorted(parsed) {
		if faults := validation.IsQualifiedName(key); len(faults) > 0 {
			v.refuse(key, "the kubelet does not start with the label key %q: use key=value; %s", key, faults[0])
		} else if isKubernetesLabel(key) && !kubeletapis.IsKubeletLabel(key) {
			v.refuse(key, "the kubelet does not start with the label %s, because a node must not set this label itself: use your own prefix or "+
				"node.kubernetes.io/; for a role, set the label in the metadata of the Machines, and Cluster API copies the label to the Nodes", key)
		}
		if faults := validation.IsValidLabelValue(parsed[key]); len(faults) > 0 {
			v.refuse(parsed[key], "the kubelet does not start with the label value %q: %s", parsed[key], faults[0])
		}
	}
}

func isKubernetesLabel(key string) bool {
	prefix, _, ok := strings.Cut(key, "/")
	return ok && (strings.HasSuffix("."+prefix, ".kubernetes.io") || strings.HasSuffix("."+prefix, ".k8s.io"))
}

// taintSet contains the key and effect of each taint of a node.
type taintSet map[string]bool

var taintEffects = []corev1.TaintEffect{corev1.TaintEffectNoSchedule, corev1.TaintEffectPreferNoSchedule, corev1.TaintEffectNoExecute}

// item validates an item of node-taint. The table of releases refuses commas in the releases that don't split at them.
func (seen taintSet) item(v value) {
	if runs := v.machine.node.Version; strings.Contains(v.text, ",") && !runs.IsZero() && runs.Minor < 32 {
		v.warn(v.text, "RKE2 1.32 and later do not start with several taints in one item: use one item for each taint")
	}
	seen.add(v)
}

// add validates taints with commas between them. The rules are those of ParseTaints in k8s.io/kubernetes, which is not
// a library.
func (seen taintSet) add(v value) {
	for taint := range strings.SplitSeq(v.text, ",") {
		taint, removal := strings.CutSuffix(taint, "-")
		pair, effect, hasEffect := strings.Cut(taint, ":")
		key, content, _ := strings.Cut(pair, "=")
		if !hasEffect && (!removal || key != pair) {
			v.refuse(taint, "the kubelet does not start with a taint without an effect: use key=value:NoSchedule or key:NoSchedule")
			continue
		}
		if hasEffect && !slices.Contains(taintEffects, corev1.TaintEffect(effect)) {
			v.refuse(effect, "the kubelet does not start with the taint effect %q: use NoSchedule, PreferNoSchedule or NoExecute", effect)
		}
		if faults := validation.IsQualifiedName(key); len(faults) > 0 {
			v.refuse(key, "the kubelet does not start with the taint key %q: %s", key, faults[0])
		}
		if faults := validation.IsValidLabelValue(content); len(faults) > 0 {
			v.refuse(content, "the kubelet does not start with the taint value %q: %s", content, faults[0])
		}
		id := key + ":" + effect
		switch {
		case removal:
			v.warn(taint, "has no effect, because a dash at the end removes a taint, and a new node has none")
		case seen[id]:
			v.refuse(id, "the kubelet does not start with two taints %s: remove one of the taints", id)
		default:
			seen[id] = true
		}
	}
}

// nodeName validates a name as the API server does. RKE2 converts the name to lower case.
func nodeName(v value) {
	name := strings.ToLower(strings.TrimSpace(v.text))
	if faults := validation.IsDNS1123Subdomain(name); len(faults) > 0 {
		v.refuse(v.text, "the API server refuses a Node with this name: %s", faults[0])
	} else if len(name) > validation.DNS1123LabelMaxLength {
		v.warn(v.text, "the name is too long for the label %s, so the Node may not register: use at most 63 characters", corev1.LabelHostname)
	}
}

func annotationKey(v value) {
	if faults := validation.IsQualifiedName(strings.ToLower(v.text)); len(faults) > 0 {
		v.warn(v.text, "the Node receives none of the annotations, because the API server refuses this key: %s", faults[0])
	}
}
