package infra

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/machine/guest"
)

// setWaiting reports why the machine does not run.
func setWaiting(object *labv1.LabMachine, reason, message string) {
	if object.Status.InstanceState == "" {
		object.Status.InstanceState = labv1.InstancePending
	}
	setInstance(object, metav1.ConditionFalse, reason, message)
}

// waitFor reports why the machine does not run. The next attempt is made after a time, or after an event if retry is 0.
func waitFor(object *labv1.LabMachine, reason, message string, retry time.Duration) (reconcile.Result, error) {
	setWaiting(object, reason, message)
	return reconcile.Result{RequeueAfter: retry}, nil
}

// bootDelay returns the remaining time of spec.bootDelay.
func bootDelay(object *labv1.LabMachine) time.Duration {
	booted := []string{labv1.ReportDelayedReason, labv1.WaitingForBootstrapReason}
	if c := conditions.Get(object, labv1.InstanceRunningCondition); c != nil && slices.Contains(booted, c.Reason) {
		return 0 // it has booted
	}
	return remainingDelay(object, object.Spec.BootDelay.Duration, labv1.BootDelayedReason)
}

// reportDelay returns the remaining time of spec.reportDelay.
func reportDelay(object *labv1.LabMachine) time.Duration {
	return remainingDelay(object, object.Spec.ReportDelay.Duration, labv1.ReportDelayedReason)
}

// remainingDelay returns the remaining time of a delay. The delay begins when nothing else prevents the next step,
// which the reason of the condition shows.
func remainingDelay(object *labv1.LabMachine, delay time.Duration, reason string) time.Duration {
	if delay <= 0 {
		return 0
	}
	c := conditions.Get(object, labv1.InstanceRunningCondition)
	if c == nil || c.Reason != reason {
		return delay
	}
	return delay - time.Since(c.LastTransitionTime.Time)
}

// machineOf returns the machine that a LabMachine owns.
func (r *machineReconciler) machineOf(object *labv1.LabMachine) (machine.Info, bool) {
	known, owned := r.registry.ownerOf(object.Name)
	if !owned || known.uid != object.UID {
		return machine.Info{}, false
	}
	return r.config.Machines.Get(known.machine())
}

// observe copies the state of the machine into the status.
func (r *machineReconciler) observe(object *labv1.LabMachine) {
	info, found := r.machineOf(object)
	if !found {
		object.Status.InstanceState = labv1.InstanceTerminated
		setInstance(object, metav1.ConditionFalse, labv1.TerminatedReason, "The machine does not exist any more")
		return
	}
	object.Status.FailureDomain = info.FailureDomain
	object.Status.Addresses = []clusterv1.MachineAddress{
		{Type: clusterv1.MachineInternalIP, Address: info.IP.String()},
		{Type: clusterv1.MachineHostName, Address: info.Hostname},
	}
	observeInstance(object, info)
	observeResults(object, info)
}

func observeResults(object *labv1.LabMachine, info machine.Info) {
	setResult(object, labv1.UserDataSucceededCondition, "", info.Boot.State, info.Boot.Message)
	// Failed user data counts as a failed bootstrap. If neither reports a result, the bootstrap data comes from a provider
	// whose script reports no result.
	state, message := info.Bootstrap.State, info.Bootstrap.Message
	if state != guest.BootSucceeded && state != guest.BootFailed && info.Boot.State == guest.BootFailed {
		state, message = info.Boot.State, info.Boot.Message
	}
	setResult(object, labv1.BootstrapExecSucceededCondition, "Bootstrap", state, message)
}

func observeInstance(object *labv1.LabMachine, info machine.Info) {
	switch info.State {
	case machine.Starting:
		object.Status.InstanceState = labv1.InstancePending
		setInstance(object, metav1.ConditionFalse, labv1.StartingReason, "")
	case machine.Failed:
		object.Status.InstanceState = labv1.InstanceFailed
		setInstance(object, metav1.ConditionFalse, labv1.BootFailedReason, info.Reason)
	case machine.Terminated:
		object.Status.InstanceState = labv1.InstanceTerminated
		setInstance(object, metav1.ConditionFalse, labv1.TerminatedReason, "The machine has ended: "+info.Reason)
	case machine.Running:
		object.Status.Initialization.Provisioned = ptr.To(true)
		object.Status.InstanceState = runningState(info)
		setInstance(object, metav1.ConditionTrue, labv1.RunningReason, "")
	}
}

// runningState returns more details than the condition, because a cloud does not notice that a machine is frozen or
// disconnected.
func runningState(info machine.Info) labv1.InstanceState {
	switch {
	case info.Frozen:
		return labv1.InstanceFrozen
	case info.Cut:
		return labv1.InstanceCutOff
	}
	return labv1.InstanceRunning
}

func setInstance(object *labv1.LabMachine, status metav1.ConditionStatus, reason, message string) {
	conditions.Set(object, metav1.Condition{Type: labv1.InstanceRunningCondition, Status: status, Reason: reason, Message: message})
}

// setResult reports the result of the user data or of the bootstrap script. The reason is the prefix with Running,
// Succeeded or Failed.
func setResult(object *labv1.LabMachine, condition, prefix string, state guest.BootState, message string) {
	c := metav1.Condition{Type: condition, Status: metav1.ConditionUnknown, Reason: prefix + "Running", Message: message}
	switch state {
	case guest.BootPending:
	case guest.BootSucceeded:
		c.Status, c.Reason = metav1.ConditionTrue, prefix+"Succeeded"
	case guest.BootFailed:
		c.Status, c.Reason = metav1.ConditionFalse, prefix+"Failed"
	}
	conditions.Set(object, c)
}
