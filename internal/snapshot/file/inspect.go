// Package file reads RKE2's snapshot files, and prepares copies for a restore.
//
// A snapshot file is etcd's database followed by the SHA-256 of the database. The
// file may be packed as zip. Tests compare the format with real etcd.
package file

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/management/secrets"
)

// Errors that callers distinguish. An error of this package wraps at most one of
// them.
var (
	// ErrDamaged means that the file is not a complete and intact snapshot. Another
	// attempt with the same file has the same result.
	ErrDamaged = errors.New("the file is not a complete etcd snapshot")
	// ErrNoIdentity means that the snapshot does not contain the data of exactly
	// one RKE2 cluster. RKE2 can't restore such a snapshot.
	ErrNoIdentity = errors.New("the snapshot does not contain exactly one set of RKE2's bootstrap data")
	// ErrWrongToken means that the token does not open the snapshot.
	ErrWrongToken = errors.New("the token does not open the snapshot")
)

// Facts describe the content of a snapshot.
type Facts struct {
	// Size is the size of the unpacked file in bytes.
	Size int64
	// Revision is etcd's latest revision.
	Revision int64
	// Keys is the number of existing keys.
	Keys int
	// EtcdVersion is the version of the etcd cluster without the patch release, for
	// example 3.6.0.
	EtcdVersion string
	// ClusterID is the UID of the namespace kube-system, which identifies the
	// cluster. Empty if the namespace can't be read.
	ClusterID string
	// TokenHash is the hash of the token that opens the snapshot. See secrets.TokenHash.
	TokenHash string
	// Sealed are RKE2's encrypted bootstrap data. See Open.
	Sealed []byte
	// LastWrite is the latest time that a Lease in the data contains, by the clocks of the
	// cluster. Zero if unknown.
	LastWrite time.Time
	// Nodes are the Nodes of the cluster in the order of their names.
	Nodes []Node
}

// Node is a Node of the cluster at the time of the snapshot.
type Node struct {
	Name string
	// Release is the RKE2 release, for example v1.36.3+rke2r1. Empty if the Node
	// can't be read.
	Release string
	// Server is true for servers and false for workers.
	Server bool
	// Machine is the name of the Node's Machine, empty if Cluster API had not annotated the Node.
	Machine string
}

// Identity is the part of RKE2's bootstrap data that Drover knows, too. All of it
// is secret.
type Identity struct {
	// CAs are the CAs, as in the Secrets of the cluster.
	CAs map[secrets.Purpose]secrets.CAPair
	// ServiceAccountKey is the key that signs the tokens of service accounts, in PEM
	// format.
	ServiceAccountKey []byte
	// AgentToken is the password of the join token of workers, which is also the
	// password of servers if the cluster has only one token.
	AgentToken string
}

// Inspect reads an unpacked snapshot, and proves that the file is complete and that
// the structure of the database is intact. Damage within a value, from before etcd
// computed the checksum, can stay unnoticed.
func Inspect(ctx context.Context, path string) (Facts, error) {
	size, err := verify(ctx, path)
	if err != nil {
		return Facts{}, err
	}
	a, err := newTask(path, "", size).run(ctx)
	if err != nil {
		return Facts{}, err
	}
	if a.Bootstraps != 1 {
		return Facts{}, fmt.Errorf("%w: found %d", ErrNoIdentity, a.Bootstraps)
	}
	a.Facts.Size = size
	return a.Facts, nil
}

// Open returns what the servers of the cluster share. The error is ErrWrongToken if the
// token does not open the snapshot.
func (f Facts) Open(token string) (Identity, error) { return open(f.Sealed, token, f.TokenHash) }
