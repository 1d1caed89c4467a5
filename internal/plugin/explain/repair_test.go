package explain

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
)

func TestWaysOut(t *testing.T) {
	moved := model.Drift{PreviousAddress: "10.0.0.1", Address: "10.0.0.9"}
	movedV6 := model.Drift{PreviousAddress: "fd00::1", Address: "fd00::9"}
	drifts := func(d model.Drift) func(*Input) {
		return func(in *Input) {
			m := in.machine("cp-a")
			m.Drift, m.Node.Value.Ready = d, model.ConditionUnknown
			m.Drift.IsOnlyVoter = d.Address != "" && len(in.Observation.Etcd.Members.Value) == 1
			m.Components = map[string]model.Fact[bool]{"etcd": model.Unknown[bool]("the kubelet does not report", now)}
		}
	}
	losesLeader := func(in *Input) {
		in.disconnect()
		in.Observation.Etcd.Leaderless = []string{"node-cp-a"}
	}
	full := func(quota int64) func(*Input) {
		return func(in *Input) {
			in.member("cp-b").Alarms, in.member("cp-b").Database.SizeBytes, in.Quota = []string{model.AlarmNoSpace}, 2<<30, quota
		}
	}
	for name, c := range map[string]struct {
		servers   int
		change    func(*Input)
		want, not string
	}{
		"a renamed server":      {3, drifts(model.Drift{Twin: "long"}), `node-name: "node-cp-a"`, "kubelet"},
		"a twin has the member": {3, drifts(model.Drift{Twin: "long", TwinIsLeftOver: true}), "node-role.kubernetes.io/etcd- && kubectl delete node long", "node-name:"},
		"a renamed worker": {
			3, func(in *Input) { in.Workers = []Worker{{"w", "short", model.Drift{Twin: "long"}}} }, "systemctl restart rke2-agent", "kubectl label",
		},
		"a moved worker":  {3, func(in *Input) { in.Workers = []Worker{{"w", "short", moved}} }, "Machine w has the address 10.0.0.9", "delete node"},
		"the only server": {1, func(in *Input) { drifts(moved)(in); in.disconnect() }, "rke2 server --cluster-reset --server=", "delete Machine cp-a"},
		"its workers":     {1, func(in *Input) { drifts(moved)(in); in.disconnect() }, "joined at 10.0.0.1 the server https://10.0.0.9:9345", "no other way"},
		"beside a Machine without a host": {
			1, func(in *Input) {
				drifts(moved)(in)
				in.disconnect()
				in.Observation.Machines = append(in.Observation.Machines, model.Machine{Name: "cp-new"})
			}, "rke2 server --cluster-reset --server=", "make the cluster reachable",
		},
		"another server reboots": {
			3, func(in *Input) { drifts(moved)(in); in.member("cp-b").Answers = model.Unknown[bool]("timeout", now) },
			"repair the other servers that are down; only if they do not return, reset", "delete Machine cp-a",
		},
		"the endpoint": {
			1, func(in *Input) { drifts(moved)(in); in.Observation.Cluster.Endpoint = "10.0.0.1:6443" }, "is the control-plane endpoint", "cluster-reset",
		},
		"IPv6 in a URL": {1, drifts(movedV6), "joined at fd00::1 the server https://[fd00::9]:9345", "no other way"},
		"an IPv6 endpoint": {
			1, func(in *Input) { drifts(movedV6)(in); in.Observation.Cluster.Endpoint = "[fd00::1]:6443" }, "is the control-plane endpoint", "cluster-reset",
		},
		"one of three": {3, drifts(moved), "otherwise, delete Machine cp-a", "cluster-reset"},
		"it is being deleted": {
			3, func(in *Input) { drifts(moved)(in); in.machine("cp-a").Deleting = true }, "wait: the other servers have the data", "delete Machine cp-a",
		},
		"how long that takes": {
			3, func(in *Input) { drifts(moved)(in); in.machine("cp-a").Deleting = true }, "removes the member after 2m0s", "reset etcd by hand",
		},
		"it is being deleted without quorum": {
			3, func(in *Input) { drifts(moved)(in); in.machine("cp-a").Deleting = true; losesLeader(in) }, "reset etcd by hand", "wait: the other servers",
		},
		"no quorum":      {3, func(in *Input) { drifts(moved)(in); losesLeader(in) }, "reset etcd by hand", "delete Machine cp-a"},
		"no connection":  {3, func(in *Input) { drifts(moved)(in); in.disconnect() }, "which Drover can't read now", "reset etcd by hand"},
		"a full etcd":    {3, full(2 << 30), "add quota-backend-bytes=4294967296 to spec", "delete its Machine"},
		"a raised quota": {3, full(8 << 30), "etcd-arg+: [quota-backend-bytes=8589934592]", "to spec"},
	} {
		in := healthy(c.servers)
		c.change(in)
		if text := explained(in).Text(); !strings.Contains(text, c.want) || strings.Contains(text, c.not) {
			t.Errorf("%s: want %q and not %q:\n%s", name, c.want, c.not, text)
		}
	}
}
