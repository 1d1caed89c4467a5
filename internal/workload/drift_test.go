package workload

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/model"
)

func TestDriftOfAHost(t *testing.T) {
	const member = controlplanev1.EtcdNodeNameAnnotation
	type host struct {
		m          *clusterv1.Machine
		own, other *corev1.Node
	}
	node := func(ready corev1.ConditionStatus) *corev1.Node {
		n := &corev1.Node{Status: corev1.NodeStatus{
			Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}, NodeInfo: corev1.NodeSystemInfo{MachineID: "image"},
			Addresses: []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "10.0.0.1"}},
		}}
		n.Annotations = map[string]string{}
		return n
	}
	elsewhere := func(h host) { h.other.Status.Addresses[0].Address = "10.0.0.2" }
	reported := func(kind clusterv1.MachineAddressType, ip string) func(host) {
		return func(h host) {
			elsewhere(h)
			h.m.Status.Addresses = clusterv1.MachineAddresses{{Type: kind, Address: ip}}
		}
	}
	twin, moved := model.Drift{Twin: "other"}, model.Drift{PreviousAddress: "10.0.0.1", Address: "10.0.0.9"}
	for name, c := range map[string]struct {
		change func(host)
		want   model.Drift
	}{
		"another name":         {func(host) {}, twin},
		"a clone of the image": {elsewhere, model.Drift{}},
		"a reused address":     {func(h host) { h.other.Status.NodeInfo.SystemUUID = "b" }, model.Drift{}},
		"of another Machine":   {func(h host) { h.other.Annotations[clusterv1.MachineAnnotation] = "m2" }, model.Drift{}},
		"both report":          {func(h host) { h.own.Status.Conditions = h.other.Status.Conditions }, model.Drift{}},
		"another member":       {func(h host) { h.own.Annotations[member], h.other.Annotations[member] = "a", "b" }, model.Drift{}},
		"the same member":      {func(h host) { elsewhere(h); h.own.Annotations[member], h.other.Annotations[member] = "a", "a" }, twin},
		"the same UUID": {func(h host) {
			elsewhere(h)
			h.own.Status.NodeInfo.SystemUUID, h.other.Status.NodeInfo.SystemUUID = "a", "a"
		}, twin},
		"the same provider ID":  {func(h host) { elsewhere(h); h.own.Spec.ProviderID, h.other.Spec.ProviderID = "a", "a" }, twin},
		"the name is back":      {func(h host) { h.own.Status, h.other.Status = h.other.Status, h.own.Status }, model.Drift{Twin: "other", TwinIsLeftOver: true}},
		"another address":       {reported(clusterv1.MachineInternalIP, "10.0.0.9"), moved},
		"all are external":      {reported(clusterv1.MachineExternalIP, "10.0.0.9"), moved},
		"only a public address": {reported(clusterv1.MachineExternalIP, "192.0.2.9"), model.Drift{}},
		"another family":        {reported(clusterv1.MachineInternalIP, "fd00::9"), model.Drift{}},
		"the same address":      {reported(clusterv1.MachineInternalIP, "10.0.0.1"), model.Drift{}},
		"never reported": {func(h host) {
			reported(clusterv1.MachineInternalIP, "10.0.0.9")(h)
			h.m.Annotations = map[string]string{address.NodeAddressesAnnotation: "InternalIP=10.0.0.1"}
		}, model.Drift{}},
	} {
		h := host{&clusterv1.Machine{}, node(corev1.ConditionUnknown), node(corev1.ConditionTrue)}
		h.m.Status.NodeRef.Name = "own"
		c.change(h)
		if got := DriftOfWorker(h.m, map[string]*corev1.Node{"own": h.own, "other": h.other}); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}
