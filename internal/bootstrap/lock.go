package bootstrap

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// lockKey is the ConfigMap key with the holder of the lock.
const lockKey = "lock-information"

// lockInformation is the value of lockKey as JSON.
type lockInformation struct {
	// MachineName is the Machine that may become the first server.
	MachineName string `json:"machineName"`
}

// lock ensures that only one machine receives the data of a first server, because two first servers would start two
// clusters. The error is a Wait while another Machine has the lock. All reads bypass the cache: with a stale cluster
// status, a second machine could pass after the lock of the first is removed.
func (r *Reconciler) lock(ctx context.Context, t *target) error {
	cluster := &clusterv1.Cluster{}
	if err := r.APIReader.Get(ctx, t.ClusterKey(), cluster); err != nil {
		return fmt.Errorf("failed to get Cluster %s: %w", t.ClusterKey(), err)
	}
	if scope.ClusterInitialized(cluster) {
		return bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"Cluster %s has just been initialized; the Machine joins the cluster next", cluster.Name).LookAgain()
	}
	wanted, err := newLock(cluster, t.Machine.Name)
	if err != nil {
		return err
	}
	found := &corev1.ConfigMap{}
	err = r.APIReader.Get(ctx, client.ObjectKeyFromObject(wanted), found)
	switch {
	case apierrors.IsNotFound(err):
		if err := r.Client.Create(ctx, wanted); err != nil {
			return lockTaken(wanted, err)
		}
		return nil
	case err != nil:
		return fmt.Errorf("failed to get ConfigMap %s/%s: %w", wanted.Namespace, wanted.Name, err)
	}
	holder := holderOf(found)
	if holder == t.Machine.Name {
		return nil
	}
	if alive, err := r.machineExists(ctx, cluster.Namespace, holder); err != nil {
		return err
	} else if alive {
		return bootstrapdata.WaitFor(bootstrapv1.WaitingForControlPlaneInitializedReason,
			"waiting for Machine %s, which becomes the first server of Cluster %s", holder, cluster.Name)
	}
	// The holder no longer exists. The update contains the resource version, so that only one of several Machines
	// receives the lock.
	found.Data = wanted.Data
	if err := r.Client.Update(ctx, found); err != nil {
		return lockTaken(wanted, err)
	}
	return nil
}

// lockTaken returns a wait if another Machine was faster.
func lockTaken(lock *corev1.ConfigMap, err error) error {
	if apierrors.IsAlreadyExists(err) || apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return bootstrapdata.WaitFor(bootstrapv1.WaitingForControlPlaneInitializedReason,
			"another Machine acquires the lock %s", lock.Name).LookAgain()
	}
	return fmt.Errorf("failed to write ConfigMap %s/%s: %w", lock.Namespace, lock.Name, err)
}

// machineExists reports whether a Machine exists, even if it is being deleted, because its server may still run.
func (r *Reconciler) machineExists(ctx context.Context, namespace, name string) (bool, error) {
	if name == "" {
		return false, nil
	}
	err := r.APIReader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &clusterv1.Machine{})
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("failed to get Machine %s/%s: %w", namespace, name, err)
	}
	return true, nil
}

// unlock removes the lock of an initialized cluster.
func (r *Reconciler) unlock(ctx context.Context, cluster client.ObjectKey) error {
	lock := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
		Namespace: cluster.Namespace, Name: secrets.Names(cluster.Name).InitLock,
	}}
	if err := r.Client.Delete(ctx, lock); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to delete ConfigMap %s/%s: %w", lock.Namespace, lock.Name, err)
	}
	return nil
}

func newLock(cluster *clusterv1.Cluster, machine string) (*corev1.ConfigMap, error) {
	information, err := json.Marshal(lockInformation{MachineName: machine})
	if err != nil {
		return nil, fmt.Errorf("failed to marshal the lock of Cluster %s: %w", cluster.Name, err)
	}
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: cluster.Namespace,
			Name:      secrets.Names(cluster.Name).InitLock,
			Labels:    map[string]string{clusterv1.ClusterNameLabel: cluster.Name},
			OwnerReferences: []metav1.OwnerReference{{
				APIVersion: clusterv1.GroupVersion.String(), Kind: "Cluster", Name: cluster.Name, UID: cluster.UID,
			}},
		},
		Data: map[string]string{lockKey: string(information)},
	}, nil
}

// holderOf returns the name of the Machine that holds the lock, empty if the lock is invalid and can be acquired.
func holderOf(lock *corev1.ConfigMap) string {
	var information lockInformation
	if err := json.Unmarshal([]byte(lock.Data[lockKey]), &information); err != nil {
		return ""
	}
	return information.MachineName
}
