//go:build host

package host

import (
	"testing"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// The kubelet of 1.35 refuses a host with cgroup v1, and no server reverts a minor version.
func TestAHostWithCgroupV1BlocksTheUpgrade(t *testing.T) {
	const minor = "v1.35.3+rke2r1"
	n := newNode(t, render.FirstServer, "/usr/local", func(n *node) {
		n.addArtifacts("/srv/mirror/"+minor, minor)
		// A host has the control groups of the workstation, so the unit of the task sees a directory in their place.
		n.Write("/cgroup/unified/cgroup.controllers", nil, 0o644)
		n.Write("/etc/systemd/system/drover-task.service.d/cgroup.conf", []byte("[Service]\nBindReadOnlyPaths=/cgroup:/sys/fs/cgroup\n"), 0o644)
	})
	upgrade := func(arguments ...string) hostchange.Change {
		from := render.Input{Role: render.JoiningServer}
		from.Config.AgentConfig.Install = &bootstrapv1.Install{ArtifactURL: Mirror}
		to := from
		from.Version, _ = version.Parse(release)
		to.Version, _ = version.Parse(minor)
		to.Config.AgentConfig.Kubelet = &bootstrapv1.ComponentConfig{ExtraArgs: arguments}
		change, err := render.Change(from, to)
		must(t, err)
		return change
	}
	before := n.Run(state)
	n.prepare("v1", upgrade(), nodetask.Blocked, "does not start with cgroup v1", "fail-cgroupv1=false")
	n.want(state, before)
	n.prepare("allowed", upgrade("fail-cgroupv1=false"), nodetask.Succeeded)

	n.Run("touch /cgroup/cgroup.controllers")
	n.prepare("v2", upgrade(), nodetask.Succeeded)
}
