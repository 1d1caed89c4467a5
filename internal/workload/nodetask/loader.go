package nodetask

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// The pod starts the host's shell and nsenter with the host's dynamic loader. All are below hostRoot, because a mount on
// /lib or /lib64 would follow the links of the image, and could hide libraries of the host.
const (
	hostRoot   = "/host"
	hostLoader = hostRoot + "/ld.so"
	hostShell  = hostRoot + "/sh"
)

// platform has the path of the loader, which the ABI fixes, and the name of Debian's directories for libraries.
type platform struct{ loader, multiarch string }

// platformOf reports false for an architecture for which RKE2 has no release.
func platformOf(host corev1.NodeSystemInfo) (platform, bool) {
	switch host.Architecture {
	case "amd64", "":
		return platform{"/lib64/ld-linux-x86-64.so.2", "x86_64-linux-gnu"}, true
	case "arm64":
		return platform{"/lib/ld-linux-aarch64.so.1", "aarch64-linux-gnu"}, true
	default:
		return platform{}, false
	}
}

// load returns the words in front of a binary of the host.
func (p platform) load() []string {
	var paths []string
	for _, lib := range []string{"/lib/" + p.multiarch, "/lib64", "/lib"} {
		paths = append(paths, hostRoot+lib, hostRoot+"/usr"+lib)
	}
	return []string{hostLoader, "--library-path", strings.Join(paths, ":")}
}

// enter returns the words in front of a command that runs in the mount namespace of the host.
func (p platform) enter() []string {
	return append(p.load(), hostRoot+"/usr/bin/nsenter", "-t", "1", "-m", "--", "/usr/bin/env", "-i")
}

// neutralEnvironment overrides the variables with which an image could make the loader or the shell read its files.
func neutralEnvironment() []corev1.EnvVar {
	env := []corev1.EnvVar{{Name: "LC_ALL", Value: "C"}}
	for name := range strings.FieldsSeq("LD_PRELOAD LD_AUDIT LD_LIBRARY_PATH GLIBC_TUNABLES GCONV_PATH LOCPATH ENV BASH_ENV SHELLOPTS") {
		env = append(env, corev1.EnvVar{Name: name})
	}
	return env
}

// programFolders returns the folders with the host's programs and libraries. The container runtime creates a missing
// folder on the host, and fails if the root is read-only. Debian and Ubuntu have no /lib64 on arm64.
func programFolders(host corev1.NodeSystemInfo) []string {
	if host.Architecture == "arm64" && (strings.Contains(host.OSImage, "Debian") || strings.Contains(host.OSImage, "Ubuntu")) {
		return []string{"/usr", "/lib"}
	}
	return []string{"/usr", "/lib", "/lib64"}
}

// mountHost gives a pod the binaries and libraries of the host. The container runtime follows the links of the host.
func mountHost(pod *corev1.Pod, host corev1.NodeSystemInfo, p platform) {
	for _, path := range programFolders(host) {
		mount(pod, path[1:], hostRoot+path, corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: path}})
	}
	file := corev1.HostPathFile
	mount(pod, "loader", hostLoader, corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: p.loader, Type: &file}})
	mount(pod, "shell", hostShell, corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/bin/sh", Type: &file}})
	// Hides ld.so.preload, ld.so.cache and nsswitch.conf of the image.
	mount(pod, "etc", "/etc", corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{Medium: corev1.StorageMediumMemory}})
}

// mount adds a volume. The container runtime creates files in /etc, so an empty directory is writable.
func mount(pod *corev1.Pod, name, path string, source corev1.VolumeSource) {
	c := &pod.Spec.Containers[0]
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: name, MountPath: path, ReadOnly: source.EmptyDir == nil})
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: name, VolumeSource: source})
}
