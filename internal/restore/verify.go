package restore

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/disk"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload"
)

// Verifier verifies the data of restores.
type Verifier struct {
	// Live reads without a cache.
	Live client.Reader
	// Storage opens the bucket with the snapshots.
	Storage storage.Storage
	// Members provides access to etcd members without quorum.
	Members Members
	// Clusters shows which workers are protected on their Nodes. Nil means none.
	Clusters *workload.Clusters
}

// data is a source of an etcd snapshot.
type data struct {
	// takenAt is the time of the snapshot, zero if only the data know the time.
	takenAt time.Time
	// size is the number of bytes, 0 if unknown.
	size  int64
	write func(w io.Writer) error
}

// Verify reads all data of a request, opens the data with a token, and writes a prepared copy
// to the bucket or the host. In a bucket, the copy of a dry run is empty, and only proves that the bucket accepts
// uploads. No error contains a secret.
func (v *Verifier) Verify(ctx context.Context, s *scope.Scope, q record.Request) (*record.Record, error) {
	_, isFile := record.FileOf(q.Source)
	b, err := v.Storage.StoreAt(ctx, s.ControlPlane, isFile && desired.KeepsSnapshotsOnHost(s.ControlPlane) && len(s.Machines) > 0)
	if err != nil {
		return nil, err
	}
	d, err := v.source(ctx, s, q, b)
	if err != nil {
		return nil, err
	}
	if err := refuseCrowdedFolder(ctx, b); err != nil {
		return nil, err
	}
	// Several management clusters may use the same folder.
	unique := sha256.Sum256([]byte(q.Object.GetUID()))
	rec := &record.Record{Source: q.Source, Request: q.Object.GetUID(), Phase: record.Verified}
	rec.Copy = fmt.Sprintf("%s%s-%x", bucket.CopyPrefix, q.Object.GetName(), unique[:8])
	var found file.Facts
	err = v.inspect(ctx, d, func(path string, facts file.Facts) error {
		found = facts
		rec.DoubtfulConfirmation = hasDoubtfulConfirmation(s, q, facts.Nodes)
		rec.TakenAt = cmp.Or(d.takenAt, facts.LastWrite, time.Now()).UTC().Truncate(time.Second)
		rec.SizeBytes = facts.Size
		rec.Revision = facts.Revision
		rec.Version = newestServer(facts.Nodes)
		if err := v.open(ctx, s, facts, rec); err != nil {
			return err
		}
		var err error
		if rec.Workers, err = v.workerNodes(ctx, s, rec, facts.Nodes); err != nil {
			return err
		}
		if host, onHost := b.(*disk.Disk); onHost {
			return putOnHost(ctx, host, path, rec, facts)
		}
		rec.CopyBytes, err = upload(ctx, b.(*bucket.Bucket), path, rec, facts, q.DryRun)
		return err
	})
	if err == nil {
		rec.NewerSnapshot, err = v.findNewer(ctx, s, b, rec, found)
	}
	return rec, err
}

func (v *Verifier) source(ctx context.Context, s *scope.Scope, q record.Request, b storage.Store) (data, error) {
	name, isFile := record.FileOf(q.Source)
	if !isFile {
		return v.newestMember(ctx, s)
	}
	found, err := b.Stat(ctx, name)
	return fileData(ctx, b, found), err
}

// fileData returns the data of a file. If the name has no time, the time is that of the upload.
func fileData(ctx context.Context, b storage.Store, o bucket.Object) data {
	return data{takenAt: cmp.Or(filename.TakenAt(o.Name), o.Modified), size: o.Size, write: func(w io.Writer) error { return b.Get(ctx, o.Name, w) }}
}

// inspect stores the data on disk for the time of use.
func (v *Verifier) inspect(ctx context.Context, d data, use func(path string, facts file.Facts) error) error {
	dir, remove, err := transfer.MkdirTemp(ctx, "restore-")
	if err != nil {
		return err
	}
	defer remove()
	path, err := file.Receive(ctx, dir, d.size, d.write)
	if err != nil {
		return err
	}
	facts, err := file.Inspect(ctx, path)
	if err != nil {
		return err
	}
	return use(path, facts)
}

// upload prepares the copy, and returns its size.
func upload(ctx context.Context, b *bucket.Bucket, path string, rec *record.Record, facts file.Facts, dryRun bool) (int64, error) {
	prepared := filepath.Join(filepath.Dir(path), "prepared")
	if err := facts.Prepare(ctx, rec.Identity.Token, file.Nodes{Removed: rec.Workers.Omitted}, path, prepared); err != nil {
		return 0, err
	}
	info, err := os.Stat(prepared)
	if err == nil && dryRun {
		err = os.Truncate(prepared, 0)
	}
	if err != nil {
		return 0, err
	}
	return info.Size(), b.PutFile(ctx, rec.Copy, prepared, map[string]string{bucket.TokenHash: facts.TokenHash, bucket.ClusterID: facts.ClusterID})
}

// putOnHost prepares the copy for the same server, and puts it beside the snapshot.
func putOnHost(ctx context.Context, host *disk.Disk, path string, rec *record.Record, facts file.Facts) error {
	nodes := file.Nodes{Stays: host.Node, Removed: rec.Workers.Omitted}
	prepared := filepath.Join(filepath.Dir(path), "prepared")
	if err := facts.Prepare(ctx, rec.Identity.Token, nodes, path, prepared); err != nil {
		return err
	}
	info, err := os.Stat(prepared)
	if err != nil {
		return err
	}
	rec.CopyBytes = info.Size()
	name, _ := record.FileOf(rec.Source)
	source, err := host.Stat(ctx, name)
	if err != nil {
		return err
	}
	rec.HostPath, err = host.PutBeside(ctx, source, rec.Copy, prepared)
	return err
}

// open adds the identity of the data to the record. The data belong to another cluster if
// only the token of another Cluster opens them, or if servers have started with another
// CA.
func (v *Verifier) open(ctx context.Context, s *scope.Scope, facts file.Facts, rec *record.Record) error {
	token, err := secrets.LookupToken(ctx, v.Live, s.ClusterKey())
	if err != nil && !secrets.IsNotFound(err) {
		return err
	}
	owner := s.Cluster.Name
	if own := secrets.TokenHash(token); own != facts.TokenHash {
		token, owner, err = secrets.LookupKeptToken(ctx, v.Live, s.Cluster.Namespace, facts.TokenHash)
		if secrets.IsNotFound(err) {
			return fmt.Errorf("%w: the snapshot needs the token whose hash is %s, and the token of the cluster has the hash %s; create Secret %s with that token in the key %s",
				file.ErrWrongToken, facts.TokenHash, cmp.Or(own, "none"), secrets.KeptToken(facts.TokenHash), secrets.ValueKey)
		}
		if err != nil {
			return err
		}
	}
	identity, err := facts.Open(token)
	if err != nil {
		return err
	}
	rec.Identity = record.Identity{Token: token, AgentToken: identity.AgentToken, CAs: map[string]record.CA{}}
	for purpose, pair := range identity.CAs {
		rec.Identity.CAs[string(purpose)] = record.CA(pair)
	}
	other := owner != "" && owner != s.Cluster.Name
	if s.InitializedOnRecord() || len(s.Machines) > 0 {
		current, err := secrets.LookupCA(ctx, v.Live, s.ClusterKey(), secrets.ServerCA)
		if err != nil {
			return err
		}
		other = other || !containsCA(identity.CAs[secrets.ServerCA].Cert, current.Cert)
	}
	if other {
		rec.OtherCluster = cmp.Or(facts.ClusterID, "unknown")
	}
	lacking, err := differences(ctx, v.Live, s, rec.Identity)
	rec.ChangedSecrets = lacking.names()
	return err
}

// containsCA reports whether a bundle has a certificate for the key of a CA.
// Both are in PEM format. Only the first certificate of the CA counts, because
// clusters can share the root of their chains.
func containsCA(bundle, ca []byte) bool {
	own := publicKeys(ca)
	return len(own) > 0 && slices.ContainsFunc(publicKeys(bundle), func(key []byte) bool { return bytes.Equal(key, own[0]) })
}

func publicKeys(certificates []byte) [][]byte {
	var out [][]byte
	for block, rest := pem.Decode(certificates); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			out = append(out, c.RawSubjectPublicKeyInfo)
		}
	}
	return out
}

// newestServer returns the newest release of the servers, empty if unknown.
func newestServer(nodes []file.Node) string {
	var newest version.Version
	for _, node := range nodes {
		release, err := version.Parse(node.Release)
		if err != nil || !node.Server {
			continue
		}
		if newest.IsZero() || release.Compare(newest) > 0 {
			newest = release
		}
	}
	if newest.IsZero() {
		return ""
	}
	return newest.String()
}
