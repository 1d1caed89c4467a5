package nodetask

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/drover-project/drover/internal/render/hostchange"
)

const (
	containerName = "task"
	archiveFolder = "/task"
	archiveKey    = "task.tar.gz"
	archiveEnv    = "ARCHIVE"
	nameLabel     = "app.kubernetes.io/name"
	appName       = "drover-task"
	// componentLabel is on the pod of a Prepare without a Secret: the pod contains its archive, or gets it from Send.
	componentLabel = "app.kubernetes.io/component"
	inline         = "inline"
	lacksInput     = "lacks-input"
	hasInput       = "has-input"
)

func nodeHash(node string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(node)))[:10] }

// labels select the pods and Secrets of a node. The name of a node may be too long for a label.
func labels(node string) map[string]string {
	return map[string]string{
		nameLabel: appName, "app.kubernetes.io/managed-by": "drover", "app.kubernetes.io/instance": nodeHash(node),
	}
}

// meta is the same for the pod and its Secret.
func (t Task) meta() metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: metav1.NamespaceSystem, Name: fmt.Sprintf("drover-%s-%s-%s", t.Verb, t.ID, nodeHash(t.Node)), Labels: labels(t.Node),
	}
}

// isInline reports whether the spec of a task's pod contains the archive. A restart for encryption keys contains
// nothing secret, and must work while Secrets can't be written or read.
func (t Task) isInline() bool {
	c := t.Change
	mayContainSecret := c.Rotation.Token != "" || len(c.Settings)+len(c.Files)+len(c.Source.Environment) > 0 || c.Source.ArtifactURL != ""
	return t.component == inline || (t.Verb == Prepare && c.Rotation.Keys != hostchange.KeysStay && !mayContainSecret)
}

// hasSecret reports whether the pod of a task reads its archive from a Secret.
func hasSecret(pod metav1.Object) bool {
	without := slices.Contains([]string{inline, lacksInput, hasInput}, pod.GetLabels()[componentLabel])
	return strings.HasPrefix(pod.GetName(), "drover-"+string(Prepare)+"-") && !without
}

// command returns the command of a task's container. The arguments of the host's shell follow.
func (t Task) command(p platform) []string {
	enter := strings.Join(p.enter(), " ") + " "
	const shell = `/bin/sh -c "$@"`
	line := "exec " + enter + shell + " </dev/null"
	switch {
	case t.Verb == transfer:
		// An exec joins the mount namespace of the first process, so the shell must not become the sleep.
		line = enter + "sleep " + strconv.Itoa(int(transferLife.Seconds())) + "; :"
	case t.isInline():
		line = `echo "$ARCHIVE" | ` + enter + "/usr/bin/base64 -d | " + enter + shell
	case t.needsInput():
		line = awaitInput(enter) + enter + "/usr/bin/base64 -d <" + inputFile + " | " + enter + shell
	case t.Verb == Prepare:
		line = "exec " + enter + shell + " <" + archiveFolder + "/" + archiveKey
	}
	return append(p.load(), hostShell, "-c", line+" >/dev/termination-log", "task")
}

// newPod returns the pod of a task. The pod uses no file of its image. It has no priority class, because the kubelet of a
// full Node ends other pods to admit a critical one.
func newPod(t Task, host corev1.NodeSystemInfo, p platform, borrowed image, archive []byte) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: t.meta(), Spec: corev1.PodSpec{
		NodeName: t.Node, HostPID: true, HostNetwork: true, DNSPolicy: corev1.DNSDefault,
		RestartPolicy:                corev1.RestartPolicyNever,
		Tolerations:                  []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
		AutomountServiceAccountToken: ptr.To(false), EnableServiceLinks: ptr.To(false), TerminationGracePeriodSeconds: ptr.To[int64](1),
		Containers: []corev1.Container{{
			Name: containerName, Image: borrowed.name, ImagePullPolicy: borrowed.policy, WorkingDir: "/", Env: neutralEnvironment(),
			Command: t.command(p),
			Args:    []string{script("migrate.sh", "entry.sh"), "task", string(t.Verb), t.ID},
			SecurityContext: &corev1.SecurityContext{
				Privileged: ptr.To(true), RunAsUser: ptr.To[int64](0), RunAsGroup: ptr.To[int64](0),
			},
			TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
		}},
	}}
	mountHost(pod, host, p)
	switch {
	case t.Repeated:
		pod.Spec.Containers[0].Args = append(pod.Spec.Containers[0].Args, "repeated")
	case t.needsInput():
		pod.Labels[componentLabel] = lacksInput
	case t.isInline():
		pod.Labels[componentLabel] = inline
		pod.Spec.Containers[0].Env = append([]corev1.EnvVar{{Name: archiveEnv, Value: base64.StdEncoding.EncodeToString(archive)}}, neutralEnvironment()...)
	case t.Verb == Prepare:
		mount(pod, "task", archiveFolder, corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: pod.Name, DefaultMode: ptr.To[int32](0o400)}})
	}
	return pod
}

// resultOf reads the state of a task from its pod.
func resultOf(verb Verb, pod *corev1.Pod) Result {
	container := stateOf(pod)
	switch {
	case container.Terminated != nil:
		ended := container.Terminated
		state, message, _ := strings.Cut(ended.Message, "\n")
		results := []State{Succeeded, Canceled, Reverted, Failed}
		if verb == Prepare {
			results = []State{Succeeded, Blocked, Needless}
		}
		if ended.ExitCode == 0 && slices.Contains(results, State(state)) {
			return Result{State(state), oneLine(message)}
		}
		// Only the pod's status says that the kubelet has evicted the pod.
		return Result{Absent, describe(pod, "has ended without a result", cmp.Or(pod.Status.Reason, ended.Reason), cmp.Or(pod.Status.Message, ended.Message))}
	case hasEnded(pod):
		return Result{Absent, describe(pod, "has ended without a result", pod.Status.Reason, pod.Status.Message)}
	case container.Running != nil && pod.Labels[componentLabel] == lacksInput:
		return Result{State: AwaitsInput}
	case isObstacle(container.Waiting):
		return Result{Pending, describe(pod, "does not start", container.Waiting.Reason, container.Waiting.Message)}
	case container.Waiting == nil && (container.Running != nil || pod.Status.Phase == corev1.PodRunning):
		return Result{State: Running}
	default:
		return Result{State: Pending}
	}
}

func oneLine(text string) string {
	return strings.Join(strings.Fields(strings.ToValidUTF8(text, "")), " ")
}
