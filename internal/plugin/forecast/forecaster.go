package forecast

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
)

// forecaster makes one Forecast in a World whose servers have the names, ages,
// failure domains and members of an Observation.
type forecaster struct {
	environment.Assumptions
	first model.Observation
	world environment.World
	// machines and members are the observed ones, with the changes of the World so far. modelled is the model's own
	// picture of the World at that moment.
	machines []model.Machine
	members  []model.Member
	modelled model.Observation
	// external is true when there are no etcd members to see. The members of
	// the World then stand for healthy servers.
	external bool

	names environment.Names
	// domains are the failure domains of new servers by name. made and deleted are the
	// names of new and of deleted Machines, in order.
	domains map[string]string
	deleted []string
	made    []string
	history map[string]history
	out     Forecast
}

func newForecaster(s model.Observation) (*forecaster, error) {
	f := &forecaster{
		Assumptions: environment.Assumptions{NoHealthCheck: true, Upkeep: true}, first: s, domains: map[string]string{}, history: map[string]history{},
		external: s.ControlPlane.Datastore != model.Embedded, out: Forecast{Events: []Event{}},
	}
	if s.Restore != nil && !s.Restore.Copy.Known && !s.Cluster.BootstrapData.Known {
		f.first.Cluster.BootstrapData = model.Known(true, s.Now) // rendered only when the data are verified
	}
	if r := s.Rotation; r != nil && len(r.Calls) > mostRounds {
		return nil, ErrUnusualRotation
	}
	seen := withRestartingServer(s)
	if f.external {
		seen = withMembers(seen)
	}
	if NeedsHealth(&seen) && !seen.Etcd.Members.Known {
		return nil, fmt.Errorf("%w: etcd's member list is unknown (%s)", ErrMembersUnknown, seen.Etcd.Members.Reason)
	}
	state, err := environment.ObservedStateOf(&seen, nil)
	if err != nil {
		return nil, err
	}
	f.names = state.Names
	f.out.FailingChecks = s.FailingChecks
	f.out.Totals.WorkersRebooted = s.WorkerRestarts.Reboots.Left
	if s.ControlPlane.Slot == model.SlotQueued {
		f.out.EarlierWave = s.ControlPlane.Waves.WaitsFor.Message
	}
	v := state.View
	for _, m := range s.Machines {
		addRenewal(&v.Servers[slices.Index(f.names.Machine[:], m.Name)].Server, m)
	}
	f.machines, f.members, f.modelled = seen.Machines, seen.Etcd.Members.Value, v.Observation(&f.names)
	f.world = environment.World{
		Replicas: v.Replicas, Surge: v.Surge, Initialized: v.Initialized, WholeDeleted: v.WholeDeleted, Placeholder: v.Placeholder,
		Operation: v.Operation, RolloutSnapshot: v.RolloutSnapshot, InPlace: v.InPlace, Schedule: environment.ScheduleOf(&s.ControlPlane),
		FromBackup: s.Backup != nil,
	}
	for i, state := range v.Servers {
		if m, _ := s.MachineByName(f.names.Machine[i]); Recovers(m) {
			f.world.Servers[i] = restarting(state, !s.WorkloadObserved())
		} else if state.Exists() {
			f.world.Servers[i] = likely(state)
		}
	}
	f.assumeRotation(v.Rotation)
	f.world.Normalize()
	f.forget()
	return f, nil
}

// withMembers returns the Observation with a member for every server.
func withMembers(s model.Observation) model.Observation {
	s.ControlPlane.Datastore = model.Embedded
	var members []model.Member
	for i, m := range s.Machines {
		if m.NodeName != "" {
			members = append(members, model.Member{
				ID: uint64(i + 1), Name: m.NodeName, Machine: m.Name, Leader: len(members) == 0, Answers: model.Known(true, s.Now), NodeReady: model.ConditionTrue,
			})
		}
	}
	s.Etcd.Members = model.Known(members, s.Now)
	return s
}

// likely returns the most probable Server: healthy, unless the View has a sign
// of a failure. A failed server stays as it is.
func likely(s environment.VisibleServer) environment.Server {
	out := s.Candidates()[0]
	if out.Host != environment.Up {
		return out
	}
	silent := out.Member == environment.Voter && s.Response == environment.Fails
	switch quiet := out.Node == environment.NotReady || out.Node == environment.Unknown; {
	case out.Removal != environment.NotRequested && (silent || quiet):
		out.PodsStopped = true
	case quiet && s.Response == environment.Responds:
		out.KubeletFailed = true
	case quiet:
		out.Host = environment.Failed
	case silent:
		out.EtcdFailed = true
	}
	return out
}

// name names a new server.
func (f *forecaster) name(domain string) string {
	name := fmt.Sprintf("new-%d", len(f.made)+1)
	f.made = append(f.made, name)
	for i, s := range f.world.Servers {
		if s.Exists() && f.names.Machine[i] == "" {
			f.names.Machine[i] = name
			f.names.Member[i] = slices.Max(f.names.Member[:]) + 1
		}
	}
	f.domains[name] = domain
	return name
}

// forget removes the names of servers that are gone, and records the order of
// deletions.
func (f *forecaster) forget() {
	for i, s := range f.world.Servers {
		if !s.Exists() {
			f.names.Machine[i] = ""
			f.names.Member[i] = 0
			continue
		}
		if f.names.Member[i] == 0 {
			f.names.Member[i] = slices.Max(f.names.Member[:]) + 1 // for when it becomes a member
		}
		if f.external && s.Machine == environment.NoMachine {
			f.world.Servers[i] = environment.Server{}
			f.names.Machine[i] = ""
			f.names.Member[i] = 0
			continue
		}
		if s.Machine == environment.Deleting && !slices.Contains(f.deleted, f.names.Machine[i]) {
			f.deleted = append(f.deleted, f.names.Machine[i])
		}
	}
}

// assumed returns the first Observation with what a Forecast assumes: the change works, the Nodes of removed servers
// go, and the workers follow. The totals have the workers.
func (f *forecaster) assumed() model.Observation {
	s := f.first
	s.Health = model.Health{}
	s.ControlPlane.HealthPolicy = model.HealthPolicy{}
	s.PreviousNodes = nil
	s.WorkerRestarts = model.WorkerRestarts{}
	s.Workers = model.Workers{}
	return s
}

// look returns the first Observation with the changes that the World has had since.
func (f *forecaster) look() model.Observation {
	v := environment.Look(&f.world)
	seen := v.Observation(&f.names)
	f.machines = overlayAll(f.machines, f.modelled.Machines, seen.Machines, func(m model.Machine) string { return m.Name })
	f.members = overlayAll(f.members, f.modelled.Etcd.Members.Value, seen.Etcd.Members.Value, func(m model.Member) uint64 { return m.ID })
	f.modelled = seen

	s := f.assumed()
	s.ControlPlane.Initialized = v.Initialized
	s.Cluster.VirtualIP = nil // the address moves as Drover asks
	s.Machines = slices.Clone(f.machines)
	for i := range s.Machines {
		f.complete(&s.Machines[i], seen.Machines[i])
	}
	slices.SortFunc(s.Machines, func(a, b model.Machine) int { return cmp.Compare(a.Name, b.Name) })
	if !f.external || s.Etcd.Members.Known {
		s.Etcd.Members = seen.Etcd.Members
		s.Etcd.Members.Value = f.members
	}
	s.Restore = f.restore(seen.Restore)
	s.Rotation = f.rotation(seen.Rotation)
	s.Etcd.Placeholder = seen.Etcd.Placeholder
	s.ControlPlane.Slot = v.Schedule.Slot()
	if !v.FromBackup {
		s.Backup = nil
	}
	if !v.Schedule.WindowClosed {
		s.ControlPlane.ClosedWindow = nil
	}
	if s.RolloutSnapshot != nil {
		s.RolloutSnapshot = new(*seen.RolloutSnapshot)
		s.RolloutSnapshot.Name = f.first.RolloutSnapshot.Name
	}
	return s
}

// complete adds the effects that the steps so far have had on a Machine, and that the model does not know. The model
// has no clock: it lets each time pass that only delays a step.
func (f *forecaster) complete(m *model.Machine, modelled model.Machine) {
	was, existed := f.first.MachineByName(m.Name)
	inOrder := func(n int) time.Time { return f.first.Now.Add(time.Duration(n) * time.Millisecond) }
	m.SeenFor = max(m.SeenFor, modelled.SeenFor)
	if m.Deleting && !was.Deleting {
		m.DeletingSince = inOrder(slices.Index(f.deleted, m.Name))
		m.PhaseSince = m.DeletingSince
	}
	// A new server is outdated only if a repair has kept the release.
	m.Irreversible = !m.UpToDate() && (was.Irreversible || !existed)
	if !existed {
		m.Created = inOrder(slices.Index(f.made, m.Name))
		m.Version = f.first.ControlPlane.Version
		m.FailureDomain = f.domains[m.Name]
		return
	}
	m.Created = was.Created
	f.completeChange(m, was, modelled)
	f.completeComponents(m, was)
}

// completeComponents keeps the faults of static pods that nothing repairs. Pods that were not read count as healthy,
// unless the API server refuses them.
func (f *forecaster) completeComponents(m *model.Machine, was model.Machine) {
	// A restart may be the cause of a fault, and a change may be the repair.
	h := f.history[m.Name]
	changeRepairs := h.prepared && (h.version != "" || m.MayBeDownForRestart())
	isRepaired := Recovers(was) || changeRepairs || !m.NodeReady().IsYes()
	m.Components = maps.Clone(was.Components)
	maps.DeleteFunc(m.Components, func(_ string, c model.Fact[bool]) bool { return isRepaired || (!c.Known && was.MirrorRefusal == "") })
	if m.HasUnhealthyComponent() && f.first.ControlPlane.InPlace != model.InPlaceNever {
		m.UnhealthyFor = max(m.UnhealthyFor, model.FailureAfter) // the fault lasts until the change begins
	}
}

// NeedsHealth reports whether a Forecast depends on the Nodes and the etcd members of the present servers.
func NeedsHealth(s *model.Observation) bool {
	hasStarted := s.ControlPlane.Initialized && len(s.Machines) > 0
	return hasStarted && !s.IsDeleted() && s.Restore == nil
}
