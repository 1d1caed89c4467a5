package bootstrap

import (
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
)

func TestOutcome(t *testing.T) {
	since := time.Date(2026, 12, 2, 10, 0, 0, 0, time.UTC)
	says := func(status metav1.ConditionStatus) scope.Host {
		return scope.Host{Bootstrap: &metav1.Condition{Status: status}}
	}
	failed := scope.Host{BootstrapFailed: true, Text: "step: preRKE2Commands[0]\nno licence", Address: "192.0.2.7"}
	for name, c := range map[string]struct {
		boot   boot
		status metav1.ConditionStatus
		reason string
		want   []string
		retry  time.Duration
	}{
		"joined": {boot{node: "n", host: failed}, metav1.ConditionTrue, "BootstrapSucceeded", nil, 0},
		"at work": {
			boot{}, metav1.ConditionUnknown, "WaitingForNode",
			[]string{"The machine has its bootstrap data and no Node yet"}, bootRetry,
		},
		"failed": {
			boot{infrastructure: "LabMachine cp-1", host: failed}, metav1.ConditionFalse, "BootstrapFailed",
			[]string{"LabMachine cp-1 reports a failed bootstrap: step: preRKE2Commands[0]\nno licence", "/run/cluster-api/bootstrap-failure on host 192.0.2.7"}, bootRetry,
		},
		"failed long ago": {
			boot{infrastructure: "LabMachine cp-1", host: failed, late: true}, metav1.ConditionFalse,
			"BootstrapFailed", []string{"no licence"}, 5 * time.Minute,
		},
		"late, nothing known": {
			boot{infrastructure: "AWSMachine cp-1", late: true, since: since, service: "rke2-agent.service"},
			metav1.ConditionUnknown, "BootstrapOverdue", []string{
				"since 2026-12-02T10:00:00Z and has no Node; AWSMachine cp-1 does not report the state of the bootstrap. Check the console",
				"/run/cluster-api/bootstrap-failure (the failed step), /run/cluster-api/bootstrap.log (all output) and journalctl --unit rke2-agent.service",
			}, 5 * time.Minute,
		},
		"late, RKE2 runs": {
			boot{infrastructure: "LabMachine cp-1", late: true, host: says(metav1.ConditionTrue), supervisor: "; RKE2 runs there"},
			metav1.ConditionUnknown, "BootstrapOverdue",
			[]string{"LabMachine cp-1 reports a successful bootstrap; RKE2 runs there. Check the"}, 5 * time.Minute,
		},
		"late, a Node may have another ID": {
			boot{infrastructure: "LabMachine cp-1", late: true, host: says(metav1.ConditionTrue), providerID: "lab://1"},
			metav1.ConditionUnknown, "BootstrapOverdue", []string{"a Node may lack the provider ID lab://1"}, 5 * time.Minute,
		},
		"late, no host": {
			boot{infrastructure: "RemoteMachine cp-1", late: true, host: scope.Host{Text: "the pool is empty"}},
			metav1.ConditionUnknown, "BootstrapOverdue", []string{"RemoteMachine cp-1 reports: the pool is empty"}, 5 * time.Minute,
		},
		"late, still at work": {
			boot{infrastructure: "LabMachine cp-1", late: true, host: says(metav1.ConditionUnknown)},
			metav1.ConditionUnknown, "BootstrapOverdue", []string{"reports that the bootstrap is still running"}, 5 * time.Minute,
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := c.boot.outcome()
			if got.Status != c.status || got.Reason != c.reason || c.boot.retry() != c.retry {
				t.Errorf("%+v, again after %s", got, c.boot.retry())
			}
			for _, want := range c.want {
				if !strings.Contains(got.Message, want) {
					t.Errorf("message:\n%s\nwant in it:\n%s", got.Message, want)
				}
			}
		})
	}
}

// Providers set their condition to False during a normal boot, too. The reasons are those of KubeVirt's provider v0.11
// and of Docker's provider v1.13.
func TestBootingHostIsNoFailure(t *testing.T) {
	for name, c := range map[string]struct {
		kind, reason, message string
		failed                bool
	}{
		"KubeVirt waits for the sentinel file": {"KubevirtMachine", "BootstrapFailed", "VM not bootstrapped yet", false},
		"Docker runs the script":               {"DevMachine", "NotSucceeded", "", false},
		"Docker waits for systemd":             {"DockerMachine", "WaitingForMultiUserTarget", "timed out", false},
		"Docker in v1beta1 runs the script":    {"DockerMachine", "Bootstrapping", "", false},
		"another provider waits":               {"OtherMachine", "WaitingForAgent", "the host is starting", false},
		"the script failed in Docker":          {"DevMachine", "NotSucceeded", "exit status 1", true},
		"the script failed through k0smotron":  {"RemoteMachine", "InternalError", "see the logs", true},
		"the script failed in the laboratory":  {"LabMachine", "BootstrapFailed", "no licence", true},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			var b boot
			b.host = scope.HostOf(&clusterv1.Machine{}, &unstructured.Unstructured{Object: map[string]any{
				"kind": c.kind,
				"status": map[string]any{"conditions": []any{map[string]any{
					"type": "BootstrapExecSucceeded", "status": "False", "severity": "Warning", "reason": c.reason, "message": c.message,
					"lastTransitionTime": "2026-12-02T10:00:00Z",
				}}},
			}})
			if c.failed {
				g.Expect(b.outcome()).To(And(HaveField("Status", metav1.ConditionFalse), HaveField("Message", ContainSubstring(c.message))))
				return
			}
			g.Expect(b.outcome()).To(And(HaveField("Status", metav1.ConditionUnknown), HaveField("Reason", "WaitingForNode")))
			b.late = true
			g.Expect(b.outcome()).To(And(HaveField("Status", metav1.ConditionUnknown), HaveField("Reason", "BootstrapOverdue")))
			g.Expect(b.outcome().Message).To(And(ContainSubstring("has not succeeded yet ("+c.reason), ContainSubstring(c.message)))
		})
	}
}

// TestFailureReachesTheConfig reports a failure of the infrastructure provider. If the Node registers later, the
// bootstrap counts as successful.
func TestFailureReachesTheConfig(t *testing.T) {
	w := newWorld(t)
	w.provision()
	w.secrets()
	infra := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "infrastructure.cluster.x-k8s.io/v1", "kind": "TestMachine",
		"metadata": map[string]any{"namespace": w.namespace, "name": "cp-1"},
	}}
	w.Expect(unstructured.SetNestedSlice(infra.Object, []any{map[string]any{
		"type": "BootstrapExecSucceeded", "status": "False", "reason": "BootstrapFailed", "message": "no licence",
		"lastTransitionTime": "2026-12-02T10:00:00Z",
	}}, "status", "conditions")).To(Succeed())
	w.Expect(api.Create(w.ctx, infra)).To(Succeed())
	w.server("cp-1", nil)
	w.hasData("cp-1")
	machine := &clusterv1.Machine{}
	w.Expect(api.Get(w.ctx, w.key("cp-1"), machine)).To(Succeed())
	machine.Labels["looked-at"] = "again"
	w.Expect(api.Update(w.ctx, machine)).To(Succeed())
	w.eventually(func(g Gomega) {
		config := w.config("cp-1")
		ready := conditions.Get(config, bootstrapv1.ReadyCondition)
		g.Expect(conditions.IsFalse(config, bootstrapv1.BootstrapSucceededCondition)).To(BeTrue())
		g.Expect(ready).To(HaveField("Status", metav1.ConditionFalse))
		g.Expect(ready.Message).To(Equal("TestMachine cp-1 reports a failed bootstrap: no licence\nRead /run/cluster-api/bootstrap-failure on the host"))
		g.Expect(conditions.IsTrue(config, bootstrapv1.DataSecretAvailableCondition)).To(BeTrue())
	})
	w.patchStatus(machine, func() { machine.Status.NodeRef.Name = "node-1" })
	w.eventually(func(g Gomega) {
		g.Expect(conditions.IsTrue(w.config("cp-1"), bootstrapv1.BootstrapSucceededCondition)).To(BeTrue())
		g.Expect(conditions.IsTrue(w.config("cp-1"), bootstrapv1.ReadyCondition)).To(BeTrue())
	})
}
