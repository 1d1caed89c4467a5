package restores

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// WriteMarker creates the Marker with this name in the workload cluster.
func WriteMarker(ctx context.Context, c *harness.Cluster, name string) error {
	return c.Workload.Create(ctx, Marker(name))
}

// Marker returns an object whose existence shows from which time data are.
func Marker(name string) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: name}}
}

// CheckKept records that the data are those of the snapshot.
func CheckKept(ctx context.Context, c *harness.Cluster, subject string) {
	list := &corev1.ConfigMapList{}
	err := c.Workload.List(ctx, list, client.InNamespace(harness.Namespace))
	has := func(name string) bool {
		return slices.ContainsFunc(list.Items, func(o corev1.ConfigMap) bool { return o.Name == name })
	}
	c.Run.Check(subject, "shows the state of the snapshot", err == nil && has("before") && !has("after"),
		"written before: %t, written after: %t %v", has("before"), has("after"), err)
}

// CheckTokenKept records that the token is in a Secret that outlives the Cluster, and returns the Secret.
func CheckTokenKept(ctx context.Context, c *harness.Cluster) *corev1.Secret {
	token, kept := &corev1.Secret{}, &corev1.Secret{}
	harness.Require(c.Run.Management.Get(ctx, client.ObjectKey{Namespace: harness.Namespace, Name: c.Spec.Name + "-token"}, token), "read the token")
	hash := sha256.Sum256(token.Data["value"])
	key := client.ObjectKey{Namespace: harness.Namespace, Name: fmt.Sprintf("rke2-token-%x", hash[:6])}
	harness.Require(c.Run.WaitFor(ctx, "the kept token", func(ctx context.Context) (bool, string, error) {
		return true, "", c.Run.Management.Get(ctx, key, kept)
	}))
	same := string(kept.Data["value"]) == string(token.Data["value"])
	c.Run.Check("token", "is kept without an RKE2Snapshot", same && len(kept.OwnerReferences) == 0,
		"Secret %s: same token %t, %d owners", key.Name, same, len(kept.OwnerReferences))
	return kept
}
