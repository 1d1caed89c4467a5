package bootstrap

import (
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	cliflag "k8s.io/component-base/cli/flag"
)

var flagName = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*$`)

// argument validates name=value, split as RKE2 does (k3s-io/k3s: pkg/util, GetArgs), and returns both parts. Findings
// do not contain the values of unknown flags, which can be secret.
func argument(v value) (string, value) {
	content := v
	v.shown = field.OmitValueType{}
	flag, text, _ := strings.Cut(strings.TrimPrefix(v.text, "--"), "=")
	flag = strings.TrimRight(strings.TrimPrefix(flag, "--"), "+-")
	content.text = text
	if !flagName.MatchString(flag) {
		v.refuse(flag, "the component does not start with this argument: use name=value or --name=value, without spaces around the name")
		return "", content
	}
	if strings.Contains(text, " --") {
		v.warn(text, "everything after the first = is the value of %s: use one item for each argument", flag)
		return "", content
	}
	// Kubernetes accepts underscores instead of dashes.
	flag = strings.ReplaceAll(flag, "_", "-")
	if flag == "feature-gates" {
		for gate := range strings.SplitSeq(text, ",") {
			if err := cliflag.NewMapStringBool(&map[string]bool{}).Set(gate); err != nil {
				content.refuse(gate, "the component does not start with the feature gate %q: use Name=true or Name=false", gate)
			}
		}
	}
	return flag, content
}

func kubeletArgument(v value) {
	switch flag, content := argument(v); {
	case flag == "node-labels":
		labels(content)
	case flag == "register-with-taints" && content.text != "":
		taintSet{}.add(content)
	}
}

// variable validates NAME=value for a static Pod. Findings do not contain the value, which can be secret.
func variable(v value) {
	name, _, hasValue := strings.Cut(v.text, "=")
	faults := validation.IsRelaxedEnvVarName(name)
	// The key of a map is part of the field.
	hasNameWithValue := strings.Contains(v.path.String(), "extraEnv["+name+"=")
	switch {
	case !hasValue:
		v.shown = field.OmitValueType{}
		v.warn(v.text, "RKE2 ignores the variable: use NAME=value")
	case len(faults) > 0:
		v.with(name, v.key).refuse(name, "the kubelet refuses a static Pod with this variable: %s", faults[0])
	case hasNameWithValue:
		v.with(name, v.key).warn(name, "the name of the variable ends at the first =: use the name as the key, and the value as the value")
	}
}

var hostPathTypes = []corev1.HostPathType{
	corev1.HostPathUnset, corev1.HostPathDirectoryOrCreate, corev1.HostPathDirectory, corev1.HostPathFileOrCreate,
	corev1.HostPathFile, corev1.HostPathSocket, corev1.HostPathCharDev, corev1.HostPathBlockDev,
}

// mount validates source:target[:ro|rw[:type]], split as RKE2 does (rancher/rke2: pkg/podtemplate, addExtraMounts).
// targets contains the earlier targets of the Pod.
func mount(v value, targets map[string]bool) {
	const refused = "the kubelet refuses a static Pod with this mount: "
	parts := strings.Split(v.text, ":")
	hasUnknownMode := len(parts) == 3 && !slices.Contains([]string{"ro", "rw"}, strings.ToLower(parts[2]))
	if len(parts) < 2 || len(parts) > 4 || hasUnknownMode {
		v.warn(v.text, "RKE2 ignores the mount: use the path in the container as the value, with :ro or :rw at the end if necessary")
		return
	}
	source, target := parts[0], parts[1]
	switch {
	case source == "" || target == "":
		v.refuse(v.text, refused+"use the path on the host as the key, and the path in the container as the value")
	case slices.Contains(strings.Split(source, "/"), ".."):
		v.refuse(source, refused+"use a path on the host without ..")
	case targets[target]:
		v.refuse(target, refused+"use each path in the container once")
	case len(parts) == 4 && !slices.Contains(hostPathTypes, corev1.HostPathType(parts[3])):
		v.refuse(parts[3], refused+"use a type of hostPath volumes, such as File or DirectoryOrCreate")
	case !path.IsAbs(source):
		v.warn(source, "the key is the path on the host: use an absolute path")
	}
	targets[target] = true
}
