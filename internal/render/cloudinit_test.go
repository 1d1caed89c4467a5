package render

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/test/support/need"
)

// cloudInitProgram reads documents with cloud-init's own code: template engine, YAML parser and decoder of files. The
// input is a JSON list of documents, and the output contains the result for each.
const cloudInitProgram = `
import json, sys
from cloudinit import util
from cloudinit.config import cc_write_files as w
from cloudinit.handlers.jinja_template import render_jinja_payload
instance = {"ds": {"meta_data": {"local-hostname": "host-1", "uuid": "it's"}}, "v1": {"local_hostname": "host-1", "region": "north"}}
results = []
for text in json.load(sys.stdin):
    if text.startswith("## template: jinja"):
        text = render_jinja_payload(text, "part-001", instance)
    document = util.load_yaml(text, default={})
    files = {}
    for f in document.pop("write_files", []):
        content = w.extract_contents(f["content"], w.canonicalize_extraction(f.get("encoding")))
        files[f["path"]] = (content if isinstance(content, bytes) else content.encode()).decode("latin-1")
    results.append({"files": files, "document": document})
json.dump(results, sys.stdout)
`

// readDocument is the result of cloud-init for a document.
type readDocument struct {
	// Files have one character for each byte.
	Files    map[string]string `json:"files"`
	Document map[string]any    `json:"document"`
}

// cloudInit reads documents with the installed cloud-init.
func cloudInit(t *testing.T, documents ...[]byte) []readDocument {
	t.Helper()
	python := need.PythonModule(t, "cloudinit", "cloud-init")
	texts := make([]string, 0, len(documents))
	for _, document := range documents {
		texts = append(texts, string(document))
	}
	input, err := json.Marshal(texts)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), python, "-c", cloudInitProgram)
	var errors bytes.Buffer
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &errors
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v\n%s", err, errors.String())
	}
	var read []readDocument
	if err := json.Unmarshal(output, &read); err != nil {
		t.Fatal(err)
	}
	for _, document := range read {
		for path, content := range maps.Clone(document.Files) {
			document.Files[strings.TrimPrefix(path, StagingDir)] = content
		}
	}
	return read
}

// latin1 has one character for each byte.
func latin1(text string) string {
	var out strings.Builder
	for _, b := range []byte(text) {
		out.WriteRune(rune(b))
	}
	return out.String()
}

// TestInstanceData checks that cloud-init replaces its expressions in all settings, and nothing else.
func TestInstanceData(t *testing.T) {
	texts := map[string]string{
		"name={{ ds.meta_data.local_hostname }}\n":                                                    "name=host-1\n",
		"{{ ds['meta_data'][\"local-hostname\"] }} and {{ .Values.x }}":                               "host-1 and {{ .Values.x }}\n",
		"crlf\r\n{{ v1.region }}\r\n":                                                                 "crlf\nnorth\n",
		"{{ local_hostname }}, {{ region | upper }}":                                                  "host-1, NORTH\n",
		"{{- ds.meta_data.uuid -}}\n {{ .x }}\n  {{- v1.region }}\n":                                  "it's{{ .x }}north\n",
		"{% if v1.region %}\na\nb\n{% endif %}\n":                                                     "a\nb\n",
		"{{{ ds.meta_data.uuid }}}":                                                                   "{it's}\n",
		"{% if v1.region == 'north' %}\nN {{ v1.region }}\n{% else %}\nS\n{% endif %}\n{{ 1 + 1 }}\n": "N north\n2\n",
		"{% raw %}{{ ds.meta_data.uuid }}{% endraw %}\n{{ '{{' }} x {{ \"}}\" }}":                     "{{ ds.meta_data.uuid }}{{ x }}\n",

		"{% if v1.region %}\n  a\n{% endif %}\nb\n":                   "  a\nb\n",
		"{% if v1.region %}\r\na\r\n{% endif +%}\r\nb":                "a\n\nb\n",
		"{# {% if a %} #}\n{% if v1.region %}${#a} ${#}{% endif %}":   "${#a} ${#}\n",
		"a {%- raw -%} b {% endraw %}{{- v1.region }}":                "ab north\n",
		"{{ v1.region ~ '\\'s' }} {{ {'a': {'b': v1.region}}.a.b }}":  "north's north\n",
		"{{ a {{ v1.region }} {{ .a | default \"{{ v1.region }}\" }}": "{{ a north {{ .a | default \"north\" }}\n",
		"{{ if semverCompare \">=v1.30\" .Version }}":                 "",

		"{{ .Values.a }} {{ $labels.b }} {{- range .c }} {{ printf \"%s\" .d }} {{ ansible }}": "",
		"{% if a %}{# no comment #}{% endif %} {{ ${{ }} {%":                                   "",
		"{{ \"ds.meta_data.x\" }} {{ .ds.x }} {{ hostname }}":                                  "",
	}
	in := worker()
	in.Config.PreRKE2Commands = []string{"echo {{ ds.meta_data.local_hostname }} {{ .x }}"}
	in.Config.AgentConfig.KubeProxy = &bootstrapv1.ComponentConfig{ExtraArgs: []string{"hostname-override={{ v1.local_hostname }}"}}
	in.Config.AgentConfig.AdditionalUserData.Config = "fqdn: '{{ local_hostname }}.example'\nbootcmd:\n- echo {{ v1.region }} {{ .y }}\n"
	in.Config.AgentConfig.NodeName = "{{ ds.meta_data.local_hostname }}"
	in.Config.AgentConfig.DataDir = "/data"
	in.Config.PrivateRegistriesConfig.Configs = map[string]bootstrapv1.RegistryConfig{"a.example": {}}
	const password = "{# {% {{ ds.meta_data.x }} {{ '{{' }}"
	in.Contents.Registries = map[string]RegistrySecrets{"a.example": {Username: "u", Password: password}}
	want := map[string]string{}
	for text, result := range texts {
		path := "/x/" + string(rune('a'+len(want)))
		in.Config.Files = append(in.Config.Files, bootstrapv1.File{Path: path, Content: text})
		want[path] = latin1(result)
		if result == "" {
			want[path] = latin1(text) + "\n"
		}
	}
	read := cloudInit(t, mustBootstrap(t, in))[0]
	for path, content := range want {
		if diff := cmp.Diff(content, read.Files[path]); diff != "" {
			t.Errorf("%s:\n%s", path, diff)
		}
	}
	for path, parts := range map[string][]string{
		configPath:     {"node-name: 'host-1'\n", "hostname-override=host-1"},
		ScriptPath:     {"\necho host-1 {{ .x }}\n"},
		registriesPath: {"password: '" + strings.ReplaceAll(password, "'", "''") + "'\n"},
	} {
		for _, part := range parts {
			if !strings.Contains(read.Files[path], part) {
				t.Errorf("%s has no %s:\n%s", path, part, read.Files[path])
			}
		}
	}
	if diff := cmp.Diff([]any{"echo north {{ .y }}"}, read.Document["bootcmd"]); diff != "" || read.Document["fqdn"] != "host-1.example" {
		t.Errorf("%v\n%s", read.Document["fqdn"], diff)
	}
}

// TestCloudInitReadsTheSame has cloud-init read texts that readers of YAML take for different things.
func TestCloudInitReadsTheSame(t *testing.T) {
	texts := []string{
		"=", "<<", "~", "null", "yes", "Off", "y", "1.0", "0x_", "0b_", "1:30", "012", "1_000", "2026-01-02", ".inf", "-", "- a", "a: b", "a #b",
		"", " ", " a", "a ", "\n", "\n a\n", "a\n\n\n", " a\nb\n", "\ta\nb", "a \nb", "'", "\"\\", "&a", "*a", "!a", "%a", "@a", "`a", "|", ">\n", "?", "#",
		"🐑\u00a0ü", "\ufeffa", "a\u2028b", "a\u0085b", "\x00\x01\x7f", "\xff", "a\r\nb", "{{ ds }}", strings.Repeat("a b ", 1000),
	}
	// Files end with a newline, so the user data carry the texts as they are.
	var values []any
	for _, text := range texts {
		if isPlain([]byte(text)) {
			values = append(values, text)
		}
	}
	userData, err := json.Marshal(map[string]any{"own": values})
	if err != nil {
		t.Fatal(err)
	}
	var documents [][]byte
	for _, nodeName := range []string{"", "{{ ds.meta_data.local_hostname }}"} {
		in := worker()
		in.Config.AgentConfig.AdditionalUserData.Config = string(userData)
		in.Config.AgentConfig.NodeName = nodeName
		in.Contents.Files = map[int][]byte{}
		for i, text := range texts {
			in.Config.Files = append(in.Config.Files, bootstrapv1.File{Path: fmt.Sprint("/x", i), ContentFrom: &bootstrapv1.FileSource{}})
			in.Contents.Files[i] = []byte(text)
		}
		documents = append(documents, mustBootstrap(t, in))
	}
	for _, read := range cloudInit(t, documents...) {
		if diff := cmp.Diff(values, read.Document["own"]); diff != "" {
			t.Error(diff)
		}
		for i, text := range texts {
			if got := read.Files[fmt.Sprint("/x", i)]; got != latin1(string(textFile([]byte(text)))) {
				t.Errorf("%q became %q", text, got)
			}
		}
	}
}
