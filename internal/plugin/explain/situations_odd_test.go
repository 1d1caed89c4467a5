package explain

import (
	"time"

	"github.com/drover-project/drover/internal/model"
)

// marked lets a MachineHealthCheck request a replacement.
func (in *Input) marked(name string) *model.Machine {
	m := in.machine(name)
	m.Unhealthy = &model.RemediationRequest{Since: ago(3 * time.Minute), Why: "Condition Ready on Node is reporting status Unknown for more than 5m0s"}
	m.Node.Value.Ready, m.Node.Value.ReadySince = model.ConditionUnknown, ago(8*time.Minute)
	return m
}

// oddSituations are failures and unusual clusters.
var oddSituations = map[string]func() *Input{
	"unhealthy, at the limit of retries": func() *Input {
		in := healthy(3)
		in.silent("cp-b")
		m := in.marked("cp-b")
		m.Created, m.RemediationFor = ago(20*time.Minute), &model.Remediation{Machine: "cp-x", At: ago(21 * time.Minute), Retry: 2}
		limit := 2
		in.Observation.ControlPlane.Remediation = model.RemediationPolicy{MaxRetry: &limit, MinHealthyPeriod: time.Hour}
		return in
	},
	"restore of another cluster and version": func() *Input {
		in := usualSituations["restore without consent"]()
		r := in.Observation.Restore
		r.OtherCluster, r.DataVersion, r.NewVersion = "0f9ab1c7", "v1.35.7+rke2r1", in.Observation.ControlPlane.Version
		return in
	},
	"restore of a missing file": func() *Input {
		in := usualSituations["restore without consent"]()
		in.Observation.Restore.Copy = model.Fact[bool]{Known: true, Reason: "the file is not in the bucket", At: now}
		return in
	},
	"restore deletes the only server": func() *Input {
		in := healthy(1)
		in.Observation.Restore = usualSituations["restore without consent"]().Observation.Restore
		in.Observation.Restore.Started, in.Reported.Health = true, []string{"Available is False: NotAvailable"}
		in.deleted("cp-a", model.PhaseDeletingInfra, ago(time.Minute), "")
		in.disconnect()
		return in
	},
	"restore beside a paused Machine": func() *Input {
		in := usualSituations["restore without consent"]()
		in.machine("cp-b").Paused = true
		return in
	},
	"started restore without its copy": func() *Input {
		in := usualSituations["restore without consent"]()
		in.Observation.Restore.Started, in.Observation.Restore.Copy = true, model.Fact[bool]{Known: true, Reason: "the verified copy is no longer in the bucket", At: now}
		return in
	},
	"single server unhealthy": func() *Input {
		in := healthy(1)
		in.marked("cp-a")
		return in
	},
	"deleted, with a failed host": func() *Input {
		in := healthy(3)
		in.silent("cp-b")
		m := in.deleted("cp-b", model.PhaseWaitingForPreDrain, ago(10*time.Second), "")
		m.Node.Value.Ready, m.Node.Value.ReadySince = model.ConditionUnknown, ago(8*time.Minute)
		return in
	},
	"all Machines deleted": func() *Input {
		in := healthy(3)
		for _, name := range []string{"cp-a", "cp-b", "cp-c"} {
			in.deleted(name, model.PhaseWaitingForPreTerm, ago(30*time.Second), "").PreDrainHook = true
		}
		in.add("cp-d").Created = ago(2 * time.Minute)
		in.machine("cp-d").NodeName, in.machine("cp-d").NodeAbsent = "", true
		in.unlist("cp-d")
		return in
	},
	"etcd 3.6 is refused": func() *Input {
		in := healthy(3)
		in.Observation.ControlPlane.Version = "v1.33.12+rke2r1"
		in.outdate("cp-a", "cp-b", "cp-c")
		for _, name := range []string{"cp-a", "cp-b", "cp-c"} {
			in.machine(name).Version, in.member(name).Version = "v1.33.6+rke2r1", "3.5.21"
			in.machine(name).Outdated = []string{"version v1.33.6+rke2r1, desired v1.33.12+rke2r1"}
		}
		return in
	},
	"inaccessible etcd, with an outdated server": func() *Input {
		in := healthy(1)
		cp := &in.Observation.ControlPlane
		cp.Datastore = model.Inaccessible
		in.Observation.Etcd.Members = model.Unknown[[]model.Member]("no Secret holds etcd's CAs", now)
		in.outdate("cp-a")
		return in
	},
	"load balancers remove the server": func() *Input {
		in := rolling()
		m := in.deleted("cp-a", model.PhaseWaitingForPreDrain, ago(3*time.Second), "")
		m.Node.Value.Excluded, m.Node.Value.ExcludedFor = true, 2*time.Second
		return in
	},
	"control plane deleted, with a host that remains": func() *Input {
		in := healthy(3)
		in.Observation.ControlPlane.Deleting = true
		in.Observation.Etcd.Members = model.Unknown[[]model.Member]("no connection to the workload cluster", now)
		for _, name := range []string{"cp-a", "cp-b", "cp-c"} {
			m := in.deleted(name, model.PhaseDeletingInfra, ago(6*time.Minute), "")
			m.PreDrainHook, m.PreTerminateHook = false, false
			m.Node = model.Unknown[model.Node]("no connection to the workload cluster", now)
		}
		in.BlockingObjects = []BlockingObject{{Machine: "cp-b", Kind: "MetalMachine", Name: "shop/cp-b", Why: "finalizer metal.example.com/host", Since: ago(6 * time.Minute), Stuck: true}}
		return in
	},
}
