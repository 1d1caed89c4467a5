package operation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// kind contains the names that a kind of operation uses.
type kind struct {
	name, secretSuffix string
	// annotation names the operation on the control plane from its start on, and on the
	// Machines that the operation creates.
	annotation string
}

var restores = kind{name: "RKE2Restore", secretSuffix: "-restore", annotation: controlplanev1.RestoreAnnotation}

// Sources of a restore.
const (
	// NewestMember is the data of the etcd member with the newest data.
	NewestMember = "newestMember"
	// filePrefix precedes the name of a file.
	filePrefix = "file:"
)

// FileOf returns the name of the file that a source names, and false for other sources.
func FileOf(source string) (string, bool) { return strings.CutPrefix(source, filePrefix) }

// Request is what the object of a user says, independent of its kind.
type Request struct {
	Object client.Object
	// Cluster is the name of the Cluster.
	Cluster string
	// Source is the part of the spec that can't change.
	Source string
	// Drill is true for a request that changes nothing.
	Drill bool
	// Failure is why the last verification has failed, empty if it has not.
	Failure string
	// shown is the record as far as the status shows it, nil for none.
	shown *Record
}

// Kinds returns an empty object of each kind that requests an operation.
func Kinds() []client.Object { return []client.Object{&controlplanev1.RKE2Restore{}} }

// RequestOf returns the Request of an object of one of the Kinds.
func RequestOf(object client.Object) Request {
	r, ok := object.(*controlplanev1.RKE2Restore)
	if !ok {
		return Request{Object: object}
	}
	out := Request{Object: r, Cluster: r.Spec.ClusterName, Source: filePrefix + r.Spec.Source.File, Drill: r.Spec.VerifyOnly}
	if r.Spec.Source.NewestMember != nil {
		out.Source = NewestMember
	}
	if conditions.IsFalse(r, controlplanev1.SnapshotVerifiedCondition) {
		out.Failure = conditions.GetMessage(r, controlplanev1.SnapshotVerifiedCondition)
	}
	s := r.Status.Snapshot
	out.shown = &Record{Cluster: out.Cluster, Source: out.Source, Request: r.UID, Data: Data{
		Copy: s.Copy, TakenAt: s.TakenAt.UTC(), SizeBytes: s.SizeBytes, Revision: s.Revision, Version: s.Version, OtherCluster: s.OtherCluster, NewerSnapshot: s.NewerSnapshot,
	}}
	switch c := cmp.Or(conditions.Get(r, controlplanev1.RestoreCompletedCondition), &metav1.Condition{}); {
	case c.Status == metav1.ConditionTrue:
		out.shown.Phase = Completed
	case c.Reason == controlplanev1.RestoreRefusedReason:
		out.shown.Phase, out.shown.Why = Refused, c.Message
	case c.Reason == controlplanev1.RestoreSupersededReason:
		out.shown.Phase, out.shown.Why = Superseded, c.Message
	case c.Reason == controlplanev1.RestoreInProgressReason:
		out.shown.Phase = Started
	case conditions.IsTrue(r, controlplanev1.SnapshotVerifiedCondition):
		out.shown.Phase = Verified
	default:
		out.shown = nil
	}
	return out
}

// ShowsEnd reports whether the status shows a final phase.
func (r Request) ShowsEnd() bool { return r.shown != nil && r.shown.Phase.Ended() }

// requests lists the requests for a Cluster that may still change it, the oldest first.
func requests(ctx context.Context, r client.Reader, cluster client.ObjectKey) ([]Request, error) {
	list := &controlplanev1.RKE2RestoreList{}
	err := r.List(ctx, list, client.InNamespace(cluster.Namespace))
	if apierrors.IsForbidden(err) || meta.IsNoMatchError(err) {
		return nil, nil // kubectl drover runs with the operator's permissions
	}
	if err != nil {
		return nil, fmt.Errorf("failed to list RKE2Restores: %w", err)
	}
	slices.SortFunc(list.Items, func(a, b controlplanev1.RKE2Restore) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	var out []Request
	for i := range list.Items {
		if q := RequestOf(&list.Items[i]); q.Cluster == cluster.Name && !q.Drill && q.Object.GetDeletionTimestamp().IsZero() {
			out = append(out, q)
		}
	}
	return out, nil
}
