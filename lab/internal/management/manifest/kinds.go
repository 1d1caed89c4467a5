package manifest

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/drover-project/drover/lab/api/crds"
)

// Kinds are the kinds that the management cluster will serve besides the kinds of Kubernetes.
type Kinds map[schema.GroupVersionKind]struct{}

// KnownKinds returns the kinds of the lab and of the providers in these directories.
func KnownKinds(providerDirs ...string) (Kinds, error) {
	kinds := Kinds{}
	if err := kinds.read(crds.Files, "*.yaml"); err != nil {
		return kinds, err
	}
	for _, dir := range providerDirs {
		if err := kinds.read(os.DirFS(dir), "crds/*.yaml"); err != nil {
			return kinds, fmt.Errorf("kinds of the provider in %s: %w", dir, err)
		}
	}
	return kinds, nil
}

func (k Kinds) read(files fs.FS, pattern string) error {
	definitions, err := Read(files, pattern)
	if err != nil {
		return err
	}
	for _, crd := range definitions {
		group, _, _ := unstructured.NestedString(crd.Object, "spec", "group")
		kind, _, _ := unstructured.NestedString(crd.Object, "spec", "names", "kind")
		versions, _, _ := unstructured.NestedSlice(crd.Object, "spec", "versions")
		for _, version := range versions {
			if version := version.(map[string]any); version["served"] == true {
				k[schema.GroupVersionKind{Group: group, Version: version["name"].(string), Kind: kind}] = struct{}{}
			}
		}
	}
	return nil
}

// Check returns an error with every object of an unknown kind, and the list of known kinds.
func (k Kinds) Check(objects []Object) error {
	var faults []error
	for _, o := range objects {
		kind := o.GroupVersionKind()
		if _, ok := k[kind]; ok || clientgoscheme.Scheme.Recognizes(kind) {
			continue
		}
		faults = append(faults, fmt.Errorf("%s: the lab does not know the kind %s of %s%s", o, kind.Kind, o.GetAPIVersion(), k.hint(kind)))
	}
	if len(faults) == 0 {
		return nil
	}
	return errors.Join(append(faults, fmt.Errorf("known kinds besides Kubernetes' own: %s", k))...)
}

// hint returns other versions of the same kind, because a wrong version is the most common mistake.
func (k Kinds) hint(wanted schema.GroupVersionKind) string {
	var same []string
	for kind := range k {
		if kind.Kind == wanted.Kind {
			same = append(same, kind.GroupVersion().String())
		}
	}
	if len(same) == 0 {
		return ""
	}
	slices.Sort(same)
	return "; it knows it as " + strings.Join(same, ", ")
}

// String returns the kinds with their groups.
func (k Kinds) String() string {
	names := map[string]bool{}
	for kind := range k {
		names[kind.Kind+"."+kind.Group] = true
	}
	return strings.Join(slices.Sorted(maps.Keys(names)), ", ")
}
