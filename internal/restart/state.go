package restart

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/management/secretwrite"
)

// stateKey is the key of the Secret that keeps the new state during StepSwitch, because the spec may change meanwhile.
// The manager may not delete Secrets: between two changes the Secret is empty, and the Secret is deleted with its Machine.
const stateKey = "state"

func secretOf(m *clusterv1.Machine) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: m.Namespace, Name: m.Name + secrets.NewStateSuffix}}
}

// keep stores the new state.
func (c *Changer) keep(ctx context.Context, s *Subject, to desired.State) error {
	state, err := json.Marshal(to)
	if err != nil {
		return fmt.Errorf("failed to marshal the new state of Machine %s: %w", s.Machine.Name, err)
	}
	before, err := c.kept(ctx, s.Machine)
	if err != nil {
		return err
	}
	secret := secretOf(s.Machine)
	if before != nil {
		secret = before.DeepCopy()
	}
	metav1.SetMetaDataLabel(&secret.ObjectMeta, clusterv1.ClusterNameLabel, s.Cluster.Name)
	secret.OwnerReferences = []metav1.OwnerReference{{APIVersion: clusterv1.GroupVersion.String(), Kind: "Machine", Name: s.Machine.Name, UID: s.Machine.UID}}
	secret.Type = clusterv1.ClusterSecretType
	secret.Data = map[string][]byte{stateKey: state}
	if before == nil {
		err = secretwrite.Create(ctx, c.Client, secret)
	} else {
		err = secretwrite.PatchWhole(ctx, c.Client, before, secret)
	}
	if err != nil {
		return fmt.Errorf("failed to write Secret %s: %w", secret.Name, err)
	}
	return nil
}

// kept returns the Secret for the new state, nil for none. A Secret of another owner does not count, and a backup
// may have lost the owner.
func (c *Changer) kept(ctx context.Context, m *clusterv1.Machine) (*corev1.Secret, error) {
	secret := secretOf(m)
	if err := c.Live.Get(ctx, client.ObjectKeyFromObject(secret), secret); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("failed to read Secret %s: %w", secret.Name, err)
	}
	isOwned := slices.ContainsFunc(secret.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == "Machine" && o.Name == m.Name })
	isOfCluster := secret.Type == secrets.Type && secret.Labels[clusterv1.ClusterNameLabel] == m.Spec.ClusterName
	hasOnlyState := len(secret.Data) == 0 || len(secret.Data[stateKey]) > 0
	hasLostOwner := len(secret.OwnerReferences) == 0 && isOfCluster && hasOnlyState
	if isOwned || hasLostOwner {
		return secret, nil
	}
	return nil, nil //nolint:nilnil // there is no such Secret
}

func (c *Changer) forget(ctx context.Context, s *Subject) error {
	before, err := c.kept(ctx, s.Machine)
	if err != nil || before == nil || len(before.Data) == 0 {
		return err
	}
	secret := before.DeepCopy()
	secret.Data = nil
	if err := secretwrite.PatchWhole(ctx, c.Client, before, secret); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to empty Secret %s: %w", secret.Name, err)
	}
	return nil
}

// Applied returns the state that Switch was called with, and the time of that call by the clock of the API server. If
// the Secret was deleted, a server's spec stands in as long as the spec asks for the same state.
func (c *Changer) Applied(ctx context.Context, s *Subject) (desired.State, time.Time, error) {
	r, _ := RecordOf(s.Machine)
	secret, err := c.kept(ctx, s.Machine)
	if err != nil {
		return desired.State{}, time.Time{}, err
	}
	var to desired.State
	if secret != nil && json.Unmarshal(secret.Data[stateKey], &to) == nil {
		return to, writtenAt(secret), nil
	}
	_, to = desired.ChangeStates(s.ControlPlane, s.Cluster, s.Machine, s.Config)
	specStillMatches := s.IsServer() && to.Digest() == r.Digest
	// A change that only restarts needs no Secret, because its record describes all of it.
	if r.OnlyRestart || specStillMatches {
		return to, c.now(), nil
	}
	return to, time.Time{}, fmt.Errorf("the new state of Machine %s is unknown, because Secret %s was deleted or edited: set the spec to what the change has applied, or delete the Machine",
		s.Machine.Name, secretOf(s.Machine).Name)
}

// writtenAt returns the time of the last write, by the clock of the API server.
func writtenAt(secret *corev1.Secret) time.Time {
	at := secret.CreationTimestamp.Time
	for _, entry := range secret.ManagedFields {
		if entry.Time != nil && entry.Time.After(at) {
			at = entry.Time.Time
		}
	}
	return at
}
