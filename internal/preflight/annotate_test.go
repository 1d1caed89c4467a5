package preflight_test

import (
	"testing"

	. "github.com/onsi/gomega"
	eventsv1 "k8s.io/api/events/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

func TestTheAnnotationOfAUserStays(t *testing.T) {
	w := newWorld(t)
	for name, value := range map[string]string{"pool": "KubeadmVersionSkew", "all": "All", "enough": "KubeadmVersionSkew, " + stable, "same": stable} {
		w.applySet(name, oldRelease, map[string]string{skipKey: value})
	}
	w.start()
	w.expectNoWrite(func() { w.setVersion(newRelease) })
	w.Eventually(func() ([]eventsv1.Event, error) {
		events := &eventsv1.EventList{}
		err := api.List(w.Context(), events, client.InNamespace(w.namespace))
		return events.Items, err
	}).Should(And(Not(BeEmpty()), HaveEach(And(
		HaveField("Regarding.Name", "pool"), HaveField("Type", "Warning"), HaveField("Reason", "PreflightChecksNotSkipped"),
		HaveField("Note", HaveSuffix("remove the annotation, or add "+stable)),
	))))
	w.expectNoWrite(func() { w.setVersion(oldRelease) })

	w.setVersion(newRelease)
	w.applySet("pool", oldRelease, nil)
	w.awaitSkipped("pool", stable)
}

func TestAValueThatAUserSetsDuringTheWaitStays(t *testing.T) {
	w := waiting(t)
	for _, name := range []string{"same", "by-hand"} {
		w.applySet(name, oldRelease, nil)
		w.awaitSkipped(name, stable)
	}
	w.applySet("pool", oldRelease, map[string]string{skipKey: "KubeadmVersionSkew"})
	w.awaitAnnotations("pool", map[string]string{skipKey: "KubeadmVersionSkew"})
	w.applySet("same", oldRelease, map[string]string{skipKey: stable})
	w.annotate(w.set("by-hand"), skipKey, "All")

	w.setVersion(oldRelease)
	for name, value := range map[string]string{"pool": "KubeadmVersionSkew", "same": stable, "by-hand": "All"} {
		w.awaitAnnotations(name, map[string]string{skipKey: value})
	}
	w.expectNoWrite()
}

func TestOtherWritersDoNotEndTheSkip(t *testing.T) {
	w := waiting(t)
	w.expectNoWrite(func() { w.applySet("pool", oldRelease, nil) })
	w.unannotate(w.set("pool"), skipKey)
	w.awaitSkipped("pool", stable)
	w.patch(w.set("pool"), `{"metadata":{"annotations":{%q:null,%q:null}}}`, skipKey, recordKey)
	w.awaitSkipped("pool", stable)
}

func TestTheSkipEndsOnACopyWithoutManagedFields(t *testing.T) {
	w := waiting(t)
	w.stop()
	backup := w.set("pool")
	w.must(api.Delete(w.Context(), backup))
	backup.ResourceVersion, backup.UID, backup.ManagedFields = "", "", nil
	w.create(backup)
	w.expectNoWrite(func() { w.start() })
	w.addServer("cp-c", newRelease)
	w.awaitChecked("pool")
}

func TestChecksThatTheBootstrapTemplateSkipsStaySkipped(t *testing.T) {
	w := newWorld(t)
	template := &bootstrapv1.RKE2ConfigTemplate{ObjectMeta: w.meta("workers")}
	// No webhook checks the names in a template, but one does in a MachineSet.
	w.annotate(template, skipKey, "KubernetesVersionSkew, Mistyped")
	w.start()
	w.setVersion(newRelease)
	w.awaitSkipped("pool", "ControlPlaneIsStable,KubernetesVersionSkew")
	w.setVersion(oldRelease)
	w.awaitChecked("pool")

	// Cluster API before 1.14 does not read the template.
	w.annotate(template, skipKey, stable)
	w.setVersion(newRelease)
	w.awaitSkipped("pool", stable)

	w.patch(w.set("pool"), `{"spec":{"template":{"spec":{"bootstrap":{"configRef":{"kind":"OtherConfigTemplate"}}}}}}`)
	w.awaitChecked("pool")
	w.patch(w.set("pool"), `{"spec":{"template":{"spec":{"bootstrap":{"configRef":null,"dataSecretName":"own"}}}}}`)
	w.awaitSkipped("pool", stable)
}
