//go:build host

package host

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Commands that create the root file system of an image, with the layouts of /lib and /lib64 that are in use.
const (
	emptyImage = ":"
	// splitImage is like bci-base 15, and mergedImage is like bci-base 16, the base of kube-proxy's image.
	splitImage   = "mkdir -p usr/lib usr/lib64 lib lib64; " + imageFiles
	mergedImage  = "mkdir -p usr/lib usr/lib64; ln -s usr/lib lib; ln -s usr/lib64 lib64; " + imageFiles
	busyboxImage = "mkdir -p usr/lib usr/lib64 lib; ln -s lib lib64; " + imageFiles
	// imageFiles ends a process that loads a library of the image, and makes the loader complain about a preload.
	imageFiles = `arch=$(uname -m)-linux-gnu; mkdir -p etc lib/$arch usr/lib/$arch
		for dir in lib lib64 usr/lib usr/lib64 lib/$arch usr/lib/$arch; do echo broken >$dir/libc.so.6; done
		cp /etc/ld.so.cache etc; echo /of-the-image.so >etc/ld.so.preload; echo 'exit 1' >of-the-image.sh`
)

var imageEnv = []string{"LD_PRELOAD=/of-the-image.so", "LD_AUDIT=/of-the-image.so", "LD_LIBRARY_PATH=/lib", "BASH_ENV=/of-the-image.sh", "TAR_OPTIONS=--of-the-image"}

// runPod starts the container of a pod with runc, as the kubelet and containerd would. The bundle gets the files code, log
// and result.
func (n *node) runPod(bundle string, pod *corev1.Pod, secrets []corev1.Secret) {
	n.t.Helper()
	n.Run(fmt.Sprintf("mkdir -p %s/rootfs; cd %[1]s; touch result; cd rootfs; %s", bundle, cmp.Or(n.podImage, mergedImage)))
	container := pod.Spec.Containers[0]
	bind := func(source, destination string, readOnly bool) object {
		return object{"type": "bind", "source": source, "destination": destination, "options": []string{"rbind", map[bool]string{true: "ro", false: "rw"}[readOnly]}}
	}
	mounts := []object{
		{"type": "proc", "source": "proc", "destination": "/proc"}, {"type": "tmpfs", "source": "tmpfs", "destination": "/dev"},
		bind(bundle+"/result", "/dev/termination-log", false),
	}
	for i, volume := range pod.Spec.Volumes {
		source := bundle + "/" + volume.Name
		if volume.HostPath != nil {
			source = n.Run("realpath -e " + n.podHost + volume.HostPath.Path)
		} else {
			n.Run("mkdir " + source)
		}
		if volume.Secret != nil {
			for key, content := range secrets[0].Data {
				n.Put(source+"/"+key, content, 0o400)
			}
		}
		mounts = append(mounts, bind(source, container.VolumeMounts[i].MountPath, container.VolumeMounts[i].ReadOnly))
	}
	// The variables of the pod replace those of the image.
	env := append([]string{}, imageEnv...)
	for _, variable := range container.Env {
		env = append(env, variable.Name+"="+variable.Value)
	}
	capabilities := strings.Fields("CAP_CHOWN CAP_DAC_OVERRIDE CAP_FOWNER CAP_KILL CAP_SYS_ADMIN CAP_SYS_CHROOT CAP_SYS_PTRACE")
	spec, err := json.Marshal(object{
		"ociVersion": "1.0.2", "root": object{"path": "rootfs"}, "mounts": append(mounts, bind("/etc/hostname", "/etc/hostname", false)),
		"linux": object{"namespaces": []object{{"type": "mount"}}},
		"process": object{
			"cwd": container.WorkingDir, "args": append(container.Command, container.Args...), "env": env,
			"capabilities": object{"bounding": capabilities, "effective": capabilities, "permitted": capabilities},
		},
	})
	must(n.t, err)
	n.Put(bundle+"/config.json", spec, 0o600)
	// A host has no keyring, and not all controllers of control groups.
	n.Run("cd " + bundle + "; (runc --rootless=true run --no-new-keyring ${PWD##*/} && echo 0 >code || echo 1 >code) </dev/null >log 2>&1 &")
}

// runningPod is a cluster with the pod of a bundle.
type runningPod struct {
	n      *node
	api    client.Client
	bundle string
}

func (p runningPod) Client() client.Client { return p.api }

// Exec waits for the container, and runs the command there with runc.
func (p runningPod) Exec(_ context.Context, _, _, _ string, command []string, input io.Reader) (string, error) {
	data, err := io.ReadAll(input)
	if err != nil {
		return "", err
	}
	p.n.Put(p.bundle+"/input", data, 0o600)
	enter := "cd " + p.bundle + "; "
	p.n.Run(enter + "until [ -s code ] || runc --rootless=true state ${PWD##*/} 2>/dev/null | grep -q '\"running\"'; do sleep 0.1; done")
	line := "cat input | runc --rootless=true exec ${PWD##*/}"
	for _, word := range command {
		line += " " + shellWord(word)
	}
	return p.n.Try(enter + line + " 2>>log")
}
