package bootstrap

import (
	"path"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/render"
)

// keyValues validates each item that RKE2 reads, from a field, from extraConfig or from a file in config.yaml.d.
func keyValues(root value) {
	config := root.machine.node.Config
	for _, key := range config.Keys() {
		rule := ruleOf(key)
		if rule == nil {
			continue
		}
		for _, item := range config.Items(key) {
			if !item.Added {
				rule(root.item(key, item))
			}
		}
	}
	if config.Has("cloud-provider-config") && !config.Has("cloud-provider-name") && !root.machine.template {
		name := effective.Item{Field: "serverConfig.cloudProviderName", Doubtful: len(config.Unread) > 0}
		root.item("cloud-provider-name", name).refuse("", "RKE2 does not start with cloudProviderConfigMap alone: set a name such as external")
	}
}

// ruleOf returns the rule for the items of a key, nil if there is none.
//
//nolint:funlen // a table
func ruleOf(key string) func(value) {
	switch key {
	case "node-label":
		return labels
	case "node-taint":
		return taintSet{}.item
	case "node-name":
		return nodeName
	case "container-runtime-endpoint":
		return runtimeEndpoint
	case "snapshotter":
		return snapshotter
	case "pod-security-admission-config-file":
		return absolute
	case "system-default-registry":
		return defaultRegistry
	case "lb-server-port":
		return port
	case "tls-san":
		return alternativeNames
	case "node-ip", "node-external-ip", "cluster-dns":
		return ipAddresses
	case "bind-address":
		return func(v value) { ipAddress(v, v.text) }
	case "advertise-address":
		return advertiseAddress
	case "service-node-port-range":
		return portRange
	case "cluster-domain":
		return clusterDomain
	case "cloud-provider-name":
		return cloudProvider
	case "etcd-snapshot-schedule-cron":
		return snapshotSchedule
	case "etcd-snapshot-name":
		return snapshotName
	case "etcd-snapshot-retention":
		return retention
	case "control-plane-resource-requests", "control-plane-resource-limits":
		return pairs("etcd-memory=1Gi", resourceName, quantity)
	case "control-plane-probe-configuration":
		return pairs("etcd-startup-period-seconds=10", probeName, probeNumber)
	case "etcd-arg":
		return etcdArgument
	case "kubelet-arg":
		return kubeletArgument
	}
	switch {
	case strings.HasPrefix(key, "kube-") && strings.HasSuffix(key, "-arg"):
		return func(v value) { argument(v) }
	case strings.HasSuffix(key, "-image"):
		return image
	case strings.HasSuffix(key, "-extra-env"):
		return variable
	case strings.HasSuffix(key, "-extra-mount"):
		targets := map[string]bool{}
		return func(v value) { mount(v, targets) }
	case bucketRules[key] != nil:
		// The fields of the bucket may reach RKE2 in a Secret, so bucketValues validates them.
		return func(v value) {
			if !strings.Contains(v.path.String(), "backupConfig") {
				bucketRules[key](v)
			}
		}
	}
	return nil
}

// dropIns validates the files in config.yaml.d: their syntax, the types of their values, and what they replace.
func dropIns(root value, machine *render.Input) {
	config := root.machine.node.Config
	hidden := func(key string, item effective.Item) value {
		v := root.item(key, item)
		v.shown = field.OmitValueType{}
		return v
	}
	for _, f := range config.Unread {
		if !f.Invalid {
			continue
		}
		v := hidden("", effective.Item{Field: f.Field})
		if root.machine.scripts.MayReplace("", path.Base(f.File)) {
			v.unused = "your commands may change the file"
		}
		v.refuse("", "RKE2 does not start, because %s is not a YAML map: correct the file", f.File)
	}
	problems, warnings := render.CheckDropIns(*machine)
	for _, f := range problems {
		hidden(f.Key, f.Item).refuse(f.Item.Text, "%s", f.Text)
	}
	for _, f := range warnings {
		hidden(f.Key, f.Item).warn("", "%s", f.Text)
	}
	for _, item := range config.OfServers {
		hidden("", item).warn("", "has no effect, because the key is valid for servers only")
	}
	reported := map[string]bool{}
	for _, r := range config.Replaced {
		if !r.Added && !reported[r.Key] {
			hidden(r.Key, r.Item).warn("", "has no effect, because %s sets %s again: remove one of the two, or write %s+ to add to a list", r.By, r.Key, r.Key)
		}
		reported[r.Key] = true
	}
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
