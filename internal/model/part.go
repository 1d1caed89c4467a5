package model

// Part is the part of the spec in which a Machine differs.
type Part string

// The parts.
const (
	PartVersion        Part = "version"
	PartServerConfig   Part = "serverConfig"
	PartRegistration   Part = "registration"
	PartConfig         Part = "config"
	PartInfrastructure Part = "infrastructure"
	// PartEndpoint is the host of the Cluster's endpoint in the server's certificates.
	PartEndpoint Part = "endpoint"
	// PartBoot is the part of the config that has no effect on a running host.
	PartBoot Part = "boot"
	// PartRestart is rollout.after or the annotation that requests a restart.
	PartRestart Part = "restart"
	// PartCertificates is the expiry of the server's certificates.
	PartCertificates Part = "certificates"
)

// DependsOnTime reports whether a Machine differs in the part because a date has passed.
func (p Part) DependsOnTime() bool { return p == PartRestart || p == PartCertificates }
