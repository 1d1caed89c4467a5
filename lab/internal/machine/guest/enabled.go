package guest

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// startEnabled enables the services of the preset and starts them one after the other, like systemd at the first boot.
// If a service fails, the next service starts all the same. Other enabled services do not start, because the machine
// also sees the units of the computer that runs the lab.
func (m *manager) startEnabled() error {
	enabled, err := applyPreset()
	if err != nil {
		return err
	}
	var errs []error
	for _, name := range inOrder(enabled) {
		s, err := m.find(name)
		if err != nil {
			consolef("%s.service is not started: %v", name, err)
			continue
		}
		if err := m.start(s); err != nil {
			errs = append(errs, fmt.Errorf("%s.service: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

// startUnits starts the enabled services, like systemd at each later boot: side by side, unless After= or Before= says
// otherwise. Services of the computer that runs the lab do not start.
func (m *manager) startUnits() {
	foreign, err := os.ReadFile(computerUnitsFile)
	if err != nil {
		consolef("no service is started: %v", err)
		return
	}
	enabled, services := map[string]unitSettings{}, map[string]service{}
	for _, name := range enabledUnits() {
		if m.units[name] == nil && slices.Contains(strings.Fields(string(foreign)), name) {
			continue
		}
		if services[name], err = m.find(name); err != nil {
			consolef("%s.service is not started: %v", name, err)
			continue
		}
		// An own service starts without an order if a setting is not supported.
		enabled[name], _ = readUnit(name)
	}
	var jobs []*job
	for _, name := range inOrder(enabled) {
		jobs = append(jobs, m.enqueue(name))
	}
	for _, j := range jobs {
		go func() {
			if err := m.carryOut(j, services[j.name]); err != nil {
				consolef("%s.service: %v", j.name, err)
			}
		}()
	}
}

// computerUnitsFile lists the services that are enabled on the computer.
const computerUnitsFile = paths.RunDir + "/computer-units"

// enabledUnits returns the names of the enabled services.
func enabledUnits() []string {
	// The pattern is valid, so there is no error.
	names, _ := filepath.Glob(filepath.Join(wantsDir, "*.service"))
	for i, path := range names {
		names[i] = strings.TrimSuffix(filepath.Base(path), ".service")
	}
	return names
}

// applyPreset enables and disables services according to Ignition's preset, and returns the settings of the enabled
// services by name. Like systemd, applyPreset ignores services that do not exist.
func applyPreset() (map[string]unitSettings, error) {
	data, err := os.ReadFile(paths.PresetFile)
	if err != nil {
		return nil, fmt.Errorf("preset: %w", err)
	}
	enabled := map[string]unitSettings{}
	for line := range strings.Lines(string(data)) {
		verb, unit, _ := strings.Cut(strings.TrimSpace(line), " ")
		name, isService := strings.CutSuffix(unit, ".service")
		var err error
		switch {
		case !isService:
			err = fmt.Errorf("%s %s has no effect: a lab machine has services only", verb, unit)
		case verb == "disable":
			err = disableUnit(name)
		default:
			if err = enableUnit(name); err != nil {
				break
			}
			if enabled[name], err = readUnit(name); err != nil {
				return nil, err
			}
		}
		if err != nil {
			consolef("%v", err)
		}
	}
	return enabled, nil
}

// inOrder sorts units by their dependencies and by name. If dependencies contradict each other, the name decides.
func inOrder(units map[string]unitSettings) []string {
	left := slices.Sorted(maps.Keys(units))
	order := make([]string, 0, len(left))
	for len(left) > 0 {
		next := max(0, slices.IndexFunc(left, func(name string) bool {
			return !slices.ContainsFunc(left, func(other string) bool {
				return slices.Contains(units[name].after, other) || slices.Contains(units[other].before, name)
			})
		}))
		order = append(order, left[next])
		left = slices.Delete(left, next, next+1)
	}
	return order
}
