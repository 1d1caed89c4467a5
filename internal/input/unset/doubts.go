package unset

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Doubts returns warnings about empty values that count as not set, and so move the maintenance windows of a control
// plane or a template. Charts write both values on purpose too, so they are not refused.
func Doubts(object map[string]any) []string {
	var out []string
	for _, path := range []string{"spec.rollout.windows", "spec.template.spec.rollout.windows"} {
		value, _, _ := unstructured.NestedFieldNoCopy(object, strings.Split(path, ".")...)
		windows, isList := value.([]any)
		if isList && len(windows) == 0 {
			out = append(out, path+": is empty, so a rollout may begin at any time")
		}
		for i, item := range windows {
			window, _ := item.(map[string]any)
			if zone, isSet := window["timeZone"]; isSet && (zone == nil || zone == "") {
				out = append(out, fmt.Sprintf("%s[%d].timeZone: is empty, so the window opens by UTC", path, i))
			}
		}
	}
	return out
}
