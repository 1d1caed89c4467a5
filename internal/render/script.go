package render

import (
	"cmp"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

const scriptHeader = `#!/bin/sh
# Makes an RKE2 node. Logs: /run/cluster-api
`

// script returns the POSIX shell script that turns the machine into a node, given the other files of the machine. The
// script starts itself several times (sh/main.sh). Drover's processes run only the first half, and the user's shell runs
// only the second half.
func script(in *Input, files ...file) string {
	var b strings.Builder
	// The copy in StateDir is the user's shell by default, so that a command can change the shell with: exec bash "$0"
	b.WriteString(scriptHeader + `if [ "${0##*/}" != script ] || [ "${1-}" = steps ] || [ "${1-}" = next ] || [ "${1-}" = supervise ]; then` + "\n")
	part(&b, "common", values{
		"data": in.dataPath(), "annotation": bootstrapv1.FaultsAnnotation, "unit": "rke2-" + in.Role.service() + ".service",
	})
	undoEscapes(&b, in)
	claimHost(&b, in)
	b.WriteString(prefix + "before() {\n")
	part(&b, "take-host", nil, proxyDropIn, kubeletDropIn)
	if in.Config.AgentConfig.Format != bootstrapv1.Ignition {
		part(&b, "resume", nil)
	}
	removeOwnDropIns(&b, in)
	receiveFiles(&b, in, files)
	setOwners(&b, in)
	if isMarked(in.Config.AgentConfig.NodeName) {
		part(&b, "node-name", nil)
	}
	exportProxy(&b, in)
	b.WriteString(":\n}\n" + prefix + "node_steps() {\n")
	nodeSteps(&b, in)
	b.WriteString("}\n")
	part(&b, "main", nil)
	part(&b, "wait", nil)
	b.WriteString("fi\n")
	commands(&b, in)
	return b.String()
}

// claimHost adds the check for data of another Machine. A restore moves the data of its own cluster aside instead.
func claimHost(b *strings.Builder, in *Input) {
	ca := "none"
	if in.Restore != "" && in.CAs != nil {
		ca = digest(in.CAs.Server.Cert)
	}
	owner := strings.Join(strings.Fields(in.Owner+" "+in.Role.service()+" "+in.MemberSuffix), " ")
	part(b, "claim", values{"owner": owner, "ca": ca, "home": bootstrapDir})
}

// setOwners sets the owners of the user's files, because cloud-init may create the owners after the files. Ignition sets
// the owners, or the machine does not boot.
func setOwners(b *strings.Builder, in *Input) {
	if in.Config.AgentConfig.Format == bootstrapv1.Ignition {
		return
	}
	var owners []string
	for _, f := range userFiles(in) {
		if !belongsToRoot(f.owner) {
			owners = append(owners, f.path, f.owner, cmp.Or(f.mode, modePublic))
		}
	}
	if len(owners) > 0 {
		part(b, "owners", nil, owners...)
	}
}

// nodeSteps adds the steps between preRKE2Commands and postRKE2Commands.
func nodeSteps(b *strings.Builder, in *Input) {
	agent := &in.Config.AgentConfig
	part(b, "mark-data", nil)
	install(b, in)
	part(b, "check-release", nil)
	if in.hasRoomFor("pin-name") {
		part(b, "pin-name", nil)
	}
	part(b, "labels", nil)
	if agent.CISProfile != "" {
		part(b, "cis", nil)
	}
	makeSnapshotDir(b, in)
	protectFirstStart(b, in)
	if in.Restore != "" || in.s3FromSecret() {
		part(b, "environment", nil)
	}
	if in.Restore != "" {
		part(b, "restore", values{"snapshot": in.Restore, "suffix": in.MemberSuffix})
	}
	if in.s3FromSecret() {
		part(b, "s3-secret", nil)
	}
	other := "rke2-agent.service"
	if in.Role == Worker {
		other = "rke2-server.service"
	}
	// The name comes first, because a reboot starts an enabled service. A restore names the member itself.
	if in.keepsEtcd() && in.Restore == "" {
		part(b, "member", values{"suffix": in.MemberSuffix})
	}
	part(b, "enable", values{"other": other})
	if in.keepsEtcd() && in.Role == JoiningServer {
		joinCluster(b, in)
	}
	part(b, "start", nil, successFiles(agent)...)
	// RKE2 has no option for annotations. The settings of a worker never change, so once is enough. The control-plane
	// controller sets the annotations of servers.
	if in.Role == Worker && len(agent.NodeAnnotations) > 0 {
		part(b, "annotate", nil, joinPairs(agent.NodeAnnotations, "=")...)
	}
}

func protectFirstStart(b *strings.Builder, in *Input) {
	if !in.hasRoomFor("first-start") {
		return
	}
	founds := ""
	if in.keepsEtcd() && in.Role == FirstServer && in.Restore == "" {
		founds = "yes"
	}
	part(b, "first-start", values{"founds": founds})
}

// keepsEtcd reports whether the machine runs an etcd member.
func (in *Input) keepsEtcd() bool {
	return in.Role != Worker && in.Server.ExternalDatastoreSecret == nil
}
