package restores

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// KeepBackups creates the Secret with which servers reach the S3 service, and returns the service for Spec.Backups.
func KeepBackups(ctx context.Context, r *harness.Run) *management.S3 {
	service := r.Lab.S3()
	harness.Create(ctx, r.Management, Credentials(service))
	return &service
}

// Credentials returns the Secret for a cluster that has an S3 service in Spec.Backups.
func Credentials(service management.S3) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: harness.BackupSecret},
		StringData: map[string]string{
			"aws_access_key_id": service.AccessKey, "aws_secret_access_key": service.SecretKey, "ca.pem": string(service.CA),
		},
	}
}

// waiter is Run.WaitFor, or a function like it.
type waiter func(ctx context.Context, what string, look func(context.Context) (bool, string, error)) error

// TakeSnapshot has Drover take a snapshot, and returns the name of the file.
func TakeSnapshot(ctx context.Context, c *harness.Cluster, name string, wait waiter) string {
	snapshot := harness.Object(harness.SnapshotKind, name, harness.Fields{"clusterName": c.Spec.Name})
	harness.Create(ctx, c.Run.Management, snapshot)
	harness.Require(wait(ctx, "RKE2Snapshot "+name, func(ctx context.Context) (bool, string, error) {
		available, err := c.Run.Condition(ctx, snapshot, "Available")
		return available.Status == metav1.ConditionTrue, available.Message, err
	}))
	c.Run.Note("took the snapshot %s", harness.TextAt(snapshot, "status", "file"))
	return harness.TextAt(snapshot, "status", "file")
}

// Restore is an RKE2Restore, the user's order to restore a cluster.
type Restore struct {
	Run    *harness.Run
	Object *unstructured.Unstructured
	Wait   waiter
}

// FileSource returns the spec of an RKE2Restore for a file.
func FileSource(file string) harness.Fields {
	return harness.Fields{"source": harness.Fields{"file": file}}
}

// Record names the Secret in which Drover records a restore.
func Record(name string) client.Object {
	return harness.Object(harness.SecretKind, name+"-restore", nil)
}

// Create creates an RKE2Restore for a Cluster.
func Create(ctx context.Context, r *harness.Run, s harness.Spec, name string, spec harness.Fields) *Restore {
	r.Note("creating RKE2Restore %s: %v", name, spec)
	spec["clusterName"] = s.Name
	order := harness.Object(harness.RestoreKind, name, spec)
	harness.Create(ctx, r.Management, order)
	return &Restore{Run: r, Object: order, Wait: r.WaitFor}
}

// Until waits until a condition is as wanted or the restore has ended, and returns the condition.
func (o *Restore) Until(ctx context.Context, kind, want string, is func(metav1.Condition) bool) (reported metav1.Condition) {
	what := fmt.Sprintf("the condition %s of RKE2Restore %s to be %s", kind, o.Object.GetName(), want)
	harness.Require(o.Wait(ctx, what, func(ctx context.Context) (_ bool, _ string, err error) {
		reported, err = o.Run.Condition(ctx, o.Object, kind)
		return is(reported) || o.end() != nil, fmt.Sprintf("%s: %s", reported.Reason, reported.Message), err
	}))
	if !is(reported) {
		end := o.end()
		harness.Require(fmt.Errorf("waited for %s, but the restore has ended as %s: %s", what, end.Reason, end.Message))
	}
	return reported
}

// end returns the condition Completed as last read if its reason is final, and otherwise nil.
func (o *Restore) end() *metav1.Condition {
	found, _ := conditions.UnstructuredGet(o.Object, "Completed")
	if found == nil || !slices.Contains([]string{"Completed", "DrillPassed", "Refused", "Superseded"}, found.Reason) {
		return nil
	}
	return found
}

// WaitFor waits until a condition has a status, and returns the condition.
func (o *Restore) WaitFor(ctx context.Context, kind string, status metav1.ConditionStatus) metav1.Condition {
	return o.Until(ctx, kind, string(status), func(c metav1.Condition) bool { return c.Status == status })
}

// ExpectEnd waits until the restore ends. Another reason than the given one ends the run.
func (o *Restore) ExpectEnd(ctx context.Context, reason string) {
	end := o.Until(ctx, "Completed", reason, func(c metav1.Condition) bool { return c.Reason == reason })
	succeeded := reason == "Completed" || reason == "DrillPassed"
	o.Run.Check(o.Object.GetName(), "ends as "+reason, succeeded == (end.Status == metav1.ConditionTrue), "Completed=%s %s", end.Status, end.Message)
}

// TakenAt returns the time of the data as last read.
func (o *Restore) TakenAt() string {
	takenAt := harness.TextAt(o.Object, "status", "snapshot", "takenAt")
	if takenAt == "" {
		harness.Require(fmt.Errorf("RKE2Restore %s does not report the time of the snapshot", o.Object.GetName()))
	}
	return takenAt
}

// AcceptLoss confirms the loss of what was written since the snapshot, whose time the restore reports.
func (o *Restore) AcceptLoss(ctx context.Context) {
	o.Run.Note("accepting the loss of all changes since %s", o.TakenAt())
	harness.Patch(ctx, o.Run.Management, o.Object, harness.Fields{"spec": harness.Fields{"acceptLossSince": o.TakenAt()}})
}

// Discard deletes an object of the management cluster, if it exists, and waits until the object is gone.
func Discard(ctx context.Context, r *harness.Run, o client.Object, wait waiter) error {
	what := o.GetObjectKind().GroupVersionKind().Kind + " " + o.GetName()
	r.Note("deleting %s", what)
	return wait(ctx, what+" to go", func(ctx context.Context) (bool, string, error) {
		err := r.Management.Delete(ctx, o)
		if err == nil {
			err = r.Management.Get(ctx, client.ObjectKeyFromObject(o), o)
		}
		// Without a deletion timestamp, the object was created again.
		return apierrors.IsNotFound(err) || o.GetDeletionTimestamp().IsZero(), "it has a finalizer", client.IgnoreNotFound(err)
	})
}
