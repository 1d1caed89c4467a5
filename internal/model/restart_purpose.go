package model

import (
	"fmt"
	"slices"
)

// RestartPurpose is why a node restarts. Rules ask for its Traits.
type RestartPurpose uint8

// The purposes.
const (
	// ForChange brings the spec to the host. Certificates that are due are renewed on the way.
	ForChange RestartPurpose = iota
	// ForRotation lets RKE2 read what a rotation has changed.
	ForRotation
	// ForReboot reboots the host for spec.rollout.rebootAfter.
	ForReboot
	// ForRestore gives the only server the data of a snapshot on its host.
	ForRestore
	// ForRenewal renews the certificates, and leaves the configuration as it is.
	ForRenewal
)

// Traits are all that distinguishes the restarts of servers for one purpose.
type Traits struct {
	// Name is one noun, as in "reboot".
	Name string
	// FollowsSpec is true if the restart ends a difference from the spec, so that the mode can forbid the restart. Any
	// other restart has a request of its own.
	FollowsSpec bool
	// FollowsSchedule is true if the restart waits for a window, a rollout slot, the end of a hold, and RKE2's charts.
	FollowsSchedule bool
	// Drains is true if the Node is always drained first. Otherwise only a new minor version in the spec needs a drain.
	Drains bool
	// MayBeReverted is true if a revert by the host ends the change. Otherwise Drover repeats the restart.
	MayBeReverted bool
	// MayBeRemediated is true if an overdue host may be replaced without an operator. Otherwise the next host might be
	// lost in the same way.
	MayBeRemediated bool

	// Subject is what is prepared, Step the restart as an imperative before "Machine NAME", Work what happens
	// meanwhile, and Repair the advice for a host that does not return.
	Subject, Step, Work, Repair string
	// Verb is what a host does, Reason why, and Withdrawal how the user ends the request. Only a purpose that
	// ComesAfterChanges has these words.
	Verb, Reason, Withdrawal string
}

const (
	applyChange  = "apply the change and restart RKE2 on"
	rke2Restarts = "RKE2 restarts"
)

var repairRKE2 = "repair RKE2 on the host (" + Manual + "operate/in-place-fails.md)"

var traits = [...]Traits{
	ForChange: {
		Name: "change", FollowsSpec: true, FollowsSchedule: true, MayBeReverted: true, MayBeRemediated: true,
		Subject: "the change", Step: applyChange, Work: rke2Restarts, Repair: repairRKE2,
	},
	ForRotation: {
		Name: "rotation", MayBeRemediated: true,
		Subject: "the change", Step: applyChange, Work: rke2Restarts, Repair: repairRKE2,
	},
	ForReboot: {
		Name: "reboot", FollowsSchedule: true, Drains: true, MayBeReverted: true,
		Subject: "the reboot", Step: "reboot the host of", Work: "the host reboots",
		Repair: "check the console of the host, and RKE2 (" + Manual + "operate/reboot.md)",
		Verb:   "reboots", Reason: "the host has to reboot (rollout.rebootAfter)", Withdrawal: "to end the reboots, remove spec.rollout.rebootAfter",
	},
	ForRestore: {
		Name: "restore", MayBeReverted: true, MayBeRemediated: true,
		Subject: "the restore", Step: "restore the snapshot on the host of", Work: "the host replaces the data", Repair: repairRKE2,
	},
	ForRenewal: {
		Name: "renewal", FollowsSpec: true, FollowsSchedule: true, MayBeReverted: true, MayBeRemediated: true,
		Subject: "the renewal of the certificates", Step: applyChange, Work: rke2Restarts, Repair: repairRKE2,
	},
}

// Traits returns the row of the purpose.
func (p RestartPurpose) Traits() Traits { return traits[p] }

// ComesAfterChanges reports whether the restart is a rollout that changes nothing in the spec. Such a restart comes last,
// because a replaced server does not need the restart.
func (p RestartPurpose) ComesAfterChanges() bool {
	return traits[p].FollowsSchedule && !traits[p].FollowsSpec
}

// MarshalText implements encoding.TextMarshaler.
func (p RestartPurpose) MarshalText() ([]byte, error) { return []byte(traits[p].Name), nil }

// UnmarshalText implements encoding.TextUnmarshaler. An unknown name is an error.
func (p *RestartPurpose) UnmarshalText(text []byte) error {
	i := slices.IndexFunc(traits[:], func(t Traits) bool { return t.Name == string(text) })
	if i < 0 {
		return fmt.Errorf("purpose %q of a restart is not known", text)
	}
	*p = RestartPurpose(i)
	return nil
}

// IsDue reports whether the server has to restart for a purpose with a request of its own.
func (m Machine) IsDue(p RestartPurpose) bool { return slices.Contains(m.Due, p) }

// IsDueAfterChanges reports whether a restart that ComesAfterChanges is due.
func (m Machine) IsDueAfterChanges() bool {
	return slices.ContainsFunc(m.Due, RestartPurpose.ComesAfterChanges)
}
