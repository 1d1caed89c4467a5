package record

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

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
	Kind   Kind
	Object client.Object
	// Cluster is the name of the Cluster.
	Cluster string
	// Source is the part of the spec that can't change.
	Source string
	// DryRun is true for a request that changes nothing.
	DryRun bool
	// Failure is why the last verification has failed, empty if it has not.
	Failure string
	// shown is the record as far as the status shows it, nil for none.
	shown *Record
}

// RequestOf returns the Request of an object of one of the Kinds.
func RequestOf(object client.Object) Request {
	switch r := object.(type) {
	case *controlplanev1.RKE2Restore:
		return restoreRequest(r)
	case *controlplanev1.RKE2Rotation:
		return rotationRequest(r)
	default:
		return Request{Object: object}
	}
}

func restoreRequest(r *controlplanev1.RKE2Restore) Request {
	out := Request{Object: r, Cluster: r.Spec.ClusterName, Source: filePrefix + r.Spec.Source.File, DryRun: r.Spec.VerifyOnly}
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
	if s.OnHost {
		out.shown.HostPath = "(not in the status)"
	}
	switch c := cmp.Or(conditions.Get(r, controlplanev1.RestoreCompletedCondition), &metav1.Condition{}); {
	case c.Status == metav1.ConditionTrue:
		out.shown.Phase = Completed
	case c.Reason == controlplanev1.RestoreRefusedReason:
		out.shown.Phase = Refused
		out.shown.Why = c.Message
	case c.Reason == controlplanev1.RestoreSupersededReason:
		out.shown.Phase = Superseded
		out.shown.Why = c.Message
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
func (k Kind) requests(ctx context.Context, r client.Reader, cluster client.ObjectKey) ([]Request, error) {
	list, _ := kinds[k].list.DeepCopyObject().(client.ObjectList)
	err := r.List(ctx, list, client.InNamespace(cluster.Namespace))
	if apierrors.IsForbidden(err) || meta.IsNoMatchError(err) {
		return nil, nil // kubectl drover runs with the operator's permissions
	}
	var out []Request
	if err == nil {
		err = meta.EachListItem(list, func(item runtime.Object) error {
			object, _ := item.(client.Object)
			if q := RequestOf(object); q.Cluster == cluster.Name && !q.DryRun && object.GetDeletionTimestamp().IsZero() {
				out = append(out, q)
			}
			return nil
		})
	}
	if err != nil {
		return nil, fmt.Errorf("failed to list %ss: %w", k, err)
	}
	slices.SortFunc(out, func(a, b Request) int {
		return cmp.Or(controlplanev1.CreatedAt(a.Object).Compare(controlplanev1.CreatedAt(b.Object)), cmp.Compare(a.Object.GetName(), b.Object.GetName()))
	})
	return out, nil
}
