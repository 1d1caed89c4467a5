package explain

import (
	"fmt"
	"maps"
	"time"

	"github.com/drover-project/drover/internal/model"
)

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func ago(d time.Duration) time.Time { return now.Add(-d) }

// healthy returns a control plane of n healthy servers that matches the spec.
func healthy(n int) *Input {
	s := model.Observation{
		Now: now,
		ControlPlane: model.ControlPlane{
			Namespace: "shop", Name: "prod-cp", Replicas: n, MaxSurge: 1, Version: "v1.36.3+rke2r1", Initialized: true,
			ExcludeFromLoadBalancers: true, LoadBalancerSettle: 5 * time.Second,
		},
		Cluster: model.Cluster{
			Name: "prod", InfrastructureReady: true, Endpoint: "192.0.2.1:6443", Template: model.Known(true, now), TemplateName: "MetalMachineTemplate/prod",
			Certificates: model.Known(true, now), Registration: model.Known(true, now), RegistrationAddress: "192.0.2.1:9345",
		},
	}
	var members []model.Member
	for i := range n {
		m, member := server(fmt.Sprintf("cp-%c", 'a'+i), i)
		s.Machines = append(s.Machines, m)
		members = append(members, member)
	}
	s.Etcd.Members = model.Known(members, now)
	return &Input{Observation: s}
}

func server(name string, i int) (model.Machine, model.Member) {
	components := map[string]model.Fact[bool]{}
	for _, c := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"} {
		components[c] = model.Known(true, now)
	}
	m := model.Machine{
		Name: name, UID: name, Created: ago(time.Duration(240-i) * time.Hour), Version: "v1.36.3+rke2r1", PreDrainHook: true, PreTerminateHook: true,
		InfrastructureReady: true, InfrastructureGone: model.Known(false, now), Addresses: []string{fmt.Sprintf("192.0.2.%d", 10+i)},
		NodeName: "node-" + name, Components: components,
		Node: model.Known(model.Node{Exists: true, Ready: model.ConditionTrue, ReadySince: ago(200 * time.Hour)}, now),
	}
	return m, model.Member{
		ID: uint64(0xa0 + i), Name: "node-" + name + "-0123abcd", Machine: name, Leader: i == 0, Answers: model.Known(true, now),
		PeerURLs: []string{fmt.Sprintf("https://192.0.2.%d:2380", 10+i)}, NodeReady: model.ConditionTrue,
	}
}

func (in *Input) machine(name string) *model.Machine {
	for i := range in.Observation.Machines {
		if in.Observation.Machines[i].Name == name {
			return &in.Observation.Machines[i]
		}
	}
	panic("no Machine " + name)
}

func (in *Input) member(name string) *model.Member {
	for i := range in.Observation.Etcd.Members.Value {
		if m := &in.Observation.Etcd.Members.Value[i]; m.Machine == name {
			return m
		}
	}
	panic("no member of " + name)
}

// add adds a healthy server.
func (in *Input) add(name string) *model.Machine {
	m, member := server(name, len(in.Observation.Machines))
	in.Observation.Machines = append(in.Observation.Machines, m)
	in.Observation.Etcd.Members.Value = append(in.Observation.Etcd.Members.Value, member)
	return in.machine(name)
}

// outdate makes Machines outdated.
func (in *Input) outdate(names ...string) {
	for _, name := range names {
		m := in.machine(name)
		m.Version, m.Outdated = "v1.35.7+rke2r1", []string{"version v1.35.7+rke2r1, desired v1.36.3+rke2r1"}
	}
}

// deleted deletes a Machine, with the phase and its beginning.
func (in *Input) deleted(name string, phase model.Phase, since time.Time, detail string) *model.Machine {
	m := in.machine(name)
	m.Deleting, m.DeletingSince, m.Phase, m.PhaseSince, m.Detail = true, since.Add(-time.Minute), phase, since, detail
	if phase != model.PhaseWaitingForPreDrain {
		m.PreDrainHook = false
	}
	if phase.PastHooks() {
		m.PreTerminateHook = false
	}
	return m
}

// rolling returns a rollout in which the replacement cp-d has joined.
func rolling() *Input {
	in := healthy(3)
	in.outdate("cp-a", "cp-b", "cp-c")
	in.add("cp-d").Created = ago(9 * time.Minute)
	return in
}

// unlist removes the member of a Machine.
func (in *Input) unlist(name string) {
	var rest []model.Member
	for _, m := range in.Observation.Etcd.Members.Value {
		if m.Machine != name {
			rest = append(rest, m)
		}
	}
	in.Observation.Etcd.Members.Value = rest
}

// silent makes the member of a Machine unresponsive.
func (in *Input) silent(name string) {
	m := in.member(name)
	m.Answers, m.Leader = model.Known(false, now), false
	m.Answers.Reason = "connection refused"
}

// situations are the inputs of the expected texts.
var situations = together(usualSituations, oddSituations, inPlaceSituations, scheduleSituations, rotationSituations)

func together(parts ...map[string]func() *Input) map[string]func() *Input {
	out := map[string]func() *Input{}
	for _, part := range parts {
		maps.Copy(out, part)
	}
	return out
}

var usualSituations = map[string]func() *Input{
	"settled": func() *Input { return healthy(3) },
	"restore without consent": func() *Input {
		in := healthy(3)
		in.Observation.Restore = &model.Restore{Name: "prod-1", Source: "snapshot etcd-snapshot-cp-a-1765950000.zip", TakenAt: ago(6 * time.Hour), Copy: model.Known(true, now)}
		in.Observation.Cluster.BootstrapData = model.Known(true, now)
		return in
	},
	"snapshot before a rollout fails": func() *Input {
		in := healthy(3)
		in.outdate("cp-a", "cp-b", "cp-c")
		in.Observation.RolloutSnapshot = &model.RolloutSnapshot{Name: "prod-before-v1.36.3-rke2r1-0123abcd", Requested: true}
		in.Observation.RolloutSnapshot.Available = model.Fact[bool]{Known: true, Reason: "failed to list the bucket backups: access denied", At: now}
		return in
	},
	"draining, blocked by a PodDisruptionBudget": func() *Input {
		in := rolling()
		in.deleted("cp-a", model.PhaseDraining, ago(12*time.Minute), "Drain not completed yet (started at 2026-01-02T02:52:05Z):\n* Pod shop/cart-0: cannot evict pod as it would violate the pod's disruption budget")
		in.BlockingObjects = []BlockingObject{
			{Machine: "cp-a", Kind: "Pod", Name: "shop/cart-0", Why: "PodDisruptionBudget cart allows 0 disruptions: 1 healthy pod, 1 required", Stuck: true, Since: ago(11 * time.Minute)},
			{Machine: "cp-a", Kind: "Pod", Name: "shop/db-0", Why: "is deleted, but has the finalizer example.com/backup", Stuck: true, Since: ago(5 * time.Minute)},
			{Machine: "cp-a", Kind: "Pod", Name: "shop/web-1", Why: "is within its grace period of 10m0s", Since: ago(time.Minute)},
		}
		return in
	},
	"draining, a timeout overrides a PodDisruptionBudget": func() *Input {
		in := rolling()
		in.deleted("cp-a", model.PhaseDraining, ago(100*time.Second), "")
		in.BlockingObjects = []BlockingObject{
			{Machine: "cp-a", Kind: "Pod", Name: "shop/cart-0", Why: "PodDisruptionBudget cart allows 0 disruptions: 1 healthy pod, 1 required", Stuck: true, Since: ago(100 * time.Second)},
		}
		in.Drains = []Drain{{Machine: "cp-a", TimeoutSeconds: 120, EndsAt: ago(-20 * time.Second), AtStake: model.Protect([]string{"shop/cart-0"})}}
		return in
	},
	"volumes left": func() *Input {
		in := rolling()
		in.deleted("cp-a", model.PhaseWaitingForVolumes, ago(40*time.Second), "Waiting for Node volumes to be detached")
		in.BlockingObjects = []BlockingObject{{Machine: "cp-a", Kind: "VolumeAttachment", Name: "csi-1", Why: "PersistentVolume pv-1 is still attached by csi.example.com, for claim shop/data-db-0", Since: ago(3 * time.Hour)}}
		return in
	},
	"foreign hook": func() *Input {
		in := rolling()
		in.deleted("cp-a", model.PhaseWaitingForPreTerm, ago(3*time.Minute), "").ForeignPreTerminate = []model.Hook{{Name: "backup", Owner: "velero"}}
		return in
	},
	"replacement is joining": func() *Input {
		in := rolling()
		in.member("cp-d").Learner = true
		d := in.machine("cp-d")
		d.NodeName, d.Node = "", model.Unknown[model.Node]("no Node is known for the Machine yet", now)
		d.Created, d.NodeAbsent = ago(3*time.Minute), true
		return in
	},
	"replacement never joins": func() *Input {
		in := rolling()
		in.unlist("cp-d")
		d := in.machine("cp-d")
		d.NodeName, d.Node, d.Created = "", model.Unknown[model.Node]("no Node is known for the Machine yet", now), ago(2*time.Hour)
		return in
	},
	"quorum missing": func() *Input {
		in := healthy(3)
		in.disconnect()
		in.Observation.Etcd.Leaderless = []string{"node-cp-a"}
		in.deleted("cp-a", model.PhaseWaitingForPreTerm, ago(4*time.Minute), "")
		return in
	},
	"RKE2 removes the member": func() *Input {
		in := rolling()
		m := in.deleted("cp-a", model.PhaseWaitingForPreTerm, ago(8*time.Second), "")
		m.Node.Value.RemovalRequested, m.Node.Value.RemovalRequestedFor = true, time.Second/2
		in.member("cp-a").Leader, in.member("cp-d").Leader = false, true
		return in
	},
	"leader moves": func() *Input {
		in := rolling()
		in.deleted("cp-a", model.PhaseWaitingForPreTerm, ago(time.Second), "")
		return in
	},
	"host is not deleted": func() *Input {
		in := rolling()
		in.deleted("cp-a", model.PhaseDeletingInfra, ago(25*time.Minute), "")
		in.unlist("cp-a")
		in.member("cp-d").Leader = true
		in.BlockingObjects = []BlockingObject{
			{Machine: "cp-a", Kind: "MetalMachine", Name: "shop/cp-a", Why: "finalizer metal.example.com/host", Since: ago(25 * time.Minute), Stuck: true},
			{Machine: "cp-a", Kind: "MetalMachine", Name: "shop/cp-a", Why: "condition Ready is False: PowerOffFailed: BMC does not answer", Since: ago(24 * time.Minute), Stuck: true},
		}
		return in
	},
	"unmatched member": func() *Input {
		in := healthy(3)
		in.Observation.Etcd.Members.Value = append(in.Observation.Etcd.Members.Value, model.Member{
			ID: 0xdead, Name: "node-old-0123abcd", Answers: model.Unknown[bool]("it is not known on which node the member runs", now),
			PeerURLs: []string{"https://192.0.2.99:2380"}, NodeReady: model.ConditionFalse, UnmatchedFor: 10 * time.Minute,
		})
		return in
	},
	"paused": func() *Input {
		in := rolling()
		in.Observation.Cluster.Paused = true
		in.Paused = []string{"Cluster shop/prod has spec.paused: true (since 2026-01-02 02:04:05 UTC)"}
		return in
	},
	"control plane deleted, with workers": func() *Input {
		in := healthy(3)
		in.Observation.ControlPlane.Deleting, in.Observation.Cluster.Workers = true, 4
		return in
	},
	"template missing": func() *Input {
		in := healthy(3)
		in.Observation.ControlPlane.Replicas = 5
		in.Observation.Cluster.Template = model.Known(false, now)
		return in
	},
	"two Machines deleted by a user": func() *Input {
		in := healthy(3)
		in.deleted("cp-a", model.PhaseWaitingForPreDrain, ago(30*time.Second), "")
		in.deleted("cp-b", model.PhaseWaitingForPreDrain, ago(20*time.Second), "")
		return in
	},
	"deletion has not begun": func() *Input {
		in := rolling()
		m := in.deleted("cp-a", model.PhaseWaitingForPreDrain, ago(time.Second), "")
		m.Phase = model.PhaseNotDeleting
		return in
	},
	"server unhealthy": func() *Input {
		in := healthy(3)
		in.outdate("cp-a", "cp-b", "cp-c")
		in.silent("cp-b")
		return in
	},
	"member far behind": func() *Input {
		in := healthy(3)
		in.outdate("cp-a", "cp-b", "cp-c")
		in.member("cp-c").Lag = 120345
		return in
	},
	"settled, with an unhealthy server": func() *Input {
		in := healthy(3)
		in.member("cp-b").Answers = model.Unknown[bool]("etcd on node node-cp-b: status: no answer in time", now)
		m := in.machine("cp-b")
		m.Node.Value.Ready, m.Node.Value.ReadySince = model.ConditionUnknown, ago(3*time.Minute)
		m.Components["kube-scheduler"] = model.Unknown[bool]("the kubelet of Node node-cp-b does not report", now)
		return in
	},
	"joined and starting": func() *Input {
		in := rolling()
		c := model.Known(false, now)
		c.Reason = "pod kube-scheduler-node-cp-d is starting"
		in.machine("cp-d").Components["kube-scheduler"] = c
		return in
	},
	"first server": func() *Input {
		in := healthy(1)
		in.Observation.ControlPlane.Initialized, in.Observation.ControlPlane.Replicas = false, 3
		in.Observation.Etcd.Members = model.Unknown[[]model.Member]("no connection to the workload cluster", now)
		m := in.machine("cp-a")
		m.NodeName, m.Created, m.Node = "", ago(2*time.Minute), model.Unknown[model.Node]("no connection to the workload cluster", now)
		return in
	},
	"data lost": func() *Input {
		in := healthy(0)
		in.Observation.ControlPlane.Replicas = 3
		return in
	},
	"limited view": func() *Input {
		in := rolling()
		in.Observation.Etcd.Members = model.Unknown[[]model.Member](`secrets "prod-etcd" is forbidden`, now)
		in.Limited = "etcd's member list can't be read"
		in.Denied = []Denied{{Cluster: "management", Verb: "get", Resource: "secrets", Namespace: "shop", Names: []string{"prod-etcd", "prod-kubeconfig"}}}
		in.Reported = Reported{Waits: []Wait{{Since: ago(2 * time.Minute), Wait: model.Wait{
			Rule: "join_one_server_at_a_time", Message: "Machine cp-d is joining and waits for its etcd member to be promoted to a voter",
			Blockers: []model.Blocker{{Kind: "Machine", Name: "cp-d", Since: ago(3 * time.Minute), Unblock: "wait until the Machine's etcd member is a voter"}},
		}}}}
		return in
	},
}
