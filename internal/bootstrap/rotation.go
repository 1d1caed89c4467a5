package bootstrap

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
)

// rotationOf returns the name of the rotation whose record has the name of a Secret, empty for any other Secret.
func rotationOf(secret client.Object) string {
	if name, ok := strings.CutSuffix(secret.GetName(), record.Rotations.SecretName("")); ok {
		return name
	}
	return ""
}

// sharesToken reports whether the machine is a worker that joins with the token of servers.
func (t *target) sharesToken() bool { return !t.IsServer() && desired.Adopted(t.controlPlane) }

// tokenRotation returns the name of the rotation that is replacing the token of the worker, empty for none. The cache
// finds a rotation that has not started, and the control plane names a started one.
func (r *Reconciler) tokenRotation(ctx context.Context, t *target) (string, error) {
	if !t.sharesToken() {
		return "", nil
	}
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("SecretList"))
	err := r.Client.List(ctx, list, client.InNamespace(t.Cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: t.Cluster.Name}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return "", fmt.Errorf("failed to list the Secrets of Cluster %s: %w", t.ClusterKey(), err)
	}
	var names []string
	add := func(name string) {
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	add(t.controlPlane.Annotations[controlplanev1.RotationAnnotation])
	for i := range list.Items {
		add(rotationOf(&list.Items[i]))
	}
	for _, name := range names {
		rec, err := record.Rotations.Lookup(ctx, r.APIReader, client.ObjectKey{Namespace: t.Cluster.Namespace, Name: name})
		if err != nil && !errors.Is(err, record.ErrNoRecord) {
			return "", err
		}
		if rec == nil || rec.Cluster != t.Cluster.Name || !rec.InProgress() {
			continue
		}
		if rec.Rotation.What == model.Token && rec.Rotation.Step != model.RotationWorkers {
			return name, nil
		}
	}
	return "", nil
}

// awaitToken returns a Wait while some servers may refuse either token. The call follows the rendering, so that the
// data of a rotation that begins meanwhile are discarded.
func (r *Reconciler) awaitToken(ctx context.Context, t *target) error {
	name, err := r.tokenRotation(ctx, t)
	if name == "" {
		return err
	}
	return bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason,
		"waiting for RKE2Rotation %s, which replaces the token: workers can join when all servers have restarted. "+
			"If the wait lasts, run kubectl drover explain %s", name, t.Cluster.Name).LookAgain()
}

// joinRecord is the value of MadeFromAnnotation on the data of a Machine that shares the token of servers.
type joinRecord struct {
	// Token is the hash by which RKE2 names the token.
	Token string `json:"token"`
}

func (t *target) joinAnnotation(token string) map[string]string {
	if !t.sharesToken() {
		return nil
	}
	return map[string]string{bootstrapv1.MadeFromAnnotation: string(mustJSON(joinRecord{Token: secrets.TokenHash(token)}))}
}

// hasPreviousToken reports whether the data of a Machine are known to contain another token than the cluster has.
func (r *Reconciler) hasPreviousToken(ctx context.Context, t *target) bool {
	data := &metav1.PartialObjectMetadata{}
	data.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	var made joinRecord
	if r.Client.Get(ctx, client.ObjectKey{Namespace: t.Config.Namespace, Name: ptr.Deref(t.Config.Status.DataSecretName, "")}, data) != nil ||
		json.Unmarshal([]byte(data.Annotations[bootstrapv1.MadeFromAnnotation]), &made) != nil || made.Token == "" {
		return false
	}
	cp, errControlPlane := r.controlPlane(ctx, t)
	token, err := secrets.LookupToken(ctx, r.APIReader, t.ClusterKey())
	if errControlPlane != nil || err != nil {
		return false
	}
	if record.IsPreviousToken(cp, made.Token) {
		return true
	}
	// A tool may have written a previous token back to the Secret. A difference then says nothing about the data.
	hash := secrets.TokenHash(token)
	return hash != made.Token && !record.IsPreviousToken(cp, hash)
}
