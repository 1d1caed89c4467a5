package nodetask

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// ChangedFieldsAnnotation names the fields that admission has changed in the pod of a task. Drover reports them if the
// pod does not start.
//
// Set by Drover on: Pod.
const ChangedFieldsAnnotation = "rke2.controlplane.cluster.x-k8s.io/changed-fields"

const ownContainer = "containers[" + containerName + "]."

var (
	// defaulted are the fields that every API server sets.
	defaulted = []string{
		"schedulerName", "serviceAccount", "serviceAccountName", "imagePullSecrets", "priority", "preemptionPolicy", ownContainer + "terminationMessagePath",
	}
	// harmless are the beginnings of the fields that don't keep a privileged pod from its work.
	harmless = []string{
		"priorityClassName", "tolerations", "dnsConfig", "resources", "securityContext.seccompProfile",
		ownContainer + "resources", ownContainer + "env[", ownContainer + "securityContext.seccompProfile",
	}
)

// changedFields returns the paths of the fields that differ between two specs. A value may be secret, and is left out.
func changedFields(sent, admitted *corev1.Pod) []string {
	return differences("", treeOf(sent.Spec), treeOf(admitted.Spec))
}

func treeOf(spec corev1.PodSpec) (tree any) {
	text, _ := json.Marshal(spec) // every PodSpec can be marshaled
	_ = json.Unmarshal(text, &tree)
	return tree
}

func differences(path string, a, b any) []string {
	fields := func(value any) map[string]any {
		object, _ := value.(map[string]any)
		return object
	}
	switch {
	case slices.Contains(defaulted, path), reflect.DeepEqual(a, b), a == nil && b == "":
		return nil
	case fields(a) != nil || fields(b) != nil:
		var out []string
		for _, key := range keysOf(fields(a), fields(b)) {
			out = append(out, differences(strings.TrimPrefix(path+"."+key, "."), fields(a)[key], fields(b)[key])...)
		}
		return out
	}
	var out []string
	was, is := byName(a), byName(b)
	for _, name := range keysOf(was, is) {
		item := path + "[" + name + "]"
		if was[name] == nil || is[name] == nil {
			out = append(out, item)
		} else {
			out = append(out, differences(item, was[name], is[name])...)
		}
	}
	if len(was)+len(is) == 0 {
		return []string{path}
	}
	return out
}

// byName returns the items of a list that have a name.
func byName(value any) map[string]any {
	out := map[string]any{}
	list, _ := value.([]any)
	for _, item := range list {
		object, _ := item.(map[string]any)
		if name, named := object["name"].(string); named {
			out[name] = item
		}
	}
	return out
}

func keysOf(a, b map[string]any) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}

// summary returns the first of some fields, and those with an effect before the others.
func summary(fields []string) string {
	const named = 5
	fields = slices.Concat(slices.DeleteFunc(slices.Clone(fields), isHarmless), slices.DeleteFunc(slices.Clone(fields), func(f string) bool { return !isHarmless(f) }))
	if len(fields) > named {
		return fmt.Sprintf("%s and %d more", strings.Join(fields[:named], ", "), len(fields)-named)
	}
	return strings.Join(fields, ", ")
}

func isHarmless(field string) bool {
	return slices.ContainsFunc(harmless, func(prefix string) bool { return strings.HasPrefix(field, prefix) })
}

func trialOf(sent, admitted *corev1.Pod) Trial {
	// Any other value of these fields keeps the pod out of the host.
	needed := []string{"hostPID", ownContainer + "securityContext.privileged", ownContainer + "securityContext.runAsUser"}
	if forbidsRoot(admitted) {
		needed = append(needed, "securityContext.runAsNonRoot", ownContainer+"securityContext.runAsNonRoot")
	}
	var out Trial
	for _, field := range changedFields(sent, admitted) {
		switch {
		case slices.Contains(needed, field):
			out.Fatal = append(out.Fatal, field)
		case !isHarmless(field):
			out.Doubtful = append(out.Doubtful, field)
		}
	}
	return out
}

func forbidsRoot(pod *corev1.Pod) bool {
	for _, c := range pod.Spec.Containers {
		if c.Name == containerName && c.SecurityContext != nil && c.SecurityContext.RunAsNonRoot != nil {
			return *c.SecurityContext.RunAsNonRoot
		}
	}
	return pod.Spec.SecurityContext != nil && ptr.Deref(pod.Spec.SecurityContext.RunAsNonRoot, false)
}
