package timeline

// The parts of a spec in the events PartDesired and PartRecorded. A Machine is outdated if it differs in one of these.
const (
	PartVersion = "version"
	// PartServerConfig and PartConfig are digests of serverConfig and of the spec of an RKE2Config.
	PartServerConfig = "server-config"
	PartConfig       = "config"
	// PartCreation is a digest of what a Machine keeps from its creation, such as the infrastructure template.
	PartCreation = "creation"
)

// The parts that make no Machine outdated. The value is empty if the field is not set.
const (
	PartReboot = "reboot"
	PartSurge  = "surge"
	PartMode   = "mode"
)

// ReleasesHost reports whether the event shows that the host of a Machine is being deleted, or is gone.
func (e Event) ReleasesHost() bool {
	return e.Kind == MachineGone || (e.Kind == MachineStep && phaseOfStep[e.Object] == Deleting)
}
