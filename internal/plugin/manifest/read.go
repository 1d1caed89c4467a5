package manifest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/cli-runtime/pkg/resource"
)

const (
	// MaxSize is the maximum size of a file, and of all objects of a directory or a URL, in bytes.
	MaxSize = 8 << 20
	// readTimeout limits the reading of URLs and of remote bases. kubectl's library has no limit.
	readTimeout = 2 * time.Minute
	// standardInput is the name of the standard input in place of a file.
	standardInput = "-"
)

var errTooLarge = fmt.Errorf("the manifest is larger than %d MiB", MaxSize>>20)

// Files are the values of -f, -k and -R.
type Files resource.FilenameOptions

// IsEmpty reports whether no file is named.
func (f Files) IsEmpty() bool { return len(f.Filenames) == 0 && f.Kustomize == "" }

// Read returns the objects that kubectl apply would send, in the same order. A list stands for its items.
func (f Files) Read(ctx context.Context, stdin io.Reader) (Manifest, error) {
	if first := slices.Index(f.Filenames, standardInput); first >= 0 && slices.Contains(f.Filenames[first+1:], standardInput) {
		return nil, resource.StdinMultiUseError
	}
	if f.Kustomize != "" {
		return f.readWithin(ctx, f.Kustomize)
	}
	out := Manifest{}
	for _, name := range f.Filenames {
		objects, err := f.readOne(ctx, name, stdin)
		if err != nil {
			return nil, err
		}
		out = append(out, objects...)
	}
	return out, nil
}

// readOne opens a file or a pipe itself, because kubectl's library reads without a limit.
func (f Files) readOne(ctx context.Context, name string, stdin io.Reader) (Manifest, error) {
	if name == standardInput {
		return Read(stdin, "the standard input")
	}
	if info, err := os.Stat(name); err != nil || info.IsDir() {
		return Files{Filenames: []string{name}, Recursive: f.Recursive}.readWithin(ctx, name)
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // only read
	return Read(file, name)
}

// readWithin leaves the finding of the files to kubectl's library, which takes no context.
func (f Files) readWithin(ctx context.Context, source string) (Manifest, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	var objects Manifest
	done := make(chan error, 1)
	go func() {
		var err error
		objects, err = build(source, func(b *resource.Builder) { b.FilenameParam(false, (*resource.FilenameOptions)(&f)) })
		done <- err
	}()
	select {
	case err := <-done:
		return objects, err
	case <-ctx.Done():
		return nil, fmt.Errorf("failed to read %s: %w", source, ctx.Err())
	}
}

// Read returns the objects of one file, which errors name as source.
func Read(r io.Reader, source string) (Manifest, error) {
	data, err := io.ReadAll(io.LimitReader(r, MaxSize+1))
	if len(data) > MaxSize {
		err = errTooLarge
	}
	if err != nil {
		return nil, fmt.Errorf("failed to read %s: %w", source, err)
	}
	// The library decodes UTF-16 only in the files that it opens itself.
	decoded := transform.NewReader(bytes.NewReader(data), unicode.BOMOverride(unicode.UTF8.NewDecoder()))
	return build(source, func(b *resource.Builder) { b.Stream(decoded, source) })
}

func build(source string, addInput func(*resource.Builder)) (Manifest, error) {
	checked := &documents{}
	builder := resource.NewLocalBuilder().Unstructured().Schema(checked).Flatten()
	addInput(builder)
	infos, err := builder.Do().Infos()
	if err := cmp.Or(checked.refusal, err); err != nil {
		return nil, fmt.Errorf("failed to read %s: %w", source, err)
	}
	out := Manifest{}
	for _, info := range infos {
		if object, ok := info.Object.(*unstructured.Unstructured); ok {
			out = append(out, Object{Unstructured: *object, Source: cmp.Or(info.Source, source)})
		}
	}
	return out, nil
}

// documents refuses a document before the library does. The errors of the library quote the document, which may be a
// Secret, and name the types of Go.
type documents struct {
	count, size int
	refusal     error
}

// ValidateBytes implements resource.ContentValidator.
func (d *documents) ValidateBytes(data []byte) error {
	d.count++
	d.size += len(data)
	var object map[string]any
	_ = utiljson.Unmarshal(data, &object) // what is no map has no kind
	if d.size > MaxSize {
		d.refusal = errTooLarge
	} else if err := checkObject(object); err != nil {
		d.refusal = fmt.Errorf("object %d: %w", d.count, err)
	}
	return d.refusal
}

func checkObject(content map[string]any) error {
	object := unstructured.Unstructured{Object: content}
	if kind := object.GroupVersionKind(); kind.Version == "" || kind.Kind == "" {
		return errors.New("not a Kubernetes object with apiVersion and kind")
	}
	if items, isList := content["items"]; isList {
		list, _ := items.([]any)
		for i, item := range list {
			member, _ := item.(map[string]any)
			if err := checkMetadata(member); err != nil {
				return fmt.Errorf("item %d: %w", i+1, err)
			}
		}
		return nil
	}
	if err := checkMetadata(content); err != nil {
		return fmt.Errorf("%s: %w", object.GetKind(), err)
	}
	return nil
}

func checkMetadata(object map[string]any) error {
	metadata, _ := object["metadata"].(map[string]any)
	texts := map[string]any{"name": metadata["name"], "namespace": metadata["namespace"]}
	for _, list := range []string{"labels", "annotations"} {
		entries, isMap := metadata[list].(map[string]any)
		if !isMap && metadata[list] != nil {
			return fmt.Errorf("metadata.%s must be a map", list)
		}
		for key, value := range entries {
			texts[list+"["+key+"]"] = value
		}
	}
	for _, path := range slices.Sorted(maps.Keys(texts)) {
		if _, isText := texts[path].(string); !isText && texts[path] != nil {
			return fmt.Errorf("metadata.%s must be a text: put it in quotes", path)
		}
	}
	if name, _ := metadata["name"].(string); name == "" {
		return errors.New("metadata.name is missing; for a kustomization, use -k")
	}
	return nil
}
