package scope

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/controllers/external"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// External is the result of reading an object of an infrastructure provider.
// Exactly one of Object, Missing and Err is set.
type External struct {
	// Ref is the reference that was resolved.
	Ref clusterv1.ContractVersionedObjectReference
	// Object is the object, if it exists.
	Object *unstructured.Unstructured
	// Missing is true if the object does not exist.
	Missing bool
	// Err is the error if the existence of the object is unknown, for example
	// because of an unknown kind.
	Err error
}

// String returns kind and name, for example "LabMachine cp-1".
func (e External) String() string { return e.Ref.Kind + " " + e.Ref.Name }

// cachedTimeout is the timeout of a cached read that can be repeated without a cache.
const cachedTimeout = 2 * time.Second

// Unconfirmed is an option of Get: a cached client that otherwise asks the API server for
// a missing object only reads its cache. Other clients ignore the option.
var Unconfirmed client.GetOption = unconfirmed{}

type unconfirmed struct{}

// ApplyToGet implements client.GetOption.
func (unconfirmed) ApplyToGet(*client.GetOptions) {}

// confirmingReader is a cached reader that reads an object without a cache if the
// cached read fails.
type confirmingReader struct {
	client.Reader
	live client.Reader
}

// Get implements client.Reader.
func (r confirmingReader) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	cachedCtx, cancel := context.WithTimeout(ctx, cachedTimeout)
	defer cancel()
	if err := r.Reader.Get(cachedCtx, key, obj, append(opts, Unconfirmed)...); err == nil {
		return nil
	}
	return r.live.Get(ctx, key, obj, opts...)
}

// postponingReader notes a missing object in the Scope instead of confirming the absence.
type postponingReader struct {
	client.Reader
	scope *Scope
}

// Get implements client.Reader.
func (r postponingReader) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	absent := &unstructured.Unstructured{}
	absent.SetGroupVersionKind(obj.GetObjectKind().GroupVersionKind())
	absent.SetNamespace(key.Namespace)
	absent.SetName(key.Name)
	err := r.Reader.Get(ctx, key, obj, append(opts, Unconfirmed)...)
	if apierrors.IsNotFound(err) {
		r.scope.unconfirmed = append(r.scope.unconfirmed, absent)
	}
	return err
}

// absenceChanged confirms the absences that Load has postponed.
func (s *Scope) absenceChanged(ctx context.Context, r client.Reader) (string, error) {
	for _, absent := range s.unconfirmed {
		found, what := absent.DeepCopy(), absent.GetKind()+" "+absent.GetName()
		if err := r.Get(ctx, client.ObjectKeyFromObject(absent), found, Unconfirmed); err == nil {
			return what + " has appeared", nil
		} else if !apierrors.IsNotFound(err) {
			return "", fmt.Errorf("failed to read %s: %w", what, err)
		}
	}
	return "", nil
}

// referenceReader resolves contract-versioned references. The
// CustomResourceDefinition, which determines the version, can come from a cache.
// The object can not.
type referenceReader struct {
	objects     client.Reader
	definitions client.Reader
}

// LookUp reads the object of a reference in a namespace. The version comes from
// the CustomResourceDefinition, which the second reader provides and which may
// be cached.
func LookUp(ctx context.Context, objects, definitions client.Reader, ref clusterv1.ContractVersionedObjectReference,
	namespace string) External {
	return referenceReader{objects: objects, definitions: definitions}.get(ctx, ref, namespace)
}

// lookUpTimeout is the timeout of one read.
const lookUpTimeout = 10 * time.Second

func (r referenceReader) get(ctx context.Context, ref clusterv1.ContractVersionedObjectReference, namespace string) External {
	e := External{Ref: ref}
	if !ref.IsDefined() {
		e.Err = fmt.Errorf("the reference is not set")
		return e
	}
	ctx, cancel := context.WithTimeout(ctx, lookUpTimeout)
	defer cancel()
	obj, err := external.GetObjectFromContractVersionedRef(ctx, r, ref, namespace)
	switch {
	case apierrors.IsNotFound(err):
		e.Missing = true
	case err != nil:
		e.Err = fmt.Errorf("failed to read %s %s/%s: %w", ref.Kind, namespace, ref.Name, err)
	default:
		e.Object = obj
	}
	return e
}

// Get implements client.Reader.
func (r referenceReader) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	if _, ok := obj.(*metav1.PartialObjectMetadata); ok {
		return r.definitions.Get(ctx, key, obj, opts...)
	}
	// For a cluster-scoped kind, a client ignores the namespace. Not even the existence of such an object is shown.
	if r.isClusterScoped(obj) {
		return errClusterScoped
	}
	err := r.objects.Get(ctx, key, obj, opts...)
	if err == nil && obj.GetNamespace() != key.Namespace {
		return errClusterScoped
	}
	return err
}

// namespacedKinds contains the GroupKinds that are known to be namespaced. Each question to a REST mapper allocates more than
// a hundred objects.
var namespacedKinds sync.Map

// isClusterScoped reports whether the kind of an object is known to have no namespace.
func (r referenceReader) isClusterScoped(obj client.Object) bool {
	kind := obj.GetObjectKind().GroupVersionKind().GroupKind()
	c, hasMapper := r.definitions.(client.Client)
	if _, isKnown := namespacedKinds.Load(kind); isKnown || !hasMapper {
		return false
	}
	namespaced, err := c.IsObjectNamespaced(obj)
	if err == nil && namespaced {
		namespacedKinds.Store(kind, true)
	}
	return err == nil && !namespaced
}

var errClusterScoped = errors.New("the kind is cluster-scoped, which is not allowed: reference an object in the namespace")

// lookUpInfrastructure is LookUp for a reference that must name an object of an infrastructure provider, whose kind ends
// with a suffix. Drover writes to such objects with its own permissions.
func lookUpInfrastructure(ctx context.Context, objects, definitions client.Reader, ref clusterv1.ContractVersionedObjectReference, namespace, suffix string) External {
	others := []string{clusterv1.GroupVersion.Group, bootstrapv1.GroupVersion.Group, controlplanev1.GroupVersion.Group}
	switch {
	case slices.Contains(others, ref.APIGroup):
		return External{Ref: ref, Err: fmt.Errorf("the API group %s is not allowed, because it belongs to no infrastructure provider", ref.APIGroup)}
	case ref.IsDefined() && !strings.HasSuffix(ref.Kind, suffix):
		return External{Ref: ref, Err: fmt.Errorf("the kind %s is not allowed, because its name does not end with %s", ref.Kind, suffix)}
	default:
		return LookUp(ctx, objects, definitions, ref, namespace)
	}
}

// List implements client.Reader.
func (r referenceReader) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	return r.objects.List(ctx, list, opts...)
}
