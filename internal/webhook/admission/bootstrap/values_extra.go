package bootstrap

import (
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/input/extra"
	"github.com/drover-project/drover/internal/render"
)

// extraValues validates the values of extraConfig. Items that are added to the list of a field follow the rules of the
// field. The renderer validates the keys and the types, and refuses additions to labels and taints.
func extraValues(v value, machine *render.Input) {
	config := address.InAgent(machine.Config.AgentConfig).ExtraConfig
	for _, given := range sorted(config) {
		key := strings.TrimSuffix(given, "+")
		if rule := extraRule(key); rule != nil {
			v.entry(given).ofComponent(key, machine).checkEach(extra.Items(config[given].Raw), key, rule)
		}
	}
}

// ofComponent marks the arguments of a component that does not run as unused.
func (v value) ofComponent(key string, machine *render.Input) value {
	switch {
	case key == "kube-proxy-arg":
		return v.unless(&machine.Server, controlplanev1.DisableKubeProxy)
	case key == "kube-scheduler-arg":
		return v.unless(&machine.Server, controlplanev1.DisableScheduler)
	case key == "etcd-arg" && machine.Server.ExternalDatastoreSecret != nil:
		v.unused = "the datastore is external"
	}
	return v
}

// extraRule returns the rule for the items of a key, nil if there is none.
func extraRule(key string) func(value) {
	switch {
	case key == "tls-san":
		return alternativeNames
	case key == "node-ip" || key == "node-external-ip":
		return ipAddresses
	case key == "bind-address":
		return func(v value) { ipAddress(v, v.text) }
	case key == "control-plane-resource-requests" || key == "control-plane-resource-limits":
		return pairs("etcd-memory=1Gi", resourceName, quantity)
	case key == "control-plane-probe-configuration":
		return pairs("etcd-startup-period-seconds=10", probeName, probeNumber)
	case key == "etcd-arg":
		return etcdArgument
	case key == "kubelet-arg":
		return kubeletArgument
	case strings.HasPrefix(key, "kube-") && strings.HasSuffix(key, "-arg"):
		return func(v value) { argument(v) }
	case strings.HasSuffix(key, "-extra-env"):
		return assignedVariable
	case strings.HasSuffix(key, "-extra-mount"):
		targets := map[string]bool{}
		return func(v value) { mount(v, targets) }
	}
	return nil
}

// The names in pairs. RKE2 ignores other names, and keeps the spaces around a name.
const staticPods = `^(kube-apiserver|kube-scheduler|kube-controller-manager|kube-proxy|etcd|cloud-controller-manager)-`

var (
	resourceName = regexp.MustCompile(staticPods + `(cpu|memory)$`)
	probeName    = regexp.MustCompile(staticPods + `(liveness|readiness|startup)-(initial-delay-seconds|timeout-seconds|failure-threshold|period-seconds)$`)
)

// pairs returns the rule for name=value with commas between the pairs (rancher/rke2: pkg/podtemplate, config.go).
func pairs(example string, names *regexp.Regexp, rule func(v value, text string)) func(value) {
	return func(v value) {
		for pair := range strings.SplitSeq(v.text, ",") {
			name, text, ok := strings.Cut(pair, "=")
			switch {
			case !ok:
				v.refuse(pair, "RKE2 does not start, because %q has no value: use a pair such as %s", pair, example)
				continue
			case names.MatchString(name):
			case names.MatchString(strings.TrimSpace(name)):
				v.warn(name, "RKE2 ignores %q, because the name has a space: remove the spaces around commas and =", pair)
			default:
				v.warn(name, "RKE2 ignores %q, because the name is unknown: use a pair such as %s", pair, example)
			}
			rule(v, text)
		}
	}
}

// quantity accepts an empty text, which removes the default of RKE2.
func quantity(v value, text string) {
	if _, err := resource.ParseQuantity(text); err != nil && text != "" {
		v.warn(text, "has no effect, because %q is not a quantity: use a value such as 500m or 1Gi", text)
	}
}

func probeNumber(v value, text string) {
	if n, err := strconv.ParseInt(text, 10, 32); err != nil || n < 0 {
		v.refuse(text, "RKE2 does not start with the value %q: use a whole number from 0, without a unit", text)
	}
}

// assignedVariable validates NAME=value. Findings do not contain the value, which can be secret.
func assignedVariable(v value) {
	if name, _, ok := strings.Cut(v.text, "="); ok {
		variable(v.with(name, v.key))
		return
	}
	v.shown = field.OmitValueType{}
	v.warn(v.text, "RKE2 ignores the variable: use NAME=value")
}
