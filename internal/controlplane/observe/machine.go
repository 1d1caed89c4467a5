package observe

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/comparison"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/restore"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload/membership"
)

// compare compares each server with the spec.
func (o *Observer) compare(s *scope.Scope, w workloadView) comparison.Result {
	// After a move to another management cluster, the status of a Machine names no Node for a while.
	knowsNodes := w.problem == "" || !s.InitializedOnRecord()
	return comparison.Of(s, func(m *clusterv1.Machine) comparison.Host {
		name := m.Status.NodeRef.Name
		if node := membership.NodeOf(m, w.nodes); node != nil {
			name = node.Name
		}
		return comparison.Host{KubeletVersion: w.kubeletVersion(name), HasNotJoined: name == "" && knowsNodes}
	}, o.Now())
}

func (o *Observer) machine(s *scope.Scope, m *clusterv1.Machine, w workloadView, compared comparison.Server) model.Machine {
	infra, hasInfra := s.Infrastructure[m.Name]
	out := model.Machine{
		Name:                m.Name,
		UID:                 string(m.UID),
		Created:             controlplanev1.CreatedAt(m),
		Version:             m.Spec.Version,
		FailureDomain:       m.Spec.FailureDomain,
		Outdated:            desired.Texts(compared.Differences),
		OutdatedParts:       compared.Parts,
		ReplacementReasons:  replacementReasons(s.ControlPlane, compared.Differences),
		Runs:                compared.Runs,
		Superseded:          compared.Superseded,
		Reverts:             compared.Reverts,
		OutdatedAt:          desired.OutdatedAt(s.ControlPlane, m, s.Configs[m.Name], o.Now()),
		InfrastructureReady: ptr.Deref(m.Status.Initialization.InfrastructureProvisioned, false),
		InfrastructureGone:  goneFact(m, infra, hasInfra, o.Now()),
	}
	if node := membership.NodeOf(m, w.nodes); node != nil {
		setNode(&out, m, node)
	} else {
		out.NodeName = m.Status.NodeRef.Name
		out.NodeAbsent = w.problem == "" && out.NodeName == ""
	}
	out.Paused = annotations.HasPaused(m)
	out.Restored = restore.IsRestored(s, m)
	_, out.DeletionPriority = m.Annotations[clusterv1.DeleteMachineAnnotation]
	for _, a := range m.Status.Addresses {
		out.Addresses = append(out.Addresses, address.Bare(a.Address))
	}
	out.Unhealthy = remediationRequest(m)
	out.RemediationFor = remediation(desired.RemediationFor(m))
	hooks(m, &out)
	deletion(m, &out)
	out.DrainSkipped = out.Phase == model.PhaseWaitingForPreTerm && !drainEnded(m, infra)
	if restart.IsDue(s, m) {
		out.Due = append(out.Due, model.ForRotation)
	}
	if desired.IsRebootDue(s.ControlPlane, m, o.Now()) && !out.Deleting {
		out.Due = append(out.Due, model.ForReboot)
	}
	for _, d := range compared.Differences {
		if d.Part == model.PartCertificates {
			out.Renewal = d.Text
			out.CertificatesExpireAt = desired.RenewalDeadline(s.ControlPlane, m, s.Configs[m.Name])
		}
	}
	out.Change = change(s, m, &out)
	out.MayHaveBooted = out.IsDue(model.ForReboot) && desired.IsNewerThanReboot(s.ControlPlane, m) && !hasAnswered(out.Change)
	out.Irreversible = isIrreversible(s, out.RunningVersion())
	nodeFacts(s, w, &out)
	return out
}

// hasAnswered reports whether the preparation of a reboot has ended.
func hasAnswered(c *model.Change) bool {
	return c != nil && c.Purpose == model.ForReboot && (c.Step != model.StepPrepare || c.State != model.ChangeRunning)
}

func setNode(out *model.Machine, m *clusterv1.Machine, node *corev1.Node) {
	out.NodeName = node.Name
	out.NodeAbsent = false
	out.NodeRefMissing = !m.Status.NodeRef.IsDefined() && (m.Spec.ProviderID == "" || m.Spec.ProviderID != node.Spec.ProviderID)
}

// isIrreversible reports whether a server could not return to its release from the later release of the spec.
func isIrreversible(s *scope.Scope, release string) bool {
	from, fromErr := version.Parse(release)
	to, toErr := version.Parse(s.ControlPlane.Spec.Version)
	if fromErr != nil || toErr != nil {
		return false
	}
	return from.Compare(to) < 0 && !version.Reversible(from, to, datastore(s) != model.External)
}

// goneFact reports whether the host is deleted, which is known only if the
// infrastructure machine does not exist. While the infrastructure machine
// exists, the host may be running.
func goneFact(m *clusterv1.Machine, e scope.External, looked bool, at time.Time) model.Fact[bool] {
	switch {
	case !looked:
		return model.Unknown[bool]("the Machine has no infrastructureRef", at)
	case e.Err != nil:
		return model.Unknown[bool](e.Err.Error(), at)
	case e.Missing && hasLostStatus(m):
		return model.Unknown[bool](e.String()+" has not been restored with the Machine", at)
	default:
		return model.Known(e.Missing, at)
	}
}

// hasLostStatus reports whether a Machine that stays has a host, and has never seen its infrastructure machine in this
// management cluster. A backup brings the objects back one kind after the other.
func hasLostStatus(m *clusterv1.Machine) bool {
	wasSeen := ptr.Deref(m.Status.Initialization.InfrastructureProvisioned, false)
	return m.Spec.ProviderID != "" && !wasSeen && m.DeletionTimestamp.IsZero()
}

func hooks(m *clusterv1.Machine, out *model.Machine) {
	_, out.PreDrainHook = m.Annotations[controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation]
	_, out.PreTerminateHook = m.Annotations[controlplanev1.PreTerminateHookCleanupAnnotation]
	out.ForeignPreDrain = foreign(m, clusterv1.PreDrainDeleteHookAnnotationPrefix, controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation)
	out.ForeignPreTerminate = foreign(m, clusterv1.PreTerminateDeleteHookAnnotationPrefix, controlplanev1.PreTerminateHookCleanupAnnotation)
}

// foreign returns the deletion hooks of other controllers, sorted by name.
// Cluster API treats every annotation with the prefix as a hook.
func foreign(m *clusterv1.Machine, prefix, ours string) []model.Hook {
	var out []model.Hook
	for key, value := range m.Annotations {
		if key != ours && strings.HasPrefix(key, prefix) {
			out = append(out, model.Hook{Name: strings.TrimPrefix(strings.TrimPrefix(key, prefix), "/"), Owner: value})
		}
	}
	slices.SortFunc(out, func(a, b model.Hook) int { return strings.Compare(a.Name, b.Name) })
	return out
}

func deletion(m *clusterv1.Machine, out *model.Machine) {
	at, deleted := desired.DeletedAt(m)
	if m.DeletionTimestamp.IsZero() {
		out.DeletionUndone = deleted
		return
	}
	out.Deleting = true
	out.DeletingSince = at
	condition := conditions.Get(m, clusterv1.MachineDeletingCondition)
	if condition == nil {
		return
	}
	out.Phase = model.Phase(condition.Reason)
	out.Detail = condition.Message
	out.PhaseSince = phaseSince(m, out.Phase)
	if out.PhaseSince.IsZero() && condition.Status == metav1.ConditionTrue { // a paused Machine keeps the condition from before
		out.PhaseSince = condition.LastTransitionTime.Time
	}
}

// phaseSince returns the recorded start of a phase, zero if there is none. The
// condition itself only shows when the deletion began.
func phaseSince(m *clusterv1.Machine, p model.Phase) time.Time {
	d := cmp.Or(m.Status.Deletion, &clusterv1.MachineDeletionStatus{})
	switch p {
	case model.PhaseWaitingForPreDrain:
		return d.WaitForPreDrainHookStartTime.Time
	case model.PhaseDraining:
		return d.NodeDrainStartTime.Time
	case model.PhaseWaitingForVolumes:
		return d.WaitForNodeVolumeDetachStartTime.Time
	case model.PhaseWaitingForPreTerm:
		return desired.PreTerminateSince(m)
	default:
		return time.Time{}
	}
}
