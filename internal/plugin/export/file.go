package export

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"filippo.io/age"
	"filippo.io/age/armor"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/model"
)

// header begins the content, for a reader who has only the file.
var header = `# Cluster %s, exported by kubectl drover. SECRET: this file gives full control over the cluster and its snapshots.
# Only after the loss of the cluster and its management cluster: kubectl create -f FILE, then kubectl drover restore.
# See ` + model.Manual + `operate/restore.md#disaster-recovery
`

// Recipients are the public keys for which an Export is encrypted. Without a key, the content is plain text.
type Recipients []age.Recipient

// ParseRecipients parses public keys of age. An error does not quote the key, which may be a private key by mistake.
func ParseRecipients(keys []string) (Recipients, error) {
	var out Recipients
	for i, key := range keys {
		parsed, err := age.ParseRecipients(strings.NewReader(strings.TrimSpace(key))) //nolint:staticcheck // X25519 keys of users keep working
		if err != nil {
			return nil, fmt.Errorf("recipient %d is not a public key of age: use the output of age-keygen -y KEYFILE, which begins with age1", i+1)
		}
		out = append(out, parsed...)
	}
	return out, nil
}

// Encode returns the objects as YAML documents. With recipients, the result is in the text format of age.
func (e *Export) Encode(recipients Recipients) ([]byte, error) {
	plain := fmt.Appendf(nil, header, e.Cluster)
	for _, o := range e.Objects {
		document, err := yaml.Marshal(o.Object)
		if err != nil {
			return nil, fmt.Errorf("failed to encode %s", targetOf(o)) // the cause may quote a Secret
		}
		plain = append(append(plain, "---\n"...), document...)
	}
	if len(recipients) == 0 {
		return plain, nil
	}
	var out bytes.Buffer
	armored := armor.NewWriter(&out)
	encrypted, err := age.Encrypt(armored, recipients...)
	if err == nil {
		err = errors.Join(writeAndClose(encrypted, plain), armored.Close())
	}
	if err != nil {
		return nil, fmt.Errorf("failed to encrypt: %w", err)
	}
	return out.Bytes(), nil
}

func writeAndClose(w io.WriteCloser, content []byte) error {
	_, err := w.Write(content)
	return errors.Join(err, w.Close())
}

// WriteFile creates or replaces a regular file, with mode 0600. After an error, the path has its previous content.
func WriteFile(path string, content []byte) error {
	if err := replace(path, content); err != nil {
		// The name of the temporary file means nothing to the user.
		if cause, ok := errors.AsType[*fs.PathError](err); ok {
			err = cause.Err
		}
		return fmt.Errorf("failed to write %s: %w", path, err)
	}
	return nil
}

// replace writes a new file, because a process that has opened the previous file could read new content in it.
func replace(path string, content []byte) error {
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return errors.New("the path is a directory, a link or a device: name a regular file")
	}
	file, err := os.CreateTemp(filepath.Dir(path), ".drover-export-")
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	if err = errors.Join(err, file.Sync(), file.Close()); err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		_ = os.Remove(file.Name())
	}
	return err
}
