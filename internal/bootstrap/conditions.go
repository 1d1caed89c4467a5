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
		data.Status, data.Reason, data.Message = metav1.ConditionFalse, clusterv1.InternalErrorReason, err.Error()
	case w != nil:
		data.Status, data.Reason, data.Message = metav1.ConditionFalse, w.Reason, w.Message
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
		summary.Status, summary.Reason = metav1.ConditionFalse, clusterv1.NotReadyReason
	}
	if t.boot != nil {
		outcome := t.boot.outcome()
		conditions.Set(config, outcome)
		if ready && outcome.Status == metav1.ConditionFalse {
			summary.Status, summary.Reason, summary.Message = metav1.ConditionFalse, clusterv1.NotReadyReason, outcome.Message
		}
	}
	conditions.Set(config, summary)
}

// setCertificates reports whether the certificate authorities and the token exist. A reconcile that ended before the
// check keeps the previous condition.
func setCertificates(config *bootstrapv1.RKE2Config, t *target, w *bootstrapdata.Wait, err error) {
	condition := metav1.Condition{Type: bootstrapv1.CertificatesAvailableCondition}
	switch {
	case w == nil && err == nil, t.SecretsFound:
		condition.Status, condition.Reason = metav1.ConditionTrue, bootstrapv1.CertificatesAvailableReason
	case w != nil && w.Certificates:
		condition.Status, condition.Reason = metav1.ConditionFalse, bootstrapv1.CertificatesNotAvailableReason
		condition.Message = w.Message
	case conditions.Has(config, bootstrapv1.CertificatesAvailableCondition):
		return
	default:
		condition.Status, condition.Reason = metav1.ConditionUnknown, conditions.NotYetReportedReason
		condition.Message = "Certificates have not been checked yet"
	}
	conditions.Set(config, condition)
}
