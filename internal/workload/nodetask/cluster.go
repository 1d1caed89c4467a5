package nodetask

import (
	"context"
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secretwrite"
	"github.com/drover-project/drover/internal/workload"
)

var idPattern = regexp.MustCompile(`^[a-z0-9][-a-z0-9]{0,39}$`)

// startCalls is how many calls the creation of a pod takes at most, with its checks.
const startCalls = 9

// Start creates the pod of a task, and for most Prepares the pod's Secret. Start replaces a pod that has ended without a
// result, and otherwise keeps the pod of the task. A new pod replaces those of the node's other tasks that have ended.
// The error is a Refused if a repetition alone does not help.
func Start(ctx context.Context, c client.Client, t Task) error {
	if !idPattern.MatchString(t.ID) || !slices.Contains([]Verb{Prepare, Switch, Read}, t.Verb) || t.Node == "" {
		return fmt.Errorf("the task %q with the ID %q for Node %q is invalid", t.Verb, t.ID, t.Node)
	}
	var data []byte
	if t.Verb == Prepare {
		var err error
		if data, err = archive(t); err != nil {
			return err
		}
	}
	ctx, cancel := workload.ForCalls(ctx, startCalls)
	defer cancel()
	return start(ctx, c, t, data)
}

func start(ctx context.Context, c client.Client, t Task, data []byte) error {
	pod := &corev1.Pod{}
	exists, err := get(ctx, c, t, pod)
	if err != nil {
		return err
	}
	if exists && needsNewPod(t, pod) {
		if err := remove(ctx, c, pod); err != nil {
			return err
		}
		exists = false
	}
	if !exists {
		if pod, err = createPod(ctx, c, t, data); err != nil {
			return err
		}
	}
	if lacks, err := lacksSecret(ctx, c, t, pod); err != nil || !lacks {
		return err
	}
	// The Secret comes second, so that the Secret never exists without an owner.
	secret := &corev1.Secret{ObjectMeta: t.meta(), Data: map[string][]byte{archiveKey: data}}
	secret.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID}}
	err = secretwrite.Create(ctx, c, secret)
	if apierrors.IsAlreadyExists(err) {
		// The Secret of a previous pod, which the garbage collector is about to delete.
		if err = remove(ctx, c, &corev1.Secret{ObjectMeta: t.meta()}); err == nil {
			err = secretwrite.Create(ctx, c, secret)
		}
	}
	return creationError("Secret", t, err)
}

// needsNewPod reports whether the pod of a task has ended without a result, or would read a token from a Secret.
// Earlier releases of Drover have created such pods.
func needsNewPod(t Task, pod *corev1.Pod) bool {
	return resultOf(t.Verb, pod).State == Absent || (t.needsInput() && hasSecret(pod))
}

// Look returns the state of a task, and only reads. A Prepare whose pod lacks its Secret is Absent.
func Look(ctx context.Context, c client.Client, t Task) (Result, error) {
	ctx, cancel := workload.ForCalls(ctx, 2)
	defer cancel()
	pod := &corev1.Pod{}
	if exists, err := get(ctx, c, t, pod); err != nil || !exists {
		return Result{State: Absent}, err
	}
	if lacks, err := lacksSecret(ctx, c, t, pod); err != nil || lacks {
		return Result{State: Absent}, err
	}
	return resultOf(t.Verb, pod), nil
}

// Remove deletes the pods and Secrets of all tasks of a node, without waiting for the kubelet. Work that the host has
// begun continues. Only the removal of a pod with a Secret needs readable Secrets, which a rotation of keys may prevent.
func Remove(ctx context.Context, c client.Client, node string) error {
	ctx, cancel := workload.ForCalls(ctx, 4)
	defer cancel()
	pods, err := removeAll(ctx, c, "Pod", node)
	if err != nil {
		return err
	}
	_, err = removeAll(ctx, c, "Secret", node)
	if !slices.ContainsFunc(pods, hasSecret) {
		return nil // the garbage collector deletes a Secret whose pod is gone
	}
	return err
}

// removeAll deletes the objects of a kind that belong to the tasks of a node, and returns them.
func removeAll(ctx context.Context, c client.Client, kind, node string) ([]metav1.Object, error) {
	list := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: kind + "List"}}
	if err := c.List(ctx, list, client.InNamespace(metav1.NamespaceSystem), client.MatchingLabels(labels(node))); err != nil {
		return nil, fmt.Errorf("failed to list the tasks of Node %s: %w", node, err)
	}
	var removed []metav1.Object
	for _, item := range list.Items {
		item.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: kind}
		if err := remove(ctx, c, &item); err != nil {
			return nil, err
		}
		removed = append(removed, &item)
	}
	return removed, nil
}

func get(ctx context.Context, c client.Client, t Task, into client.Object) (exists bool, err error) {
	meta := t.meta()
	err = c.Get(ctx, client.ObjectKey{Namespace: meta.Namespace, Name: meta.Name}, into)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("failed to read the task %s of Node %s: %w", t.Verb, t.Node, err)
	}
	return err == nil, nil
}

func remove(ctx context.Context, c client.Client, object client.Object) error {
	var err error
	if _, isSecret := object.(*corev1.Secret); isSecret || object.GetObjectKind().GroupVersionKind().Kind == "Secret" {
		err = secretwrite.Delete(ctx, c, object)
	} else {
		err = c.Delete(ctx, object, client.GracePeriodSeconds(0))
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to delete the task %s: %w", object.GetName(), err)
	}
	return nil
}

// lacksSecret reports whether a pod waits for a Secret that does not exist or belongs to a previous pod.
func lacksSecret(ctx context.Context, c client.Client, t Task, pod *corev1.Pod) (bool, error) {
	if !hasSecret(pod) || resultOf(t.Verb, pod).State != Pending {
		return false, nil
	}
	secret := &corev1.Secret{}
	_, err := get(ctx, c, t, secret)
	return !slices.ContainsFunc(secret.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID == pod.UID }), err
}

// archiveOf returns the archive that the pod of a Prepare has, nil if the pod waits for Send.
func archiveOf(ctx context.Context, c client.Client, t Task, pod *corev1.Pod) ([]byte, error) {
	if hasSecret(pod) {
		secret := &corev1.Secret{}
		_, err := get(ctx, c, t, secret)
		return secret.Data[archiveKey], err
	}
	for _, container := range pod.Spec.Containers {
		if i := slices.IndexFunc(container.Env, func(v corev1.EnvVar) bool { return v.Name == archiveEnv }); i >= 0 && container.Name == containerName {
			return base64.StdEncoding.DecodeString(container.Env[i].Value)
		}
	}
	return nil, nil
}

// createPod creates no pod that the kubelet is known to reject, and none that could cost another pod.
func createPod(ctx context.Context, c client.Client, t Task, data []byte) (*corev1.Pod, error) {
	pods, err := podsOn(ctx, c, t.Node)
	if err != nil {
		return nil, err
	}
	var others []corev1.Pod
	for _, pod := range pods {
		if !t.replaces(&pod) {
			others = append(others, pod)
		} else if err := remove(ctx, c, &pod); err != nil {
			return nil, err
		}
	}
	pod, admitted, err := admit(ctx, c, t, data, others)
	if err != nil {
		return nil, err
	}
	if fields := changedFields(pod, admitted); len(fields) > 0 {
		pod.Annotations = map[string]string{ChangedFieldsAnnotation: summary(fields)}
	}
	return pod, creationError("pod", t, c.Create(ctx, pod))
}

// replaces reports whether a pod is one of Drover's that only takes room on the Node or in a quota. A transfer runs beside
// a change, and leaves the results of that change alone.
func (t Task) replaces(pod *corev1.Pod) bool {
	if !isTask(pod) {
		return false
	}
	if strings.HasPrefix(pod.Name, "drover-"+string(transfer)+"-") {
		_, isInUse := transfers.Load(pod.Name)
		return !isInUse
	}
	return t.Verb != transfer && hasEnded(pod)
}

func podFor(ctx context.Context, c client.Client, t Task, node *corev1.Node, data []byte) (*corev1.Pod, error) {
	if node.Status.NodeInfo.OperatingSystem == string(corev1.Windows) {
		return nil, Refused{"Node " + t.Node + " runs Windows, which is not supported"}
	}
	p, supported := platformOf(node.Status.NodeInfo)
	if !supported {
		return nil, Refused{"Node " + t.Node + " has the architecture " + node.Status.NodeInfo.Architecture + ", which is not supported"}
	}
	find := findImage
	if t.Missing != nil {
		find = t.Missing.image
	}
	borrowed, err := find(ctx, c, node)
	if err != nil {
		return nil, err
	}
	return newPod(t, node.Status.NodeInfo, p, borrowed, data), nil
}

// cause returns the text of an error without the task's ID, which differs for each attempt.
func (t Task) cause(err error) string {
	return strings.ReplaceAll(err.Error(), t.meta().Name, "drover-"+string(t.Verb))
}

func creationError(kind string, t Task, err error) error {
	switch {
	case err == nil:
		return nil
	case isRefusal(err):
		return refusal(kind, t, err)
	default:
		return fmt.Errorf("failed to create the task's %s for Node %s: %w", kind, t.Node, err)
	}
}

// isRefusal reports whether an error is the answer of admission or authorization.
func isRefusal(err error) bool {
	isInvalid := apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsRequestEntityTooLargeError(err)
	return isInvalid || apierrors.IsForbidden(err)
}

func refusal(kind string, t Task, err error) Refused {
	return Refused{oneLine(fmt.Sprintf("the workload cluster refuses the task's %s for Node %s: %s", kind, t.Node, t.cause(err)))}
}
