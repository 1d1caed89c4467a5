package restore

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/drover-project/drover/internal/backup/bucket"
	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/management/restores"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/version"
)

// data is a source of an etcd snapshot.
type data struct {
	// takenAt is the time of the snapshot.
	takenAt time.Time
	// write writes the snapshot.
	write func(ctx context.Context, w io.Writer) error
}

// verify reads the whole snapshot, opens it with the token, and writes a prepared copy
// to the bucket. The copy exists before the result does. A token is secret, and no
// error contains any part of it.
func (r *Reconciler) verify(ctx context.Context, namespace, name, token string, d data, b *bucket.Bucket) (*restores.Record, error) {
	dir, err := os.MkdirTemp(r.ScratchDir, "restore-")
	if err != nil {
		return nil, fmt.Errorf("failed to create a folder for the snapshot: %w; --scratch-dir needs room for two copies of the data", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	original, prepared := filepath.Join(dir, "original"), filepath.Join(dir, "prepared")
	hash := sha256.New()
	if err := write(original, func(w io.Writer) error { return d.write(ctx, io.MultiWriter(w, hash)) }); err != nil {
		return nil, err
	}
	facts, _ := file.Inspect(ctx, original)
	id, err := facts.Open(token)
	if errors.Is(err, file.ErrWrongToken) {
		if former, _, lookupErr := secrets.LookupKeptToken(ctx, r.Live, namespace, facts.TokenHash); lookupErr == nil {
			token = former
			id, err = facts.Open(token)
		}
	}
	if errors.Is(err, file.ErrWrongToken) {
		return nil, fmt.Errorf("%w: the snapshot needs the token whose hash is %s, and the token of the cluster has the hash %s; write the token of the time of the snapshot into the Secret",
			err, facts.TokenHash, file.TokenHash(token))
	}
	if err != nil {
		return nil, err
	}
	if err := file.Prepare(ctx, original, prepared); err != nil {
		return nil, err
	}
	record := &restores.Record{
		// Several management clusters may use the same folder.
		Copy:    fmt.Sprintf("%s%s-%x", restores.CopyPrefix, name, hash.Sum(nil)[:8]),
		TakenAt: d.takenAt.UTC().Truncate(time.Second), SizeBytes: facts.Size, Revision: facts.Revision, Version: newestServer(facts.Nodes),
		Identity: restores.Identity{Token: token, Authorities: id.Authorities, AgentToken: id.AgentToken},
	}
	if err := b.PutFile(ctx, record.Copy, prepared, map[string]string{bucket.TokenHash: facts.TokenHash, bucket.ClusterID: facts.ClusterID}); err != nil {
		return nil, err
	}
	return record, nil
}

func write(path string, content func(io.Writer) error) error {
	out, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(content(out), out.Close())
}

// newestServer returns the newest release of the servers, empty if unknown.
func newestServer(nodes []file.Node) string {
	var newest version.Version
	for _, node := range nodes {
		release, err := version.Parse(node.Release)
		if err == nil && node.Server && (newest.IsZero() || release.Compare(newest) > 0) {
			newest = release
		}
	}
	if newest.IsZero() {
		return ""
	}
	return newest.String()
}
