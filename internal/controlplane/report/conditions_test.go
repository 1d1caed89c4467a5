package report

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

type want struct {
	kind    string
	status  metav1.ConditionStatus
	reason  string
	message string
}

// cases are states of a control plane with three servers, with the expected report. The lint test also uses them.
var cases = map[string]struct {
	change func(in *Input)
	want   []want
}{
	"all is well": {
		change: func(*Input) {},
		want: []want{
			{"Available", isTrue, "Available", ""},
			{"Initialized", isTrue, "Initialized", ""},
			{"CertificatesAvailable", isTrue, "Available", ""},
			{"EtcdClusterHealthy", isTrue, "Healthy", ""},
			{"ControlPlaneComponentsHealthy", isTrue, "Healthy", ""},
			{"MachinesReady", isTrue, "Ready", ""},
			{"MachinesUpToDate", isTrue, "UpToDate", ""},
			{"RollingOut", isFalse, "NotRollingOut", ""},
			{"ScalingUp", isFalse, "NotScalingUp", ""},
			{"ScalingDown", isFalse, "NotScalingDown", ""},
			{"Remediating", isFalse, "NotRemediating", ""},
			{"Deleting", isFalse, "NotDeleting", ""},
		},
	},
	"upkeep succeeds": {
		change: func(in *Input) { in.UpkeepFailures = model.Known[[]string](nil, now) },
		want:   []want{{"UpkeepSucceeded", isTrue, "UpkeepSucceeded", ""}},
	},
	"upkeep fails": {
		change: func(in *Input) {
			in.UpkeepFailures = model.Known([]string{"Failed to update the kubeconfig: forbidden"}, now)
		},
		want: []want{
			{"UpkeepSucceeded", isFalse, "UpkeepFailed", "* Failed to update the kubeconfig: forbidden"},
			{"Available", isTrue, "Available", ""},
		},
	},
	"upkeep has not run since a restart": {
		change: func(in *Input) {
			last := no("UpkeepSucceeded", "UpkeepFailed", "* Failed to update the kubeconfig: forbidden")
			in.ControlPlane.Status.Conditions = append(in.ControlPlane.Status.Conditions, last)
		},
		want: []want{{"UpkeepSucceeded", isFalse, "UpkeepFailed", "forbidden"}},
	},
	"one member is silent": {
		change: func(in *Input) { silent(in, 1) },
		want: []want{
			{"EtcdClusterHealthy", isFalse, "NotHealthy", "Member node-cp-b-0123abcd does not respond: connection refused"},
			{"Available", isTrue, "Available", ""},
		},
	},
	"two members are silent": {
		change: func(in *Input) { silent(in, 1); silent(in, 2) },
		want: []want{
			{"EtcdClusterHealthy", isFalse, "NotHealthy", "connection refused"},
			{"Available", isFalse, "NotAvailable", "etcd has no quorum: 1 of 3 voters are healthy, 2 are required"},
		},
	},
	"two members could not be asked": {
		change: func(in *Input) {
			for i := 1; i < 3; i++ {
				in.Observation.Etcd.Members.Value[i].Answers = model.Unknown[bool]("kubelet does not answer", now)
			}
		},
		want: []want{
			{"EtcdClusterHealthy", isUnknown, "HealthUnknown", "is unreachable: kubelet does not answer"},
			{"Available", isUnknown, "InspectionFailed", ""},
		},
	},
	"a read proves quorum although two members are unreachable": {
		change: func(in *Input) {
			in.Observation.Etcd.Path = model.PortForward
			for i := 1; i < 3; i++ {
				in.Observation.Etcd.Members.Value[i].Answers = model.Unknown[bool]("no Node", now)
			}
		},
		want: []want{{"EtcdClusterHealthy", isUnknown, "HealthUnknown", "no Node"}, {"Available", isTrue, "Available", ""}},
	},
	"one member has no space": {
		change: func(in *Input) { in.Observation.Etcd.Members.Value[1].Alarms = []string{"NOSPACE"} },
		want:   []want{{"Available", isFalse, "NotAvailable", "etcd rejects writes because of the alarm NOSPACE"}},
	},
	"quorum was lost a moment ago": {
		change: func(in *Input) {
			in.ControlPlane.Status = Make(*in).Status
			silence(in)
			in.Observation.Etcd.Leaderless = []string{"node-cp-a"}
		},
		want: []want{
			{"Available", isFalse, "NotAvailable", "etcd has no quorum: the voters that respond have no leader: node-cp-a"},
			{"EtcdClusterHealthy", isFalse, "NotHealthy", "etcd has no quorum"},
			{"ControlPlaneComponentsHealthy", isUnknown, "ConnectionDown", ""},
		},
	},
	"etcd could not be read": {
		change: func(in *Input) {
			in.Observation.Etcd.Members = model.Unknown[[]model.Member]("read tcp 10.9.9.9:41840->10.1.0.1:2379: reset", now)
		},
		want: []want{
			{"EtcdClusterHealthy", isUnknown, "InspectionFailed", "could not be read: read tcp 10.1.0.1:2379: reset"},
			{"Available", isUnknown, "InspectionFailed", ""},
		},
	},
	"a learner joins": {
		change: func(in *Input) {
			m := &in.Observation.Etcd.Members.Value[2]
			m.Learner = true
		},
		want: []want{
			{"EtcdClusterHealthy", isFalse, "NotHealthy", "is a learner"},
			{"Available", isTrue, "Available", ""},
		},
	},
	"a member belongs to nobody": {
		change: func(in *Input) {
			in.Observation.Etcd.Members.Value = append(in.Observation.Etcd.Members.Value,
				model.Member{ID: 9, Name: "node-old-1", Answers: model.Known(true, now)})
		},
		want: []want{{"EtcdClusterHealthy", isFalse, "NotHealthy", "node-old-1 matches no Machine"}},
	},
	"a member is unmanaged": {
		change: func(in *Input) {
			in.Observation.ControlPlane.UnmanagedServers = []string{"node-old"}
			in.Observation.Etcd.Members.Value = append(in.Observation.Etcd.Members.Value,
				model.Member{ID: 9, Name: "node-old-1", Node: "node-old", Answers: model.Known(true, now)})
		},
		want: []want{{"EtcdClusterHealthy", isTrue, "Healthy", ""}},
	},
	"a scheduler crashes": {
		change: func(in *Input) {
			fact := model.Known(false, now)
			fact.Reason = "pod kube-scheduler-node-cp-c is not ready"
			in.Observation.Machines[2].Components["kube-scheduler"] = fact
		},
		want: []want{
			{"ControlPlaneComponentsHealthy", isFalse, "NotHealthy", "Machine cp-c: kube-scheduler: pod kube-scheduler-node-cp-c is not ready"},
			{"Available", isTrue, "Available", ""},
		},
	},
	"no first server yet": {
		change: func(in *Input) {
			in.ControlPlane.Status = controlplanev1.RKE2ControlPlaneStatus{}
			in.Observation.ControlPlane.Initialized = false
			in.LastContact = time.Time{}
			silence(in)
			in.Machines, in.Observation.Machines = nil, nil
		},
		want: []want{
			{"Initialized", isFalse, "NotInitialized", ""},
			{"Available", isFalse, "WaitingForRKE2Server", ""},
			{"EtcdClusterHealthy", isUnknown, "WaitingForRKE2Server", ""},
			{"MachinesReady", isTrue, "NoReplicas", ""},
			{"ScalingUp", isTrue, "ScalingUp", "from 0 to 3"},
		},
	},
	"contact was lost long ago": {
		change: func(in *Input) { silence(in); in.LastContact = now.Add(-ContactGrace) },
		want: []want{
			{"Available", isUnknown, "ConnectionDown", "since 03:02:05 UTC"},
			{"EtcdClusterHealthy", isUnknown, "ConnectionDown", ""},
			{"ControlPlaneComponentsHealthy", isUnknown, "ConnectionDown", ""},
		},
	},
	"a Secret lacks a key": {
		change: func(in *Input) {
			in.Observation.Cluster.Certificates = model.Known(false, now)
			in.Observation.Cluster.CertificateProblem = "Secret default/demo-cca: key tls.key is missing"
		},
		want: []want{
			{"CertificatesAvailable", isFalse, "NotAvailable", "demo-cca: key tls.key is missing"},
			{"Available", isFalse, "NotAvailable", "demo-cca"},
		},
	},
	"a rollout waits": {
		change: func(in *Input) {
			in.Observation.Machines[0].Outdated = []string{"version v1, desired v2"}
			in.Observation.Machines[1].Outdated = []string{"version v1, desired v2"}
			in.Decision.Waits = []model.Wait{drainWait}
		},
		want: []want{
			{"RollingOut", isTrue, "RollingOut", "Rolling out 2 of 3 Machines"},
			{"RollingOut", isTrue, "RollingOut", "version v1, desired v2 (cp-a, cp-b)"},
			{"RollingOut", isTrue, "RollingOut", "waits for its drain [rule drain_comes_first; blocked by PodDisruptionBudget web: let it go]"},
			{"MachinesUpToDate", isFalse, "NotUpToDate", ""},
		},
	},
	"somebody deleted a Machine": {
		change: func(in *Input) {
			in.Observation.Machines[0].Deleting = true
			in.Observation.Machines[0].Phase = model.PhaseDraining
			in.Decision.Waits = []model.Wait{drainWait}
		},
		want: []want{
			{"ScalingUp", isTrue, "ScalingUp", "rule drain_comes_first"},
			{"ScalingDown", isFalse, "NotScalingDown", ""},
		},
	},
	"something waits while nothing scales or rolls": {
		change: func(in *Input) { in.Decision.Waits = []model.Wait{drainWait} },
		want:   []want{{"RollingOut", isFalse, "NotRollingOut", "rule drain_comes_first"}},
	},
	"one server too many": {
		change: func(in *Input) { in.Observation.ControlPlane.Replicas = 1; in.Decision.Waits = []model.Wait{drainWait} },
		want:   []want{{"ScalingDown", isTrue, "ScalingDown", "from 3 to 1 servers:\n* Machine cp-a waits for its drain"}},
	},
	"it is deleted and workers are left": {
		change: func(in *Input) {
			in.Observation.ControlPlane.Deleting = true
			in.Observation.Cluster.Workers = 2
			in.Decision.Waits = []model.Wait{{Rule: "whole", Message: "2 workers are left", Blockers: []model.Blocker{{Kind: "Cluster", Name: "demo"}}}}
		},
		want: []want{
			{"Deleting", isTrue, "WaitingForWorkersDeletion", "2 workers are left [rule whole"},
			{"Available", isFalse, "NotAvailable", "being deleted"},
			{"RollingOut", isFalse, "NotRollingOut", ""},
		},
	},
	"it is deleted and Machines are left": {
		change: func(in *Input) { in.Observation.ControlPlane.Deleting = true },
		want:   []want{{"Deleting", isTrue, "WaitingForMachineDeletion", "cp-a, cp-b, cp-c"}},
	},
	"the endpoint is down while a server responds": {
		change: func(in *Input) {
			in.Observation.Cluster.EndpointOutage = &model.EndpointOutage{Through: "cp-a", For: ContactGrace}
		},
		want: []want{{"Available", isFalse, "NotAvailable", "control-plane endpoint"}},
	},
	"an action failed": {
		change: func(in *Input) {
			in.Observation.ControlPlane.Replicas = 4
			in.Failures = []string{"Failed to create a Machine: no quota"}
		},
		want: []want{{"ScalingUp", isTrue, "ScalingUp", "from 3 to 4 servers:\n* Failed to create a Machine: no quota"}},
	},
}

var drainWait = model.Wait{
	Rule: "drain_comes_first", Machine: "cp-a", Message: "Machine cp-a waits for its drain",
	Blockers: []model.Blocker{{Kind: "PodDisruptionBudget", Name: "web", Since: now, Unblock: "let it go"}},
}

func made(name string) (Input, Report) {
	in := healthy(3)
	cases[name].change(&in)
	return in, Make(in)
}

func TestConditions(t *testing.T) {
	for name, test := range cases {
		t.Run(name, func(t *testing.T) {
			_, r := made(name)
			for _, w := range test.want {
				c := condition(t, r, w.kind)
				if c.Status != w.status || c.Reason != w.reason || !strings.Contains(c.Message, w.message) {
					t.Errorf("%s is %s, %s, %q; want %s, %s, %q", w.kind, c.Status, c.Reason, c.Message, w.status, w.reason, w.message)
				}
				if w.message == "" && w.status == isTrue && c.Message != "" && w.kind == "Available" {
					t.Errorf("%s: unexpected message %q", w.kind, c.Message)
				}
			}
		})
	}
}
