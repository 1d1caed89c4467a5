package nodetask

import (
	"maps"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/release"
)

// demandFiles returns the input of demands.awk, and the keys of config.yaml that it needs.
func demandFiles(demands []release.Demand) map[string]string {
	var rows []string
	keys := map[string]bool{"kubelet-arg": true} // The arguments name the files of the kubelet.
	add := func(verb string, conditions []release.Condition) {
		for _, c := range conditions {
			rows = append(rows, strings.Join([]string{verb, strings.Join(c.Keys, " "), c.Pattern, c.LastOf}, "\t"))
			for _, key := range c.Keys {
				keys[key] = true
			}
		}
	}
	for _, d := range demands {
		add("when", d.When)
		add("unless", d.Unless)
		rows = append(rows, "problem\t"+d.Problem)
	}
	return map[string]string{"demands": lines(rows), "demanded-keys": lines(slices.Sorted(maps.Keys(keys)))}
}
