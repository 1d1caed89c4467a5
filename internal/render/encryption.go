package render

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// Encryption providers for Secrets. The default of RKE2 is aescbc.
const (
	aescbc    controlplanev1.SecretsEncryptionProvider = "aescbc"
	secretbox controlplanev1.SecretsEncryptionProvider = "secretbox"
)

const encryptionField = "serverConfig.secretsEncryption.encryptionKeySecret"

// encryptionConfig is the API server's EncryptionConfiguration
// (https://kubernetes.io/docs/reference/config-api/apiserver-config.v1/).
type encryptionConfig struct {
	Kind       string               `json:"kind"`
	APIVersion string               `json:"apiVersion"`
	Resources  []encryptedResources `json:"resources"`
}

type encryptedResources struct {
	Resources []string `json:"resources"`
	// Providers are the encryption providers. The first provider encrypts, all providers decrypt.
	Providers []map[controlplanev1.SecretsEncryptionProvider]encryptionKeys `json:"providers"`
}

type encryptionKeys struct {
	Keys []encryptionKey `json:"keys,omitempty"`
}

type encryptionKey struct {
	Name   string `json:"name"`
	Secret string `json:"secret"`
}

// encryptionFiles returns the API server's encryption configuration with the user's key, none without a key of the
// user. RKE2 generates this file only if it does not exist. Only the first server receives the file. Other servers
// get the current keys from the datastore, and would not start with a previous key after a rotation or a restore.
func encryptionFiles(in *Input) ([]file, error) {
	encryption := in.Server.SecretsEncryption
	if in.Role != FirstServer || encryption == nil || encryption.EncryptionKeySecret == nil {
		return nil, nil
	}
	provider := cmp.Or(encryption.Provider, aescbc)
	secret, ok := encryptionSecret(provider, in.Contents.EncryptionKey)
	if !ok {
		in.refuse(encryptionField, "the key encryptionKey of Secret %s is not a valid key for %s: "+
			"use 32 random bytes encoded as base64", encryption.EncryptionKeySecret.Name, provider)
	}
	content, err := json.Marshal(encryptionConfig{
		Kind: "EncryptionConfiguration", APIVersion: "apiserver.config.k8s.io/v1",
		Resources: []encryptedResources{{
			Resources: []string{"secrets"},
			Providers: []map[controlplanev1.SecretsEncryptionProvider]encryptionKeys{
				{provider: {Keys: []encryptionKey{{Name: string(provider) + "key", Secret: secret}}}},
				// Unencrypted Secrets from before remain readable.
				{"identity": {}},
			},
		}},
	})
	if err != nil {
		return nil, fmt.Errorf("%s: marshal the encryption configuration: %w", encryptionField, err)
	}
	path := in.dataPath("server", "cred", "encryption-config.json")
	return []file{{path: path, mode: modeSecret, content: content, fixed: true}}, nil
}

// encryptionSecret returns a key encoded as base64. The value may be base64, as in the API server's documentation, or
// raw bytes.
func encryptionSecret(provider controlplanev1.SecretsEncryptionProvider, value []byte) (string, bool) {
	sizes := []int{32}
	if provider == aescbc {
		sizes = []int{16, 24, 32}
	}
	trimmed := strings.TrimSpace(string(value))
	if decoded, err := base64.StdEncoding.DecodeString(trimmed); err == nil && slices.Contains(sizes, len(decoded)) {
		return trimmed, true
	}
	return base64.StdEncoding.EncodeToString(value), slices.Contains(sizes, len(value))
}
