package file

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/sha1"
	"encoding/base64"
	"encoding/csv"
	"encoding/json"
	"strings"

	"github.com/drover-project/drover/internal/management/secrets"
)

// TokenHash returns the hash by which RKE2 names the token that opens a snapshot:
// in the key of the bootstrap data, in the metadata of files in S3, and in the
// annotation etcd.rke2.cattle.io/snapshot-token-hash. The hash is empty for an
// invalid token.
func TokenHash(token string) string { return secrets.TokenHash(token) }

// open decrypts the bootstrap data of a cluster. The data are JSON, encrypted
// with a key that is derived from the token's password
// (k3s-io/k3s: pkg/cluster/encrypt.go).
func open(sealed []byte, token, hash string) (Identity, error) {
	if TokenHash(token) != hash {
		return Identity{}, ErrWrongToken
	}
	password, err := secrets.Password(token)
	if err != nil {
		return Identity{}, ErrWrongToken
	}
	plain, err := decrypt(sealed, password)
	if err != nil {
		return Identity{}, err
	}
	var files map[string]struct{ Content []byte }
	if json.Unmarshal(plain, &files) != nil {
		return Identity{}, ErrNoIdentity
	}
	identity := Identity{Authorities: map[secrets.Purpose]secrets.CAPair{}, ServiceAccountKey: files["ServiceKey"].Content, AgentToken: agentToken(files["PasswdFile"].Content)}
	for purpose, name := range map[secrets.Purpose]string{
		secrets.ServerCA: "ServerCA", secrets.ClientCA: "ClientCA", secrets.EtcdCA: "ETCDServerCA", secrets.EtcdPeerCA: "ETCDPeerCA",
	} {
		pair := secrets.CAPair{Cert: files[name].Content, Key: files[name+"Key"].Content}
		if len(pair.Cert) == 0 || len(pair.Key) == 0 {
			return Identity{}, ErrNoIdentity
		}
		identity.Authorities[purpose] = pair
	}
	return identity, nil
}

// agentToken returns the password of workers from RKE2's file of users, which has the
// columns password, name, ID and role (k3s-io/k3s: pkg/passwd).
func agentToken(users []byte) string {
	rows := csv.NewReader(bytes.NewReader(users))
	rows.FieldsPerRecord = -1
	for {
		row, err := rows.Read()
		if err != nil {
			return ""
		}
		if len(row) > 1 && row[1] == secrets.AgentUser {
			return row[0]
		}
	}
}

// decrypt opens <salt>:<base64 of nonce and AES-GCM's ciphertext>.
func decrypt(sealed []byte, password string) ([]byte, error) {
	salt, encoded, _ := strings.Cut(string(sealed), ":")
	data, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return nil, ErrNoIdentity
	}
	key, err := pbkdf2.Key(sha1.New, password, []byte(salt), 4096, 32)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	gcm, err := cipher.NewGCM(block)
	if err != nil {
		return nil, err
	}
	if len(data) < gcm.NonceSize() {
		// RKE2 creates the key before the data.
		return nil, ErrNoIdentity
	}
	plain, err := gcm.Open(nil, data[:gcm.NonceSize()], data[gcm.NonceSize():], nil)
	if err != nil {
		return nil, ErrWrongToken
	}
	return plain, nil
}
