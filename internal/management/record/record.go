// Package record finds the operation that a user has requested for a cluster, and keeps
// its record. Packages restore and rotation contain the reads and writes of each kind.
//
// The record is a Secret, because a move to another management cluster takes Secrets along,
// but no status. The record outlives the object of the user. The control plane lists the
// operations that have ended, so that the loss of a record repeats nothing.
package record

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secretwrite"
)

// Phase is the progress of an operation.
type Phase string

// The phases. The last four are final.
const (
	// Requested means that there is no record for the request yet.
	Requested Phase = ""
	// Verified means that the operation has changed nothing yet.
	Verified Phase = "Verified"
	// Started means that the operation can't be canceled any more.
	Started Phase = "Started"
	// Canceled means that the request was deleted before the start. The name is free again.
	Canceled Phase = "Canceled"
	// Refused means that the operation never starts.
	Refused Phase = "Refused"
	// Superseded means that another operation has replaced this one after its start.
	Superseded Phase = "Superseded"
	// Completed means that the operation has reached its goal.
	Completed Phase = "Completed"
)

// Ended reports whether the operation never runs again under its name.
func (p Phase) Ended() bool { return p == Refused || p == Superseded || p == Completed }

// Record is what Drover knows about one operation. Records of the first format have only
// Data, Completed and Identity.
type Record struct {
	// Kind follows from the name of the Secret.
	Kind Kind `json:"-"`
	// Cluster is the name of the Cluster.
	Cluster string `json:"cluster,omitzero"`
	// Source is the Source of the Request, empty if unknown.
	Source string `json:"source,omitzero"`
	// Request is the UID of the object. A record counts only for this object until the start.
	Request types.UID `json:"request,omitzero"`
	Phase   Phase     `json:"phase,omitzero"`
	// Why is the cause of the phases Refused and Superseded.
	Why string `json:"why,omitzero"`
	// Confirmation is what the user had confirmed at the start.
	Confirmation Confirmation `json:"consent,omitzero"`
	// DoubtfulConfirmation is true if the request came with a confirmation that may have been given for an earlier Cluster.
	DoubtfulConfirmation bool `json:"doubtfulConsent,omitzero"`
	// RestoresVersion is true if the start has set the version of the data. The restored server gets that version, also
	// if a tool sets the control plane back.
	RestoresVersion bool `json:"restoresVersion,omitzero"`
	// Supersedes is the restore that has ended with the start of this one, empty for none.
	Supersedes string `json:"supersedes,omitzero"`
	// Completed repeats the phase for readers of the first format.
	Completed bool `json:"completed,omitzero"`
	// Rotation is the progress of a rotation, nil for other kinds.
	Rotation *Rotation `json:"rotation,omitzero"`
	Data
	// Identity is empty in a final phase. Identity is secret.
	Identity Identity `json:"-"`

	// secret is the Secret that contained the record, nil for a new record.
	secret *corev1.Secret
}

// Confirmation is what a user has confirmed.
type Confirmation struct {
	LossSince    time.Time `json:"lossSince,omitzero"`
	OtherCluster string    `json:"otherCluster,omitzero"`
}

// Data describes the verified data of a restore.
type Data struct {
	// Copy is the name of the prepared copy in the bucket, empty after its deletion.
	Copy string `json:"copy"`
	// HostPath is the path of the copy on the host of the only server, which restores the data itself. Empty for a copy in
	// the bucket.
	HostPath string `json:"hostPath,omitzero"`
	// TakenAt is the time of the data in whole seconds.
	TakenAt time.Time `json:"takenAt"`
	// SizeBytes is the size of the data, Revision the latest revision of the data.
	SizeBytes int64 `json:"sizeBytes"`
	Revision  int64 `json:"revision"`
	// CopyBytes is the size of the prepared copy, 0 if unknown.
	CopyBytes int64 `json:"copyBytes,omitzero"`
	// Version is the newest RKE2 release of the servers in the data, empty if unknown.
	Version string `json:"version,omitzero"`
	// OtherCluster and NewerSnapshot are as in the status of an RKE2Restore.
	OtherCluster  string `json:"otherCluster,omitzero"`
	NewerSnapshot string `json:"newerSnapshot,omitzero"`
	// Workers are the Nodes of workers in the data, nil if unknown.
	Workers *WorkerNodes `json:"workers,omitzero"`
	// ChangedSecrets are the Secrets of the cluster that had other values than the data at the verification.
	ChangedSecrets []string `json:"changedSecrets,omitzero"`
}

// WorkerNodes are the Nodes of workers in the data of a restore.
type WorkerNodes struct {
	// Restored has the Machine of each Node of the copy, empty for none.
	Restored map[string]string `json:"restored,omitzero"`
	// Omitted are the Nodes that the copy lacks, because their Machines were gone at the verification.
	Omitted []string `json:"omitted,omitzero"`
	// Protected are the Nodes of the running cluster that had an annotation against restarts at the verification.
	Protected []string `json:"protected,omitzero"`
}

// Identity is what the servers of the cluster shared at the time of the data.
type Identity struct {
	// CAs are the cluster's certificates and keys, by the suffix of their Secret's name.
	CAs map[string]CA `json:"authorities"`
	// Token is the join token of servers.
	Token string `json:"token"`
	// AgentToken is the join token of workers, empty if unknown.
	AgentToken string `json:"agentToken,omitzero"`
}

// CA is a certificate and its private key in PEM format.
type CA struct{ Cert, Key []byte }

// Keys of the Secret.
const (
	recordKey   = "record"
	identityKey = "identity"
)

// ErrNoRecord means that a Secret has the name of a record, but other content.
var ErrNoRecord = errors.New("the Secret does not contain a valid record")

// Lookup returns the Record for the name of an operation, nil if there is none.
func (k Kind) Lookup(ctx context.Context, r client.Reader, operation client.ObjectKey) (*Record, error) {
	secret, key := &corev1.Secret{}, client.ObjectKey{Namespace: operation.Namespace, Name: k.SecretName(operation.Name)}
	err := r.Get(ctx, key, secret)
	if apierrors.IsNotFound(err) {
		return nil, nil //nolint:nilnil // there is no record
	}
	if err != nil {
		return nil, fmt.Errorf("failed to read Secret %s: %w", key, err)
	}
	record := &Record{Kind: k, Cluster: secret.Labels[clusterv1.ClusterNameLabel], secret: secret}
	err = json.Unmarshal(secret.Data[recordKey], record)
	if identity := secret.Data[identityKey]; len(identity) > 0 && err == nil {
		err = json.Unmarshal(identity, &record.Identity)
	}
	if err != nil || !record.valid() { // the cause could quote a key
		return nil, fmt.Errorf("failed to read Secret %s: %w", key, ErrNoRecord)
	}
	if record.Completed {
		record.Phase = Completed
	}
	return record, nil
}

// valid reports whether the record has what its kind needs in its phase.
func (r *Record) valid() bool {
	if r.Kind == Rotations && r.InProgress() {
		return r.Rotation != nil && r.Rotation.Round >= 0 && r.Rotation.Round < len(r.Rotation.Calls)
	}
	return r.Phase != Requested || r.Copy != ""
}

// LacksOwner reports whether the Secret of a record has lost its owner. r may be nil.
func (r *Record) LacksOwner() bool {
	return r != nil && r.secret != nil && len(r.secret.OwnerReferences) == 0
}

// InProgress reports whether the phase is Verified or Started.
func (r *Record) InProgress() bool { return r.Phase == Verified || r.Phase == Started }

// Replacing makes the record the successor of a stored one, which may be nil.
func (r *Record) Replacing(stored *Record) *Record {
	if stored != nil {
		r.secret = stored.secret
	}
	return r
}

// Save writes the record if it has changed, and returns the Secret. The Secret belongs to the
// Cluster. Save fails with a conflict if the Secret has changed since it was read.
func (r *Record) Save(ctx context.Context, c client.Writer, cluster *clusterv1.Cluster, name string) (*corev1.Secret, error) {
	r.Cluster = cluster.Name
	r.Completed = r.Phase == Completed
	content, err := json.Marshal(r)
	identity, identityErr := json.Marshal(r.Identity)
	if err := errors.Join(err, identityErr); err != nil {
		return nil, fmt.Errorf("failed to marshal the record of %s: %w", name, err)
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: cluster.Namespace, Name: r.Kind.SecretName(name)}, Type: clusterv1.ClusterSecretType}
	if r.secret != nil {
		secret = r.secret.DeepCopy()
	}
	metav1.SetMetaDataLabel(&secret.ObjectMeta, clusterv1.ClusterNameLabel, cluster.Name)
	secret.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(cluster, clusterv1.GroupVersion.WithKind("Cluster"))}
	secret.Data = map[string][]byte{recordKey: content}
	if r.Kind == Restores && r.InProgress() {
		secret.Data[identityKey] = identity
	}
	if r.secret == nil {
		err = secretwrite.Create(ctx, c, secret)
	} else {
		err = secretwrite.Patch(ctx, c, r.secret, secret)
	}
	if err != nil {
		return nil, fmt.Errorf("failed to write Secret %s/%s: %w", secret.Namespace, secret.Name, err)
	}
	r.secret = secret
	return secret, nil
}
