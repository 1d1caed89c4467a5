// Package manifest reads and applies Kubernetes manifests, and checks them before a lab starts.
package manifest

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

// Object is an object of a manifest, with its position.
type Object struct {
	*unstructured.Unstructured
	// File is the path of the manifest, and Document the number of the object in the file, starting at 1.
	File     string
	Document int
}

// String returns kind, name and position for messages.
func (o Object) String() string {
	name := o.GetName()
	if o.GetNamespace() != "" {
		name = o.GetNamespace() + "/" + name
	}
	return fmt.Sprintf("%s: document %d (%s %s)", o.File, o.Document, o.GetKind(), name)
}

// Load reads manifests. A path may be a file, a directory (all its *.yaml and
// *.yml), or "-" for standard input.
func Load(paths []string, stdin io.Reader) ([]Object, error) {
	var files []string
	for _, path := range paths {
		found, err := expand(path)
		if err != nil {
			return nil, err
		}
		files = append(files, found...)
	}
	return parseAll(files, func(file string) ([]byte, error) {
		if file == "-" {
			return io.ReadAll(stdin)
		}
		return os.ReadFile(file)
	})
}

// Read reads the manifests in all files that match pattern.
func Read(files fs.FS, pattern string) ([]Object, error) {
	names, err := fs.Glob(files, pattern)
	if err != nil {
		return nil, fmt.Errorf("find %s: %w", pattern, err)
	}
	return parseAll(names, func(name string) ([]byte, error) { return fs.ReadFile(files, name) })
}

func parseAll(files []string, read func(file string) ([]byte, error)) ([]Object, error) {
	var objects []Object
	var faults []error
	for _, file := range files {
		data, err := read(file)
		if err != nil {
			return nil, fmt.Errorf("read manifest: %w", err)
		}
		found, err := parse(file, data)
		objects = append(objects, found...)
		faults = append(faults, err)
	}
	return objects, errors.Join(faults...)
}

func expand(path string) ([]string, error) {
	if path == "-" {
		return []string{path}, nil
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("read manifest: %w", err)
	}
	if !info.IsDir() {
		return []string{path}, nil
	}
	var files []string
	for _, pattern := range []string{"*.yaml", "*.yml"} {
		found, err := filepath.Glob(filepath.Join(path, pattern))
		if err != nil {
			return nil, fmt.Errorf("read manifests in %s: %w", path, err)
		}
		files = append(files, found...)
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("the directory %s holds no *.yaml", path)
	}
	slices.Sort(files)
	return files, nil
}

func parse(file string, data []byte) ([]Object, error) {
	var objects []Object
	var faults []error
	reader := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(data)))
	for number := 1; ; number++ {
		document, err := reader.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return objects, fmt.Errorf("%s: %w", file, err)
		}
		content := map[string]any{}
		if err := yaml.UnmarshalStrict(document, &content); err != nil {
			faults = append(faults, fmt.Errorf("%s: document %d is not valid YAML: %w", file, number, err))
			continue
		}
		if len(content) == 0 {
			continue
		}
		object := Object{Unstructured: &unstructured.Unstructured{Object: content}, File: file, Document: number}
		if missing := object.missing(); missing != "" {
			faults = append(faults, fmt.Errorf("%s: document %d has no %s", file, number, missing))
			continue
		}
		objects = append(objects, object)
	}
	return objects, errors.Join(faults...)
}

// missing returns the required fields that the object does not have.
func (o Object) missing() string {
	var fields []string
	if o.GetAPIVersion() == "" {
		fields = append(fields, "apiVersion")
	}
	if o.GetKind() == "" {
		fields = append(fields, "kind")
	}
	if o.GetName() == "" {
		fields = append(fields, "metadata.name (a string)")
	}
	return strings.Join(fields, ", ")
}
