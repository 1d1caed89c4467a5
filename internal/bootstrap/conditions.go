package bootstrap

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
)

// setConditions sets the conditions after a reconcile: the data exist (neither wait nor error), are delayed, or failed.
func setConditions(config *bootstrapv1.RKE2Config, t *target, w *bootstrapdata.Wait, err error) {
	data := metav1.Condition{
		Type: bootstrapv1.DataSecretAvailableCondition, Status: metav1.ConditionTrue,
		Reason: bootstrapv1.DataSecretAvailableReason,
	}
	switch {
	case err != nil:
		data.Status = metav1.ConditionFalse
		data.Reason = clusterv1.InternalErrorReason
		data.Message = err.Error()
	case w != nil:
		data.Status = metav1.ConditionFalse
		data.Reason = w.Reason
		data.Message = w.Message
	}
	ready := data.Status == metav1.ConditionTrue
	t.keepAvailable(&data)
	conditions.Set(config, data)
	setCertificates(config, t, w, err)

	// Data require certificates, so DataSecretAvailable covers both until the data exist.
	summary := metav1.Condition{
		Type: bootstrapv1.ReadyCondition, Status: metav1.ConditionTrue, Reason: clusterv1.ReadyReason, Message: data.Message,
	}
	if !ready {
		summary.Status = metav1.ConditionFalse
		summary.Reason = clusterv1.NotReadyReason
	}
	if t.boot != nil {
		outcome := t.boot.outcome()
		conditions.Set(config, outcome)
		if ready && outcome.Status == metav1.ConditionFalse {
			summary.Status = metav1.ConditionFalse
			summary.Reason = clusterv1.NotReadyReason
			summary.Message = outcome.Message
		}
	}
	conditions.Set(config, summary)
}

// setCertificates reports whether the CAs and the token exist. A reconcile that ended before the
// check keeps the previous condition.
func setCertificates(config *bootstrapv1.RKE2Config, t *target, w *bootstrapdata.Wait, err error) {
	condition := metav1.Condition{Type: bootstrapv1.CertificatesAvailableCondition}
	switch {
	case w == nil && err == nil, t.SecretsFound:
		condition.Status = metav1.ConditionTrue
		condition.Reason = bootstrapv1.CertificatesAvailableReason
	case w != nil && w.Certificates:
		condition.Status = metav1.ConditionFalse
		condition.Reason = bootstrapv1.CertificatesNotAvailableReason
		condition.Message = w.Message
	case conditions.Has(config, bootstrapv1.CertificatesAvailableCondition):
		return
	default:
		condition.Status = metav1.ConditionUnknown
		condition.Reason = conditions.NotYetReportedReason
		condition.Message = "Certificates have not been checked yet"
	}
	conditions.Set(config, condition)
}
