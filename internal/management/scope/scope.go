package scope

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/workers"
)

// ErrNoCluster means that the control plane has no owner Cluster, or that the
// owner Cluster does not exist. Cluster API sets the owner reference shortly
// after the creation.
var ErrNoCluster = errors.New("no owner Cluster")

// ControlPlaneKind is the group and kind of the control plane. Owner references
// match by group and kind, independent of the version.
var ControlPlaneKind = schema.GroupKind{Group: controlplanev1.GroupVersion.Group, Kind: "RKE2ControlPlane"}

// ControlPlaneOf returns the namespace and name of the RKE2ControlPlane of a
// Cluster. The second result is false if the Cluster has no control plane, or one of
// another provider.
func ControlPlaneOf(cluster *clusterv1.Cluster) (client.ObjectKey, bool) {
	ref := cluster.Spec.ControlPlaneRef
	return client.ObjectKey{Namespace: cluster.Namespace, Name: ref.Name}, ref.GroupKind() == ControlPlaneKind
}

// Scope contains one control plane and its management objects.
type Scope struct {
	ControlPlane *controlplanev1.RKE2ControlPlane
	Cluster      *clusterv1.Cluster
	// Machines are the control-plane Machines that the control plane controls, or adopts again.
	Machines collections.Machines
	// Foreign are control-plane Machines of the Cluster that the control plane does
	// not control. Drover does not change them.
	Foreign collections.Machines
	// Configs are the RKE2Configs by Machine name. A Machine without an existing
	// RKE2Config has no entry.
	Configs map[string]*bootstrapv1.RKE2Config
	// Infrastructure are the infrastructure machines by Machine name. A Machine
	// without a reference has no entry.
	Infrastructure map[string]External
	// Template is the infrastructure template for new servers.
	Template External
	// EtcdInaccessible is true if the cluster has embedded etcd and the legacy
	// annotation, and no Secret contains the CA for access to
	// etcd.
	EtcdInaccessible bool
	// Operation is the operation that is requested or in progress, nil for none.
	Operation *record.Operation
	// Newer are objects that an action has read or written after the Scope was loaded. A new
	// Machine has no creation timestamp, a deleted one has a deletion timestamp.
	Newer []client.Object

	// unconfirmed are the infrastructure machines that only a cache has reported as missing.
	unconfirmed []*unstructured.Unstructured

	cachedMachines  []clusterv1.Machine
	cachedGroups    []*workers.Group
	hasCachedGroups bool
}

// Load reads the Scope of a control plane. The reader cached may be cached even if c
// is not. It provides the requests of operations and what does not change after the creation: the
// CRDs of infrastructure kinds, the infrastructure template, and the RKE2Configs and
// infrastructure machines of existing Machines. The reader c confirms that such an
// object does not exist. The infrastructure machine of a Machine that is being deleted is
// expected to disappear, so a cached c leaves that confirmation to Changed.
// If an object of a single Machine can't be read, the error is
// part of the Scope. Any other failed read is an error.
func Load(ctx context.Context, c, cached client.Reader, cp *controlplanev1.RKE2ControlPlane) (*Scope, error) {
	cluster, err := ownerCluster(ctx, c, cp)
	if err != nil {
		return nil, err
	}
	s := &Scope{
		ControlPlane:   cp,
		Cluster:        cluster,
		Configs:        map[string]*bootstrapv1.RKE2Config{},
		Infrastructure: map[string]External{},
	}
	s.Machines, s.Foreign, err = Machines(ctx, c, cp, cluster.Name)
	if err != nil {
		return nil, err
	}
	existing := confirmingReader{Reader: cached, live: c}
	for name, m := range s.Machines {
		if err := s.loadConfig(ctx, existing, m); err != nil {
			return nil, err
		}
		hosts := existing
		if deleted(m) {
			hosts.live = postponingReader{Reader: c, scope: s}
		}
		if m.Spec.InfrastructureRef.IsDefined() {
			s.Infrastructure[name] = lookUpInfrastructure(ctx, hosts, cached, m.Spec.InfrastructureRef, m.Namespace, "")
		}
	}
	s.Template = lookUpInfrastructure(ctx, existing, cached, cp.Spec.MachineTemplate.Spec.InfrastructureRef, cp.Namespace, clusterv1.TemplateSuffix)
	if s.EtcdInaccessible, err = lacksEtcdAccess(ctx, c, cp, s.ClusterKey()); err != nil {
		return nil, err
	}
	if s.Operation, err = s.Subject().Find(ctx, c, cached); err != nil {
		return nil, err
	}
	return s, nil
}

// Subject returns the objects that show which operations have started.
func (s *Scope) Subject() record.Subject {
	return record.Subject{Cluster: s.Cluster.Name, ControlPlane: s.ControlPlane, Machines: s.Machines}
}

// Machines lists the control-plane Machines of a cluster, split into the
// Machines of the control plane and all others.
func Machines(ctx context.Context, r client.Reader, cp *controlplanev1.RKE2ControlPlane, cluster string) (owned, foreign collections.Machines, err error) {
	list := &clusterv1.MachineList{}
	err = r.List(ctx, list, client.InNamespace(cp.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: cluster}, client.HasLabels{clusterv1.MachineControlPlaneLabel})
	if err != nil {
		return nil, nil, fmt.Errorf("failed to list control-plane Machines of cluster %s/%s: %w", cp.Namespace, cluster, err)
	}
	all := collections.FromMachineList(list)
	owned = all.Filter(collections.Or(collections.OwnedMachines(cp, ControlPlaneKind), hasLostOwner(cp)))
	return owned, all.Difference(owned), nil
}

// AllMachines lists the Machines of the Cluster, including the workers. Do not change the result: a cache does not copy
// the Machines.
func (s *Scope) AllMachines(ctx context.Context, r client.Reader) ([]clusterv1.Machine, error) {
	list := &clusterv1.MachineList{}
	err := r.List(ctx, list, client.InNamespace(s.Cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: s.Cluster.Name}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("failed to list the Machines of Cluster %s: %w", s.ClusterKey(), err)
	}
	return list.Items, nil
}

// CachedMachines is AllMachines from a cache. The steps of one reconcile share the first result.
func (s *Scope) CachedMachines(ctx context.Context, cached client.Reader) (_ []clusterv1.Machine, err error) {
	if s.cachedMachines == nil {
		s.cachedMachines, err = s.AllMachines(ctx, cached)
	}
	return s.cachedMachines, err
}

// CachedGroups returns the groups of workers, as CachedMachines does the Machines.
func (s *Scope) CachedGroups(ctx context.Context, cached client.Reader) (_ []*workers.Group, err error) {
	if !s.hasCachedGroups {
		s.cachedGroups, err = workers.GroupsOf(ctx, cached, s.ClusterKey())
		s.hasCachedGroups = err == nil
	}
	return s.cachedGroups, err
}

func (s *Scope) loadConfig(ctx context.Context, c client.Reader, m *clusterv1.Machine) error {
	ref := m.Spec.Bootstrap.ConfigRef
	if ref.Kind != "RKE2Config" || ref.APIGroup != bootstrapv1.GroupVersion.Group {
		return nil
	}
	config := &bootstrapv1.RKE2Config{}
	err := c.Get(ctx, client.ObjectKey{Namespace: m.Namespace, Name: ref.Name}, config)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("failed to read RKE2Config %s/%s of Machine %s: %w", m.Namespace, ref.Name, m.Name, err)
	}
	s.Configs[m.Name] = config
	return nil
}

// OwnerName returns the name of the Cluster that the owner reference names, empty for none.
func OwnerName(cp *controlplanev1.RKE2ControlPlane) string {
	name := ""
	for _, ref := range cp.OwnerReferences {
		if ref.Kind == "Cluster" && strings.HasPrefix(ref.APIVersion, clusterv1.GroupVersion.Group+"/") {
			name = ref.Name
		}
	}
	return name
}

// ownerCluster returns the Cluster that the owner reference names.
func ownerCluster(ctx context.Context, c client.Reader, cp *controlplanev1.RKE2ControlPlane) (*clusterv1.Cluster, error) {
	name := OwnerName(cp)
	if name == "" {
		return nil, fmt.Errorf("control plane %s/%s: %w", cp.Namespace, cp.Name, ErrNoCluster)
	}
	cluster := &clusterv1.Cluster{}
	err := c.Get(ctx, client.ObjectKey{Namespace: cp.Namespace, Name: name}, cluster)
	if apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("control plane %s/%s: Cluster %s does not exist: %w", cp.Namespace, cp.Name, name, ErrNoCluster)
	}
	if err != nil {
		return nil, fmt.Errorf("failed to read Cluster %s/%s: %w", cp.Namespace, name, err)
	}
	return cluster, nil
}

// Names returns the names of the owned Machines, sorted.
func (s *Scope) Names() []string { return slices.Sorted(maps.Keys(s.Machines)) }

// NodeNames returns the names of the owned Machines' Nodes, sorted.
func (s *Scope) NodeNames() []string { return NodeNames(s.Machines) }

// NodeNames returns the names of the Machines' Nodes according to
// status.nodeRef, sorted.
func NodeNames(machines collections.Machines) []string {
	var names []string
	for _, m := range machines {
		if m.Status.NodeRef.IsDefined() {
			names = append(names, m.Status.NodeRef.Name)
		}
	}
	slices.Sort(names)
	return names
}

// AddressesOf returns the Addresses of the Machines that name a Node.
func (s *Scope) AddressesOf(node string) []string {
	namesNode := func(m *clusterv1.Machine) bool { return m.Status.NodeRef.Name == node }
	return Addresses(s.Machines.Filter(namesNode).UnsortedList()...)
}

// Addresses returns the IP addresses of Machines, the best address of each first. Host names are not included.
func Addresses(machines ...*clusterv1.Machine) []string {
	var all []clusterv1.MachineAddress
	for _, m := range machines {
		all = append(all, address.OfMachine(m)...)
	}
	return address.Hosts(all, clusterv1.MachineInternalIP, clusterv1.MachineExternalIP)
}

// ClusterKey returns the namespace and name of the Cluster.
func (s *Scope) ClusterKey() client.ObjectKey { return client.ObjectKeyFromObject(s.Cluster) }

// HasDeletingMachine reports whether any of the Machines is being deleted.
func (s *Scope) HasDeletingMachine() bool {
	return len(s.Machines.Filter(collections.HasDeletionTimestamp)) > 0
}
