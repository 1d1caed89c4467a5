package host

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/management/provider"
)

// startPlane starts a management cluster with an infrastructure provider and all current providers. startPlane calls
// step before each step. ends contains a function for each of the current providers, which ends the provider.
func (h *host) startPlane(ctx context.Context, name string, site *machine.Site, now []*provider.Provider, step func(string)) (_ *management.Plane, ends []func(), err error) {
	step("management cluster (etcd, kube-apiserver)")
	plane, err := management.Start(ctx, management.Config{
		Folder: h.Folder, Name: name, Site: site, Bin: h.bin, Providers: h.providers, InPlaceUpdates: h.InPlaceUpdates,
	})
	if err != nil {
		return nil, nil, err
	}
	step("kinds and webhooks")
	if err := plane.InstallKinds(ctx, now...); err != nil {
		return nil, nil, err
	}
	step("infrastructure provider")
	if err := h.lab.cloud.StartProvider(ctx, plane.REST()); err != nil {
		return nil, nil, err
	}
	for i, p := range now {
		step("provider " + p.Name)
		var request control.StartRequest
		if isUnderTest := i == 1; isUnderTest {
			request.Args = h.lab.lastArgs()
		}
		running, err := plane.StartProvider(ctx, p, request)
		if err != nil {
			return nil, nil, err
		}
		ends = append(ends, running.Stop)
	}
	return plane, ends, nil
}

// addPlane starts another management cluster with the same binaries and flags as the first one. The cluster runs until
// life ends; wait limits only the start.
func (h *host) addPlane(life, wait context.Context, name string) error {
	site, err := h.lab.machines.AddSite()
	if err != nil {
		return err
	}
	step := func(what string) { h.log.Info("starting a management cluster", "name", name, "step", what) }
	return startWithin(life, wait, func(ctx context.Context) error {
		_, _, err := h.startPlane(ctx, name, site, h.providers, step)
		return err
	})
}

// starter returns the function that starts a provider again. After an upgrade, the function starts the new provider.
func starter(life context.Context, plane *management.Plane, current *provider.Provider) startFunc {
	return func(wait context.Context, request control.StartRequest) (func(), error) {
		if request.Upgrade != "" {
			next, err := provider.Load(request.Upgrade)
			if err != nil {
				return nil, err
			}
			if err := plane.Upgrade(wait, current, next); err != nil {
				return nil, err
			}
			current = next
		}
		return startLater(life, wait, plane, current, request)
	}
}

// startLater starts a provider on a management cluster whose kinds are installed. The API server calls the provider's
// webhooks only when the provider is ready. The provider runs until life ends; wait limits only the start.
func startLater(life, wait context.Context, plane *management.Plane, p *provider.Provider, request control.StartRequest) (end func(), err error) {
	err = startWithin(life, wait, func(ctx context.Context) error {
		running, err := plane.StartProvider(ctx, p, request)
		if err != nil {
			return err
		}
		end = running.Stop
		return plane.PassToProvider(ctx, p)
	})
	if err != nil && end != nil {
		end()
		end = nil
	}
	return end, err
}

// startWithin calls start with a context that ends with life. Until start returns, the context also ends with wait. If
// start fails, the context has ended.
func startWithin(life, wait context.Context, start func(ctx context.Context) error) error {
	ctx, cancel := context.WithCancel(life)
	stop := context.AfterFunc(wait, cancel)
	err := start(ctx)
	if !stop() {
		err = errors.Join(err, wait.Err())
	}
	if err != nil {
		cancel()
	}
	return err
}

// managements are all management clusters except the first one.
type managements struct {
	mu    sync.Mutex
	begin func(wait context.Context, name string) error // nil while the lab starts
	known map[string]bool
}

func (m *managements) startWith(begin func(wait context.Context, name string) error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.begin, m.known = begin, map[string]bool{}
}

// AddManagement implements control.Lab. Calls run one after the other. After a failed start, the name can't be used again,
// because its directory is not empty.
func (m *managements) AddManagement(wait context.Context, name string) error {
	if problems := validation.IsDNS1123Label(name); len(problems) > 0 {
		return fmt.Errorf("the name %q of a management cluster must be a DNS label: %s", name, strings.Join(problems, "; "))
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.begin == nil:
		return errors.New("the lab is still starting")
	case m.known[name]:
		return fmt.Errorf("a management cluster %s was started already", name)
	}
	m.known[name] = true
	if err := m.begin(wait, name); err != nil {
		return fmt.Errorf("start management cluster %s: %w", name, err)
	}
	return nil
}
