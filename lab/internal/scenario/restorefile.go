package scenario

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// createWithSnapshot creates a cluster with one server, some data and a snapshot in the S3 service. What was written
// after the snapshot is not in the file.
func (r *Run) createWithSnapshot(ctx context.Context, name string) (*Cluster, string) {
	backups := r.keepBackups(ctx)
	c := r.Create(ctx, Spec{Name: name, Servers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 30, Backups: backups})
	require(c.write(ctx, "before"))
	file := c.saveSnapshot(ctx, "scenario")
	require(c.write(ctx, "after"))
	return c, file
}

func (c *Cluster) write(ctx context.Context, name string) error {
	return c.Workload.Create(ctx, marker(name))
}

// marker returns an object whose existence shows from which time data are.
func marker(name string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
}

// checkKept records that the data are those of the snapshot.
func (c *Cluster) checkKept(ctx context.Context, subject string) {
	list := &corev1.ConfigMapList{}
	err := c.Workload.List(ctx, list, client.InNamespace(namespace))
	has := func(name string) bool {
		return slices.ContainsFunc(list.Items, func(o corev1.ConfigMap) bool { return o.Name == name })
	}
	c.r.Check(subject, "shows the state of the snapshot", err == nil && has("before") && !has("after"),
		"written before: %t, written after: %t %v", has("before"), has("after"), err)
}

var restoreWrongToken = Scenario{
	Name: "restore-wrong-token",
	Purpose: "Neither the token of a cluster nor a kept token opens the snapshot: nothing is deleted, and the restore goes on " +
		"with the right token.",
	setup: Setup{S3: true},
	play:  playRestoreWrongToken,
}

func playRestoreWrongToken(ctx context.Context, r *Run) {
	c, file := r.createWithSnapshot(ctx, "token")
	before := must(c.machineIdentities(ctx))
	kept := c.checkTokenKept(ctx)
	token := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: c.Spec.Name + "-token"}}
	patch(ctx, r.Management, token, fields{"data": fields{"value": []byte("another")}})
	require(r.Management.Delete(ctx, kept), "delete the kept token")
	order := r.restore(ctx, c.Spec, "back", fileSource(file))
	refused := order.waitFor(ctx, "SnapshotVerified", metav1.ConditionFalse)
	r.Check("restore", "waits, and names the Secret for the token", refused.Reason == "VerificationFailed" && strings.Contains(refused.Message, kept.Name),
		"%s: %s", refused.Reason, refused.Message)
	c.checkMachines(ctx, "none is deleted or created", before)
	r.Check("data", "are served", c.write(ctx, "during") == nil, "a write after the failure")

	r.Note("creating Secret %s with the right token, as the message advises", kept.Name)
	create(ctx, r.Management, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: kept.Name}, Data: map[string][]byte{"value": kept.Data["value"]},
	})
	order.waitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	c.checkMachines(ctx, "none is deleted before the loss is accepted", before)
	order.acceptLoss(ctx)
	order.expectEnd(ctx, "Completed")
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.checkKept(ctx, "data")
	require(r.Management.Get(ctx, client.ObjectKeyFromObject(token), token), "read the token")
	r.Check("token", "is that of the data", slices.Equal(token.Data["value"], kept.Data["value"]), "Secret %s", token.Name)
	c.CheckMembers(ctx)
}
