package scenario

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/management"
)

// backupSecret is the Secret with the credentials and the authority of the S3 service.
const backupSecret = "backups"

// keepBackups creates the Secret with which servers reach the S3 service, and returns the service for Spec.Backups.
func (r *Run) keepBackups(ctx context.Context) *management.S3 {
	service := r.Lab.S3()
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: backupSecret},
		StringData: map[string]string{
			"aws_access_key_id": service.AccessKey, "aws_secret_access_key": service.SecretKey, "ca.pem": string(service.CA),
		},
	}
	create(ctx, r.Management, secret)
	return &service
}

// saved matches the line in which rke2 names a new snapshot.
var saved = regexp.MustCompile(`Snapshot (\S+) saved`)

// saveSnapshot has a server save a snapshot, which goes to the S3 service, and returns the name of the file.
func (c *Cluster) saveSnapshot(ctx context.Context, name string) string {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	server := must(c.servers(ctx))[0].Spec.InfrastructureRef.Name
	out := must(c.r.script(ctx, server, "rke2 etcd-snapshot save --name "+name))
	found := saved.FindStringSubmatch(out)
	if found == nil {
		require(fmt.Errorf("rke2 etcd-snapshot save: %s", oneLine(out)))
	}
	c.r.Note("saved the snapshot %s", found[1])
	return found[1]
}

// waiter is Run.WaitFor, or a function like it.
type waiter func(ctx context.Context, what string, look func(context.Context) (bool, string, error)) error

// takeSnapshot has Drover take a snapshot, and returns the name of the file.
func (c *Cluster) takeSnapshot(ctx context.Context, name string, wait waiter) string {
	snapshot := object(snapshotKind, name, fields{"clusterName": c.Spec.Name})
	create(ctx, c.r.Management, snapshot)
	require(wait(ctx, "RKE2Snapshot "+name, func(ctx context.Context) (bool, string, error) {
		available, err := c.r.condition(ctx, snapshot, "Available")
		return available.Status == metav1.ConditionTrue, available.Message, err
	}))
	c.r.Note("took the snapshot %s", textAt(snapshot, "status", "file"))
	return textAt(snapshot, "status", "file")
}

// textAt returns a field of an object, "" if the field is not set.
func textAt(o *unstructured.Unstructured, path ...string) string {
	value, _, _ := unstructured.NestedString(o.Object, path...)
	return value
}

// restore is an RKE2Restore, the user's order to restore a cluster.
type restore struct {
	r      *Run
	object *unstructured.Unstructured
	wait   waiter
}

// fileSource returns the spec of an RKE2Restore for a file.
func fileSource(file string) fields { return fields{"source": fields{"file": file}} }

// memberSource returns the spec of an RKE2Restore for the newest member.
func memberSource() fields { return fields{"source": fields{"newestMember": fields{}}} }

// restoreRecord names the Secret in which Drover records a restore.
func restoreRecord(name string) client.Object { return object(secretKind, name+"-restore", nil) }

// restore creates an RKE2Restore for a Cluster.
func (r *Run) restore(ctx context.Context, s Spec, name string, spec fields) *restore {
	r.Note("creating RKE2Restore %s: %v", name, spec)
	spec["clusterName"] = s.Name
	order := object(restoreKind, name, spec)
	create(ctx, r.Management, order)
	return &restore{r: r, object: order, wait: r.WaitFor}
}

// until waits until a condition is as wanted or the restore has ended, and returns the condition.
func (o *restore) until(ctx context.Context, kind, want string, is func(metav1.Condition) bool) (reported metav1.Condition) {
	what := fmt.Sprintf("the condition %s of RKE2Restore %s to be %s", kind, o.object.GetName(), want)
	require(o.wait(ctx, what, func(ctx context.Context) (_ bool, _ string, err error) {
		reported, err = o.r.condition(ctx, o.object, kind)
		return is(reported) || o.end() != nil, fmt.Sprintf("%s: %s", reported.Reason, reported.Message), err
	}))
	if end := o.end(); !is(reported) {
		require(fmt.Errorf("waited for %s, but the restore has ended as %s: %s", what, end.Reason, end.Message))
	}
	return reported
}

// end returns the condition Completed as last read if its reason is final, and otherwise nil.
func (o *restore) end() *metav1.Condition {
	found, _ := conditions.UnstructuredGet(o.object, "Completed")
	if found == nil || !slices.Contains([]string{"Completed", "DrillPassed", "Refused", "Superseded"}, found.Reason) {
		return nil
	}
	return found
}

// waitFor waits until a condition has a status, and returns the condition.
func (o *restore) waitFor(ctx context.Context, kind string, status metav1.ConditionStatus) metav1.Condition {
	return o.until(ctx, kind, string(status), func(c metav1.Condition) bool { return c.Status == status })
}

// expectEnd waits until the restore ends. Another reason than the given one ends the run.
func (o *restore) expectEnd(ctx context.Context, reason string) {
	end := o.until(ctx, "Completed", reason, func(c metav1.Condition) bool { return c.Reason == reason })
	succeeded := reason == "Completed" || reason == "DrillPassed"
	o.r.Check(o.object.GetName(), "ends as "+reason, succeeded == (end.Status == metav1.ConditionTrue), "Completed=%s %s", end.Status, end.Message)
}

// condition reads an object and returns one of its conditions.
func (r *Run) condition(ctx context.Context, o *unstructured.Unstructured, kind string) (metav1.Condition, error) {
	if err := r.Management.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
		return metav1.Condition{}, err
	}
	found, err := conditions.UnstructuredGet(o, kind)
	if err != nil || found == nil {
		return metav1.Condition{Status: metav1.ConditionUnknown, Message: "no such condition"}, err
	}
	return *found, nil
}

// takenAt returns the time of the data as last read.
func (o *restore) takenAt() string {
	takenAt := textAt(o.object, "status", "snapshot", "takenAt")
	if takenAt == "" {
		require(fmt.Errorf("RKE2Restore %s does not report the time of the snapshot", o.object.GetName()))
	}
	return takenAt
}

// acceptLoss confirms the loss of what was written since the snapshot, whose time the restore reports.
func (o *restore) acceptLoss(ctx context.Context) {
	o.r.Note("accepting the loss of all changes since %s", o.takenAt())
	patch(ctx, o.r.Management, o.object, fields{"spec": fields{"acceptLossSince": o.takenAt()}})
}

// discard deletes an object of the management cluster, if it exists, and waits until the object is gone.
func (r *Run) discard(ctx context.Context, o client.Object, wait waiter) error {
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
