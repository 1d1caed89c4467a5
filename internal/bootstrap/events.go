package bootstrap

import bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"

// Reasons of events.
const (
	// dataCreatedEvent reports that Drover has created the bootstrap data. The note names the role and the version.
	//
	// Normal event on: RKE2Config.
	dataCreatedEvent = "BootstrapDataCreated"
	// dataRenewedEvent reports that the bootstrap data of a MachinePool were rendered again. The note names the changes.
	//
	// Normal event on: RKE2Config.
	dataRenewedEvent = "BootstrapDataRenewed"
	// dataKeptEvent reports that Drover has kept the bootstrap data of a MachinePool after an upgrade from a build before
	// 1.0.0. The note names the changes that Drover can't detect.
	//
	// Normal event on: RKE2Config.
	dataKeptEvent = "BootstrapDataKept"
	// withoutEffectEvent names a field that has no effect on this node.
	//
	// Warning event on: RKE2Config.
	withoutEffectEvent = "SettingWithoutEffect"
	// failedEvent reports that the bootstrap has failed. The condition BootstrapSucceeded contains the cause.
	//
	// Warning event on: RKE2Config.
	failedEvent = bootstrapv1.BootstrapFailedReason
)
