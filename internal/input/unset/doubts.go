package unset

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/drover-project/drover/internal/input/window"
)

var windowPaths = []string{"spec.rollout.windows", "spec.template.spec.rollout.windows"}

// Doubts returns warnings about empty values that count as not set, and so move the maintenance windows of a control
// plane or a template. Charts write both values on purpose too, so they are not refused.
func Doubts(object map[string]any) []string {
	var out []string
	for _, path := range windowPaths {
		value, _, _ := unstructured.NestedFieldNoCopy(object, strings.Split(path, ".")...)
		windows, isList := value.([]any)
		if isList && len(windows) == 0 {
			out = append(out, path+": is empty, so a rollout may begin at any time")
		}
		for i, item := range windows {
			members, _ := item.(map[string]any)
			if zone, isSet := members["timeZone"]; isSet && (zone == nil || zone == "") {
				out = append(out, fmt.Sprintf("%s[%d].timeZone: is empty, so the window opens by UTC", path, i))
			}
		}
	}
	return out
}

// WrongDays returns the items of days that are no day. The schema refuses them too, but lists each spelling of each day.
func WrongDays(object map[string]any) Refusal {
	var out Refusal
	for _, path := range windowPaths {
		value, _, _ := unstructured.NestedFieldNoCopy(object, strings.Split(path, ".")...)
		windows, _ := value.([]any)
		for i, item := range windows {
			members, _ := item.(map[string]any)
			days, _, _ := unstructured.NestedStringSlice(members, "days")
			for n, day := range days {
				out = append(out, window.CheckDay(field.NewPath(path).Index(i).Child("days").Index(n), day)...)
			}
		}
	}
	return out
}
