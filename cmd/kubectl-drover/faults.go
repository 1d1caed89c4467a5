package main

import (
	"fmt"

	"github.com/spf13/pflag"

	"github.com/drover-project/drover/internal/sim/environment"
)

// faultFlags are the flags for each Fault.
var faultFlags = [len(environment.Budget{})]struct{ name, usage string }{
	environment.HostFailure:         {"host-failures", "Maximum number of hosts that fail for good"},
	environment.HostOutage:          {"host-outages", "Maximum number of hosts that stop responding and may come back"},
	environment.KubeletFailure:      {"kubelet-failures", "Maximum number of kubelets that fail for good while the host runs"},
	environment.EtcdFailure:         {"etcd-failures", "Maximum number of etcd members that fail for good while the host runs"},
	environment.NodeDelete:          {"node-deletes", "Maximum number of Nodes that a user deletes while the server runs"},
	environment.InfrastructureLoss:  {"infrastructure-losses", "Maximum number of infrastructure machines that disappear with the host"},
	environment.RemovalOutage:       {"removal-outages", "RKE2 stops serving removal annotations for good (0 or 1)"},
	environment.EarlyStart:          {"early-starts", "Maximum number of hosts that run before the infrastructure provider reports them"},
	environment.ForeignHookAddition: {"foreign-hooks", "Maximum number of foreign pre-terminate hooks that are added to Machines"},
	environment.HookLoss:            {"hook-losses", "Maximum number of Machines from which a user removes Drover's hooks"},
	environment.KubeletRestart:      {"kubelet-restarts", "Maximum number of kubelet restarts"},
	environment.MachinePause:        {"machine-pauses", "Maximum number of Machines that a user pauses for a while"},
	environment.Pause:               {"pauses", "Maximum number of pauses of the control plane"},
	environment.UserDelete:          {"user-deletes", "Maximum number of Machines that a user deletes"},
	environment.ScaleUp:             {"scale-ups", "Maximum number of times a user adds a replica"},
	environment.ScaleDown:           {"scale-downs", "Maximum number of times a user removes a replica"},
	environment.Upgrade:             {"upgrades", "Maximum number of further version changes"},
	environment.BadChange:           {"bad-changes", "Maximum number of changes with which new servers do not work, and which a user reverts"},
	environment.SurgeChange:         {"surge-changes", "Maximum number of times a user changes maxSurge"},
	environment.ComponentFailure:    {"component-failures", "Maximum number of schedulers that crash until a user repairs the server"},
	environment.FirewallRule:        {"firewall-rules", "Maximum number of times a firewall refuses connections from Drover to port 9345"},
	environment.WholeDelete:         {"control-plane-deletes", "A user deletes the control plane (0 or 1)"},
	environment.RestoreRequest:      {"restores", "Maximum number of restores that a user requests"},
	environment.StorageOutage:       {"storage-outages", "Maximum number of times the bucket of a restore is unreachable"},
	environment.RestoreFailure:      {"restore-failures", "Maximum number of servers on which RKE2 fails to restore the data"},
	environment.RestoreCancel:       {"restore-cancels", "Maximum number of restores and rotations that a user cancels before the start"},
	environment.CopyLoss:            {"copy-losses", "Maximum number of started restores whose copy is deleted from the bucket"},
	environment.DoubtfulData:        {"doubtful-data", "Maximum number of restores whose data belong to another cluster, or are older than a snapshot"},
	environment.EtcdReset:           {"etcd-resets", "Maximum number of times a user resets etcd by hand"},
	environment.TaskFailure:         {"task-failures", "Maximum number of steps of a change in place or a rotation that are blocked, lost or interrupted"},
	environment.Hold:                {"holds", "Maximum number of times a user holds a rollout in place"},
	environment.ModeChange:          {"mode-changes", "Maximum number of times a user changes the mode of changes in place"},
}

// faults are the values of faultFlags.
type faults [len(faultFlags)]uint8

// add adds the flags with a default value.
func (f *faults) add(flags *pflag.FlagSet, number uint8) {
	for i, flag := range faultFlags {
		flags.Uint8Var(&f[i], flag.name, number, flag.usage)
	}
	addFormerFlags(flags, formerFaultFlags)
}

// budget returns the Budget. The error names a flag with more than the maximum.
func (f *faults) budget(most uint8) (environment.Budget, error) {
	var out environment.Budget
	for i, flag := range faultFlags {
		if f[i] > most {
			return out, fmt.Errorf("--%s %d: choose at most %d", flag.name, f[i], most)
		}
		out[i] = f[i]
	}
	return out, nil
}
