package render

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"reflect"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/yamlsize"
)

// All teams share the managers, so the input of one machine has limits. They are far above what fits into a Secret.
const (
	// MaxInput is the maximum size of all texts, with the content of each reference.
	MaxInput = 4 << 20
	// maxItems is the maximum number of items in all lists and maps.
	maxItems = 4096
	// maxUnpacked is the maximum size of all compressed files. The rules read maxHead bytes of each, and maxHeads of all.
	maxUnpacked, maxHead, maxHeads = 64 << 20, 1 << 20, 8 << 20
	// maxRestored is the maximum size of all expressions that replace their marks.
	maxRestored = 2 * MaxInput
)

// inputSize sums up the input of one machine.
type inputSize struct{ bytes, items int }

// Oversize returns why the settings and their contents are too large to be looked at, empty if they are not. Other
// functions take such settings for empty, or refuse them.
func Oversize(in Input) string {
	var size inputSize
	texts := make([]string, 0, 32)
	for _, part := range []any{&in.Config, &in.Server, &in.Contents} {
		size.add(reflect.ValueOf(part), &texts)
	}
	if size.items > maxItems {
		return fmt.Sprintf("the lists and maps of the settings have more than %d items", maxItems)
	}
	if size.bytes > MaxInput {
		return fmt.Sprintf("the settings and the referenced contents have more than %d MiB", MaxInput>>20)
	}
	if unpacksBeyond(&in, maxHead, maxHeads) {
		return fmt.Sprintf("the first MiB of all compressed files adds up to more than %d MiB", maxHeads>>20)
	}
	// A tag can begin in one command and end in another.
	commands := strings.Join(in.Config.PreRKE2Commands, "\n") + "\n" + strings.Join(in.Config.PostRKE2Commands, "\n")
	return tooManyTags(texts, commands)
}

// add adds a value, and collects its texts.
func (s *inputSize) add(v reflect.Value, texts *[]string) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		s.add(v.Elem(), texts)
	case reflect.Struct:
		for i := range v.NumField() {
			s.add(v.Field(i), texts)
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			s.bytes += v.Len()
			if s.bytes <= MaxInput {
				*texts = append(*texts, string(v.Bytes()))
			}
			return
		}
		s.items += v.Len()
		for i := 0; i < v.Len() && s.items <= maxItems; i++ {
			s.add(v.Index(i), texts)
		}
	case reflect.Map:
		s.items += v.Len()
		for entries := v.MapRange(); entries.Next() && s.items <= maxItems; {
			s.add(entries.Key(), texts)
			s.add(entries.Value(), texts)
		}
	case reflect.String:
		s.bytes += v.Len()
		if v.Len() > 0 {
			*texts = append(*texts, v.String())
		}
	default:
	}
}

// unpacksBeyond reports whether the compressed files have more than total bytes, if at most each bytes of a file count.
func unpacksBeyond(in *Input, each, total int64) bool {
	for _, f := range userFiles(in) {
		content, _ := f.withoutBase64()
		if packed, err := gzip.NewReader(bytes.NewReader(content)); err == nil {
			n, _ := io.CopyN(io.Discard, packed, min(each, total+1)) // check reports damaged content
			total -= n
			if total < 0 {
				return true
			}
		}
	}
	return false
}

// refusesSize reports whether the input is too large to be rendered, and adds the problem.
func (in *Input) refusesSize() bool {
	why := Oversize(*in)
	if why == "" && unpacksBeyond(in, maxUnpacked+1, maxUnpacked) {
		why = fmt.Sprintf("the compressed files have more than %d MiB when unpacked", maxUnpacked>>20)
	}
	if why != "" {
		in.refuse("", "%s: %s", why, tooLargeRemedy)
	}
	return why != ""
}

const tooLargeRemedy = "put large content into the machine image, or download the content in preRKE2Commands"

// withinLimits returns the input, without its settings if these are too large.
func (in Input) withinLimits() Input {
	if Oversize(in) != "" {
		var none Input
		in.Config, in.Server, in.Contents = none.Config, none.Server, none.Contents
	}
	return in
}

// checkRestored refuses settings whose expressions were repeated too often, as by aliases of YAML.
func (in *Input) checkRestored() {
	if in.instanceData != nil && in.instanceData.restored > maxRestored {
		in.refuse("", "the expressions for cloud-init are repeated to more than %d MiB: remove aliases, or shorten the expressions", maxRestored>>20)
	}
}

// UserDataFit reports whether all values of additionalUserData.data may be decoded, as written and as rendered.
func UserDataFit(data map[string]string) bool {
	if len(data) == 0 {
		return true
	}
	in := Input{}
	in.Config.AgentConfig.AdditionalUserData = bootstrapv1.AdditionalUserData{Data: data}
	if Oversize(in) != "" {
		return false
	}
	var written, rendered yamlsize.Budget
	for _, text := range data {
		if written.Take(text) != nil || rendered.Take(string(textFile([]byte((&instanceData{}).takeFromText(text))))) != nil {
			return false
		}
	}
	return true
}
