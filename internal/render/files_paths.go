package render

import (
	"fmt"
	"path"
	"slices"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// hostDirectories are directories of every host with systemd, or those that a node needs. So are their parents.
var hostDirectories = []string{
	"/bin", "/boot", "/dev", "/home", "/lib", "/mnt", "/opt", "/proc", "/root", "/sbin", "/srv", "/sys", "/tmp",
	"/etc/cni/net.d", "/etc/default", "/etc/modprobe.d", "/etc/modules-load.d", "/etc/profile.d", "/etc/rancher/node", "/etc/ssh",
	"/etc/ssl/certs", "/etc/sysctl.d", "/usr/bin", "/usr/lib/systemd/system", "/usr/local/bin", "/usr/local/sbin", "/usr/sbin", "/usr/share",
	"/var/lib/kubelet", "/var/log", "/var/run", "/var/tmp", StateDir, StagingDir, configPath + ".d", dropInDir(FirstServer), dropInDir(Worker),
}

// dataDirectories are those that RKE2 uses in its data directory.
var dataDirectories = []string{
	"bin", "data", "agent/containerd", "agent/etc/containerd", "agent/etc/kubelet.conf.d", "agent/images", "agent/pod-manifests",
	"server/cred", "server/db/etcd", "server/db/snapshots", "server/manifests", "server/tls/etcd",
}

// maxName is the length of a file's name that Linux allows.
const maxName = 255

// isAtOrBelow reports whether a path is a directory, or in that directory.
func isAtOrBelow(target, dir string) bool { return strings.HasPrefix(target+"/", dir+"/") }

// checkPaths finds the user's files that no host can get. cloud-init writes no further file after such a file.
func checkPaths(in *Input, files []file) {
	directories := slices.Clone(hostDirectories)
	for _, dir := range dataDirectories {
		directories = append(directories, in.dataPath(dir))
	}
	for i, spec := range in.Config.Files {
		target, field := path.Clean("/"+spec.Path), fmt.Sprintf("files[%d].path", i)
		_, name := path.Split(spec.Path)
		switch {
		case target == "/": // The file has no path, or is refused.
		case slices.Contains([]string{"", ".", ".."}, name), slices.ContainsFunc(directories, func(dir string) bool { return isAtOrBelow(dir, target) }):
			in.refuseNew(field, "%s is a directory: add the name of the file", spec.Path)
		case isAtOrBelow(target, StagingDir):
			in.refuseNew(field, "%s is in %s, which the bootstrap deletes: use the path at which the node needs the file", target, StagingDir)
		case !isMarked(target) && slices.ContainsFunc(strings.Split(target, "/"), func(name string) bool { return len(name) > maxName }):
			in.refuseNew(field, "no host can write the file: use names of at most %d bytes", maxName)
		case isAtOrBelow(target, bootstrapDir) && target != CleanupPath:
			in.warn(field, "the bootstrap may overwrite or misread %s, because it keeps its state in %s: use another directory", target, bootstrapDir)
		}
	}
	// checkFolders also knows the files of the user's Ignition config.
	if in.Config.AgentConfig.Format != bootstrapv1.Ignition {
		checkNesting(in, files, directories)
	}
}

// checkNesting finds the files whose path is the directory of another file. checkPaths has reported the known directories.
func checkNesting(in *Input, files []file, directories []string) {
	// With a slash at the end, the files in a directory directly follow a file with the directory's path.
	sorted := slices.SortedFunc(slices.Values(files), func(a, b file) int { return strings.Compare(a.path+"/", b.path+"/") })
	for i := 1; i < len(sorted); i++ {
		outer, inner := sorted[i-1], sorted[i]
		isKnown := slices.ContainsFunc(directories, func(dir string) bool { return isAtOrBelow(dir, outer.path) })
		switch {
		case isKnown || !isAtOrBelow(inner.path, outer.path):
		case outer.field != "":
			in.refuseNew(outer.field+".path", "%s is a directory, because it contains %s: add the name of the file", outer.path, inner.path)
		case inner.field != "":
			in.refuseNew(inner.field+".path", "%s is no directory, because Drover writes a file there: use another path", outer.path)
		}
	}
}
