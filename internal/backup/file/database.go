package file

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
)

// Names in etcd's database (go.etcd.io/etcd/server/v3/storage/schema), the same
// since etcd 3.5.
const (
	// keyBucket contains every change of a key by revision.
	keyBucket = "key"
	// metaBucket and clusterBucket contain settings of the database and the cluster.
	metaBucket, clusterBucket = "meta", "cluster"
	// revisionLength is the length of a revision. One more byte marks a deletion.
	revisionLength = 17
)

// Keys of RKE2 and of the Kubernetes API server.
const (
	bootstrapPrefix = "/bootstrap/"
	nodePrefix      = "/registry/minions/"
	systemNamespace = "/registry/namespaces/kube-system"
)

// openTimeout is the timeout for the lock of a database file.
const openTimeout = 10 * time.Second

// scan reads the Facts and the encrypted bootstrap data from a database.
func scan(path string) (Facts, []byte, error) {
	db, err := bbolt.Open(path, 0o400, &bbolt.Options{ReadOnly: true, Timeout: openTimeout})
	if err != nil {
		return Facts{}, nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	defer func() { _ = db.Close() }()
	var facts Facts
	var bootstrap []byte
	err = db.View(func(tx *bbolt.Tx) error {
		changes := tx.Bucket([]byte(keyBucket))
		if changes == nil {
			return ErrDamaged
		}
		if cluster := tx.Bucket([]byte(clusterBucket)); cluster != nil {
			facts.EtcdVersion = string(cluster.Get([]byte("clusterVersion")))
		}
		keys, err := readKeys(changes)
		if err != nil {
			return err
		}
		facts.Revision, facts.Keys = keys.revision, len(keys.existing)
		bootstrap, err = keys.describe(changes, &facts)
		return err
	})
	return facts, bootstrap, err
}

// contents are the existing keys of a database.
type contents struct {
	revision int64
	// existing are the hashes of all keys. A database can contain millions of keys.
	existing map[uint64]struct{}
	// read are the latest revisions of the keys that describe reads.
	read map[string][]byte
}

func readKeys(changes *bbolt.Bucket) (contents, error) {
	out := contents{existing: map[uint64]struct{}{}, read: map[string][]byte{}}
	seed := maphash.MakeSeed()
	// The key is set in every change, so the variable can be reused.
	var change mvccpb.KeyValue
	err := changes.ForEach(func(revision, value []byte) error {
		if len(revision) < revisionLength {
			return ErrDamaged
		}
		out.revision = int64(binary.BigEndian.Uint64(revision))
		if len(value) == 0 {
			return nil // a raised revision, see Prepare
		}
		if err := change.Unmarshal(value); err != nil {
			return fmt.Errorf("%w: %w", ErrDamaged, err)
		}
		hash, key := maphash.Bytes(seed, change.Key), string(change.Key)
		if len(revision) > revisionLength {
			delete(out.existing, hash)
			delete(out.read, key)
			return nil
		}
		out.existing[hash] = struct{}{}
		if strings.HasPrefix(key, bootstrapPrefix) || strings.HasPrefix(key, nodePrefix) || key == systemNamespace {
			out.read[key] = bytes.Clone(revision)
		}
		return nil
	})
	return out, err
}

// describe adds the facts that are the values of keys, and returns the encrypted
// bootstrap data.
func (c contents) describe(changes *bbolt.Bucket, facts *Facts) (bootstrap []byte, err error) {
	found := 0
	for _, key := range slices.Sorted(maps.Keys(c.read)) {
		var change mvccpb.KeyValue
		if err := change.Unmarshal(changes.Get(c.read[key])); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
		}
		switch name, isNode := strings.CutPrefix(key, nodePrefix); {
		case isNode:
			facts.Nodes = append(facts.Nodes, node(name, change.Value))
		case key == systemNamespace:
			facts.ClusterID = systemUID(change.Value)
		default:
			found++
			facts.TokenHash, bootstrap = strings.TrimPrefix(key, bootstrapPrefix), change.Value
		}
	}
	if found != 1 {
		return nil, fmt.Errorf("%w: found %d", ErrNoIdentity, found)
	}
	return bootstrap, nil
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
	return Node{Name: name, Release: object.Status.NodeInfo.KubeletVersion, Server: controlPlane || etcd}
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
