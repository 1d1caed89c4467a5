package baremetal

import (
	"context"
	"errors"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/machine"
)

// step does the work of the host's state, and sets the next state.
func (o *operator) step(ctx context.Context, host *Host) error {
	next, err := o.work(ctx, host)
	if err == nil {
		host.Status.Provisioning.State = next
	}
	return err
}

func (o *operator) work(ctx context.Context, host *Host) (State, error) {
	state, deleted := host.State(), !host.DeletionTimestamp.IsZero()
	imageChanged := host.Spec.Image != host.Status.Provisioning.Image
	switch {
	case state == Deprovisioning:
		return o.deprovision(ctx, host)
	case state == Provisioning && (deleted || host.Spec.Image.URL == ""), state == Provisioned && (deleted || imageChanged):
		return Deprovisioning, nil
	case state == PoweringOff, state == Deleting:
		return Deleting, o.setPower(host, false)
	case deleted:
		return PoweringOff, nil
	case state == None, state == Unmanaged:
		return discover(host), nil
	case state == Registering:
		return Inspecting, o.register(ctx, host)
	case state == Inspecting:
		return Preparing, o.inspect(ctx, host)
	case state == Preparing:
		return Available, nil
	case state == Available && host.Spec.Online && host.Spec.Image.URL != "":
		return Provisioning, nil
	case state == Provisioning:
		return Provisioned, o.provision(ctx, host)
	}
	return state, o.setPower(host, host.wantsPower())
}

func discover(host *Host) State {
	if host.Spec.BMC.Address == "" {
		host.Status.OperationalStatus = "discovered"
		return Unmanaged
	}
	host.Status.OperationalStatus = "OK"
	return Registering
}

// register needs the credentials of the BMC, which are never used.
func (o *operator) register(ctx context.Context, host *Host) error {
	host.Status.Provisioning.ID = string(host.UID)
	_, err := o.obtainSecret(ctx, host.Namespace, host.Spec.BMC.CredentialsName)
	return err
}

// ramdisk returns a machine without user data.
func (o *operator) ramdisk(host *Host) machine.Spec {
	spec := o.Blank
	spec.Name = host.Name
	return spec
}

// inspect boots the host for the first time, which gives the host its address.
func (o *operator) inspect(ctx context.Context, host *Host) error {
	if _, err := o.Machines.Boot(ctx, o.ramdisk(host)); err != nil && !errors.Is(err, machine.ErrExists) {
		return err
	}
	info, _ := o.Machines.Get(host.Name)
	host.Status.Hardware = inventory(info)
	return nil
}

// provision boots the host with its config drive. Like the real operator, provision does not wait for the user data.
// The disk stays as cleaning has left it, as if RKE2's data were on a disk that the image does not overwrite.
func (o *operator) provision(ctx context.Context, host *Host) error {
	spec, err := o.withConfigDrive(ctx, host)
	if err != nil {
		return err
	}
	if consumer := host.Spec.ConsumerRef; consumer != nil {
		o.Consumers.ofHost.Store(host.Name, consumer.Name)
	}
	spec.Cluster = host.Labels[clusterv1.ClusterNameLabel]
	host.Status.Provisioning.Image = host.Spec.Image
	_, err = o.Machines.Reprovision(ctx, spec, machine.KeepDisk)
	return err
}

// deprovision cleans the host unless cleaning is disabled, and switches the power off without a shutdown.
func (o *operator) deprovision(ctx context.Context, host *Host) (State, error) {
	if host.Spec.AutomatedCleaningMode != cleaningDisabled {
		if _, err := o.Machines.Reprovision(ctx, o.ramdisk(host), machine.WipeDisk); err != nil {
			return Deprovisioning, err
		}
	}
	host.Status.Provisioning.Image = image{}
	if !host.DeletionTimestamp.IsZero() {
		return PoweringOff, nil
	}
	return Available, o.setPower(host, false)
}

func isOn(info machine.Info) bool {
	return info.State == machine.Running || info.State == machine.Starting
}

// setPower also switches on a host that has lost its power. A host that hangs has power.
func (o *operator) setPower(host *Host, on bool) error {
	info, exists := o.Machines.Get(host.Name)
	switch {
	case !exists || isOn(info) == on:
		return nil
	case on:
		return o.Machines.BootAgain(host.Name)
	}
	return o.Machines.Kill(host.Name)
}
