package nodetask

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/test/support/need"
)

// awk runs a program of the folder sh in a folder with the files.
func awk(t *testing.T, files map[string]string, input string, args ...string) (output, failure string) {
	t.Helper()
	cmd := exec.Command(need.Program(t, "awk", "mawk"), args...)
	cmd.Dir, cmd.Env, cmd.Stdin = t.TempDir(), []string{"LC_ALL=C", "PATH=" + os.Getenv("PATH")}, strings.NewReader(input)
	files["merge.awk"], files["redact.awk"] = script("merge.awk"), script("redact.awk")
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(cmd.Dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if (err != nil) != (stderr.Len() > 0) {
		t.Fatalf("awk ended with %v and wrote %q", err, stderr.String())
	}
	return string(out), stderr.String()
}

func merge(t *testing.T, config string, settings ...hostchange.Setting) (merged, failure string) {
	t.Helper()
	unended := "unended=1"
	if strings.HasSuffix(config, "\n") {
		unended = "unended=0"
	}
	return awk(t, map[string]string{"settings": settingLines(settings), "config": config}, "", "-v", unended, "-f", "merge.awk", "settings", "config")
}

func scalar(was, want string) hostchange.Setting {
	return hostchange.Setting{Key: "k", Old: strings.Fields(was), New: strings.Fields(want)}
}

func list(was, want string) hostchange.Setting {
	s := scalar(was, want)
	s.List = true
	return s
}

func TestMergeChangesOnlyItsKey(t *testing.T) {
	for name, c := range map[string]struct {
		config  string
		setting hostchange.Setting
		want    string
	}{
		"scalar":            {"---\n# top\na:   'x'  # y\nk: old # why\n\n# next\nkk: 1\n", scalar("old", "new"), "---\n# top\na:   'x'  # y\nk: \"new\"\n\n# next\nkk: 1\n"},
		"already new":       {"k: 'new'\n", scalar("old", "new"), "k: 'new'\n"},
		"absent":            {"a: 1\n", scalar("old", "new"), "a: 1\nk: \"new\"\n"},
		"absent, unchanged": {"a: 1\n", scalar("old", "old"), "a: 1\nk: \"old\"\n"},
		"null":              {"k: null\n", scalar("", "new"), "k: \"new\"\n"},
		"empty file":        {"", scalar("", "new"), "k: \"new\"\n"},
		"removed":           {"\"k\": old\na: 1\n", scalar("old", ""), "a: 1\n"},
		"removed and gone":  {"a: 1\n", scalar("old", ""), "a: 1\n"},
		"number":            {"k: 5\n", hostchange.Setting{Key: "k", Plain: true, Old: []string{"5"}, New: []string{"7"}}, "k: 7\n"},
		"unknown previous":  {"k: x\n", hostchange.Setting{Key: "k", Old: []string{hostchange.Unknown}, New: []string{"y"}}, "k: \"y\"\n"},
		"no last line end":  {"k: old\na: 1", scalar("old", "new"), "k: \"new\"\na: 1"},
		"appended to that":  {"a: 1", scalar("", "new"), "a: 1\nk: \"new\"\n"},
		"CRLF":              {"k: old\r\na: 1\r\n", scalar("old", "new"), "k: \"new\"\na: 1\r\n"},
		"nested namesake":   {"a: |\n  k: old\nk: old\n", scalar("old", "new"), "a: |\n  k: old\nk: \"new\"\n"},
		"other key twice":   {"node-name: a\nk: old\nnode-name: b\n", scalar("old", "new"), "node-name: a\nk: \"new\"\nnode-name: b\n"},
		"list of one":       {"k:\n- old\n", scalar("old", "new"), "k: \"new\"\n"},
		"user's items":      {"k:\n- a\n- 'b'\n- mine # why\nz: 1\n", list("a b", "c b d"), "k:\n- \"c\"\n- 'b'\n- mine # why\n- \"d\"\nz: 1\n"},
		"indented":          {"k: # x\n    # y\n    - a\n    - mine\n", list("a", "b"), "k: # x\n    # y\n    - \"b\"\n    - mine\n"},
		"edited item":       {"k:\n  - id=metal3://1234\n", list("id=metal3://UUID", "id=metal3://UUID b"), "k:\n  - id=metal3://1234\n  - \"b\"\n"},
		"order":             {"k:\n- a\n- b\n", list("a b", "b a"), "k:\n- b\n- a\n"},
		"emptied":           {"k:\n- a\nz: 1\n", list("a", ""), "z: 1\n"},
		"emptied but mine":  {"k:\n- a\n- mine\n", list("a", ""), "k:\n- mine\n"},
		"flow":              {"k: [a, 'm, n',\n  \"b\"] # x\n", list("a b", "b"), "k:\n  - \"b\"\n  - \"m, n\"\n"},
		"flow, already new": {"k: [a, b]\n", list("a", "a b"), "k: [a, b]\n"},
		"empty flow":        {"k: []\n", list("", "a"), "k:\n  - \"a\"\n"},
		"scalar as list":    {"k: a\n", list("a", "a b"), "k:\n  - \"a\"\n  - \"b\"\n"},
		"before the plus":   {"k+:\n- mine\n", list("", "a"), "k:\n  - \"a\"\nk+:\n- mine\n"},
		"key in quotes":     {"a: \"x\nk: old\nb: y\"\n", scalar("old", "new"), "a: \"x\nk: old\nb: y\"\nk: \"new\"\n"},
		"key in braces":     {"a: {\nk: old\n  }\n", scalar("old", "new"), "a: {\nk: old\n  }\nk: \"new\"\n"},
		"similar keys":      {"\"k:x\": old\nk': old\n", scalar("old", "new"), "\"k:x\": old\nk': old\nk: \"new\"\n"},
		"hash in a block":   {"k:\n- a\n- |\n  b\n  # c\n", list("a", "a d"), "k:\n- a\n- |\n  b\n  # c\n- \"d\"\n"},
		"after a block":     {"a: |\n  x\nk: old\n  # c\n", scalar("old", ""), "a: |\n  x\n# c\n"},
		"before a tab":      {"k: old\n \t# c\n", scalar("old", "new"), "k: \"new\"\n# c\n"},
		"types of items":    {"k: [yes, 0644, ~]\n", list("", "a"), "k:\n  - yes\n  - 0644\n  - \"\"\n  - \"a\"\n"},
		"octal number":      {"k: 0644\n", scalar("0600", "0644"), "k: \"0644\"\n"},
		"commented null":    {"k: null # c\n", list("", "a"), "k:\n  - \"a\"\n"},
		"escapes of items":  {"k: [\"a\\e\\Nb\"]\n", list("", "a"), "k:\n  - \"a\\x1b\\x85b\"\n  - \"a\"\n"},
		"removed if empty":  {"k: \"\"\na: 1\n", scalar("old", ""), "a: 1\n"},
		"quotes in texts":   {"a: it's\n  \"b\nc: >\n  [\nk: old\n", scalar("old", "new"), "a: it's\n  \"b\nc: >\n  [\nk: \"new\"\n"},
		"equal numbers":     {"k:\n- 1.0\n- 01\n", list("1", "2"), "k:\n- 1.0\n- 01\n- \"2\"\n"},
	} {
		got, failure := merge(t, c.config, c.setting)
		if got != c.want || failure != "" {
			t.Errorf("%s: got %q %s, want %q", name, got, failure, c.want)
		}
		if again, failure := merge(t, got, c.setting); again != got {
			t.Errorf("%s: the second merge gives %q %s", name, again, failure)
		}
		if err := yaml.Unmarshal([]byte(got), new(any)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestMergeRefusesWhatItCannotKeep(t *testing.T) {
	for config, cause := range map[string]string{
		"k: s3cret\n": "neither", "k: [old, s3cret]\n": "neither", "k: old\nk: s3cret\n": "more than once",
		"k: &s3cret old\n": "form", "k: *s3cret\n": "form", "k: !!str old\n": "form", "k: >\n  old\n": "form", "k:\n  s3cret: old\n": "form",
		"k: {s3cret: old}\n": "form", "k: \"old\n": "form", "k: [old\n": "form", "k:\n  - old\n- s3cret\n": "form", "k:\n- - old\n": "form",
		"k:\n- old\n  - s3cret\n": "neither", "k:\n- 'old'\n  - s3cret\n": "form", "k: [[old]]\n": "form",
		"{k: old}\n": "document", "  k: old\n": "document", "k: old\n---\nk: s3cret\n": "document", "<<: {k: s3cret}\n": "document",
		"---\n---\nk: old\n": "document", "\"\\x6b\": old\n": "document", "a: 1\rk: old\n": "line break", "# a\u2028k: old\n": "line break",
		"a: 's3cret\nk: old\n": "no end", "k: |-\n  old\n  # s3cret\n": "neither",
	} {
		got, failure := merge(t, config, scalar("old", "new"))
		if got != "" || !strings.Contains(failure, "the key k ") || !strings.Contains(failure, cause) || strings.Contains(failure, "s3cret") {
			t.Errorf("%q: got %q and %q, want a failure with %q", config, got, failure, cause)
		}
	}
}

func TestShowPrintsWhatRKE2Reads(t *testing.T) {
	for config, want := range map[string]string{
		"k: \" a\u00a0\"": "a\n", "k: |\n  a\n": "a\n", "k: [a, b]": "b\n", "k: Yes": "true\n", "k: NULL # c": "", "k: 12": "12\n", "k: '012'": "012\n",
		"k: \"a\\\n\n  b\"": "a\nb\n",
	} {
		if got, failure := show(t, "1", config); got != want || failure != "" {
			t.Errorf("%q: got %q %s, want %q", config, got, failure, want)
		}
	}
	if got, failure := show(t, "1", "k: 012"); got != "" || !strings.Contains(failure, "in quotes") {
		t.Errorf("an octal number: got %q and %q", got, failure)
	}
}

// The writers are those of Drover and CAPRKE2. They fold long lines, and choose quotes and blocks by the content.
func TestMergeAgreesWithAYAMLParser(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	parts := []string{
		"a", "x=1", " ", " ", "'", `"`, `\`, "#", ": ", "- ", "$(id)", "`id`", "%s", "&", "*", "[", ",", "é", "\u2028", "😀", "\t", "\x01", "\n", "true", "007",
		"a text with so many words that the line is longer than eighty characters and is folded",
	}
	unique := 0
	text := func() string {
		out := parts[random.IntN(len(parts)-5)]
		for range random.IntN(5) {
			out += parts[random.IntN(len(parts))]
		}
		unique++
		// A block that begins with white space, or has other line breaks, is not supported.
		if strings.Contains(out, "\n") {
			return fmt.Sprint(unique, strings.ReplaceAll(out, "\u2028", ""), ".", strings.Repeat("\n", unique%2))
		}
		return fmt.Sprint(strings.ReplaceAll(out, "\u2028", "\u2028\x01"), unique)
	}
	for i := range 150 {
		was, want, kept, gone, added, mine, other := text(), text(), text(), text(), text(), text(), text()
		config, err := []func(any) ([]byte, error){yaml.Marshal, yamlv3.Marshal}[i%2](map[string]any{"l": []string{kept, gone, mine}, "m": other, "s": was})
		if err != nil {
			t.Fatal(err)
		}
		merged, failure := merge(t, string(config),
			hostchange.Setting{Key: "l", List: true, Old: []string{kept, gone}, New: []string{kept, added}},
			hostchange.Setting{Key: "s", Old: []string{was}, New: []string{want}})
		var got map[string]any
		err = yaml.UnmarshalStrict([]byte(merged), &got)
		if expected := (map[string]any{"l": []any{kept, added, mine}, "m": other, "s": want}); err != nil || !reflect.DeepEqual(got, expected) {
			t.Fatalf("%s\nbecame\n%s\n%s %v\nwant %q", config, merged, failure, err, expected)
		}
	}
}

func TestRedactionHidesSecretsAndKeepsTheCause(t *testing.T) {
	change := hostchange.Change{
		Source: hostchange.Source{ArtifactURL: "https://me:s3cret-url@mirror", Environment: []string{"HTTP_PROXY=http://me:s3cret-proxy@proxy"}},
		Settings: []hostchange.Setting{
			{Key: "kube-apiserver-arg", New: []string{"bad-flag=s3cret-flag", "bad-flag"}}, {Key: "etcd-s3-secret-key", Old: []string{"s3cretBase64=="}, New: []string{"s3cret+a=s3cret"}},
		},
	}
	files := map[string]string{
		"secrets": lines(secrets(change)), "token": "K10abc::server:s3cret-data\n",
		"content": "auth:\n  password: \"s3cret-file\"\ns3cret line\ns3cret-file-and-more\n",
		"config":  "token: 's3cret-host'\ndatastore-endpoint: postgres://me:s3cret-db@db/x\nnode-name: edge-1\n",
	}
	for line, want := range map[string]string{
		"2026-01-02T03:04:05.6Z stderr F Error: unknown flag: --bad-flag=s3cret-flag":     "Error: unknown flag: --bad-flag=***",
		`time="2026-01-02T03:04:05Z" level=fatal msg="edge-1 s3cret-host s3cret-data"`:    `level=fatal msg="edge-1 *** ***"`,
		"E0102 03:04:05.678     12 run.go:7] s3cret-url s3cret-proxy s3cretBase64==":      "run.go:7] *** *** ***",
		"s3cret-file, s3cret line, s3cret-file-and-more, s3cret+a=s3cret":                 "***, ***, ***, ***",
		"postgres://me:s3cret-db@db/x K10ff::node:s3cret https://a:s3cret@b token=s3cret": "*** *** https://***@b token=***",
		strings.Repeat("x", 295) + "s3cret-host":                                          strings.Repeat("x", 295) + "***",
	} {
		if got, _ := awk(t, files, line+"\n", "-f", "redact.awk", "secrets", "config", "content", "token"); got != want+"\n" {
			t.Errorf("%s\n got: %swant: %s", line, got, want)
		}
	}
}
