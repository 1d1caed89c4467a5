package workload

import (
	"bytes"
	"reflect"
	"strconv"
	"strings"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
)

// Two bytes of a reply can decode into an empty Pod of more than a kilobyte. A limit for bytes therefore protects no
// memory, and this file estimates the memory before a reply is decoded.

const (
	// largestObject is more than the size of any struct of Kubernetes, without what the struct points to.
	largestObject = 2048
	// entrySize is the size of one entry of a map, or of one value of an unstructured object.
	entrySize = 64
	// mapSize is the size of a small map.
	mapSize = 320
)

// protobufPrefix begins each object that Kubernetes encodes with Protocol Buffers.
var protobufPrefix = []byte("k8s\x00")

// decodedSize estimates the memory of the objects in a reply, without their texts. isTyped is false if the reply may be
// decoded into an unstructured object.
func decodedSize(reply []byte, isTyped bool) int64 {
	message, isProtobuf := bytes.CutPrefix(reply, protobufPrefix)
	if !isProtobuf {
		return jsonSize(reply, isTyped)
	}
	var envelope runtime.Unknown
	if envelope.Unmarshal(message) != nil {
		return 0 // the decoder fails in the same way
	}
	kind, isKnown := layouts().byKind[envelope.TypeMeta]
	if !isKnown {
		// The decoder assumes the kind that the caller expects.
		return int64(len(envelope.Raw)) / 2 * largestObject
	}
	return kind.sizeOf(envelope.Raw)
}

// layout has the fields of a struct by their number in Protocol Buffers.
type layout map[protowire.Number]field

type field struct {
	// size is the memory that each occurrence of the field needs outside the struct.
	size int64
	// inner is nil unless the value is a struct.
	inner layout
	// isPacked is true for a list of numbers, in which each byte can be an item.
	isPacked bool
}

func (l layout) sizeOf(message []byte) (size int64) {
	for len(message) > 0 {
		number, wire, length := protowire.ConsumeField(message)
		if length < 0 {
			// The decoder of Kubernetes accepts more than protowire does.
			return size + int64(len(message))/2*largestObject
		}
		f := l[number]
		size += f.size
		if wire == protowire.BytesType {
			_, _, tag := protowire.ConsumeTag(message)
			value, _ := protowire.ConsumeBytes(message[tag:])
			if f.inner != nil {
				size += f.inner.sizeOf(value)
			} else if f.isPacked {
				size += f.size * int64(len(value))
			}
		}
		message = message[length:]
	}
	return size
}

// jsonSize adds up the values of a JSON text. A value counts as the largest field of Kubernetes that has its key.
func jsonSize(text []byte, isTyped bool) (size int64) {
	var key []byte
	var items []int64 // for each open array the size of an item, and zero for each open object
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			end := endOfString(text, i+1)
			key = text[i+1 : end]
			i = end
		case ':':
			size += sizeOfKey(key, isTyped)
		case '[':
			items = append(items, max(sizeOfKey(key, isTyped), entrySize))
			size += entrySize
		case '{':
			items = append(items, 0)
			if !isTyped {
				size += mapSize
			}
		case ']', '}':
			items = items[:max(len(items)-1, 0)]
		case ',':
			if len(items) > 0 {
				size += items[len(items)-1]
			}
		}
		if size > largestReply || len(items) > deepestJSON {
			return largestReply + 1
		}
	}
	return size
}

// deepestJSON is the limit of Go's decoder.
const deepestJSON = 10000

func endOfString(text []byte, i int) int {
	for ; i < len(text) && text[i] != '"'; i++ {
		if text[i] == '\\' {
			i++
		}
	}
	return min(i, len(text))
}

func sizeOfKey(key []byte, isTyped bool) int64 {
	size, isField := layouts().byKey[string(key)]
	switch {
	case isField && isTyped:
		return size
	case bytes.HasPrefix(key, []byte(`k:{`)):
		return entrySize // managed fields have escaped quotes
	case bytes.ContainsRune(key, '\\'):
		return largestObject // may be any field
	default:
		return max(size, entrySize)
	}
}

// allLayouts describes the types of Kubernetes.
type allLayouts struct {
	byKind map[runtime.TypeMeta]layout
	byType map[reflect.Type]layout
	// byKey has the largest size of the fields with a key in JSON.
	byKey map[string]int64
}

var layouts = sync.OnceValue(func() *allLayouts {
	all := &allLayouts{byKind: map[runtime.TypeMeta]layout{}, byType: map[reflect.Type]layout{}, byKey: map[string]int64{}}
	metadata := runtime.NewScheme()
	_ = metav1.AddMetaToScheme(metadata) // never fails
	for _, scheme := range []*runtime.Scheme{clientgoscheme.Scheme, metadata} {
		for kind, t := range scheme.AllKnownTypes() {
			all.byKind[runtime.TypeMeta{APIVersion: kind.GroupVersion().String(), Kind: kind.Kind}] = all.of(t)
		}
	}
	return all
})

func (all *allLayouts) of(t reflect.Type) layout {
	if known, found := all.byType[t]; found || t.Kind() != reflect.Struct {
		return known
	}
	l := layout{}
	all.byType[t] = l
	for declared := range t.Fields() {
		if !declared.IsExported() {
			continue
		}
		f := all.fieldOf(declared.Type)
		key, _, _ := strings.Cut(declared.Tag.Get("json"), ",")
		all.byKey[key] = max(all.byKey[key], f.size)
		if parts := strings.Split(declared.Tag.Get("protobuf"), ","); len(parts) > 1 {
			number, _ := strconv.ParseInt(parts[1], 10, 32) // zero is no field
			l[protowire.Number(number)] = f
		}
	}
	return l
}

func (all *allLayouts) fieldOf(t reflect.Type) field {
	switch t.Kind() {
	case reflect.Pointer:
		return field{size: int64(t.Elem().Size()), inner: all.of(t.Elem())}
	case reflect.Slice:
		item := t.Elem()
		return field{size: int64(item.Size()), inner: all.of(item), isPacked: item.Kind() == reflect.Int32 || item.Kind() == reflect.Int64}
	case reflect.Map:
		const value = 2 // the number of the value in an entry
		return field{size: entrySize + int64(t.Elem().Size()), inner: layout{value: all.fieldOf(t.Elem())}}
	default:
		return field{inner: all.of(t)}
	}
}
