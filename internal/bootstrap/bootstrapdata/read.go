package bootstrapdata

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
)

// Limits of what is read for one machine. Objects also have keys that no reference names.
const (
	maxSources = 256
	maxRead    = 4 * render.MaxInput
)

const secretKind, configMapKind = "Secret", "ConfigMap"

// source is a referenced Secret or ConfigMap.
type source struct {
	kind string
	key  client.ObjectKey
}

// answer is the result of reading a source.
type answer struct {
	data map[string][]byte
	err  error
}

func (v *resolver) secret(ctx context.Context, field, namespace, name string, keys ...string) (map[string][]byte, error) {
	return v.get(ctx, field, secretKind, namespace, name, keys)
}

func (v *resolver) configMap(ctx context.Context, field, namespace, name string, keys ...string) (map[string][]byte, error) {
	return v.get(ctx, field, configMapKind, namespace, name, keys)
}

// get returns the values of an object, which is read only once. Do not change the result.
func (v *resolver) get(ctx context.Context, field, kind, namespace, name string, keys []string) (map[string][]byte, error) {
	// Admission has the same rule, but stored objects may be older than the rule or than the flag.
	namespace, allowed := v.crossNamespace.Resolve(v.namespace, namespace)
	from := source{kind, client.ObjectKey{Namespace: namespace, Name: name}}
	if !allowed {
		return nil, WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"%s: %s %s%s is in another namespace, which is not allowed: copy the object to namespace %s and reference the copy, "+
				"or %s", field, kind, from.key, list(keys), v.namespace, v.crossNamespace.Remedy(namespace))
	}
	found, known := v.known[from]
	if !known && len(v.known) < maxSources && v.used <= maxRead {
		found, known = v.read(ctx, from), true
		keys = slices.Collect(maps.Keys(found.data))
	}
	for _, key := range keys {
		v.used += len(found.data[key])
	}
	switch {
	case !known, v.used > maxRead:
		return nil, WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"%s: the spec references more than %d Secrets and ConfigMaps, or more than %d MiB: remove references, or put large content into the machine image",
			field, maxSources, maxRead>>20).LookAgain()
	case apierrors.IsNotFound(found.err):
		return nil, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%s: %s %s does not exist", field, kind, from.key).LookAgain()
	case found.err != nil:
		return nil, fmt.Errorf("%s: get %s %s: %w", field, kind, from.key, found.err)
	default:
		return found.data, nil
	}
}

// read asks the API server, and remembers the answer.
func (v *resolver) read(ctx context.Context, from source) answer {
	found := answer{data: map[string][]byte{}}
	if from.kind == secretKind {
		secret := &corev1.Secret{}
		found.err = v.reader.Get(ctx, from.key, secret)
		maps.Copy(found.data, secret.Data)
	} else {
		configMap := &corev1.ConfigMap{}
		found.err = v.reader.Get(ctx, from.key, configMap)
		for key, text := range configMap.Data {
			found.data[key] = []byte(text)
		}
		maps.Copy(found.data, configMap.BinaryData)
	}
	if v.known == nil {
		v.known = map[source]answer{}
	}
	v.known[from] = found
	return found
}

// list returns the required keys of an object for messages, empty if all keys are required.
func list(keys []string) string {
	switch len(keys) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf(" (key %s)", keys[0])
	default:
		return fmt.Sprintf(" (keys %s)", strings.Join(keys, ", "))
	}
}
