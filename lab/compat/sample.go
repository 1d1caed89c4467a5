package compat

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// sample is one file of the directory, with its variables substituted.
type sample struct {
	// path is relative to the directory, with slashes.
	path string
	// name is the name of the namespace, and the value of variables for names.
	name string
	// raw is the content of the file.
	raw []byte
	// objects are the objects of the file in order, moved to the namespace.
	objects []*unstructured.Unstructured
	// added are referenced objects from other files, or placeholders.
	added []*unstructured.Unstructured
	// notes inform the reader.
	notes []string
	// ignored is true if the file has no object of RKE2's, like most files of a repository.
	ignored bool
	// unreadable is the reason why the file can't be checked, which is a failure.
	unreadable error
}

// loadSamples reads all YAML and JSON files below dir and builds all kustomizations, sorted by path.
func loadSamples(dir string) ([]*sample, error) {
	var samples []*sample
	var patches []string
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			if entry.Name() == ".git" {
				return fs.SkipDir
			}
			return nil
		}
		if s, more := loadFile(dir, path); s != nil {
			samples, patches = append(samples, s), append(patches, more...)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read samples: %w", err)
	}
	samples = slices.DeleteFunc(samples, func(s *sample) bool { return slices.Contains(patches, s.path) })
	for _, s := range samples {
		if s.ignored || s.unreadable != nil {
			continue
		}
		complete(s, samples)
		if !slices.ContainsFunc(append(slices.Clone(s.objects), s.added...), isOurs) {
			s.ignored = true // a Cluster of another provider's class
		}
	}
	return samples, nil
}

// newSample returns the sample for the content of a file, or for the failure to read the file.
func newSample(path string, raw []byte, err error) *sample {
	s := &sample{path: path, name: sampleName(path)}
	if err == nil {
		s.raw, err = asUTF8(raw)
	}
	if err == nil {
		s.objects, s.notes, err = s.objectsFor(s.name)
	}
	s.ignored = err == nil && !slices.ContainsFunc(s.objects, func(o *unstructured.Unstructured) bool { return isOurs(o) || isTopology(o) })
	if i := slices.IndexFunc(s.objects, func(o *unstructured.Unstructured) bool { return o.GetName() == "" }); i >= 0 && !s.ignored {
		err = fmt.Errorf("a %s has no name", s.objects[i].GetKind())
	}
	s.unreadable = err
	return s
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// objectsFor returns the objects of the file for a namespace. Namespaces in the file are omitted.
func (s *sample) objectsFor(namespace string) (objects []*unstructured.Unstructured, notes []string, err error) {
	objects, notes, err = parse(substitute(s.raw, namespace))
	objects = slices.DeleteFunc(objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == "Namespace" })
	for _, o := range objects {
		moveTo(o, namespace)
		setRelease(o)
	}
	return objects, notes, err
}

// moveTo moves an object and its references to a namespace.
func moveTo(o *unstructured.Unstructured, namespace string) {
	o.SetNamespace(namespace)
	visit(o.Object["spec"], "", func(_ string, m map[string]any) {
		if _, ok := m["namespace"].(string); ok && m["name"] != nil {
			m["namespace"] = namespace
		}
	})
}

// setRelease adds an RKE2 build to a Kubernetes version that comes from a variable.
func setRelease(o *unstructured.Unstructured) {
	for _, path := range [][]string{{"spec", "version"}, {"spec", "template", "spec", "version"}, {"spec", "topology", "version"}} {
		if value, _, _ := unstructured.NestedString(o.Object, path...); value == version {
			// The path exists, so this can't fail.
			_ = unstructured.SetNestedField(o.Object, version+build, path...)
		}
	}
}

// visit calls do for every map in a value, with the name of the field that contains the map.
func visit(value any, field string, do func(field string, m map[string]any)) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			visit(item, field, do)
		}
	case map[string]any:
		do(field, v)
		for key, inner := range v {
			visit(inner, key, do)
		}
	}
}

// matches reports whether the path contains one of the parts. Without parts, every path matches.
func (s *sample) matches(parts []string) bool {
	return len(parts) == 0 || slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(s.path, part) })
}

// longestSampleName leaves enough characters for the suffixes in Machine names.
const longestSampleName = 32

// sampleName returns a short, unique DNS label for a path: the last words of the path, and some letters of a hash.
func sampleName(file string) string {
	words := strings.FieldsFunc(strings.ToLower(strings.TrimSuffix(file, path.Ext(file))), func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < '0' || r > '9')
	})
	sum := sha256.Sum256([]byte(file))
	name := hex.EncodeToString(sum[:])[:4]
	for _, word := range slices.Backward(slices.Compact(words)) {
		if len(name)+1+len(word) > longestSampleName {
			break
		}
		name = word + "-" + name
	}
	if name[0] <= '9' {
		name = "s" + name
	}
	return name
}

// isOurs reports whether an object is of one of RKE2's kinds.
func isOurs(o *unstructured.Unstructured) bool {
	kind := o.GroupVersionKind()
	return (kind.Group == bootstrapGroup || kind.Group == controlPlaneGroup) && strings.HasPrefix(kind.Kind, "RKE2")
}

// isTopology reports whether an object is a Cluster with a topology.
func isTopology(o *unstructured.Unstructured) bool {
	_, found, _ := unstructured.NestedMap(o.Object, "spec", "topology")
	return found && isA(o, clusterKind)
}

// isA reports whether an object is of a kind, in any version.
func isA(o *unstructured.Unstructured, kind schema.GroupVersionKind) bool {
	return o.GroupVersionKind().GroupKind() == kind.GroupKind()
}

var (
	clusterKind = clusterv1.GroupVersion.WithKind(clusterv1.ClusterKind)
	classKind   = clusterv1.GroupVersion.WithKind("ClusterClass")
)
