package bootstrapdata

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
)

// Target is an RKE2Config with its owner and its Cluster.
type Target struct {
	Config *bootstrapv1.RKE2Config
	// Machine is the owner of the data. If nil, the data are for all machines of Pool.
	Machine *clusterv1.Machine
	Pool    *clusterv1.MachinePool
	Cluster *clusterv1.Cluster
	// Joined is the host that the current data of a pool join through, empty if unknown.
	Joined string
	// record is the record of the restore that the Machine names. If nil, the record is read.
	record *record.Record
	// identity is that of the restored data, empty for any other machine than a restored server.
	identity record.Identity

	// SecretsFound is set by Render if all required Secrets of the cluster exist.
	SecretsFound bool
	// DataOutlived is set by Render for a server that does not join through another server although the cluster is
	// initialized: all servers are deleted, and their data are in an external datastore or in a snapshot.
	DataOutlived bool
}

// Owner returns the Machine or MachinePool of the data.
func (t *Target) Owner() client.Object {
	if t.Pool != nil {
		return t.Pool
	}
	return t.Machine
}

// ownerOnHost returns the text by which a host knows whose data it has. A later Machine may have the same name, so the
// text has the UID. That of a pool has none, because a move changes the UID, and new data replace the pool's machines.
// The cleanup of the SSH template looks for the beginning of the text.
func (t *Target) ownerOnHost() string {
	if t.Pool != nil {
		return "MachinePool " + t.Pool.Namespace + "/" + t.Pool.Name
	}
	return fmt.Sprintf("Cluster %s at %s, Machine %s %s", t.ClusterKey(), t.Cluster.Spec.ControlPlaneEndpoint.Host, t.Machine.Name, t.Machine.UID)
}

// MachineSpec returns the spec of the Machine, or of all machines of the pool.
func (t *Target) MachineSpec() *clusterv1.MachineSpec {
	if t.Pool != nil {
		return &t.Pool.Spec.Template.Spec
	}
	return &t.Machine.Spec
}

// ClusterKey returns the namespace and name of the Cluster.
func (t *Target) ClusterKey() client.ObjectKey { return client.ObjectKeyFromObject(t.Cluster) }

// IsServer reports whether the Machine belongs to a control plane. Pools contain only workers.
func (t *Target) IsServer() bool {
	if t.Pool != nil {
		return false
	}
	_, labelled := t.Machine.Labels[clusterv1.MachineControlPlaneLabel]
	return labelled || OwnerOf(t.Machine, scope.ControlPlaneKind.Group, scope.ControlPlaneKind.Kind) != nil
}

// hasAddress reports whether the Machine has an address.
func (t *Target) hasAddress(host string) bool {
	return t.Machine != nil && slices.ContainsFunc(t.Machine.Status.Addresses, func(a clusterv1.MachineAddress) bool {
		return address.Bare(a.Address) == address.Bare(host)
	})
}

// OwnerOf returns the owner reference with a group and kind, or nil. The version of the reference is ignored.
func OwnerOf(obj metav1.Object, group, kind string) *metav1.OwnerReference {
	refs := obj.GetOwnerReferences()
	for i := range refs {
		gv, err := schema.ParseGroupVersion(refs[i].APIVersion)
		if err == nil && gv.Group == group && refs[i].Kind == kind {
			return &refs[i]
		}
	}
	return nil
}
