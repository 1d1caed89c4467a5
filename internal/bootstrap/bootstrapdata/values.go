package bootstrapdata

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/text"
)

// readFunc reads all values of an object. keys are the required keys for messages.
type readFunc func(ctx context.Context, field, namespace, name string, keys ...string) (map[string][]byte, error)

// one returns one text of an optional reference.
func (v *resolver) one(ctx context.Context, read readFunc, field string, ref *corev1.ObjectReference, key string) ([]byte, error) {
	content, err := v.exact(ctx, read, field, ref, key)
	return text.Plain(content), err
}

// exact returns the bytes of one value of an optional reference.
func (v *resolver) exact(ctx context.Context, read readFunc, field string, ref *corev1.ObjectReference, key string) ([]byte, error) {
	if ref == nil {
		return nil, nil
	}
	data, err := read(ctx, field, ref.Namespace, ref.Name, key)
	if err != nil {
		return nil, err
	}
	return value(field, ref.Name, data, key)
}

func value(field, name string, data map[string][]byte, key string) ([]byte, error) {
	content, ok := data[key]
	if !ok {
		return nil, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%s: the key %[3]q of %[2]s is missing", field, name, key).LookAgain()
	}
	return content, nil
}

// encryptionKey reads a key as text, unless the value has the size of a key. Such a value may be binary, and servers may
// have encrypted with each of its bytes.
func encryptionKey(content []byte) []byte {
	if slices.Contains([]int{0, 16, 24, 32}, len(content)) {
		return content
	}
	return []byte(text.Line(content))
}

// clientPair returns a client certificate and its key. Values without any PEM are passed on: a command on the machine
// may replace the files.
func clientPair(field, name string, data map[string][]byte, certName, keyName string) (cert, key []byte, err error) {
	if !text.IsPEM(data[certName]) && !text.IsPEM(data[keyName]) {
		return text.Plain(data[certName]), text.Plain(data[keyName]), nil
	}
	if cert, key, err = text.KeyPair(certName, data[certName], keyName, data[keyName]); err != nil {
		return nil, nil, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%s: Secret %s: %v", field, name, err).LookAgain()
	}
	return cert, key, nil
}
