package operate

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/apiserver"
)

func TestRestoreEndsEarly(t *testing.T) {
	const canceled, goesOn = "canceled before its start", "has started and goes on; watch the restore: kubectl drover explain prod"
	type restore = *controlplanev1.RKE2Restore
	// atDeletion interrupts the command, and acts just before the deletion.
	atDeletion := func(w *world, act func()) {
		once := sync.OnceFunc(act)
		w.intercept(func(req *http.Request) error {
			if req.Method == http.MethodDelete {
				once()
			}
			return nil
		})
		w.interrupt()
	}
	for name, c := range map[string]struct {
		happens func(*world, restore)
		want    string
		remain  int
	}{
		"Ctrl-C before the start": {func(w *world, _ restore) { w.interrupt() }, "interrupted; the restore is " + canceled, 0},
		"Ctrl-C after the start": {func(w *world, r restore) {
			w.report(r, data(), controlplanev1.RestoreInProgressReason, "replacing")
			w.shows("replacing")
			w.interrupt()
		}, goesOn, 1},
		"Ctrl-C before the status shows the start": {func(w *world, r restore) { w.start(r.Name); w.interrupt() }, goesOn, 1},
		"status shows the start during the deletion": {func(w *world, r restore) {
			atDeletion(w, func() { w.report(r, data(), controlplanev1.RestoreInProgressReason, "") })
		}, goesOn, 1},
		"start during the deletion": {func(w *world, r restore) { atDeletion(w, func() { w.start(r.Name) }) }, goesOn, 0},
		"name is used by another object": {func(w *world, r restore) {
			atDeletion(w, func() { w.delete(r); w.other(r.Name, "prod", controlplanev1.RestorePendingReason) })
		}, canceled, 1},
		"deleted before the start": {func(w *world, r restore) { w.delete(r) }, "was deleted; the restore is " + canceled, 0},
		"deleted after the start":  {func(w *world, r restore) { w.start(r.Name); w.delete(r) }, "was deleted; the restore " + goesOn, 0},
		"refused":                  {func(w *world, r restore) { w.report(r, data(), controlplanev1.RestoreRefusedReason, "quorum") }, "(Refused): quorum", 1},
		"superseded":               {func(w *world, r restore) { w.report(r, data(), controlplanev1.RestoreSupersededReason, "by b") }, "(Superseded): by b", 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			c.happens(w, w.confirmed())
			w.fails(c.want)
			w.Expect(w.restores()).To(HaveLen(c.remain))
		})
	}
}

func TestTimeoutCancels(t *testing.T) {
	w := newWorld(t)
	w.other("r", "prod", controlplanev1.RestorePendingReason)
	err := w.operator.followRestore(t.Context(), &w.restores()[0], data(), w.cp, time.Millisecond)
	w.Expect(err).To(MatchError("timed out after 1ms; the restore is canceled before its start"))
	w.Expect(w.restores()).To(BeEmpty())
}

func TestFailuresOfTheAPI(t *testing.T) {
	t.Run("short", func(t *testing.T) {
		w := newWorld(t)
		r := w.confirmed()
		w.disconnect()
		w.shows("Trying again")
		w.report(r, data(), controlplanev1.RestoreCompletedReason, "")
		w.before.Store(nil)
		w.Expect(w.end()).To(Succeed())
		w.Expect(strings.Count(w.output(), "Trying again")).To(Equal(1))
	})
	t.Run("long", func(t *testing.T) {
		w := newWorld(t)
		w.operator.patience = 0
		w.report(w.confirmed(), data(), controlplanev1.RestoreInProgressReason, "replacing")
		w.shows("replacing")
		w.disconnect()
		w.fails("no route", "goes on")
	})
	t.Run("at the creation", func(t *testing.T) {
		w := newWorld(t)
		w.restore(RestoreOptions{Options: Options{Name: "mine"}, File: "f"})
		w.pass(data())
		w.shows(question)
		w.intercept(func(req *http.Request) error {
			if req.Method == http.MethodPost {
				return http.ErrHandlerTimeout
			}
			return nil
		})
		w.answer(question, "prod")
		w.fails("may exist nevertheless: kubectl get rke2restore mine")
	})
}

func TestNoTerminalEscapes(t *testing.T) {
	const hostile, shown = "a\x1b[2J\u009b\u202e\r\nb", "a\ufffd[2J\ufffd\ufffd  b"
	w := newWorld(t)
	found := data()
	found.Version, found.NewerSnapshot = hostile, hostile
	w.restore(RestoreOptions{NewestMember: true})
	w.pass(found)
	w.answer("Set spec.version to "+shown, "no")
	w.answer(question, "prod")
	w.report(w.next(false), found, controlplanev1.RestoreRefusedReason, hostile)
	w.fails("(Refused): " + shown)
	w.Expect(w.output()).NotTo(MatchRegexp("[\x1b\u009b\u202e\r]"))
}

// An API server drops unknown fields by default. Without verifyOnly, a dry run is a restore.
func TestNoDryRunWithAnOlderCRD(t *testing.T) {
	g := NewWithT(t)
	var crds []*apiextensionsv1.CustomResourceDefinition
	for _, crd := range apiserver.Drover.Read(t) {
		if crd.Spec.Names.Kind == "RKE2Restore" {
			schema := crd.Spec.Versions[0].Schema.OpenAPIV3Schema
			spec := schema.Properties["spec"]
			delete(spec.Properties, "verifyOnly")
			spec.XValidations = nil
			schema.Properties["spec"] = spec
			crds = append(crds, crd)
		}
	}
	o, err := New(apiserver.Start(t, apiserver.Options{CRDs: crds}).Config, client.ObjectKey{Namespace: "default", Name: "prod"}, nil)
	g.Expect(err).NotTo(HaveOccurred())
	dryRun := &controlplanev1.RKE2Restore{
		ObjectMeta: o.named("dry-run"), Spec: controlplanev1.RKE2RestoreSpec{ClusterName: "prod", Source: controlplanev1.RestoreSource{File: "f"}, VerifyOnly: true},
	}
	g.Expect(o.create(t.Context(), dryRun)).To(MatchError(ContainSubstring("the installed Drover is older than this plugin")))
	g.Expect(o.checkName(t.Context(), dryRun)).To(Succeed())
}
