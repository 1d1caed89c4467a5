package controlplane

import (
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// changeInAirGap warns of an upgrade after which new Machines may fail. An upgrade in place creates no Machine, so
// otherwise only a repair or a restore would show the fault.
func changeInAirGap(l *finding.List, stored, object *controlplanev1.RKE2ControlPlane) {
	before, agent := &stored.Spec.AgentConfig, &object.Spec.AgentConfig
	if !agent.AirGapped || stored.Spec.Version == object.Spec.Version {
		return
	}
	if agent.AirGappedChecksum != "" && agent.AirGappedChecksum == before.AirGappedChecksum {
		l.Warn(specPath.Child("agentConfig", "airGappedChecksum"), "has not changed with the version: set the checksum of %s", object.Spec.Version)
	}
	hasMirror := agent.Install != nil && agent.Install.ArtifactURL != ""
	sameTemplate := stored.Spec.MachineTemplate.Spec.InfrastructureRef == object.Spec.MachineTemplate.Spec.InfrastructureRef
	if !hasMirror && sameTemplate {
		l.Warn(specPath.Child("version"), "a new Machine fails unless its image has %s, also in a repair or a restore: "+
			"update the image, or set agentConfig.install.artifactURL ("+model.Manual+"operate/in-place.md#in-an-air-gap)", object.Spec.Version)
	}
}
