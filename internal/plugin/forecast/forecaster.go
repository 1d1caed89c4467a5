package forecast

import (
	"cmp"
	"fmt"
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
	// external is true when there are no etcd members to see. The members of
	// the World then stand for healthy servers.
	external bool

	names environment.Names
	// domains are the failure domains of new servers by name. deleted are the
	// names of deleted Machines, in order.
	domains map[string]string
	deleted []string
	made    int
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
	f.world = environment.World{
		Replicas: v.Replicas, Surge: v.Surge, Initialized: v.Initialized, WholeDeleted: v.WholeDeleted, Placeholder: v.Placeholder,
		Operation: v.Operation, RolloutSnapshot: v.RolloutSnapshot, InPlace: v.InPlace, Schedule: environment.ScheduleOf(&s.ControlPlane),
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
	f.made++
	name := fmt.Sprintf("new-%d", f.made)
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

// look returns the first Observation with the servers as they are in the World
// now.
func (f *forecaster) look() model.Observation {
	v := environment.Look(&f.world)
	seen := v.Observation(&f.names)
	s := f.first
	s.Now = seen.Now
	s.ControlPlane.Initialized = v.Initialized
	s.Machines = seen.Machines
	s.Etcd.Members = seen.Etcd.Members
	s.Restore = f.restore(seen.Restore)
	s.Rotation = f.rotation(seen.Rotation)
	s.Etcd.Placeholder = seen.Etcd.Placeholder
	s.ControlPlane.Slot = v.Schedule.Slot()
	if !v.Schedule.WindowClosed {
		s.ControlPlane.ClosedWindow = nil
	}
	// A forecast assumes that the change works, and that the Nodes of removed servers go.
	s.Health = model.Health{}
	s.ControlPlane.HealthPolicy = model.HealthPolicy{}
	s.PreviousNodes = nil
	s.WorkerRestarts = model.WorkerRestarts{} // the totals have the workers
	s.Workers = model.Workers{}
	if s.RolloutSnapshot != nil {
		seen.RolloutSnapshot.Name = s.RolloutSnapshot.Name
		s.RolloutSnapshot = seen.RolloutSnapshot
	}
	for i := range s.Machines {
		f.complete(&s.Machines[i])
	}
	slices.SortFunc(s.Machines, func(a, b model.Machine) int { return cmp.Compare(a.Name, b.Name) })
	for i := range s.Etcd.Members.Value {
		m := &s.Etcd.Members.Value[i]
		for _, was := range f.first.Etcd.Members.Value {
			if was.ID == m.ID && was.Name != "" {
				m.Name = was.Name
				m.PeerURLs = was.PeerURLs
			}
		}
	}
	if f.external {
		s.Etcd.Members = f.first.Etcd.Members
	}
	return s
}

// born returns when a Machine was created, by the clock of the model.
func (f *forecaster) born(name string) time.Time {
	if m, ok := f.first.MachineByName(name); ok {
		return f.clock(m.Created)
	}
	number := 0
	_, _ = fmt.Sscanf(name, "new-%d", &number)
	return environment.Now.Add(-justNow + time.Duration(number)*time.Millisecond)
}

// justNow is how long ago the first new server was created and the first
// Machine was deleted.
const justNow = time.Second

// clock converts a time of the Observation to the clock of the model.
func (f *forecaster) clock(t time.Time) time.Time { return t.Add(environment.Now.Sub(f.first.Now)) }

// complete adds to a Machine what only the first Observation knows.
func (f *forecaster) complete(m *model.Machine) {
	s := f.world.Servers[slices.Index(f.names.Machine[:], m.Name)]
	if s.NodeRef {
		m.Created = f.born(m.Name)
	}
	if m.Deleting {
		m.DeletingSince = environment.Now.Add(-justNow + time.Duration(slices.Index(f.deleted, m.Name))*time.Millisecond)
		m.PhaseSince = m.DeletingSince
	}
	m.Version = f.first.ControlPlane.Version
	m.FailureDomain = f.domains[m.Name]
	was, ok := f.first.MachineByName(m.Name)
	// A new server is outdated only if a repair has kept the release.
	m.Irreversible = s.Outdated && (was.Irreversible || !ok)
	if !ok {
		return
	}
	m.Version = was.Version
	m.FailureDomain = was.FailureDomain
	m.DeletionPriority = was.DeletionPriority
	if s.Outdated {
		m.Outdated = was.Outdated
	}
	f.completeChange(m, was)
	if m.Unhealthy != nil && was.Unhealthy != nil {
		m.Unhealthy = was.Unhealthy
	}
	if r := was.RemediationFor; r != nil {
		m.RemediationFor = &model.Remediation{Machine: r.Machine, At: f.clock(r.At), Retry: r.Retry}
	}
	if s.ForeignHook {
		m.ForeignPreTerminate = was.ForeignPreTerminate
	}
	if s.Inherited {
		m.InheritedNode = was.InheritedNode
	}
	if s.NodeRef && was.NodeName != "" {
		m.NodeName = was.NodeName
	}
	m.Components = nil
	m.UnhealthyFor = was.UnhealthyFor
	// A restart may be the cause of a fault, and a change may be the repair.
	h := f.history[m.Name]
	changeRepairs := h.prepared && (h.version != "" || m.MayBeDownForRestart())
	if Recovers(was) || changeRepairs {
		return
	}
	for name, c := range was.Components {
		if c.Known && !c.Value && m.NodeReady().IsYes() {
			if m.Components == nil {
				m.Components = map[string]model.Fact[bool]{}
			}
			m.Components[name] = c
		}
	}
	if m.Components != nil && f.first.ControlPlane.InPlace != model.InPlaceNever {
		m.UnhealthyFor = max(m.UnhealthyFor, model.FailureAfter) // the fault lasts until the change begins
	}
}

// NeedsHealth reports whether a Forecast depends on the Nodes and the etcd members of the present servers.
func NeedsHealth(s *model.Observation) bool {
	hasStarted := s.ControlPlane.Initialized && len(s.Machines) > 0
	return hasStarted && !s.IsDeleted() && s.Restore == nil
}
