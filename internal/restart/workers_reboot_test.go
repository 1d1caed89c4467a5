package restart_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
)

// withNewWorker returns a site whose only Machine w0 is newer than the request, which is the second result.
func withNewWorker(t *testing.T) (site, string) {
	t.Helper()
	w := newSite(t)
	w.leaveOut("w1")
	request, m := w.requestReboot(), w.worker("w0")
	m.Annotations[controlplanev1.CreatedAtAnnotation] = w.now.Format(time.RFC3339)
	w.g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	w.g.Expect(w.passes()).To(BeZero(), "an earlier release may have regarded the worker as done")

	cp := w.Scope().ControlPlane
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RebootAssumedUntilAnnotation, "none")
	w.g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
	w.g.Expect(w.observe()).To(BeZero(), "the question is no rollout")
	return w, request
}

func TestNewWorkerOnARunningHostReboots(t *testing.T) {
	for _, answer := range []string{"Succeeded", "Blocked"} {
		w, _ := withNewWorker(t)
		w.g.Expect(w.passes().Step).To(Equal(model.StepPrepare))
		w.report(answer)
		w.expectEnded()
		w.g.Expect(w.created).To(Equal(map[string]int{"prepare": 1}), "only the planner begins a reboot")
		w.g.Expect(w.observe().Reboots).To(Equal(model.WorkerQueue{Left: 1, Next: "w0"}))
		w.switches(model.ForReboot)
	}
}

func TestNewWorkerOnANewHostNeedsNoWindow(t *testing.T) {
	w, request := withNewWorker(t)
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) {
		spec.Rollout.Windows = []controlplanev1.MaintenanceWindow{{Start: w.now.UTC().Add(6 * time.Hour).Format("15:04"), Length: "1h"}}
	})
	w.g.Expect(w.passes().Step).To(Equal(model.StepPrepare))
	w.report("Needless")
	w.expectEnded()
	w.g.Expect(w.worker("w0").Annotations).To(And(HaveKeyWithValue(controlplanev1.RebootedAfterAnnotation, request), Not(HaveKey(controlplanev1.RebootDueAnnotation))))
	w.g.Expect(w.observe()).To(BeZero())
	w.g.Expect(w.created).To(Equal(map[string]int{"prepare": 1}))
}

func TestStuckRebootGivesWayToARenewal(t *testing.T) {
	for name, stick := range map[string]func(site){
		"blocked": func(w site) { w.report("Blocked") },
		"a drain": func(w site) {
			w.pod("shop")
			w.report("Succeeded")
			w.g.Expect(w.passes().Step).To(Equal(model.StepDrain))
			w.now = w.now.Add(20 * time.Minute)
		},
	} {
		w := newSite(t)
		w.requestReboot()
		w.g.Expect(w.begin("w0", model.ForReboot)).To(Succeed())
		stick(w)
		w.g.Expect(w.passes()).NotTo(BeZero(), name)
		w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) {
			spec.Rollout.InPlace.Mode, spec.Rollout.Before.CertificatesExpiryDays = controlplanev1.InPlacePrefer, ptr.To[int32](30)
		})
		w.expectEnded()
		w.g.Expect(w.observe().Renewals.Next).To(Equal("w0"), name)
	}
}

func TestRenewalPassesAnUpdateThatWaits(t *testing.T) {
	for record, passes := range map[string]bool{
		``: true,
		`{"id":"a","step":"Prepare","state":"Blocked"}`: true,
		`{"id":"a","step":"Ended","state":"Reverted"}`:  true,
		`{"id":"a","step":"Prepare","state":"Running"}`: false,
		`{"id":"a","step":"Switch","state":"Failed"}`:   false,
	} {
		w := newSite(t)
		w.leaveOut("w1")
		w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) {
			spec.Rollout.InPlace.Mode, spec.Rollout.Before.CertificatesExpiryDays = controlplanev1.InPlacePrefer, ptr.To[int32](30)
		})
		m := w.worker("w0")
		m.Annotations[clusterv1.UpdateInProgressAnnotation], m.Annotations[controlplanev1.ChangeAnnotation] = "", record
		w.g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
		before, _ := restart.RecordOf(m)
		w.g.Expect(w.observe().Renewals.Next == "w0").To(Equal(passes), record)
		if !passes {
			continue
		}
		w.switches(model.ForRenewal)
		w.report("Succeeded")
		w.g.Expect(w.passes().Step == model.StepEnded).To(Equal(before.Step == model.StepEnded), "a revert stays on record")
		w.g.Expect(w.worker("w0").Annotations).To(And(HaveKey(clusterv1.UpdateInProgressAnnotation), HaveKey(controlplanev1.CertificatesRenewedAtAnnotation)))
	}
}

func TestABlockedRenewalGivesWayToOtherWorkers(t *testing.T) {
	w := newSite(t)
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) {
		spec.Rollout.InPlace.Mode, spec.Rollout.Before.CertificatesExpiryDays = controlplanev1.InPlacePrefer, ptr.To[int32](30)
	})
	w.g.Expect(w.begin("w0", model.ForRenewal)).To(Succeed())
	w.report("Blocked\nthe disk is full")
	w.g.Expect(w.passes().State).To(Equal(model.ChangeBlocked))
	w.g.Expect(w.observe().Current.Message).To(Equal("the renewal of the certificates can't be prepared, and is tried again: the disk is full"))
	w.now = w.now.Add(model.BlockedRetry)
	w.expectEnded()
	w.g.Expect(w.observe().Renewals).To(Equal(model.WorkerQueue{Left: 2, Next: "w1"}))

	w.leaveOut("w1")
	w.g.Expect(w.begin("w0", model.ForRenewal)).To(Succeed())
	w.report("Blocked\nthe disk is full")
	w.passes()
	w.now = w.now.Add(model.BlockedRetry)
	w.g.Expect(w.passes().State).To(Equal(model.ChangeRunning), "the last worker tries again")
}
