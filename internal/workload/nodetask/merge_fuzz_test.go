package nodetask

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	yamlv2 "go.yaml.in/yaml/v2"

	"github.com/drover-project/drover/internal/render/hostchange"
)

// configs are forms that users write.
var configs = []string{
	"", "k: old", "---\n# top\na: it's # \"\nk: 'old'\n", "\"k\" : old\n'k+': [b]\n", "k+: a\nk+:\n- b\n", "k: a\nk: b\n",
	"k:\n- a\n# why\n- 'b'\n-   \"c\"\nz: 1\n", "k: # x\r\n  - a\r\n  - b\r\n\r\nz: 1\r\n", "\ufeffk: old\n", "k: old\n...\n", "%YAML 1.1\n---\nk: a\n",
	"k: [a, 'b c',\n  \"d\", ] # x\n", "k: [\n  a,\n  b\n]\n", "k: a\n  b\n\n  c\n", "k: \"a\\\n  b\\x41\\u00e9\n\n c\"\n",
	"k: |\n  a\n\n  b\nz: 1\n", "k:\n  - |-\n    a\n  - b\n", "a: >+2\n   \"x\n  [\n\nk: old\n", "a:\n  - b: |\n      '\n    c: 'd'\nk: old\n",
	"a: &x [b]\nk: *x\n", "a: &x !!str 'b'\nc: *x\nk: old\n", "a: &x {k: b}\n<<: *x\n", "? k\n: old\n", "a: b\n  \"c\nk: old\nd: e\"\n",
	"{\n  \"a\": true,\n  \"k\": [\"a\", \"b\"],\n  \"k+\": \"c\"\n}", "{\"k\":1}\n", "k: ~\n", "k: 5\n", "k:\n- true\n- 10.0.0.1\n- ::1\n",
	"--- # c\nk: |\n  a\n---\nk: b\n", "\ufeff{\"k\": \"a\"}",
}

// yamlPieces replace the bytes that YAML forbids. The fuzzer sees no coverage of awk, and needs this help.
var yamlPieces = []string{
	"\nk: ", "\nk:", "\nk+: ", "\na: ", "\n\"k\": ", "\nk: old\n", "\n- ", "\n  - ", "\n  ", "\n    ", "\n", "\r\n", "\n  # c\n", " # c", "\n---\n",
	"|\n  ", "|-\n    ", ">\n  ", "|+1\n ", "'", "\"", "''", "\"b\"", "\\", "[", "]", "[a, ", "{", "}", "{b: c}", ", ", ": ", "? ", "- ", " ", "\t",
	"&x ", "*x", "!!str ", "old", "new", "null", "~", "Yes", "off", "0644", "1.0", "1e3", "0x1F", "\u00a0", "\u2028", "\u0085", "\ufeff",
}

func withPieces(text string) string {
	var out strings.Builder
	for i, r := range text {
		if r == utf8.RuneError || (r < ' ' && !strings.ContainsRune("\t\r\n", r)) {
			out.WriteString(yamlPieces[int(text[i])%len(yamlPieces)])
		} else {
			out.WriteRune(r)
		}
	}
	return out.String()
}

// FuzzConfigMerge compares merge.awk with the YAML parser of RKE2. The program may refuse a file, but must not read or
// write anything else than RKE2 would read. The bits of was and want choose the values of the key k in both specs.
func FuzzConfigMerge(f *testing.F) {
	for _, config := range configs {
		f.Add(config, "new", false, uint8(2), uint8(1))
		f.Add(config, "a: 'b' #\n", true, uint8(6), uint8(5))
	}
	f.Fuzz(func(t *testing.T, config, value string, isList bool, was, want uint8) {
		config, value = withPieces(config), withPieces(value)
		before, err := asRKE2(config)
		if err != nil {
			return
		}
		checkShow(t, config, before)
		spelled := spellingOf(config, before)
		values := append([]string{value}, spelled...)
		s := hostchange.Setting{Key: "k", List: isList, Old: choose(values, was, isList), New: choose(values, want, isList)}
		merged, failure := merge(t, config, s)
		t.Logf("%q with %#v becomes %q %s", config, s, merged, failure)
		if failure != "" {
			if merged != "" || !strings.HasPrefix(failure, "failed to change the key k ") {
				t.Error("the failure is no refusal")
			}
			return
		}
		after, err := asRKE2(merged)
		if err != nil || !slices.Equal(before.others, after.others) {
			t.Fatalf("the other keys were %q, and are %q: %v", before.others, after.others, err)
		}
		if got, want := nonEmpty(after.own), nonEmpty(expectedItems(t, s, spelled, before.own)); !slices.Equal(got, want) {
			t.Errorf("RKE2 reads %q, want %q", got, want)
		}
		if before.name == nil && !slices.Equal(after.effective, slices.Concat(after.own, before.effective)) {
			t.Errorf("the new key hides k+: %q", after.effective)
		}
		if !isList && len(after.own) > 0 && len(s.New) == 0 {
			t.Error("the key stays")
		}
		if again, failure := merge(t, merged, s); again != merged {
			t.Errorf("the second merge gives %q %s", again, failure)
		}
	})
}

func choose(values []string, bits uint8, isList bool) []string {
	var out []string
	for i, value := range values {
		if bits>>i&1 == 1 && (isList || out == nil) {
			out = append(out, value)
		}
	}
	if bits >= 128 {
		slices.Reverse(out)
	}
	return out
}

// reading is a file as RKE2 reads it (k3s-io/k3s: pkg/configfilearg).
type reading struct {
	// name is the key k with its white space, nil if the file lacks the key.
	name any
	// own are the items of k, effective those of k and k+, and others all entries but k.
	own, effective, others []string
}

func asRKE2(config string) (reading, error) {
	var entries yamlv2.MapSlice
	err := yamlv2.Unmarshal([]byte(config), &entries)
	var r reading
	for _, entry := range entries {
		values, isList := entry.Value.([]any)
		if !isList {
			values = []any{entry.Value}
		}
		var items []string
		for _, value := range values {
			items = append(items, argument(value))
		}
		switch argument(entry.Key) {
		case "k":
			r.name, r.own, r.effective = entry.Key, items, slices.Clone(items)
			continue
		case "k+":
			r.effective = append(r.effective, items...)
		}
		r.others = append(r.others, fmt.Sprintf("%v: %q", entry.Key, items))
	}
	return r, err
}

// argument returns a value as RKE2 puts it on its command line. No key takes a map, so only the words of a nested value count.
func argument(value any) string {
	switch value.(type) {
	case nil:
		return ""
	case []any, yamlv2.MapSlice:
		return strings.Join(strings.Fields(fmt.Sprint(value)), "")
	default:
		return strings.TrimSpace(fmt.Sprint(value))
	}
}

// spelling has the items as they are written, such as 0644 where RKE2 reads 420. The merge recognizes items by that.
type spelling []string

func (s *spelling) UnmarshalYAML(decode func(any) error) error {
	var one string
	if decode((*[]string)(s)) != nil && decode(&one) == nil {
		*s = spelling{one}
	}
	return nil
}

// UnmarshalText gets the texts "null" and "~", for which the parser does not call UnmarshalYAML.
func (s *spelling) UnmarshalText(text []byte) error {
	*s = spelling{string(text)}
	return nil
}

func spellingOf(config string, r reading) []string {
	if r.name == nil {
		return nil // The map would answer with the YAML key null.
	}
	var keys map[any]spelling
	_ = yamlv2.Unmarshal([]byte(config+"\n"), &keys) // The merge must refuse what fails here.
	return keys[r.name]
}

// expectedItems applies the rules of docs/node-tasks.md.
func expectedItems(t *testing.T, s hostchange.Setting, spelled, read []string) []string {
	if !s.List {
		have := strings.Join(spelled, ",")
		if have != "" && !slices.Contains(slices.Concat(s.Old, s.New), have) {
			t.Errorf("the user's value %q is not refused", have)
		}
		// RKE2 splits the keys that take a list at commas.
		if slices.Equal(s.New, []string{have}) && slices.Equal(nonEmpty(spelled), nonEmpty(read)) {
			return read
		}
		return s.New
	}
	queue := slices.DeleteFunc(slices.Clone(s.New), func(v string) bool { return slices.Contains(s.Old, v) && !slices.Contains(spelled, v) })
	var out []string
	for i, item := range spelled {
		if !slices.Contains(slices.Concat(s.Old, s.New), item) {
			out = append(out, read[i])
		} else if len(queue) > 0 {
			out, queue = append(out, queue[0]), queue[1:]
		}
	}
	return append(out, queue...)
}

func nonEmpty(items []string) []string {
	var out []string
	for _, item := range items {
		if text := strings.TrimSpace(item); text != "" {
			out = append(out, text)
		}
	}
	return out
}

func show(t *testing.T, mode, config string) (output, failure string) {
	t.Helper()
	return awk(t, map[string]string{"config": config}, "scalar k\n", "-v", "show="+mode, "-f", "merge.awk", "-", "config")
}

// checkShow checks what the rotation of the token and the demands of a release read.
func checkShow(t *testing.T, config string, r reading) {
	last := strings.Join(r.own[max(0, len(r.own)-1):], "")
	if got, failure := show(t, "1", config); failure == "" && strings.TrimSuffix(got, "\n") != last {
		t.Errorf("%q: the value is %q, but RKE2 reads %q", config, got, last)
	}
	facts, failure := show(t, "all", config)
	var got, want []string
	for line := range strings.Lines(facts) {
		if _, item, isItem := strings.Cut(strings.TrimSuffix(line, "\n"), "\t"); !isItem {
			got = nil
		} else if item != "" {
			got = append(got, item)
		}
	}
	for _, item := range nonEmpty(r.effective) {
		want = append(want, strings.NewReplacer("\t", " ", "\r", " ", "\n", " ").Replace(item))
	}
	if failure == "" && !slices.Equal(got, want) {
		t.Errorf("%q: the items are %q, but RKE2 reads %q", config, got, want)
	}
}
