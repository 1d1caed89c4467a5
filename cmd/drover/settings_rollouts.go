package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/drover-project/drover/internal/manager"
)

// rolloutSettings are the flags for rollout slots, waves and fleets.
type rolloutSettings struct {
	rollouts   int
	soak       time.Duration
	fleetLabel string
}

func (s *settings) addRolloutsTo(f *pflag.FlagSet) {
	f.IntVar(&s.rollouts, "max-concurrent-rollouts", 0, "Maximum number of control planes that roll out a change at the same time, in each fleet. A stuck rollout keeps its rollout slot. 0 means no limit (docs/operate/waves.md#limit-concurrent-rollouts).")
	f.DurationVar(&s.soak, "wave-soak-time", 0, "Time for which all control planes with a lower rollout-order must have been healthy before a control plane begins a change (e.g. 1h). 0 disables waves (docs/operate/waves.md).")
	f.StringVar(&s.fleetLabel, "fleet-label", "", "Key of the label that groups Namespaces into fleets, each with its own waves and rollout slots. A Namespace without the label is a fleet of its own. If empty, all control planes are one fleet (docs/operate/waves.md).")
}

func (s *settings) setRollouts(o *manager.Options) error {
	if s.rollouts < 0 {
		return fmt.Errorf("--max-concurrent-rollouts %d is invalid: use a number of control planes, or 0 for no limit", s.rollouts)
	}
	if s.rollouts > 0 && !o.ControlPlane {
		return fmt.Errorf("--max-concurrent-rollouts requires --provider %s or %s", controlPlaneProvider, bothProviders)
	}
	if s.soak < 0 {
		return fmt.Errorf("--wave-soak-time %s is invalid: use a duration such as 1h, or 0 for no waves", s.soak)
	}
	if s.soak > 0 && !o.ControlPlane {
		return fmt.Errorf("--wave-soak-time requires --provider %s or %s", controlPlaneProvider, bothProviders)
	}
	// The default of DROVER_FLEET_LABEL is a space, which stays if a tool replaces variables after it has parsed the YAML.
	if strings.TrimSpace(s.fleetLabel) == "" {
		s.fleetLabel = ""
	}
	if problems := validation.IsQualifiedName(s.fleetLabel); s.fleetLabel != "" && len(problems) > 0 {
		return fmt.Errorf("--fleet-label %q is invalid: use the key of a label without a value, such as example.com/team: %s", s.fleetLabel, problems[0])
	}
	if s.fleetLabel != "" && !o.ControlPlane {
		return fmt.Errorf("--fleet-label requires --provider %s or %s", controlPlaneProvider, bothProviders)
	}
	o.FleetLabel = s.fleetLabel
	o.MaxConcurrentRollouts = s.rollouts
	o.WaveSoakTime = s.soak
	return nil
}
