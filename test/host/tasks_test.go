//go:build host

package host

import (
	"path"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
	"github.com/drover-project/drover/test/support/pages"
)

const runtimeImage = "docker.io/rancher/rke2-runtime:v1.34.3-rke2r1"

func TestTaskUpgradesAServerOnce(t *testing.T) {
	const hostile = `$(touch /owned) ; ' " \ * %s ` + "`touch /owned`"
	n := newNode(t, render.FirstServer, "/usr/local", func(n *node) {
		n.Write("/cni", nil, 0o644)
		n.Write(configPath+".d/mine.yaml", []byte("debug: false\n"), 0o600)
		n.Write("/srv/mirror/"+patch+"/rke2-images-core.linux-"+runtime.GOARCH+".txt", []byte("docker.io/rancher/hardened-kubernetes:new\n"), 0o644)
		n.publish("hardened-kubernetes:new")
	})
	n.Run("echo MINE=1 >>/usr/local/lib/systemd/system/rke2-server.env")
	c := withArgument(n.change(patch), "tls-san", hostile+"\n")
	c.Settings = append(c.Settings, hostchange.Setting{Key: "debug", Plain: true, New: []string{"true"}})
	c.Files = append(c.Files, hostchange.File{Path: "/etc/-" + hostile, Owner: "root", Mode: "0644", Content: []byte(hostile)})
	c.Source = hostchange.Source{ArtifactURL: "http://me:" + secret + "@mirror.invalid/", Environment: []string{"HTTP_PROXY=" + Mirror}}
	before := n.Run(state)

	n.prepare("closed", n.change(release), nodetask.Succeeded)
	n.do(nodetask.Read, "closed", nodetask.Canceled)
	n.do(nodetask.Switch, "closed", nodetask.Canceled)
	n.wantClean()
	n.do(nodetask.Switch, "unprepared", nodetask.Canceled)
	n.prepare("unprepared", c, nodetask.Blocked, "closed")
	n.do(nodetask.Read, "lost", nodetask.Failed, "no record")
	n.prepare("superseded", n.change(release), nodetask.Succeeded)
	n.prepare("one", c, nodetask.Succeeded, "mine.yaml overrides the key debug")
	n.do(nodetask.Switch, "superseded", nodetask.Canceled)
	n.want(state, before)
	n.want("head -n 2 /pulls", "docker.io/rancher/hardened-kubernetes:new\n"+runtimeImage)
	n.Run("touch /no-registry")

	// systemd misses the first stop and the first start.
	n.Put("/usr/local/sbin/systemctl", []byte(`#!/bin/sh
case "$*" in st*rke2-*) ! mkdir "/run/missed-$1" 2>/dev/null || exit 1 ;; esac
exec /usr/bin/systemctl "$@"
`), 0o755)
	first, second := n.start(nodetask.Task{ID: "one", Verb: nodetask.Switch}), n.start(nodetask.Task{ID: "one", Verb: nodetask.Switch})
	n.Await("[ -e /var/lib/rancher/drover/tasks/one/begun ]")
	// The host has the change already, and the next task must wait for the Switch.
	n.prepare("next", c, nodetask.Succeeded)
	n.wantResult(first(), nodetask.Succeeded)
	n.wantResult(second(), nodetask.Succeeded)
	n.do(nodetask.Read, "next", nodetask.Canceled)
	n.prepare("one", c, nodetask.Succeeded)
	n.do(nodetask.Switch, "one", nodetask.Succeeded)
	n.do(nodetask.Read, "one", nodetask.Succeeded)

	n.want("wc -l </starts", "2")
	n.wantChanged("/usr/local", patch)
	n.wantSetting("tls-san", []string{hostile + "\n"})
	n.want("cat "+shellWord("/etc/-"+hostile), hostile)
	n.want("tail -n 1 /usr/local/lib/systemd/system/rke2-server.env", "MINE=1")
	n.wantNo("/owned")
	n.wantClean()
}

func TestTaskNamesWhatBlocksIt(t *testing.T) {
	const mount = "mount -t tmpfs -o size=1m tmpfs /var/lib/rancher/drover"
	n := newNode(t, render.FirstServer, "/usr/local", nil)
	before := n.Run(state)
	n.Run("mkdir /var/lib/rancher/drover")
	for _, c := range []struct {
		id, setUp, tearDown string
		change              func(*hostchange.Change)
		cause               string
	}{
		{id: "full", setUp: mount + "; ! cp /dev/zero /var/lib/rancher/drover/full", tearDown: "umount -l /var/lib/rancher/drover", cause: "No space left"},
		{id: "small", setUp: mount, tearDown: "umount -l /var/lib/rancher/drover", cause: "The disk of /var/lib/rancher/drover has less than"},
		{id: "read-only", setUp: "mount --bind -o ro /usr /usr", tearDown: "umount -l /usr", cause: "/usr/local/bin is read-only"},
		{id: "other-release", change: func(c *hostchange.Change) { c.From = "v1.34.1+rke2r1" }, cause: "The host has RKE2 " + release},
		{id: "no-release", change: func(c *hostchange.Change) { c.To, c.Source.ArtifactURL = minor, "http://me:"+secret+"@localhost:8080" }, cause: "404"},
		{id: "wrong-release", setUp: "ln -s " + patch + " /srv/mirror/" + minor, change: func(c *hostchange.Change) { c.To = minor }, cause: "contains RKE2 " + patch},
		{id: "spec-sum", change: func(c *hostchange.Change) { c.Source.Checksum = strings.Repeat("0", 64) }, cause: "not the checksum in the spec"},
		{id: "air-gap", change: func(c *hostchange.Change) { c.Source = hostchange.Source{AirGapped: true} }, cause: "/opt/rke2-artifacts/" + patch + " is missing"},
		{id: "owner", change: func(c *hostchange.Change) { c.Files[1].Owner = "missing" }, cause: "lacks the owner missing"},
		{id: "folder", change: func(c *hostchange.Change) { c.To, c.Files[1].Path = release, "/etc/rancher" }, cause: "not a regular file"},
		{id: "edited", cause: "the key node-name", change: func(c *hostchange.Change) {
			c.To, c.Settings = release, []hostchange.Setting{{Key: "node-name", Old: []string{"a"}, New: []string{"b"}}}
		}},
		{id: "archive-sum", setUp: "rm -rf " + downloads + "; echo | tee -a /srv/mirror/" + patch + "/*.tar.gz", cause: "not the checksum in sha256sum"},
	} {
		change := n.change(patch)
		if c.change != nil {
			c.change(&change)
		}
		n.Run(c.setUp)
		n.prepare(c.id, change, nodetask.Blocked, c.cause)
		n.do(nodetask.Switch, c.id, nodetask.Canceled)
		n.Run(c.tearDown)
	}
	n.want(state, before)
	n.wantClean()

	n.prepare("edited-later", n.change(release), nodetask.Succeeded)
	n.Run("echo 'node-label: []' >>" + configPath)
	n.do(nodetask.Switch, "edited-later", nodetask.Canceled, "the key node-label")
	n.want("wc -l </starts; cat /etc/changed", "1\nold")
	n.wantClean()

	// The disk becomes full before a Switch, and during a Switch.
	const fill = "! cp /dev/zero /var/lib/rancher/drover/full"
	n.Put(configPath, []byte(config), 0o600)
	n.Run("mount -t tmpfs -o size=20m tmpfs /var/lib/rancher/drover")
	n.prepare("before", n.change(release), nodetask.Succeeded)
	n.Run(fill)
	n.do(nodetask.Switch, "before", nodetask.Canceled, "free space")
	n.Run("rm /var/lib/rancher/drover/full /run/held -f; touch /hold-start")
	n.prepare("during", n.change(release), nodetask.Succeeded)
	result := n.start(nodetask.Task{ID: "during", Verb: nodetask.Switch})
	n.Await("[ -e /run/held ]")
	n.Run(fill + "; rm /hold-start")
	n.wantResult(result(), nodetask.Succeeded)
	n.wantClean()
}

func TestTaskUpgradesAnAirGappedWorkerInAnotherPrefix(t *testing.T) {
	const folder = "/opt/rke2-artifacts/" + patch
	var sum string
	n := newNode(t, render.Worker, "/opt/rke2", func(n *node) {
		sum = n.addArtifacts(folder, patch, allInOne)
	})
	n.Run("rm -r /srv/mirror; echo '# former' >>/etc/systemd/system/rke2-agent.service")
	c := n.change(patch)
	c.Source = hostchange.Source{AirGapped: true, Checksum: sum}
	n.prepare("one", c, nodetask.Succeeded)
	n.Run("cmp " + folder + "/" + allInOne + " " + imagesDir + "/*" + allInOne)
	// The Node has no CNI, and is not ready before and after.
	n.do(nodetask.Switch, "one", nodetask.Succeeded)
	n.wantChanged("/opt/rke2", patch)
	n.want("grep -e ExecStart= -e former /etc/systemd/system/rke2-agent.service", "ExecStart=/opt/rke2/bin/rke2 agent")
	n.want("systemctl is-enabled rke2-server", "masked")
	n.wantClean()

	// The Node and the pods keep their last status while the kubelet does not start.
	c.From, c.Files = patch, nil
	n.prepare("two", withArgument(c, "kubelet-arg", "bad-flag"), nodetask.Succeeded)
	n.wantResult(n.startFailing("two", 4)(), nodetask.Reverted, "healthy again")
}

func TestTaskChecksImagesAndLeavesAWholeState(t *testing.T) {
	const folder, mark = "/opt/rke2-artifacts/" + patch, render.BootstrappedPath
	n := newNode(t, render.FirstServer, "/usr/local", func(n *node) {
		n.addArtifacts(folder, patch)
		n.Write("/etc/systemd/system/rke2-install.service", nil, 0o644)
		n.addArchives(folder, patch, workloads)
		n.Write(imagesDir+"/mine.tar", n.imageArchive("mine.tar", coreImages(release)...), 0o644)
	})
	n.Run("touch /no-registry")
	before := n.Run(state)
	pause := n.change(release)
	pause.Settings = []hostchange.Setting{{Key: "pause-image", New: []string{"registry.example/puase:1"}}}
	n.prepare("mistyped", pause, nodetask.Blocked, "failed to pull the image registry.example/puase:1")
	n.Run("mkdir /var/lib/rancher/credentialprovider; touch /var/lib/rancher/credentialprovider/config.yaml")
	n.prepare("kubelets-credentials", pause, nodetask.Succeeded)
	n.Run("rm -r /var/lib/rancher/credentialprovider")

	c := n.change(patch)
	c.Source, c.Reversible = hostchange.Source{AirGapped: true}, false
	n.prepare("no-archive", c, nodetask.Blocked, "failed to pull the image docker.io/rancher/hardened-kubernetes", "no private registry")
	for _, image := range coreImages(patch)[1:] {
		n.Run(containerd + "images import --no-unpack --base-name docker.io/" + strings.Split(image, ":")[0] + " /srv/registry/" + path.Base(image))
	}
	n.prepare("no-runtime", c, nodetask.Blocked, "failed to pull the image "+runtimeImage)
	// RKE2 does not read the image from containerd, so the last switch works only with an export.
	n.Run(containerd + "images import --no-unpack --base-name docker.io/rancher/rke2-runtime /srv/registry/" + path.Base(runtimeImage))
	n.prepare("imported", c, nodetask.Succeeded)
	n.want("tar -xOf "+imagesDir+"/drover-"+patch+"-rke2-runtime.tar manifest.json | grep -c "+path.Base(runtimeImage), "1")

	// No file can take the place of a mount point. The program is new by then, but has not run.
	n.Run("mkdir /snapshots; mount --bind /etc/changed /etc/changed")
	n.prepare("busy", c, nodetask.Succeeded)
	n.do(nodetask.Switch, "busy", nodetask.Reverted, "healthy again", "failed to apply the change")
	n.Run("umount /etc/changed")
	n.want(state, before)
	n.wantNo(mark)

	c.Settings = append(c.Settings, hostchange.Setting{Key: "kubelet-path", New: []string{"/opt/kubelet/v1.34.0"}})
	n.prepare("own-kubelet", c, nodetask.Succeeded)
	n.do(nodetask.Switch, "own-kubelet", nodetask.Succeeded)
	n.wantChanged("/usr/local", patch)
	n.want("cat "+mark, "success")
	n.wantClean()
}

func TestTaskReverts(t *testing.T) {
	n := newNode(t, render.FirstServer, "/usr/local", nil)
	before := n.Run(state)
	n.prepare("flag", withArgument(n.change(patch), "kube-apiserver-arg", "bad-flag="+secret+"-value"), nodetask.Succeeded)
	n.hold("old.*/etc/changed")
	n.startFailing("flag", 3)
	n.cutPower()
	n.do(nodetask.Read, "flag", nodetask.Reverted, "healthy again", "rke2-server.service has not started", "unknown flag: --bad-flag=*** with ***")
	n.want(state, before)
	n.want("sort -u /starts | wc -l", "2")
	n.wantClean()

	for _, fault := range []string{"crash", "no-manifest"} {
		n.prepare(fault, withArgument(n.change(release), "kube-scheduler-arg", fault), nodetask.Succeeded)
		n.wantResult(n.startFailing(fault, 4)(), nodetask.Reverted, "healthy again")
	}
	n.want(state, before)
}

func TestTaskSurvivesPowerLosses(t *testing.T) {
	n := newNode(t, render.FirstServer, "/usr/local", nil)
	before := n.Run(state)
	n.hold("prepare.result")
	n.start(nodetask.Task{ID: "early", Verb: nodetask.Prepare, Change: n.change(release), HealthTimeout: time.Minute})
	n.cutPower()
	n.Await("[ -e /var/lib/rancher/drover/tasks/early/prepare.result ]")
	n.hold("phase.apply")
	n.start(nodetask.Task{ID: "early", Verb: nodetask.Switch})
	n.cutPower()
	n.Await("systemctl is-active rke2-server")
	n.do(nodetask.Read, "early", nodetask.Canceled, "interrupted")
	n.want(state, before)
	n.wantClean()

	// The program is new, and config.yaml is old. No pod helps after the boot.
	n.prepare("late", n.change(patch), nodetask.Succeeded)
	n.hold("new.*/etc/changed")
	n.start(nodetask.Task{ID: "late", Verb: nodetask.Switch})
	n.cutPower()
	n.Await("[ -e /var/lib/rancher/drover/tasks/late/switch.result ]")
	n.do(nodetask.Read, "late", nodetask.Succeeded)
	n.wantChanged("/usr/local", patch)
	n.want("sort -u /starts | wc -l", "2")
	n.wantClean()
}

func TestTaskKeepsASnapshotAndThePackagesOfAMinorUpgrade(t *testing.T) {
	const repository = "/etc/yum.repos.d/rancher-rke2.repo"
	n := newNode(t, render.FirstServer, "/usr/local", func(n *node) {
		n.addArtifacts("/srv/mirror/"+minor, minor)
		n.Write("/usr/local/sbin/rpm", file(t, "rpm.sh"), 0o755)
		n.Link("/usr/local/sbin/dnf", "rpm")
		n.Write(repository, []byte("[rancher-rke2-1.34-stable]\nbaseurl=https://rpm.example/rke2/stable/1.34/centos/9/x86_64\n"), 0o644)
	})
	before := n.Run(state)
	c := withArgument(n.change(minor), "kube-scheduler-arg", "old-pods")
	c.Reversible = false
	n.prepare("no-snapshot", c, nodetask.Succeeded)
	n.do(nodetask.Switch, "no-snapshot", nodetask.Canceled, "failed to save a local snapshot of etcd", "no such file")
	n.want(state, before)

	n.prepare("patch", withArgument(n.change(patch), "kube-scheduler-arg", "old-manifests"), nodetask.Succeeded)
	n.Run("mv /srv/mirror /srv/away")
	n.wantResult(n.startFailing("patch", 4)(), nodetask.Reverted, "healthy again")
	n.want(state, before)

	n.Run("mv /srv/away /srv/mirror; mkdir /snapshots")
	n.prepare("minor", c, nodetask.Succeeded)
	n.wantResult(n.startFailing("minor", 4)(), nodetask.Failed, "snapshot before-minor-1 ", "/var/lib/rancher/drover/tasks/minor/former")
	n.wantChanged("/usr/local", minor)
	n.want("cat /snapshots/before-minor-1", release)
	n.want("grep -c 1.35 "+repository, "2")
	n.want("cd /var/lib/rancher/drover/tasks/minor; cat former"+configPath+" added; ls packages",
		config+"/etc/added/sub/file\nrke2-common-1.34.2~rke2r1-0.el9.rpm\nrke2-server-1.34.2~rke2r1-0.el9.rpm")

	// The commands of the documentation, without those that need real RKE2.
	const resetCommand = "rke2 server --cluster-reset"
	block := pages.Read(t, "../../docs/operate/in-place-fails.md").Take(t, "The way back from a minor version", resetCommand)
	commands, reset, _ := strings.Cut(block.Text, resetCommand)
	if !strings.HasPrefix(reset, " --server= ") {
		t.Error("RKE2 refuses a reset while config.yaml has the key server")
	}
	n.Run(strings.NewReplacer("/ID", "/minor", "rke2-killall.sh", "").Replace(commands) + "rmdir /etc/added/sub /etc/added")
	n.want(state, before)
}
