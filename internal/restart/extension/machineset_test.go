package extension_test

import (
	"net/http"
	"os"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	hooksv1 "sigs.k8s.io/cluster-api/api/runtime/hooks/v1alpha1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

var (
	withFile    = revision{"file", oldRelease, bootstrapv1.RKE2ConfigSpec{Files: []bootstrapv1.File{{Path: "/etc/motd", Content: "hunter2"}}}}
	withCommand = revision{"command", oldRelease, bootstrapv1.RKE2ConfigSpec{PreRKE2Commands: []string{"echo hunter2"}}}
)

func TestDiscovery(t *testing.T) {
	w := &world{T: t, WithT: NewWithT(t), manager: leader}
	var r hooksv1.DiscoveryResponse
	w.Expect(w.post("discovery", []byte("{}"), &r)).To(Equal(http.StatusOK))
	w.Expect(w.json(r)).To(MatchJSON(`{"status": "Success", "handlers": [
		{"name": "can-update-machine-set", "timeoutSeconds": 30, "failurePolicy": "Fail",
			"requestHook": {"apiVersion": "hooks.runtime.cluster.x-k8s.io/v1alpha1", "hook": "CanUpdateMachineSet"}},
		{"name": "update-machine", "timeoutSeconds": 30, "failurePolicy": "Fail",
			"requestHook": {"apiVersion": "hooks.runtime.cluster.x-k8s.io/v1alpha1", "hook": "UpdateMachine"}}]}`))
	for _, body := range []string{"", "[", `{"desired": 1}`, `{"kind": "` + strings.Repeat("a", 10<<20) + `"}`} {
		w.Expect(w.post("updatemachine/update-machine", []byte(body), nil)).To(Equal(http.StatusBadRequest))
	}
}

func TestRegistrationNamesTheWebhooks(t *testing.T) {
	g := NewWithT(t)
	g.Expect(os.ReadFile("../../../config/control-plane/arguments.yaml")).To(And(
		ContainSubstring("--webhook-cert-secret=rke2-control-plane-webhook-certificate\n"), ContainSubstring("--webhook-service=rke2-control-plane-webhook-service\n")))
	g.Expect(os.ReadFile("../../../config/runtime-extension/extension-config.yaml")).To(And(
		ContainSubstring(" rke2-control-plane-system/rke2-control-plane-webhook-certificate\n"), ContainSubstring("name: rke2-control-plane-webhook-service\n")))
}

func TestAnswersByMode(t *testing.T) {
	w := newWorld(t, "")
	w.Expect(w.ask(w.request(first, patched))).To(Equal("no: the mode is Never"))
	w.Expect(w.exists("worker-host-state", &corev1.Secret{})).To(BeFalse())

	replacementReasons := map[string]func(*hooksv1.CanUpdateMachineSetRequest){
		"preRKE2Commands needs a replacement": func(r *hooksv1.CanUpdateMachineSetRequest) { *r = *w.request(first, withCommand) },
		"infrastructure template needs": func(r *hooksv1.CanUpdateMachineSetRequest) {
			r.Desired.InfrastructureMachineTemplate = w.template("TestMachineTemplate", "big", map[string]any{"size": "big"})
		},
		"a change of the infrastructure template": func(r *hooksv1.CanUpdateMachineSetRequest) {
			r.Desired.InfrastructureMachineTemplate = w.template("OtherTemplate", "small", map[string]any{"size": "small"})
		},
		"failureDomain needs": func(r *hooksv1.CanUpdateMachineSetRequest) {
			r.Desired.MachineSet.Spec.Template.Spec.FailureDomain = "b"
		},
		`"v1.35.6" is no release`: func(r *hooksv1.CanUpdateMachineSetRequest) {
			r.Desired.MachineSet.Spec.Template.Spec.Version = "v1.35.6"
		},
		"another bootstrap provider": func(r *hooksv1.CanUpdateMachineSetRequest) {
			r.Desired.MachineSet.Spec.Template.Spec.Bootstrap.ConfigRef.Kind = "KubeadmConfigTemplate"
		},
	}
	for mode, want := range map[string][2]string{"Prefer": {"no: ", "InPlaceNotPossible"}, "Require": {"failure: ", "InPlaceBlocked"}} {
		w.setMode(mode)
		for _, pair := range [][2]revision{{first, patched}, {first, minor}, {first, withFile}, {withFile, first}} {
			w.Expect(w.ask(w.request(pair[0], pair[1]))).To(Equal("yes"))
		}
		for text, change := range replacementReasons {
			req := w.request(first, patched)
			change(req)
			w.Expect(w.ask(req)).To(And(HavePrefix(want[0]), ContainSubstring(text), Not(ContainSubstring("hunter2"))))
			w.hasEvent(want[1], text)
		}
	}
}

func TestAnnotationTakesPrecedence(t *testing.T) {
	w := newWorld(t, controlplanev1.InPlaceRequire)
	w.Expect(w.ask(w.request(first, withCommand))).To(HavePrefix("failure: the mode is Require"))
	w.setMode("Never")
	w.Expect(w.ask(w.request(first, patched))).To(HavePrefix("no: "))
	for _, mistyped := range []string{"require", ""} {
		w.setMode(mistyped)
		w.Expect(w.ask(w.request(first, patched))).To(And(HavePrefix("failure: "), HaveSuffix("use Never, Prefer or Require")))
		w.hasEvent("InPlaceBlocked", `invalid value "`+mistyped+`"`)
	}
}

func TestOtherProvidersAndServers(t *testing.T) {
	w := newWorld(t, controlplanev1.InPlaceRequire)
	req := w.request(first, patched)
	req.Current.MachineSet.Spec.Template.Spec.Bootstrap.ConfigRef.Kind = "KubeadmConfigTemplate"
	w.Expect(w.ask(req)).To(HavePrefix("no: only workers"))
	w.Expect(w.call("server").Status).To(Equal(hooksv1.ResponseStatusFailure))
	edit(w, "demo", func(c *clusterv1.Cluster) { c.Spec.ControlPlaneRef.Kind = "KubeadmControlPlane" })
	w.Expect(w.ask(w.request(first, patched))).To(HavePrefix("no: only workers"))
	w.Expect(w.call("worker").Status).To(Equal(hooksv1.ResponseStatusFailure))
}

func TestReplicaWithoutLeadership(t *testing.T) {
	w, outside := newWorld(t, controlplanev1.InPlacePrefer), newWorld(t, "")
	follower := w.follower()
	for _, unwatched := range []*world{w, outside} {
		unwatched.manager = follower
		unwatched.setMode("Prefer")
		w.Expect(unwatched.ask(unwatched.request(first, patched))).To(And(HavePrefix("no: "), ContainSubstring("does not watch")))
		unwatched.setMode("Require")
		w.Expect(unwatched.ask(unwatched.request(first, patched))).To(And(HavePrefix("failure: "), ContainSubstring("does not watch")))
		w.Expect(unwatched.call("worker").Status).To(Equal(hooksv1.ResponseStatusFailure))
	}
	edit(w, "demo", func(cp *controlplanev1.RKE2ControlPlane) { cp.Labels[clusterv1.WatchLabel] = "mine" })
	w.rollOut(first, patched)
	w.restarts()
	w.manager = leader
	w.says("RKE2 restarts")
	w.manager = follower
	w.succeeds(patchRelease)
}
