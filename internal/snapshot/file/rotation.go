package file

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/csv"
	"encoding/json"
	"slices"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/drover-project/drover/internal/management/secrets"
)

// RKE2 replaces the token in three writes: RKE2 copies the bootstrap data to the key of the new token, deletes the previous
// key, and saves the new password in the data (k3s-io/k3s: pkg/cluster/storage.go). A snapshot can fall between them.

// isCopy reports whether an entry with bootstrap data is the first of these writes. original are the data of an
// earlier entry, which are still complete.
func isCopy(entry *mvccpb.KeyValue, original []byte) bool {
	return entry.CreateRevision == entry.ModRevision && len(entry.Value) > 0 && len(entry.Value) == len(original)
}

// Prepare is the function Prepare for the snapshot of these Facts, and also completes the last of these writes. With the
// previous password in the data, RKE2 would not start after the restore: its own file of users would be newer.
func (f Facts) Prepare(ctx context.Context, token string, nodes Nodes, in, out string) error {
	files, password, err := unseal(f.Sealed, token, f.TokenHash)
	if err != nil {
		return err
	}
	var sealed []byte
	if files.setPassword(password) {
		if sealed, err = seal(files, password); err != nil {
			return err
		}
	}
	return prepare(ctx, in, out, sealed, nodes)
}

// setPassword replaces the password of servers in the file of users, also for workers that share the password. The result
// is false if nothing has changed.
func (f sharedFiles) setPassword(password string) bool {
	file := f[usersFile]
	rows := users(file.Content)
	previous := passwordOf(rows, secrets.ServerUser)
	if previous == "" || previous == password {
		return false
	}
	for _, row := range rows {
		if row[0] == previous {
			row[0] = password
		}
	}
	var content bytes.Buffer
	_ = csv.NewWriter(&content).WriteAll(rows) // a buffer never fails
	file.Content = content.Bytes()
	f[usersFile] = file
	return true
}

// seal is the reverse of unseal.
func seal(files sharedFiles, password string) ([]byte, error) {
	plain, err := json.Marshal(files)
	if err != nil {
		return nil, err
	}
	salt := rand.Text()
	gcm, err := cipherOf(password, salt)
	if err != nil {
		return nil, err
	}
	nonce := make([]byte, gcm.NonceSize())
	_, _ = rand.Read(nonce) // never fails
	return []byte(salt + ":" + base64.StdEncoding.EncodeToString(gcm.Seal(slices.Clone(nonce), nonce, plain, nil))), nil
}
