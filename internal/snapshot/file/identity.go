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

// sharedFiles are the bootstrap data of a cluster by name.
type sharedFiles map[string]struct {
	Timestamp json.RawMessage `json:",omitempty"`
	Content   []byte
}

// usersFile has the columns password, name, ID and role (k3s-io/k3s: pkg/passwd).
const usersFile = "PasswdFile"

// unseal decrypts the bootstrap data of a cluster. The data are JSON, encrypted
// with a key that is derived from the token's password
// (k3s-io/k3s: pkg/cluster/encrypt.go).
func unseal(sealed []byte, token, hash string) (files sharedFiles, password string, err error) {
	if password, err = secrets.Password(token); err != nil || secrets.TokenHash(token) != hash {
		return nil, "", ErrWrongToken
	}
	plain, err := decrypt(sealed, password)
	if err != nil {
		return nil, "", err
	}
	if json.Unmarshal(plain, &files) != nil {
		return nil, "", ErrNoIdentity
	}
	return files, password, nil
}

// open returns the identity that a restore of the bootstrap data has.
func open(sealed []byte, token, hash string) (Identity, error) {
	files, password, err := unseal(sealed, token, hash)
	if err != nil {
		return Identity{}, err
	}
	files.setPassword(password)
	identity := Identity{
		CAs: map[secrets.Purpose]secrets.CAPair{}, ServiceAccountKey: files["ServiceKey"].Content,
		AgentToken: passwordOf(users(files[usersFile].Content), secrets.AgentUser),
	}
	for purpose, name := range map[secrets.Purpose]string{
		secrets.ServerCA: "ServerCA", secrets.ClientCA: "ClientCA", secrets.EtcdCA: "ETCDServerCA", secrets.EtcdPeerCA: "ETCDPeerCA",
	} {
		pair := secrets.CAPair{Cert: files[name].Content, Key: files[name+"Key"].Content}
		if len(pair.Cert) == 0 || len(pair.Key) == 0 {
			return Identity{}, ErrNoIdentity
		}
		identity.CAs[purpose] = pair
	}
	return identity, nil
}

// users returns the rows of usersFile, none for an invalid file.
func users(content []byte) [][]string {
	reader := csv.NewReader(bytes.NewReader(content))
	reader.FieldsPerRecord = -1
	rows, _ := reader.ReadAll()
	return rows
}

func passwordOf(rows [][]string, user string) string {
	for _, row := range rows {
		if len(row) > 1 && row[1] == user {
			return row[0]
		}
	}
	return ""
}

func cipherOf(password, salt string) (cipher.AEAD, error) {
	key, err := pbkdf2.Key(sha1.New, password, []byte(salt), 4096, 32)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// decrypt opens <salt>:<base64 of nonce and AES-GCM's ciphertext>.
func decrypt(sealed []byte, password string) ([]byte, error) {
	salt, encoded, _ := strings.Cut(string(sealed), ":")
	data, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return nil, ErrNoIdentity
	}
	gcm, err := cipherOf(password, salt)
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
