package restart

import (
	"encoding/json"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// ChangeRecord is the change of one Machine, as stored in the annotation controlplanev1.ChangeAnnotation. It contains
// no secrets.
type ChangeRecord struct {
	// ID is the ID of the tasks. Each attempt has another ID.
	ID      string            `json:"id"`
	Step    model.ChangeStep  `json:"step"`
	State   model.ChangeState `json:"state"`
	Message string            `json:"message,omitzero"`
	// Refusal is why the pod of the task does not run, empty for no known cause.
	Refusal string `json:"refusal,omitzero"`
	// Since is when the step or the state last changed. Since is for messages only.
	Since metav1.Time `json:"since,omitzero"`
	// Node is the name of the Node. A move to another management cluster loses the status of the Machine.
	Node string `json:"node,omitzero"`
	// Version and Digest describe the state after the change.
	Version string `json:"version"`
	Digest  string `json:"digest"`
	// Sequence is the value of controlplanev1.SequenceAnnotation after the change, 0 for none.
	Sequence int `json:"sequence,omitzero"`
	// NeedsDrain is true if the minor version changes, or the purpose always drains.
	NeedsDrain bool `json:"needsDrain,omitzero"`
	// DrainEndsAt is when the timeout of the drain ends, zero for never. DrainEndsAt is for messages only.
	DrainEndsAt metav1.Time `json:"drainEndsAt,omitzero"`
	// Protected are the pods that a PDB protected when the timeout ended the drain.
	Protected model.ProtectedPods `json:"protected,omitzero"`
	// Retries is how often the host has already failed to prepare this change of the release.
	Retries int `json:"retries,omitzero"`
	// Empty is true if the change has no effect on the host, and therefore no tasks.
	Empty bool `json:"empty,omitzero"`
	// HealthTimeoutSeconds is how long the host waits for a healthy RKE2.
	HealthTimeoutSeconds int `json:"healthTimeoutSeconds"`
	// RestoresOnFailure is true if the host was allowed to go back to its snapshot.
	RestoresOnFailure bool `json:"restoresOnFailure,omitzero"`
	// Reversible is true if the host can revert the change without a snapshot. It is only set with RestoresOnFailure.
	Reversible bool `json:"reversible,omitzero"`
	// BootID is what the Machine showed when a reboot was prepared.
	BootID string `json:"bootID,omitzero"`
	// Restart is what the restart does beside the change. OnlyRestart is true if the release and the configuration stay.
	Restart     desired.Restart `json:"restart,omitzero"`
	OnlyRestart bool            `json:"onlyRestart,omitzero"`
	// Generation is that of the control plane when a renewal was prepared.
	Generation int64 `json:"generation,omitzero"`
	// Reverted is the reverted change whose record a renewal or a restore has replaced, nil for none. Without it, the
	// change would be tried again afterwards. It has an annotation of its own, because an operator may remove the other one.
	Reverted *ChangeRecord `json:"-"`
}

// revertedChange returns the change of the spec that the host has reverted, nil for none.
func (r ChangeRecord) revertedChange() *ChangeRecord {
	if r.Step == model.StepEnded && r.Purpose() == model.ForChange {
		return &r
	}
	return r.Reverted
}

// RecordOf returns the change of a Machine. The second result is false without a valid record.
func RecordOf(m *clusterv1.Machine) (ChangeRecord, bool) {
	r := recordIn(m, controlplanev1.ChangeAnnotation)
	reverted := recordIn(m, controlplanev1.RevertedChangeAnnotation)
	switch {
	case r != nil:
		r.Reverted = reverted
		return *r, true
	case reverted != nil:
		return *reverted, true
	default:
		return ChangeRecord{}, false
	}
}

// recordIn returns the record in an annotation, nil without a valid one.
func recordIn(m *clusterv1.Machine, annotation string) *ChangeRecord {
	r := &ChangeRecord{}
	text, ok := m.Annotations[annotation]
	if !ok || json.Unmarshal([]byte(text), r) != nil || r.ID == "" {
		return nil
	}
	return r
}

// Purpose returns what the change was prepared for.
func (r ChangeRecord) Purpose() model.RestartPurpose { return r.Restart.Purpose(r.OnlyRestart) }

// LeadsTo reports whether the change is the one that the spec asks for. A reverted change is tried again with another
// timeout, because the timeout may have been the cause. A restart that has begun stays desired with another timeout.
// So does a restart for a rotation, which may be urgent by now.
func (r ChangeRecord) LeadsTo(to desired.State, cp *controlplanev1.RKE2ControlPlane) bool {
	if r.Digest != to.Digest() {
		return false
	}
	if r.Step == model.StepSwitch || r.Purpose() == model.ForRotation {
		return true
	}
	// A host must not keep a confirmation that the user has withdrawn, or that was for a single server.
	hasConfirmation := r.OnlyRestart || r.Step == model.StepEnded || r.RestoresOnFailure == restoresOnFailure(cp, r.Sequence)
	return hasConfirmation && r.HealthTimeoutSeconds == healthTimeoutSeconds(cp)
}

// restoresOnFailure reports whether a host may go back to its snapshot. A worker has no sequence.
func restoresOnFailure(cp *controlplanev1.RKE2ControlPlane, sequence int) bool {
	return sequence > 0 && desired.RestoresOnFailure(cp)
}

// MayRollBack reports whether the host goes back to its snapshot if the change fails.
func (r ChangeRecord) MayRollBack() bool { return r.RestoresOnFailure && !r.Reversible }

// OverdueAfter returns how long StepSwitch can last on a working host.
func (r ChangeRecord) OverdueAfter() time.Duration {
	longest := nodetask.Longest(time.Duration(r.HealthTimeoutSeconds) * time.Second)
	if r.RestoresOnFailure || r.Purpose() == model.ForRestore {
		return longest + nodetask.ResetTime
	}
	return longest
}

// LateAfter returns how long StepSwitch usually lasts at most, with a stop of RKE2 and a revert.
func (r ChangeRecord) LateAfter() time.Duration {
	return time.Duration(r.HealthTimeoutSeconds)*time.Second + 5*time.Minute
}

// ownMark is the value of the annotations of Cluster API that Drover has set. Drover removes no annotation
// cluster.x-k8s.io/skip-remediation with another value.
const ownMark = "drover: the node restarts"

// SkipsRemediation reports whether Drover keeps MachineHealthChecks away from the Machine.
func SkipsRemediation(m *clusterv1.Machine) bool {
	return m.Annotations[clusterv1.MachineSkipRemediationAnnotation] == ownMark
}

// LostRecord reports whether a Machine has the marks of a change whose record was removed or damaged.
func LostRecord(m *clusterv1.Machine) bool {
	if recordIn(m, controlplanev1.ChangeAnnotation) != nil {
		return false
	}
	_, keepsRevert := m.Annotations[controlplanev1.RevertedChangeAnnotation]
	return keepsRevert || SkipsRemediation(m) || m.Annotations[clusterv1.UpdateInProgressAnnotation] == ownMark
}

func healthTimeoutSeconds(cp *controlplanev1.RKE2ControlPlane) int {
	return int(cp.Spec.Rollout.InPlace.HealthTimeout() / time.Second)
}

// at returns the record in another step or state.
func (r ChangeRecord) at(step model.ChangeStep, state model.ChangeState, message string) ChangeRecord {
	r.Step = step
	r.State = state
	r.Message = message
	r.Refusal = ""
	return r
}

func (r ChangeRecord) report() Report { return Report{r.State, r.Message, r.Refusal} }

// with returns the record with the latest report about its step.
func (r ChangeRecord) with(latest Report) ChangeRecord {
	r.State, r.Message, r.Refusal = latest.State, latest.Message, latest.Refusal
	if r.Step == model.StepPrepare && r.Refusal != "" {
		r.Retries = 0 // the next attempt follows no download
	}
	return r
}

// refused returns the record of a preparation that has not reached the host, and so has downloaded nothing.
func (r ChangeRecord) refused(message string) ChangeRecord {
	r.Retries = 0
	return r.at(model.StepPrepare, model.ChangeBlocked, message)
}

// store sets the annotations, with the time of a new step or state.
func (r ChangeRecord) store(m *clusterv1.Machine) {
	if before, _ := RecordOf(m); before.ID != r.ID || before.Step != r.Step || before.State != r.State {
		r.Since = metav1.Now()
	}
	r.write(m)
}

func (r ChangeRecord) write(m *clusterv1.Machine) {
	text, _ := json.Marshal(r) // every ChangeRecord can be marshaled
	m.Annotations[controlplanev1.ChangeAnnotation] = string(text)
	delete(m.Annotations, controlplanev1.RevertedChangeAnnotation)
	if r.Reverted != nil {
		text, _ = json.Marshal(r.Reverted)
		m.Annotations[controlplanev1.RevertedChangeAnnotation] = string(text)
	}
}
