//go:build host

package host

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/render"
)

// A mirror that suffices for an upgrade in place must suffice for a new Machine.
func TestAirGapBootstrapTakesOtherSuccessors(t *testing.T) {
	const previous, canal = "v1.34.1+rke2r1", "rke2-images-canal" + platform + ".tar.gz"
	for name, c := range map[string]struct{ image, mirror []string }{
		"split":  {image: []string{allInOne}, mirror: []string{canal, core}},
		"joined": {image: []string{canal, core}, mirror: []string{allInOne}},
	} {
		t.Run(name, func(t *testing.T) {
			m, _ := airGapped(t, render.Worker, previous)
			m.Run("rm -f /opt/rke2-artifacts/rke2-images*")
			m.addArchives(imagesDir, previous, c.image...)
			m.addArtifacts("/srv/mirror/"+release, release, c.mirror...)
			m.bootstrap(`agentConfig: {airGapped: true, install: {artifactURL: "` + Mirror + `"}}`)
			m.wantNode()
			m.want(listArchives, strings.Join(c.mirror, " "))
		})
	}
}

func TestAirGapBootstrapKeepsTheArchivesOfTheUser(t *testing.T) {
	const previous = "v1.34.1+rke2r1"
	for name, dir := range map[string]string{"directory": "/opt/rke2-artifacts/", "mirror": "/srv/mirror/"} {
		t.Run(name, func(t *testing.T) {
			m, _ := airGapped(t, render.Worker, previous)
			m.Run("rm -f /opt/rke2-artifacts/rke2-images*")
			m.addArchives("/opt/rke2-artifacts", previous, core, workloads)
			m.addArtifacts(dir+release, release, core)
			m.bootstrap(`agentConfig: {airGapped: true, install: {artifactURL: "` + Mirror + `"}}`)
			m.wantNode()
			m.want(listArchives, core+" "+workloads)
			m.want(containerd+"images list --quiet | grep "+imageTag(previous), "docker.io/rancher/shop:"+imageTag(previous))
		})
	}
}
