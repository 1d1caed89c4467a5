package upkeep

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secretwrite"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload"
)

const (
	// passwordSuffix is the suffix of RKE2's node password Secrets. With the
	// password, a node proves that the name belongs to the node.
	passwordSuffix = ".node-password.rke2"
	// passwordUnused is the minimum age of a node password Secret without a Node
	// before Drover deletes the Secret. A node that joins has the Secret before the
	// Node exists.
	passwordUnused = 10 * time.Minute
	// passwordCalls is the time for the deletion of passwords, in call timeouts. The next run
	// deletes the rest.
	passwordCalls = 12
)

// passwords deletes the passwords of Nodes that no longer exist. Otherwise RKE2
// would reject a new host with the same name and another password. Older releases
// of RKE2 delete a password only if RKE2 runs while the Node is deleted. A
// premature deletion is harmless, because the node sends its password again.
func (u *Upkeep) passwords(ctx context.Context, s *scope.Scope) error {
	now := u.Now()
	if !leavesPasswords(s) || !u.passwordRuns.due(s.Cluster.UID, now) {
		return nil
	}
	ctx, cancel := workload.ForCalls(ctx, passwordCalls)
	defer cancel()
	c, err := u.connected(ctx, s)
	if c == nil {
		return err
	}
	// Only metadata are read, not the passwords.
	old, err := listMetadata(ctx, c, "Secret", func(secret *metav1.PartialObjectMetadata) bool {
		return strings.HasSuffix(secret.Name, passwordSuffix) && now.Sub(secret.CreationTimestamp.Time) >= passwordUnused
	}, client.InNamespace(workload.SystemNamespace))
	if err != nil {
		return err
	}
	listed, err := listMetadata(ctx, c, "Node", func(*metav1.PartialObjectMetadata) bool { return true })
	if err != nil {
		return err
	}
	nodes := map[string]bool{}
	for i := range listed {
		nodes[listed[i].Name] = true
	}
	for i := range old {
		if !nodes[strings.TrimSuffix(old[i].Name, passwordSuffix)] {
			if err := deletePassword(ctx, c, &old[i]); err != nil {
				return err
			}
		}
	}
	u.passwordRuns.set(s.Cluster.UID, now, now.Add(passwordUnused))
	return nil
}

// leavesPasswords reports whether any server runs a release that can leave
// passwords behind.
func leavesPasswords(s *scope.Scope) bool {
	return slices.ContainsFunc(s.Machines.UnsortedList(), func(m *clusterv1.Machine) bool {
		v, err := version.Parse(m.Spec.Version)
		return err != nil || !v.DeletesNodePasswords()
	})
}

// listMetadata returns the names and UIDs of the chosen objects of a core kind.
func listMetadata(ctx context.Context, c client.Client, kind string, chosen func(*metav1.PartialObjectMetadata) bool, options ...client.ListOption) ([]metav1.PartialObjectMetadata, error) {
	empty := &metav1.PartialObjectMetadataList{}
	empty.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind(kind + "List"))
	found, err := workload.List(ctx, c, empty, func(o *metav1.PartialObjectMetadata) bool {
		isChosen := chosen(o)
		o.ObjectMeta = metav1.ObjectMeta{Namespace: o.Namespace, Name: o.Name, UID: o.UID}
		return isChosen
	}, options...)
	if err != nil {
		return nil, fmt.Errorf("failed to list %ss: %w", kind, err)
	}
	return found, nil
}

func deletePassword(ctx context.Context, c client.Client, secret *metav1.PartialObjectMetadata) error {
	secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	same := client.Preconditions{UID: &secret.UID}
	if err := secretwrite.Delete(ctx, c, secret, same); client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
		return fmt.Errorf("failed to delete Secret %s/%s: %w", secret.Namespace, secret.Name, err)
	}
	return nil
}
