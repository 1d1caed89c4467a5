package supervisor

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/management/secrets"
)

// KeysAnnotation contains, on the Node of a server, the KeyState of the server's key file (k3s: pkg/secretsencrypt).
const KeysAnnotation = "rke2.io/encryption-config-hash"

// Stage is a stage of RKE2's rotation of encryption keys.
type Stage string

// The stages. Requests name StagePrepare, StageRotate, StageReencrypting or StageRotateKeys.
const (
	StageStart   Stage = "start"
	StagePrepare Stage = "prepare"
	StageRotate  Stage = "rotate"
	// StageReencrypting appears only on the Node. RKE2 leaves the value there after a failure, until RKE2 restarts.
	StageReencrypting Stage = "reencrypt_active"
	StageFinished     Stage = "reencrypt_finished"
	// StageRotateKeys appears only in requests.
	StageRotateKeys Stage = "rotate_keys"
)

// KeyState is "<stage>-<SHA-256 of the key file>".
type KeyState string

// Stage returns the stage.
func (k KeyState) Stage() Stage {
	stage, _, _ := strings.Cut(string(k), "-")
	return Stage(stage)
}

// Keys describes a key file without its secrets.
type Keys struct {
	// State is empty if the cluster has no key file.
	State KeyState
	// Providers are the encryption providers. The first provider encrypts.
	Providers []string
	// Names are the names of all keys in order.
	Names []string
}

// StoredKeys returns the key file that the datastore has. If the supervisor can't read the datastore, the supervisor
// returns the file on its own disk without notice (k3s: serveBootstrap in pkg/cluster). The request needs embedded etcd.
func (c Client) StoredKeys(ctx context.Context) (Keys, error) {
	var files struct {
		ServerCA, EncryptionConfig, EncryptionHash struct{ Content []byte }
	}
	if err := c.read(ctx, "/v1-rke2/server-bootstrap", &files); err != nil {
		return Keys{}, err
	}
	if len(files.ServerCA.Content) == 0 {
		return Keys{}, errors.New("the supervisor returned incomplete bootstrap data")
	}
	if len(files.EncryptionConfig.Content) == 0 {
		return Keys{}, nil
	}
	var config struct {
		Resources []struct {
			Providers []map[string]struct{ Keys []struct{ Name string } }
		}
	}
	keys := Keys{State: KeyState(strings.TrimSpace(string(files.EncryptionHash.Content)))}
	// RKE2 also understands only JSON and the first entry. Any other file has no Providers.
	if json.Unmarshal(files.EncryptionConfig.Content, &config) == nil && len(config.Resources) == 1 {
		for _, entry := range config.Resources[0].Providers {
			for name, provider := range entry {
				keys.Providers = append(keys.Providers, name)
				for _, key := range provider.Keys {
					keys.Names = append(keys.Names, key.Name)
				}
			}
		}
	}
	return keys, nil
}

// KeyNames returns the names of the keys on the server's own disk in order. The supervisor asks its API server for the
// response (k3s: encryptionStatus in pkg/server/handlers).
func (c Client) KeyNames(ctx context.Context) ([]string, error) {
	var status struct {
		ActiveKey    string
		InactiveKeys []string
	}
	if err := c.read(ctx, "/v1-rke2/encrypt/status", &status); err != nil {
		return nil, err
	}
	var names []string
	for _, key := range slices.Concat([]string{status.ActiveKey}, status.InactiveKeys) {
		// Releases that know secretbox put the cipher before the name (k3s-io/k3s#12021).
		if _, name, hasCipher := strings.Cut(key, " "); hasCipher {
			key = name
		}
		if key != "" {
			names = append(names, key)
		}
	}
	return names, nil
}

// ChangeKeys requests a stage. RKE2 refuses unless all servers show the stage before, and the request never overrides
// that check. The response to StageReencrypting comes before the work.
func (c Client) ChangeKeys(ctx context.Context, stage Stage) error {
	return c.put(ctx, "/v1-rke2/encrypt/config", map[string]any{"stage": stage, "force": false, "skip": false})
}

// SetToken makes the server write the token to its disk, move the shared data in the datastore from the token that was
// on its disk to this token, and store its own files as the shared data (k3s: tokenRotate in pkg/server/handlers).
func (c Client) SetToken(ctx context.Context, token string) error {
	password, err := secrets.Password(token)
	if err != nil {
		return err
	}
	if password == "" {
		return errors.New("the token is empty") // RKE2 would choose a token that only this server knows
	}
	return c.put(ctx, "/v1-rke2/token", map[string]string{"newToken": password})
}

// TryAsWorker makes a request as a worker that has only this token. The request has no effect.
func (c Client) TryAsWorker(ctx context.Context, token string) error {
	c.user = secrets.AgentUser
	c.Tokens = []string{token}
	_, err := c.send(ctx, http.MethodGet, "/v1-rke2/readyz", nil)
	return err
}
