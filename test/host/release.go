//go:build host

package host

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing/fstest"
)

// Addresses on the loopback interface of a host with surroundings.
const (
	// Mirror serves /install.sh and /<version>/<artifact>. Mirror also answers as an HTTP proxy for every name.
	Mirror = "http://localhost:8080"
	// LoadBalancer accepts connections on the ports of an RKE2 server.
	LoadBalancer = "127.0.0.10"
	// OtherServer accepts the same connections.
	OtherServer = "127.0.0.11"
)

// standIn returns the program in ./rke2.
var standIn = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "drover-stand-in-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	cmd := exec.CommandContext(context.Background(), "go", "build", "-tags=host", "-ldflags=-s -w", "-o", dir, "./rke2")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("failed to build the stand-in for RKE2: %w\n%s", err, out)
	}
	return os.ReadFile(filepath.Join(dir, "rke2"))
})

// AddSurroundings makes Mirror, LoadBalancer and OtherServer answer. The mirror has these versions of RKE2.
func (h *Host) AddSurroundings(versions ...string) {
	h.t.Helper()
	program, err := standIn()
	must(h.t, err)
	h.Write("/usr/libexec/surroundings", program, 0o755)
	h.Link("/usr/libexec/kubectl", "surroundings")
	h.Link("/usr/local/bin/etcdctl", "/usr/libexec/surroundings")
	h.Write("/usr/libexec/crictl", file(h.t, "crictl.sh"), 0o755)
	h.addUnit("surroundings.service", "multi-user.target")
	h.Write("/srv/mirror/install.sh", file(h.t, "install.sh"), 0o644)
	for _, version := range versions {
		h.addArtifacts("/srv/mirror/"+version, version)
	}
}

// AddAirGapArtifacts puts a version of RKE2 where an image without a network has it, and returns the value for
// airGappedChecksum.
func (h *Host) AddAirGapArtifacts(version string) string {
	h.t.Helper()
	h.Write("/opt/install.sh", file(h.t, "install.sh"), 0o644)
	h.Write("/no-registry", nil, 0o644)
	return h.addArtifacts("/opt/rke2-artifacts", version, "rke2-images.linux-"+runtime.GOARCH+".tar.zst")
}

// addArtifacts writes the archive, image archives and the checksum file of a release, and returns the checksum of the
// checksum file. The registry gets the images of the release.
func (h *Host) addArtifacts(dir, version string, imageArchives ...string) string {
	h.t.Helper()
	content := fstest.MapFS{
		"bin/rke2":            {Mode: 0o755, Data: h.binary(version)},
		"bin/rke2-killall.sh": {Mode: 0o755, Data: file(h.t, "rke2-killall.sh")},
		"share/rke2/rke2-cis-sysctl.conf": {
			Mode: 0o644, Data: []byte("kernel.panic=10\nkernel.panic_on_oops=1\nvm.overcommit_memory=1\nvm.panic_on_oom=0\n"),
		},
	}
	for role, other := range map[string]string{"server": "agent", "agent": "server"} {
		unit := "lib/systemd/system/rke2-" + role
		text := strings.NewReplacer("ROLE", role, "OTHER", other).Replace(string(file(h.t, "rke2.service")))
		content[unit+".service"] = &fstest.MapFile{Mode: 0o644, Data: []byte(text)}
		content[unit+".env"] = &fstest.MapFile{Mode: 0o644, Data: []byte("HOME=/root\n")}
	}
	name := "rke2.linux-" + runtime.GOARCH + ".tar.gz"
	var sums []byte
	add := func(name string, content []byte) {
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(content), name)
		h.Write(dir+"/"+name, content, 0o644)
	}
	add(name, h.pack(name, content))
	for _, archive := range imageArchives {
		add(archive, h.releaseArchive(archive, version))
	}
	h.Write(dir+"/sha256sum-"+runtime.GOARCH+".txt", sums, 0o644)
	for _, image := range coreImages(version) {
		h.publish(image)
	}
	return fmt.Sprintf("%x", sha256.Sum256(sums))
}

// binary returns the stand-in with the flags that the build of RKE2 records, and with the release as the last line.
func (h *Host) binary(version string) []byte {
	h.t.Helper()
	program, err := standIn()
	must(h.t, err)
	const flag = `\n -X github.com/rancher/rke2/pkg/images.Default`
	images := coreImages(version)
	return slices.Concat(program, []byte(flag+"Registry=docker.io"+flag+"KubernetesImage="+images[1]+flag+"PauseImage="+images[2]+"\n"+version))
}

// releaseArchive returns the image archive with a name such as rke2-images-cilium.linux-amd64.tar.zst.
func (h *Host) releaseArchive(name, version string) []byte {
	family, _, _ := strings.Cut(name, ".")
	if kind, found := strings.CutPrefix(family, "rke2-images-"); found && kind != "core" {
		return h.imageArchive(name, "rancher/"+kind+":"+imageTag(version))
	}
	return h.imageArchive(name, coreImages(version)...)
}
