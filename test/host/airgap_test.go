//go:build host

package host

import (
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

const (
	imagesDir = "/var/lib/rancher/rke2/agent/images"
	downloads = "/var/lib/rancher/rke2/drover-downloads"
	platform  = ".linux-" + runtime.GOARCH
	core      = "rke2-images-core" + platform + ".tar.zst"
	cilium    = "rke2-images-cilium" + platform + ".tar.zst"
	multus    = "rke2-images-multus" + platform + ".tar.gz"
	allInOne  = "rke2-images" + platform + ".tar.zst"
	// workloads is an archive of the user, named so that RKE2's install script copies the archive.
	workloads    = "rke2-images-shop" + platform + ".tar"
	listArchives = "LC_ALL=C ls -A " + imagesDir + " | xargs"
	containerd   = "ctr --address /run/k3s/containerd/containerd.sock --namespace k8s.io "
)

// addArchives gives the host the archives of a first boot.
func (m *machine) addArchives(dir, version string, names ...string) {
	for _, name := range names {
		m.Write(dir+"/"+name, m.releaseArchive(name, version), 0o644)
	}
}

func (n *node) airGappedChange(source hostchange.Source) hostchange.Change {
	c := n.change(patch)
	c.Source, c.Source.AirGapped = source, true
	return c
}

func TestAirGapUpgradeFromAMirror(t *testing.T) {
	const mirror, copied = "/srv/mirror/" + patch + "/", "drover-" + patch + "-"
	var sum string
	n := newNode(t, render.FirstServer, "/usr/local", func(n *node) {
		sum = n.addArtifacts(mirror, patch, core, cilium, multus, allInOne)
		n.addArchives(imagesDir, release, core, cilium, multus, workloads)
		n.Write("/no-registry", nil, 0o644)
	})
	c, first := n.airGappedChange(hostchange.Source{ArtifactURL: Mirror, Checksum: sum}), n.Run(listArchives)
	n.Run("mv " + mirror + cilium + " /srv/cilium")
	n.prepare("missing", c, nodetask.Blocked, "a successor of each image archive", cilium)
	n.want("grep -c rke2.linux /run/requests", "0")
	n.Run("echo other >" + mirror + cilium)
	n.prepare("damaged", c, nodetask.Blocked, "The checksum of "+cilium)
	n.want(listArchives, first)

	n.Run("mv /srv/cilium " + mirror + cilium + "; touch /hold-import")
	n.wantResult(n.start(nodetask.Task{ID: "slow", Verb: nodetask.Prepare, Change: c, HealthTimeout: time.Second})(), nodetask.Blocked, "has not imported")
	n.Await("! systemctl is-active drover-task")
	n.want(listArchives, first)

	// The next attempt needs no more than the checksums.
	n.Run("rm /hold-import; : >/run/requests")
	n.prepare("bad", withArgument(c, "kube-scheduler-arg", "crash"), nodetask.Succeeded)
	n.want("grep -c '[.]tar' /run/requests", "0")
	n.want(containerd+"images list --quiet | grep -c "+imageTag(patch), "4")
	n.wantResult(n.startFailing("bad", 4)(), nodetask.Reverted, "healthy again")
	n.wantClean()
	n.want(listArchives, first)
	n.wantNo(downloads)

	n.prepare("dropped", c, nodetask.Succeeded)
	n.do(nodetask.Read, "dropped", nodetask.Canceled)
	n.want(listArchives, first)
	n.wantNo(downloads)

	n.prepare("good", c, nodetask.Succeeded)
	n.do(nodetask.Switch, "good", nodetask.Succeeded)
	n.wantChanged("/usr/local", patch)
	n.wantClean()
	n.want(listArchives, strings.Join([]string{copied + cilium, copied + core, copied + multus, workloads}, " "))
	n.wantNo(downloads, "/pulls")
}

func TestAirGapUpgradeFromARegistry(t *testing.T) {
	const hosts, kubernetes = "/var/lib/rancher/rke2/agent/etc/containerd/certs.d/docker.io", "hardened-kubernetes:v1.34.3-rke2r1-build1"
	n := newNode(t, render.Worker, "/opt/rke2", func(n *node) {
		n.publish("rke2-upgrade:"+imageTag(patch), fstest.MapFS{"opt/rke2": {Data: []byte("a lower layer")}}, fstest.MapFS{"opt/rke2": {Data: n.binary(patch)}})
		n.addArchives(imagesDir, release, cilium, workloads)
	})
	c := n.airGappedChange(hostchange.Source{})
	n.prepare("public", c, nodetask.Blocked, "install.artifactURL", "private registry")
	n.Run("mkdir -p " + hosts + `; echo '[host."https://registry.example/v2"]' >` + hosts + "/hosts.toml")
	n.prepare("checksum", n.airGappedChange(hostchange.Source{Checksum: strings.Repeat("0", 64)}), nodetask.Blocked, "remove airGappedChecksum")
	n.wantNo("/pulls")
	n.Run("mv /srv/registry/" + kubernetes + " /srv")
	n.prepare("incomplete", c, nodetask.Blocked, "failed to pull the image docker.io/rancher/"+kubernetes)
	n.Run("mv /srv/" + kubernetes + " /srv/registry")

	// Both releases start while the registry is away.
	n.prepare("bad", withArgument(c, "kubelet-arg", "bad-flag"), nodetask.Succeeded)
	n.Run("touch /no-registry")
	n.wantResult(n.startFailing("bad", 4)(), nodetask.Reverted, "healthy again")
	n.Run("rm /no-registry")
	n.prepare("good", c, nodetask.Succeeded)
	n.Run("touch /no-registry")
	n.do(nodetask.Switch, "good", nodetask.Succeeded)
	n.wantChanged("/opt/rke2", patch)
	n.wantClean()
	n.want(listArchives, workloads)
	n.wantNo("/run/requests")

	// Another registry or runtime image makes RKE2 unpack the image again.
	other := hostchange.Change{Service: c.Service, DataDir: c.DataDir, From: patch, To: patch, Reversible: true, Source: c.Source}
	other.Settings = []hostchange.Setting{{Key: "runtime-image", New: []string{"registry.example/own/runtime:v1"}}}
	n.prepare("runtime", other, nodetask.Blocked, "failed to pull the image registry.example/own/runtime:v1")
	other.Settings = []hostchange.Setting{{Key: "system-default-registry", New: []string{"registry.example:5000/path"}}}
	n.prepare("registry", other, nodetask.Succeeded)
	n.do(nodetask.Switch, "registry", nodetask.Succeeded)
}

func TestAirGapDirectoryIsCompleteAndLeavesRoom(t *testing.T) {
	const dir, dropIn = "/opt/rke2-artifacts/" + patch, "/var/lib/rancher/rke2/agent/etc/kubelet.conf.d"
	var sum string
	n := newNode(t, render.FirstServer, "/usr/local", func(n *node) {
		sum = n.addArtifacts(dir, patch, core)
		n.addArchives("/srv", patch, cilium, allInOne)
		n.addArchives(imagesDir, release, "rke2-images"+platform+".tar", cilium)
		n.Write("/no-registry", nil, 0o644)
	})
	c := n.airGappedChange(hostchange.Source{ArtifactURL: Mirror})
	n.prepare("core-only", c, nodetask.Blocked, cilium, allInOne)
	n.Run("mv /srv/rke2-images* " + dir)
	n.prepare("unlisted", n.airGappedChange(hostchange.Source{Checksum: sum}), nodetask.Blocked, "airGappedChecksum does not cover")

	// Of 100 GiB, 5.5 are free.
	n.Put("/usr/local/sbin/df", []byte("#!/bin/sh\nprintf 'header\\ndisk 104857600 0 5767168\\n'\n"), 0o755)
	n.prepare("default", c, nodetask.Blocked, "evicts pods below 5120 MiB")
	n.prepare("flag", withArgument(c, "kubelet-arg", "eviction-hard=memory.available<20Gi,nodefs.available<15%"), nodetask.Blocked, "below 15360 MiB")
	n.Run("mkdir -p " + dropIn)
	n.Put(dropIn+"/50.conf", []byte("evictionSoft:\n  imagefs.available: \"8Gi\"\nevictionMinimumReclaim:\n  nodefs.available: 30%\n"), 0o644)
	n.prepare("file", c, nodetask.Blocked, "below 8192 MiB")
	n.Put(dropIn+"/50.conf", []byte(`{"evictionHard": {"nodefs.available": "1%"}}`), 0o644)
	n.prepare("low", c, nodetask.Succeeded)
	n.wantNo("/run/requests")
}

// containerd does not download a layer that it has unpacked for another image, so an export of the image fails.
func TestAirGapRegistryWithASharedLayer(t *testing.T) {
	const hosts, carrier = "/var/lib/rancher/rke2/agent/etc/containerd/certs.d/docker.io", "rke2-upgrade"
	base := fstest.MapFS{"etc/alpine-release": {Data: []byte("3")}}
	n := newNode(t, render.Worker, "/usr/local", func(n *node) {
		n.publish(carrier+":"+imageTag(patch), base, fstest.MapFS{"opt/rke2": {Data: n.binary(patch)}})
		n.Write(hosts+"/hosts.toml", []byte(`[host."https://registry.example/v2"]`), 0o644)
	})
	n.Run(containerd + "images import --no-unpack --base-name docker.io/rancher/" + carrier + " /srv/registry/" + carrier + ":" + imageTag(patch))
	n.Run(containerd + "content delete " + digest(n.pack("layer.gz", base)))
	n.prepare("one", n.airGappedChange(hostchange.Source{}), nodetask.Succeeded)
}

// RKE2 imports archives only into its own containerd, but reads its runtime image from an archive with any runtime.
func TestAirGapWithAnotherContainerRuntime(t *testing.T) {
	n := newNode(t, render.Worker, "/usr/local", func(n *node) { n.addArtifacts("/opt/rke2-artifacts/"+patch, patch, core) })
	n.Run("touch /hold-import /no-registry; echo 'container-runtime-endpoint: /run/crio/crio.sock' >>" + configPath)
	task := nodetask.Task{ID: "one", Verb: nodetask.Prepare, Change: n.airGappedChange(hostchange.Source{}), HealthTimeout: time.Second}
	n.wantResult(n.start(task)(), nodetask.Succeeded)
	n.want(listArchives, "drover-"+patch+"-"+core)
}

// With a record of imports, the restart would skip the archives and leave their images unpinned.
func TestAirGapPowerLossDuringAnImport(t *testing.T) {
	n := newNode(t, render.Worker, "/usr/local", func(n *node) { n.addArtifacts("/opt/rke2-artifacts/"+patch, patch, allInOne) })
	c := n.airGappedChange(hostchange.Source{})
	n.Run("touch /hold-import")
	n.start(nodetask.Task{ID: "one", Verb: nodetask.Prepare, Change: c, HealthTimeout: time.Hour})
	n.Await("ls " + imagesDir + "/drover-*")
	// RKE2 starts before the task continues.
	n.Run("systemctl disable drover-task")
	n.PowerOff()
	n.Boot()
	n.Await("systemctl is-active rke2-agent")
	n.Run("rm /hold-import")
	n.Await(containerd + "images list --quiet | grep " + imageTag(patch))
	n.prepare("one", c, nodetask.Succeeded)
	n.wantNo(imagesDir + "/.cache.json")
}

func TestAirGapBootstrapFindsTheRelease(t *testing.T) {
	const previous = "v1.34.1+rke2r1"
	for name, dir := range map[string]string{"directory": "/opt/rke2-artifacts/", "mirror": "/srv/mirror/"} {
		t.Run(name, func(t *testing.T) {
			m, _ := airGapped(t, render.Worker, previous)
			m.addArchives(imagesDir, previous, core, cilium, workloads)
			sum := m.addArtifacts(dir+release, release, core, cilium, allInOne)
			m.bootstrap(`agentConfig: {airGapped: true, airGappedChecksum: "` + sum + `", install: {artifactURL: "` + Mirror + `"}}`)
			m.wantNode()
			m.want(listArchives, strings.Join([]string{cilium, core, workloads, allInOne}, " "))
			m.want(containerd+"images list --quiet | grep "+imageTag(previous), "docker.io/rancher/shop:"+imageTag(previous))
			m.want("[ -e /run/requests ] && echo mirror || echo directory", name)
			m.wantNo("/var/lib/rancher/rke2/drover-artifacts")
		})
	}
}

func TestAirGapBootstrapRefusesAnotherPatch(t *testing.T) {
	m, _ := airGapped(t, render.Worker, "v1.34.1+rke2r1")
	m.bootstrap(`agentConfig: {airGapped: true}`)
	m.wantFailure("look for RKE2 " + release + " on the machine image")
	m.want("grep -c 'set install.artifactURL' "+render.FailurePath, "1")
	m.wantNo("/usr/local/bin/rke2")
}

// As at a further boot with Ignition, the script runs on a machine that has the release and older artifacts.
func TestAirGapBootstrapKeepsTheInstalledRelease(t *testing.T) {
	m, sum := airGapped(t, render.Worker, "v1.34.1+rke2r1")
	m.addArtifacts("/srv/own", release)
	m.addArchives(imagesDir, release, core)
	m.bootstrap(`
agentConfig: {airGapped: true, airGappedChecksum: "` + sum + `"}
preRKE2Commands: [INSTALL_RKE2_ARTIFACT_PATH=/srv/own sh /opt/install.sh]`)
	m.wantNode()
}
