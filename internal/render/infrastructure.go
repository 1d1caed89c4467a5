package render

import (
	"strings"

	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// Kinds of infrastructure machines whose providers read the bootstrap data themselves. The script can't make up for
// data that never reach the host.
const (
	// remoteMachine belongs to k0smotron, which parses the data as YAML, also to delete a machine, and takes only
	// write_files and runcmd.
	remoteMachine = "RemoteMachine"
	// tinkerbellMachine belongs to Tinkerbell, which replaces text in the data and stores the data as text.
	tinkerbellMachine = "TinkerbellMachine"
)

// takesGzip reports whether the infrastructure provider accepts compressed data.
func (in *Input) takesGzip() bool {
	return in.Infrastructure != remoteMachine && in.Infrastructure != tinkerbellMachine
}

func (in *Input) isCompressed() bool {
	return ptr.Deref(in.Config.GzipUserData, false) && in.takesGzip()
}

// cleanupScript returns the script that makes a host of k0smotron's provider free for the next Machine.
func cleanupScript() file {
	var b strings.Builder
	b.WriteString("#!/bin/sh\n")
	part(&b, "cleanup", values{"home": bootstrapDir})
	return file{path: CleanupPath, mode: modeScript, content: []byte(b.String()), fixed: true}
}

// checkInfrastructure names the settings that the infrastructure provider would drop, or can't work with.
func checkInfrastructure(in *Input) {
	if ptr.Deref(in.Config.GzipUserData, false) && !in.takesGzip() {
		in.warn("gzipUserData", "has no effect, because the provider of a %s can't read compressed data", in.Infrastructure)
	}
	if in.Infrastructure != remoteMachine {
		return
	}
	agent := &in.Config.AgentConfig
	if agent.Format == bootstrapv1.Ignition {
		in.refuse("agentConfig.format", "the provider of a %s can't run Ignition: use cloud-config", remoteMachine)
		return
	}
	const withoutCloudInit = "has no effect, because the provider of a %s runs no cloud-init: use files and preRKE2Commands"
	if agent.NTP != nil {
		in.warn("agentConfig.ntp", withoutCloudInit, remoteMachine)
	}
	if agent.AdditionalUserData.Config != "" || len(agent.AdditionalUserData.Data) > 0 {
		in.warn("agentConfig.additionalUserData", withoutCloudInit, remoteMachine)
	}
}
