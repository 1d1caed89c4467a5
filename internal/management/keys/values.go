package keys

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/workers"
)

// syntax describes the values that a setting understands.
type syntax struct {
	accepts func(string) bool
	// otherwise follows another value in a message.
	otherwise string
}

// syntaxes lacks the settings that accept any value.
var syntaxes = map[string]syntax{
	controlplanev1.HoldRolloutAnnotation:           {IsReason, "holds the rollout, like any value: to end the hold, remove the annotation"},
	controlplanev1.RolloutOrderAnnotation:          {IsOrder, "is not an order: " + OrderAdvice},
	controlplanev1.PassStopAnnotation:              {isNumber, "is not a revision, so the control plane stays stopped: use the number in status.wave.revision"},
	controlplanev1.PassWaveAnnotation:              {isNumber, "is not a revision, so later waves still wait: use the number in status.wave.revision"},
	controlplanev1.RestartedAtAnnotation:           {isTime, "is not a valid time, so no server is replaced: use a time such as 2026-03-09T09:00:00Z"},
	controlplanev1.LoadBalancerExclusionAnnotation: {isBoolean, `counts as "true": use "true" or "false"`},
	controlplanev1.RemediateSingleServerAnnotation: {isBoolean, `counts as "false": use "true" or "false"`},
	controlplanev1.AcceptedTemplatesAnnotation:     {areNames, "is not a list of templates: use names, separated by commas"},
	controlplanev1.IgnoredChartsAnnotation:         {areNames, "is not a list of HelmCharts: use names, separated by commas"},
	controlplanev1.InPlaceAnnotation:               {isMode, "is not a mode: use Never, Prefer or Require"},
	controlplanev1.SkipRotationAnnotation:          {IsReason, "protects the worker from restarts, like any value: remove the annotation instead"},
	controlplanev1.FollowServersAnnotation:         {workers.IsConsent, "allows no version: use Always, Never, or a version such as v1.36.3+rke2r1"},
	bootstrapv1.DataLimitAnnotation:                {isNumber, "is not a size, so no bootstrap data are written: use a number of bytes, or 0 for no limit"},
}

// OrderAdvice names the values for which IsOrder is true.
const OrderAdvice = "use a whole number of up to 9 digits, or " + controlplanev1.RolloutOrderUnlimited

// IsOrder reports whether a text is a valid order of a rollout.
func IsOrder(text string) bool {
	_, err := strconv.ParseInt(text, 10, 32)
	return err == nil || text == controlplanev1.RolloutOrderUnlimited
}

// valueProblem returns what is wrong with the value of a setting, empty for nothing.
func valueProblem(name, value string) string {
	if s, ok := syntaxes[name]; ok && !s.accepts(value) {
		return fmt.Sprintf("%.60q %s", value, s.otherwise)
	}
	return ""
}

// IsReason is false for a value that is meant to switch a setting off.
func IsReason(text string) bool {
	return !slices.Contains([]string{"false", "no", "off", "0"}, strings.ToLower(strings.TrimSpace(text)))
}

func isNumber(text string) bool {
	_, err := strconv.ParseUint(text, 10, 63)
	return err == nil
}

func isTime(text string) bool {
	_, err := time.Parse(time.RFC3339, text)
	return err == nil
}

func isBoolean(text string) bool { return text == "true" || text == "false" }

func isMode(text string) bool {
	mode := controlplanev1.InPlaceMode(text)
	return mode == controlplanev1.InPlaceNever || mode.Enabled()
}

func areNames(text string) bool {
	names := strings.Fields(strings.ReplaceAll(text, ",", " "))
	return !slices.ContainsFunc(names, func(name string) bool { return len(validation.IsDNS1123Subdomain(name)) > 0 })
}
