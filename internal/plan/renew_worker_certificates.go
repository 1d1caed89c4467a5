package plan

import "github.com/drover-project/drover/internal/model"

// RenewWorkerCertificates is the name of the rule below.
const RenewWorkerCertificates = "renew_worker_certificates"

// renewWorkerCertificates comes before health checks, slots and waves, which can hold a change for weeks. The rule never
// waits, so that a worker that fails delays no server: reboot_workers_after_servers reports the waits.
var renewWorkerCertificates = Rule{
	Name:           RenewWorkerCertificates,
	Activity:       RollingOut,
	SubjectRunbook: model.RunbookReboot,
	Why:            "A worker gets new certificates only when RKE2 starts. Only a healthy worker proves that the restart works, so one restarts at a time.",
	Next:           "RKE2 restarts on the worker, and its pods keep running",
	Options:        []Option{noAction},
	decide: func(v *view) (model.Decision, bool) {
		next := v.WorkerRestarts.Renewals.Next
		if next == "" || v.allowed.suspendsRollout() {
			return pass()
		}
		if v.isResting() || v.ControlPlane.InvalidWindows || !v.isSteady() {
			return pass()
		}
		return do(model.PrepareWorker{Machine: next, Purpose: model.ForRenewal})
	},
}
