package guest

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// service is a service of a unit file: one of the machine's own services, or a fileUnit.
type service interface {
	Start(ctx context.Context) error
	Stop(ctx context.Context) error
	Status() UnitStatus
}

// manager contains the machine's services by name.
type manager struct {
	// units are the own services of every machine. Only one of them can run at a time.
	units map[string]*unit

	mu        sync.Mutex
	fileUnits map[string]*fileUnit // other services that were requested
	jobs      []*job
}

func newManager() *manager {
	m := &manager{fileUnits: map[string]*fileUnit{}, units: map[string]*unit{}}
	for _, name := range []string{"rke2-server", "rke2-agent", NodeService} {
		m.units[name] = &unit{name: name, state: UnitInactive}
	}
	return m
}

// errNotFound and errMasked are reasons of systemd for not starting a unit.
var (
	errNotFound = errors.New("not found")
	errMasked   = errors.New("masked")
)

// find returns the service with this name. A service of another unit file must have Type=oneshot or Type=simple.
func (m *manager) find(name string) (service, error) {
	if u, ok := m.units[name]; ok {
		return u, nil
	}
	file := findUnitFile(name)
	switch {
	case file.path == "":
		return nil, errNotFound
	case file.masked:
		return nil, errMasked
	}
	settings, err := readUnit(name)
	if err != nil {
		return nil, err
	}
	if settings.kind != "oneshot" && settings.kind != "simple" {
		return nil, fmt.Errorf("a lab machine runs its own services and those of Type=oneshot or Type=simple, not of Type=%s", settings.kind)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.fileUnits[name] == nil {
		m.fileUnits[name] = &fileUnit{name: name, state: UnitInactive}
	}
	return m.fileUnits[name], nil
}

// launch evaluates ExecCondition and the unit file, and starts the service.
func (m *manager) launch(ctx context.Context, s service) error {
	switch file := findUnitFile(s.Status().Name); {
	case file.masked:
		return errMasked
	case file.path == "":
		return errNotFound
	}
	if u, ok := s.(*unit); ok {
		if other := m.beside(u); other != nil {
			u.logf("skipped: %s.service is %s (ExecCondition)", other.name, other.Status().State)
			return nil
		}
	}
	return s.Start(ctx)
}

// beside returns another running service of the machine's own services.
func (m *manager) beside(u *unit) *unit {
	for _, other := range m.units {
		if other != u && other.Status().State != UnitInactive {
			return other
		}
	}
	return nil
}

// shutDown stops all services as systemd does before a reboot, so that their programs get SIGTERM.
func (m *manager) shutDown() {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	var wg sync.WaitGroup
	for _, u := range m.units {
		wg.Go(func() { _ = u.Stop(ctx) })
	}
	m.mu.Lock()
	for _, u := range m.fileUnits {
		wg.Go(func() { _ = u.Stop(ctx) })
	}
	m.mu.Unlock()
	wg.Wait()
	report(Report{Reboot: true})
}
