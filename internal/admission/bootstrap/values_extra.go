package bootstrap

import (
	"encoding/json"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// extraValues applies the rules of a list field to the items that extraConfig adds to the same key. The renderer
// validates the keys and the types, and refuses additions to labels and taints.
func extraValues(v value, agent *bootstrapv1.RKE2AgentConfig) {
	for _, given := range sorted(agent.ExtraConfig) {
		var rule func(value)
		switch key := strings.TrimSuffix(given, "+"); {
		case key == "tls-san":
			rule = alternativeNames
		case key == "kubelet-arg":
			rule = kubeletArgument
		case strings.HasPrefix(key, "kube-") && strings.HasSuffix(key, "-arg"):
			rule = func(v value) { argument(v) }
		case strings.HasSuffix(key, "-extra-mount"):
			targets := map[string]bool{}
			rule = func(v value) { mount(v, targets) }
		default:
			continue
		}
		var items []string
		if raw := agent.ExtraConfig[given].Raw; json.Unmarshal(raw, &items) != nil {
			items = make([]string, 1)
			if json.Unmarshal(raw, &items[0]) != nil {
				continue
			}
		}
		v.entry(given).checkEach(items, strings.TrimSuffix(given, "+"), func(v value) {
			if v.text != "" { // The renderer omits empty items here.
				rule(v)
			}
		})
	}
}
