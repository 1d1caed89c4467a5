package compat

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

// asUTF8 follows a byte order mark, as kubectl does.
func asUTF8(raw []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(encoding.Nop.NewDecoder()), raw)
	return text, err
}

// parse returns the objects of a manifest, with the items of lists. Documents that are no objects are omitted.
func parse(text []byte) (objects []*unstructured.Unstructured, notes []string, err error) {
	reader := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text)))
	for number := 1; ; number++ {
		document, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return objects, notes, nil
		}
		if err != nil {
			return nil, nil, err
		}
		var value any
		content, err := yaml.YAMLToJSON(document)
		if err == nil {
			err = utiljson.Unmarshal(content, &value) // keeps whole numbers whole
		}
		if err == nil {
			objects, err = appendObjects(objects, value)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("document %d: %w", number, err)
		}
		if value == nil {
			number-- // only comments
		} else if _, err := yaml.YAMLToJSONStrict(document); err != nil {
			notes = append(notes, fmt.Sprintf("document %d has a key twice; the last one counts, for kubectl too", number))
		}
	}
}

func appendObjects(objects []*unstructured.Unstructured, value any) (_ []*unstructured.Unstructured, err error) {
	fields, _ := value.(map[string]any)
	o := &unstructured.Unstructured{Object: fields}
	if items, ok := fields["items"].([]any); ok && strings.HasSuffix(o.GetKind(), "List") {
		for _, item := range items {
			if objects, err = appendObjects(objects, item); err != nil {
				return nil, err
			}
		}
		return objects, nil
	}
	if kind := meantKind(value); kind != "" && !isOurs(o) {
		return nil, fmt.Errorf("%s needs the keys kind and apiVersion at the top, with the group %s or %s", kind, bootstrapGroup, controlPlaneGroup)
	}
	if o.GetAPIVersion() == "" || o.GetKind() == "" {
		return objects, nil
	}
	// What `kubectl get` adds belongs to another API server.
	delete(fields, "status")
	for _, key := range []string{"uid", "resourceVersion", "generation", "managedFields", "ownerReferences"} {
		unstructured.RemoveNestedField(fields, "metadata", key)
	}
	return append(objects, o), nil
}

// meantKind returns the kind of RKE2's that a document names, also with a mistake that would hide the object.
func meantKind(value any) string {
	items, _ := value.([]any)
	for _, item := range items {
		if kind := meantKind(item); kind != "" {
			return kind
		}
	}
	fields, _ := value.(map[string]any)
	for key, value := range fields {
		if kind, _ := value.(string); strings.EqualFold(key, "kind") && strings.HasPrefix(strings.ToUpper(kind), "RKE2") {
			return kind
		}
	}
	return ""
}
