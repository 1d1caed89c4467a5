package observe

import (
	"time"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
)

func remediationPolicy(cp *controlplanev1.RKE2ControlPlane) model.RemediationPolicy {
	var out model.RemediationPolicy
	most, retry, healthy := cp.Spec.RemediationOrDefault()
	if most != nil {
		out.MaxRetry = new(int(*most))
	}
	out.RetryPeriod = retry
	out.MinHealthyPeriod = healthy
	out.UnreachableLimit = time.Duration(ptr.Deref(cp.Spec.Remediation.UnreachableSeconds, 0)) * time.Second
	out.SingleServer = cp.Annotations[controlplanev1.RemediateSingleServerAnnotation] == "true"
	out.InProgress = remediation(desired.RemediationInProgress(cp))
	return out
}

// remediationRequest returns the request of a MachineHealthCheck to replace the
// Machine, nil if there is none.
func remediationRequest(m *clusterv1.Machine) *model.RemediationRequest {
	if !desired.Marked(m) {
		return nil
	}
	failed := conditions.Get(m, clusterv1.MachineHealthCheckSucceededCondition)
	_, first := m.Annotations[clusterv1.RemediateMachineAnnotation]
	return &model.RemediationRequest{Since: failed.LastTransitionTime.Time, Why: failed.Message, First: first}
}

func remediation(r controlplanev1.LastRemediationStatus, ok bool) *model.Remediation {
	if !ok {
		return nil
	}
	return &model.Remediation{Machine: r.Machine, At: r.Timestamp.Time, Retry: r.RetryCount}
}
