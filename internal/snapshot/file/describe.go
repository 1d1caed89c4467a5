package file

import (
	"bytes"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/drover-project/drover/internal/management/nodeowner"
)

// Keys of RKE2 and of the Kubernetes API server.
const (
	bootstrapPrefix = "/bootstrap/"
	nodePrefix      = "/registry/minions/"
	leasePrefix     = "/registry/leases/"
	systemNamespace = "/registry/namespaces/kube-system"
)

// describe returns the Facts that the database contains.
func (d *database) describe() (answer, error) {
	a := answer{Facts: Facts{Revision: d.revision}}
	facts := &a.Facts
	if cluster := d.tx.Bucket([]byte(clusterBucket)); cluster != nil {
		facts.EtcdVersion = string(cluster.Get([]byte(clusterVersion)))
	}
	err := d.forEachKey(func(change *mvccpb.KeyValue, _, _ []byte) error {
		facts.Keys++
		switch key := string(change.Key); {
		case strings.HasPrefix(key, nodePrefix):
			facts.Nodes = append(facts.Nodes, node(key[len(nodePrefix):], change.Value))
		case strings.HasPrefix(key, leasePrefix):
			lease, ok := decode(change.Value).(*coordinationv1.Lease)
			if ok && lease.Spec.RenewTime != nil && lease.Spec.RenewTime.After(facts.LastWrite) {
				facts.LastWrite = lease.Spec.RenewTime.UTC()
			}
		case strings.HasPrefix(key, bootstrapPrefix):
			if isCopy(change, facts.Sealed) {
				break
			}
			a.Bootstraps++
			facts.TokenHash = key[len(bootstrapPrefix):]
			facts.Sealed = bytes.Clone(change.Value)
		case key == systemNamespace:
			facts.ClusterID = systemUID(change.Value)
		}
		return nil
	})
	slices.SortFunc(facts.Nodes, func(a, b Node) int { return strings.Compare(a.Name, b.Name) })
	return a, err
}

// node returns what a Node's object says, or only the name if the object is
// encrypted.
func node(name string, value []byte) Node {
	object, ok := decode(value).(*corev1.Node)
	if !ok {
		return Node{Name: name}
	}
	_, controlPlane := object.Labels["node-role.kubernetes.io/control-plane"]
	_, etcd := object.Labels["node-role.kubernetes.io/etcd"]
	return Node{Name: name, Release: object.Status.NodeInfo.KubeletVersion, Server: controlPlane || etcd, Machine: nodeowner.Of(object)}
}

func systemUID(value []byte) string {
	if object, ok := decode(value).(*corev1.Namespace); ok {
		return string(object.UID)
	}
	return ""
}

// decode returns an object as the API server stores it, nil if the object can't
// be read.
func decode(value []byte) runtime.Object {
	object, _, err := scheme.Codecs.UniversalDeserializer().Decode(value, nil, nil)
	if err != nil {
		return nil
	}
	return object
}
