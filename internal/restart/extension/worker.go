package extension

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	runtimev1 "sigs.k8s.io/cluster-api/api/runtime/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/management/secretwrite"
)

// The Secret with the state of a host belongs to the Machine, so the Secret is moved and deleted with the Machine. An
// annotation would be too small for the files of a config.
const (
	hostSuffix = secrets.HostStateSuffix
	hostKey    = "record"
)

// hostRecord is what the host of a worker is configured with. Cluster API overwrites the Machine and the RKE2Config before
// an update, so these objects show the state of the host only until the first update.
type hostRecord struct {
	// State is nil if the state is unknown.
	State *desired.State `json:"state,omitempty"`
	// Behind is true if Drover has ended the last update without the desired state.
	Behind bool `json:"behind,omitempty"`
}

// worker is a Machine with its config and the record of its host.
type worker struct {
	machine *clusterv1.Machine
	config  *bootstrapv1.RKE2Config
	// host and behind are the record. host is nil if the state is unknown, and secret if the Secret does not exist.
	host   *desired.State
	behind bool
	secret *corev1.Secret
}

// loadWorker reads the other objects of a Machine. The order matters: a change is recorded in the Secret before the
// change ends on the Machine, so the Secret must not be older than the Machine.
func loadWorker(ctx context.Context, r client.Reader, m *clusterv1.Machine) (*worker, error) {
	w := &worker{machine: m, config: &bootstrapv1.RKE2Config{}}
	key := client.ObjectKey{Namespace: m.Namespace, Name: m.Spec.Bootstrap.ConfigRef.Name}
	if err := r.Get(ctx, key, w.config); err != nil {
		return nil, fmt.Errorf("failed to get RKE2Config %s: %w", key, err)
	}
	secret := &corev1.Secret{}
	key.Name = m.Name + hostSuffix
	if err := r.Get(ctx, key, secret); apierrors.IsNotFound(err) {
		return w, nil
	} else if err != nil {
		return nil, fmt.Errorf("failed to get Secret %s: %w", key, err)
	}
	w.secret = secret
	// The Secret of an earlier Machine with the same name describes another host. Some tools restore no owners.
	other := slices.ContainsFunc(secret.OwnerReferences, func(owner metav1.OwnerReference) bool { return owner.UID != m.UID })
	var h hostRecord
	if !other && json.Unmarshal(secret.Data[hostKey], &h) == nil {
		w.host = h.State
		w.behind = h.Behind
	}
	return w, nil
}

// spec returns the state that the Machine and its config describe.
func (w *worker) spec() desired.State {
	return desired.State{Version: w.machine.Spec.Version, Config: w.config.Spec}
}

func (w *worker) hasSpec() bool { return w.host != nil && w.host.Digest() == w.spec().Digest() }

// superseded reports whether the MachineDeployment has another version or bootstrap template than the worker.
func (w *worker) superseded(d *deployment) bool {
	want := &d.Spec.Template.Spec
	template, cloned := w.config.Annotations[clusterv1.TemplateClonedFromNameAnnotation]
	hasOtherTemplate := cloned && template != want.Bootstrap.ConfigRef.Name
	return want.Version != w.machine.Spec.Version || hasOtherTemplate
}

// setOf returns the name of a Machine's MachineSet.
func setOf(m *clusterv1.Machine) string {
	return ptr.Deref(metav1.GetControllerOf(m), metav1.OwnerReference{}).Name
}

// updating reports whether Cluster API has begun an update of a Machine or config, and has not ended the update.
func updating(obj client.Object) bool {
	return marked(obj) || hookPending(obj)
}

func marked(obj client.Object) bool {
	_, ok := obj.GetAnnotations()[clusterv1.UpdateInProgressAnnotation]
	return ok
}

func hookPending(obj client.Object) bool {
	return slices.Contains(strings.Split(obj.GetAnnotations()[runtimev1.PendingHooksAnnotation], ","), "UpdateMachine")
}

// recordFirst records the spec as the state of the host, if the host has no record and Cluster API has not begun to
// overwrite the spec.
func (w *worker) recordFirst(ctx context.Context, c client.Client) error {
	if w.secret != nil || updating(w.machine) || updating(w.config) {
		return nil
	}
	return client.IgnoreAlreadyExists(w.record(ctx, c, hostRecord{State: ptr.To(w.spec())}))
}

// record writes the record of the host. The write fails if another manager has written the Secret meanwhile.
func (w *worker) record(ctx context.Context, c client.Client, h hostRecord) error {
	m := w.machine
	text, err := json.Marshal(h)
	if err != nil {
		return fmt.Errorf("failed to encode the state of Machine %s: %w", m.Name, err)
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: m.Namespace, Name: m.Name + hostSuffix}, Type: clusterv1.ClusterSecretType}
	if w.secret != nil {
		secret = w.secret.DeepCopy()
	}
	metav1.SetMetaDataLabel(&secret.ObjectMeta, clusterv1.ClusterNameLabel, m.Spec.ClusterName)
	secret.OwnerReferences = []metav1.OwnerReference{{APIVersion: clusterv1.GroupVersion.String(), Kind: "Machine", Name: m.Name, UID: m.UID}}
	secret.Data = map[string][]byte{hostKey: text}
	switch {
	case w.secret == nil:
		err = secretwrite.Create(ctx, c, secret)
	case w.secret.Data[hostKey] == nil:
		err = errors.New("the Secret exists with other content")
	default:
		err = secretwrite.PatchWhole(ctx, c, w.secret, secret)
	}
	if err != nil {
		return fmt.Errorf("failed to record the state of the host in Secret %s: %w", secret.Name, err)
	}
	w.secret = secret
	w.host = h.State
	w.behind = h.Behind
	return nil
}
