package extension_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"time"

	jsonpatch "github.com/evanphx/json-patch/v5"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	hooksv1 "sigs.k8s.io/cluster-api/api/runtime/hooks/v1alpha1"
	runtimev1 "sigs.k8s.io/cluster-api/api/runtime/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

const hooks = "/hooks.runtime.cluster.x-k8s.io/v1alpha1/"

func (w *world) json(value any) []byte {
	text, err := json.Marshal(value)
	w.must(err)
	return text
}

// post sends a request as soon as the manager listens.
func (w *world) post(path string, body []byte, response any) (status int) {
	w.Helper()
	w.Eventually(func() error {
		r, err := caller.Post(w.manager+hooks+path+"?timeout=30s", "", bytes.NewReader(body))
		if err != nil {
			return err
		}
		status = r.StatusCode
		if status == http.StatusOK {
			w.must(json.NewDecoder(r.Body).Decode(response))
		}
		return r.Body.Close()
	}, patience).Should(Succeed())
	return status
}

func (w *world) template(kind, name string, spec any) runtime.RawExtension {
	return runtime.RawExtension{Raw: w.json(map[string]any{
		"kind": kind, "metadata": map[string]any{"name": name}, "spec": map[string]any{"template": map[string]any{"spec": spec}},
	})}
}

func (w *world) request(from, to revision) *hooksv1.CanUpdateMachineSetRequest {
	objects := func(r revision) hooksv1.CanUpdateMachineSetRequestObjects {
		set := clusterv1.MachineSet{ObjectMeta: w.meta(r.name)}
		set.Labels[clusterv1.MachineDeploymentNameLabel], set.Annotations = "md", get[clusterv1.MachineDeployment](w, "md").Annotations
		set.Spec.Template.Spec = machineSpec("RKE2ConfigTemplate", r.name, r.version)
		return hooksv1.CanUpdateMachineSetRequestObjects{
			MachineSet:                    set,
			BootstrapConfigTemplate:       w.template("RKE2ConfigTemplate", r.name, r.config),
			InfrastructureMachineTemplate: w.template("TestMachineTemplate", r.name, map[string]any{"size": "small"}),
		}
	}
	return &hooksv1.CanUpdateMachineSetRequest{Current: objects(from), Desired: objects(to)}
}

// ask returns "yes", "no: MESSAGE" or "failure: MESSAGE". As in Cluster API, yes means that the patches make
// spec.template.spec of the current objects equal to that of the desired objects.
func (w *world) ask(req *hooksv1.CanUpdateMachineSetRequest) string {
	w.Helper()
	var r hooksv1.CanUpdateMachineSetResponse
	w.Expect(w.post("canupdatemachineset/can-update-machine-set", w.json(req), &r)).To(Equal(http.StatusOK))
	if r.Status != hooksv1.ResponseStatusSuccess {
		return "failure: " + r.Message
	}
	patchedSpec := func(object []byte, patch hooksv1.Patch) string {
		if patch.IsDefined() {
			w.Expect(patch.PatchType).To(Equal(hooksv1.JSONPatchType))
			operations, err := jsonpatch.DecodePatch(patch.Patch)
			w.must(err)
			object, err = operations.Apply(object)
			w.must(err)
		}
		var decoded struct {
			Spec struct{ Template struct{ Spec map[string]any } }
		}
		w.must(json.Unmarshal(object, &decoded))
		delete(decoded.Spec.Template.Spec, "bootstrap")
		return string(w.json(decoded))
	}
	same := func(current, desired []byte, patch hooksv1.Patch) bool {
		return patchedSpec(current, patch) == patchedSpec(desired, hooksv1.Patch{})
	}
	if same(w.json(req.Current.MachineSet), w.json(req.Desired.MachineSet), r.MachineSetPatch) &&
		same(req.Current.BootstrapConfigTemplate.Raw, req.Desired.BootstrapConfigTemplate.Raw, r.BootstrapConfigTemplatePatch) &&
		same(req.Current.InfrastructureMachineTemplate.Raw, req.Desired.InfrastructureMachineTemplate.Raw, r.InfrastructureMachineTemplatePatch) {
		return "yes"
	}
	return "no: " + r.Message
}

func (w *world) desire(to revision) {
	edit(w, "md", func(md *clusterv1.MachineDeployment) {
		md.Spec.Template.Spec = machineSpec("RKE2ConfigTemplate", to.name, to.version)
	})
}

// move writes what the MachineSet controller writes, in the same order.
func (w *world) move(to revision) {
	edit(w, "worker", func(m *clusterv1.Machine) {
		m.OwnerReferences, m.Annotations[clusterv1.UpdateInProgressAnnotation] = ownedBySet(to.name), ""
	})
	edit(w, "worker", func(c *bootstrapv1.RKE2Config) {
		c.Spec, c.Annotations[clusterv1.TemplateClonedFromNameAnnotation], c.Annotations[clusterv1.UpdateInProgressAnnotation] = to.config, to.name, ""
	})
	edit(w, "worker", func(m *clusterv1.Machine) {
		m.Spec.Version, m.Annotations[runtimev1.PendingHooksAnnotation] = to.version, "UpdateMachine"
	})
}

func (w *world) rollOut(from, to revision) {
	w.Helper()
	w.desire(to)
	w.Expect(w.ask(w.request(from, to))).To(Equal("yes"))
	w.move(to)
}

func (w *world) call(machine string) (r hooksv1.UpdateMachineResponse) {
	w.Helper()
	req := hooksv1.UpdateMachineRequest{}
	req.Desired.Machine = *get[clusterv1.Machine](w, machine)
	w.Expect(w.post("updatemachine/update-machine", w.json(req), &r)).To(Equal(http.StatusOK))
	return r
}

// update calls UpdateMachine until the update waits, and returns the message. The result is "done" for a complete update.
func (w *world) update() string {
	w.Helper()
	r := w.call("worker")
	for i := 0; r.RetryAfterSeconds == 1 && i < 10; i++ {
		r = w.call("worker")
	}
	w.Expect(r.Status).To(Equal(hooksv1.ResponseStatusSuccess), r.Message)
	if r.RetryAfterSeconds != 0 {
		return r.Message
	}
	w.unmark()
	return "done"
}

func (w *world) unmark() {
	edit(w, "worker", func(c *bootstrapv1.RKE2Config) { delete(c.Annotations, clusterv1.UpdateInProgressAnnotation) })
	edit(w, "worker", func(m *clusterv1.Machine) {
		delete(m.Annotations, clusterv1.UpdateInProgressAnnotation)
		delete(m.Annotations, runtimev1.PendingHooksAnnotation)
	})
}

func (w *world) says(text string) {
	w.Helper()
	w.Expect(w.update()).To(ContainSubstring(text))
}

// restarts continues an update without a drain until the host restarts RKE2.
func (w *world) restarts() {
	w.Helper()
	w.says("the host prepares the change")
	w.hostReports("prepare", "Succeeded")
	w.says("RKE2 restarts")
}

// succeeds ends the restart and the update.
func (w *world) succeeds(version string) {
	w.Helper()
	w.hostReports("switch", "Succeeded")
	w.kubeletReports(version, corev1.ConditionTrue)
	w.Expect(w.update()).To(Equal("done"))
	w.hasNoMarks()
}

func skip(d time.Duration) { skipped.Add(int64(d)) }
