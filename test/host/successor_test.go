//go:build host

package host

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/render"
)

const imageRelease = "v1.34.1+rke2r1"

// imageWith returns an air-gapped worker whose image has an earlier release with these image archives.
func imageWith(t *testing.T, archives ...string) *machine {
	t.Helper()
	t.Parallel()
	m := &machine{Host: New(t), role: render.Worker}
	m.AddSurroundings()
	m.Write("/opt/install.sh", file(t, "install.sh"), 0o644)
	m.Write("/no-registry", nil, 0o644)
	m.addArtifacts("/opt/rke2-artifacts", imageRelease, archives...)
	return m
}

// A mirror that suffices for an upgrade in place must suffice for a new Machine.
func TestAirGapBootstrapTakesOtherSuccessors(t *testing.T) {
	const canal = "rke2-images-canal" + platform + ".tar.gz"
	for name, c := range map[string]struct{ image, mirror []string }{
		"split":  {image: []string{allInOne}, mirror: []string{canal, core}},
		"joined": {image: []string{canal, core}, mirror: []string{allInOne}},
	} {
		t.Run(name, func(t *testing.T) {
			m := imageWith(t, c.image...)
			m.addArchives(imagesDir, imageRelease, c.image...)
			m.addArtifacts("/srv/mirror/"+release, release, c.mirror...)
			m.bootstrap(`agentConfig: {airGapped: true, install: {artifactURL: "` + Mirror + `"}}`)
			m.wantNode()
			m.want(listArchives, strings.Join(c.mirror, " "))
		})
	}
}

func TestAirGapBootstrapKeepsTheArchivesOfTheUser(t *testing.T) {
	for name, dir := range map[string]string{"directory": "/opt/rke2-artifacts/", "mirror": "/srv/mirror/"} {
		t.Run(name, func(t *testing.T) {
			m := imageWith(t, core, workloads)
			m.addArtifacts(dir+release, release, core)
			m.bootstrap(`agentConfig: {airGapped: true, install: {artifactURL: "` + Mirror + `"}}`)
			m.wantNode()
			m.want(listArchives, core+" "+workloads)
			m.want(containerd+"images list --quiet | grep "+imageTag(imageRelease), "docker.io/rancher/shop:"+imageTag(imageRelease))
		})
	}
}
