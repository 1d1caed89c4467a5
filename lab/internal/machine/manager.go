package machine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/util/workqueue"

	"github.com/drover-project/drover/lab/internal/machine/cgroup"
	"github.com/drover-project/drover/lab/internal/machine/disk"
	"github.com/drover-project/drover/lab/internal/machine/guest"
)

var (
	// ErrNotFound means that no machine has this name.
	ErrNotFound = errors.New("no such machine")
	// ErrExists means that a machine with this name exists.
	ErrExists = errors.New("a machine of this name exists")
	// ErrNotRunning means that the machine does not run.
	ErrNotRunning = errors.New("the machine is not running")
)

// Manager manages all machines of one lab. The methods are safe for concurrent use.
type Manager struct {
	// Releases is a directory with published releases of RKE2, which machines run instead of the lab's; empty for none.
	Releases string

	runDir  string
	network *network
	// losesUnsynced is true if new machines get a device.
	losesUnsynced bool

	mu       sync.Mutex
	machines map[string]*machine
	watchers map[*workqueue.Typed[string]]struct{} // with the names of changed machines
}

// machine is one booted machine. Manager.mu guards info.
type machine struct {
	info Info
	spec Spec
	fate *fate // set by the first call that ends the machine
	disk string
	// device has the files of the disk directory, except for the logs. Most machines have none.
	device *disk.Disk
	// mounts is the mount namespace of a machine with a device.
	mounts *os.File
	// powerErr is why the last power loss is not proven. It is valid once dead is closed.
	powerErr error
	// groups are the control groups that the machine has to itself, if it runs a published release.
	groups []cgroup.Group

	started chan struct{} // closed when process is set, or never will be
	process *os.Process   // its first process; nil if it could not be started
	up      chan struct{} // closed when it is Running
	dead    chan struct{} // closed when its last process is gone
}

// fate is the final state of a machine.
type fate struct {
	state  State
	reason string
	// isPowerLoss is false if the disk keeps all writes.
	isPowerLoss bool
}

// NewManager creates the bridge lab0 with the address 10.77.0.1/16 in the network namespace of this process. The
// machines' disks are in runDir/machines. Machines can't see this directory.
func NewManager(runDir string) (*Manager, error) {
	runDir, err := filepath.Abs(runDir)
	if err != nil {
		return nil, fmt.Errorf("run directory: %w", err)
	}
	network, err := newNetwork()
	if err != nil {
		return nil, err
	}
	return &Manager{
		runDir:   runDir,
		network:  network,
		machines: map[string]*machine{},
		watchers: map[*workqueue.Typed[string]]struct{}{},
	}, nil
}

// Boot starts a machine and returns when the machine's service manager responds. The user data is processed afterwards
// (Info.Boot). If ctx ends first, the machine is killed. A machine that fails to start stays in the list as Failed.
func (m *Manager) Boot(ctx context.Context, spec Spec) (Info, error) {
	mc, err := m.register(spec)
	if err != nil {
		return Info{}, fmt.Errorf("boot machine %q: %w", spec.Name, err)
	}
	if err = m.start(mc, m.newDisk, writeUserData); err == nil {
		err = m.awaitUp(ctx, mc)
	}
	if err != nil {
		err = fmt.Errorf("boot machine %s: %w", spec.Name, err)
	}
	return m.infoOf(mc), err
}

func (m *Manager) awaitUp(ctx context.Context, mc *machine) error {
	select {
	case <-mc.up:
		return nil
	case <-mc.dead:
		return errors.New(m.infoOf(mc).Reason)
	case <-ctx.Done():
		m.end(mc, fate{state: Failed, reason: "gave up waiting for its start: " + ctx.Err().Error()})
		return ctx.Err()
	}
}

func (s Spec) validate() error {
	if problems := validation.IsDNS1123Label(s.Name); len(problems) > 0 {
		return fmt.Errorf("the name must be a DNS label: %s", strings.Join(problems, "; "))
	}
	if !filepath.IsAbs(s.LabBinary) {
		return fmt.Errorf("the path of the lab binary %q must be absolute", s.LabBinary)
	}
	if err := s.Format.Validate(); err != nil {
		return err
	}
	if s.KubeBinary != "" && !filepath.IsAbs(s.KubeBinary) {
		return fmt.Errorf("the path of the kube binary %q must be absolute", s.KubeBinary)
	}
	return nil
}

func (m *Manager) register(spec Spec) (*machine, error) {
	if err := spec.validate(); err != nil {
		return nil, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, ok := m.machines[spec.Name]; ok {
		return nil, ErrExists
	}
	ip, err := m.network.machines.take()
	if err != nil {
		return nil, err
	}
	mc := m.newMachine(spec, ip)
	m.add(mc)
	return mc, nil
}

func (m *Manager) newMachine(spec Spec, ip netip.Addr) *machine {
	return &machine{
		info: Info{
			Name: spec.Name, Hostname: cmp.Or(spec.Hostname, spec.Name), Cluster: spec.Cluster, Role: spec.Role, IP: ip,
			ProviderID: spec.ProviderID, FailureDomain: spec.FailureDomain,
			State: Starting, Boot: guest.BootResult{State: guest.BootPending},
			Bootstrap: guest.BootstrapResult{State: guest.BootPending}, LosesUnsynced: m.losesUnsynced,
		},
		spec: spec,
		disk: filepath.Join(m.runDir, "machines", spec.Name),
	}
}

// add adds a starting machine to the list. The caller holds Manager.mu.
func (m *Manager) add(mc *machine) {
	mc.started, mc.up, mc.dead = make(chan struct{}), make(chan struct{}), make(chan struct{})
	m.machines[mc.info.Name] = mc
	m.notify(mc.info.Name)
}

// BootAgain starts a killed machine again, with the same disk and address. BootAgain returns when the machine's first
// process runs.
func (m *Manager) BootAgain(name string) error { return m.bootAgain(name, netip.Addr{}) }

// Readdress is BootAgain with another address.
func (m *Manager) Readdress(name string) error {
	ip, err := m.network.machines.take()
	if err != nil {
		return err
	}
	return m.bootAgain(name, ip)
}

// bootAgain keeps the address if ip is zero.
func (m *Manager) bootAgain(name string, ip netip.Addr) error {
	mc, err := m.reset(name, ip)
	if err == nil {
		err = m.start(mc, keepDisk, func(string, Spec) error { return nil })
	}
	if err != nil {
		return fmt.Errorf("boot machine %s again: %w", name, err)
	}
	return nil
}

// reset prepares a killed machine for another start.
func (m *Manager) reset(name string, ip netip.Addr) (*machine, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	old, ok := m.machines[name]
	switch {
	case !ok:
		return nil, ErrNotFound
	case old.info.State != Terminated:
		return nil, fmt.Errorf("the machine is %s", old.info.State)
	}
	mc := &machine{info: old.info, spec: old.spec, disk: old.disk, device: old.device}
	mc.info.State, mc.info.Reason, mc.info.Cut, mc.info.PowerLoss = Starting, "", false, PowerLoss{}
	mc.info.IP = cmp.Or(ip, mc.info.IP)
	m.add(mc)
	return mc, nil
}

// Get returns the Info of a machine.
func (m *Manager) Get(name string) (Info, bool) {
	mc, err := m.find(name)
	if err != nil {
		return Info{}, false
	}
	return m.infoOf(mc), true
}

// List returns all machines that were not removed, sorted by name.
func (m *Manager) List() []Info {
	m.mu.Lock()
	defer m.mu.Unlock()
	infos := make([]Info, 0, len(m.machines))
	for _, name := range slices.Sorted(maps.Keys(m.machines)) {
		infos = append(infos, m.machines[name].info)
	}
	return infos
}

// Kill stops a machine immediately, as in a power failure: connections stay open at the other end. The disk remains,
// but see LoseUnsynced. If the machine does not run, Kill does nothing.
func (m *Manager) Kill(name string) error {
	mc, err := m.find(name)
	if err != nil {
		return fmt.Errorf("kill machine %s: %w", name, err)
	}
	m.end(mc, fate{state: Terminated, reason: "killed", isPowerLoss: true})
	if mc.powerErr != nil {
		return fmt.Errorf("kill machine %s: %w", name, mc.powerErr)
	}
	m.cancelReboot(mc)
	return nil
}

// Remove kills a machine and deletes its disk, except for the logs. If the machine does not exist, Remove does nothing.
func (m *Manager) Remove(name string) error {
	mc, err := m.find(name)
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	m.end(mc, fate{state: Terminated, reason: "removed"})
	if err := m.removeDisk(mc); err != nil {
		return fmt.Errorf("remove disk of machine %s: %w", name, err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.machines, name)
	m.notify(mc.info.Name)
	return nil
}

// Close kills all machines, and moves their logs to those of the lab. Their disk directories remain.
func (m *Manager) Close() {
	for _, info := range m.List() {
		// A machine that was removed in the meantime needs no kill.
		if mc, err := m.find(info.Name); err == nil {
			m.end(mc, fate{state: Terminated, reason: "killed"})
			m.cancelReboot(mc)
		}
		_ = m.keepLogs(info.Name) // the lab ends also without them
	}
}

func (m *Manager) find(name string) (*machine, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	mc, ok := m.machines[name]
	if !ok {
		return nil, ErrNotFound
	}
	return mc, nil
}

// running returns the machine if the machine runs.
func (m *Manager) running(name string) (*machine, error) {
	mc, err := m.find(name)
	if err != nil {
		return nil, err
	}
	if m.infoOf(mc).State != Running {
		return nil, ErrNotRunning
	}
	return mc, nil
}

func (m *Manager) infoOf(mc *machine) Info {
	m.mu.Lock()
	defer m.mu.Unlock()
	return mc.info
}

// update changes the Info of a machine, and notifies watchers after a change.
func (m *Manager) update(mc *machine, change func(*Info)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := mc.info
	change(&mc.info)
	if mc.info != before {
		m.notify(mc.info.Name)
	}
}
