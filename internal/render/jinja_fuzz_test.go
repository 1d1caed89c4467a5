package render

import (
	"encoding/json"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/test/support/need"
)

// jinjaProgram renders one template for each line, with the options of cloud-init. The sandbox is for fuzzed text that
// the renderer fails to escape.
const jinjaProgram = `
import json, sys
from jinja2.sandbox import SandboxedEnvironment
jinja = SandboxedEnvironment(trim_blocks=True, keep_trailing_newline=True, extensions=["jinja2.ext.do"])
for line in sys.stdin.buffer:
    try:
        answer = {"Text": jinja.from_string(json.loads(line)).render(v1={"region": "north", "zone": ""}, region="north")}
    except Exception as error:
        answer = {"Failure": repr(error)}
    print(json.dumps(answer), flush=True)
`

// realJinja renders a template with the real Jinja2.
type realJinja func(t *testing.T, template string) (text, failure string)

func startJinja(tb testing.TB) realJinja {
	cmd := exec.CommandContext(tb.Context(), need.PythonModule(tb, "jinja2", "python3-jinja2"), "-c", jinjaProgram)
	cmd.Dir, cmd.Stderr = tb.TempDir(), os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		tb.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		tb.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = cmd.Wait() })
	answers := json.NewDecoder(out)
	return func(t *testing.T, template string) (string, string) {
		var answer struct{ Text, Failure string }
		if err := json.NewEncoder(in).Encode(template); err != nil {
			t.Fatal(err)
		}
		if err := answers.Decode(&answer); err != nil {
			t.Fatal(err)
		}
		return answer.Text, answer.Failure
	}
}

// checkFile compares a file of the user on the host, except for its last line ends, which the renderer normalizes.
// The document has only this file, because the scripts would take most of the time.
func (j realJinja) checkFile(t *testing.T, content, want string) {
	expressions := &instanceData{}
	own := file{path: "/a", content: textFile(expressions.takeFromContent([]byte(content)))}
	body, err := marshalYAML(map[string]any{"write_files": []writeFile{own.cloudInit(expressions)}}, cloudConfigLayout)
	if err != nil {
		t.Fatal(err)
	}
	text, failure := j(t, expressions.complete(string(body)+"runcmd: []\n"))
	var document map[string]any
	if err := yaml.UnmarshalStrict([]byte(text), &document); err != nil || failure != "" {
		t.Fatalf("%q breaks the cloud-config: %s %v", content, failure, err)
	}
	files, err := writtenFiles(document)
	if got := string(files["/a"]); err != nil || strings.TrimRight(got, "\n") != strings.TrimRight(want, "\n") {
		t.Errorf("%q becomes %q, want %q: %v", content, got, want, err)
	}
}

// TestNodeNameWithJinja checks that config.yaml has the name that Jinja2 makes of the node name alone.
func TestNodeNameWithJinja(t *testing.T) {
	render := startJinja(t)
	for name, want := range map[string]string{
		"{{ v1.region }}":                                    "north",
		"{{ v1.region | upper }}":                            "NORTH",
		"{{ v1.region | replace('th', '-1') }}":              "nor-1",
		`a-{{ v1["region"] }}-{{ v1.zone or "b" }}`:          "a-north-b",
		"{% if v1.zone %}a{% else %}{{ region }}{% endif %}": "north",
	} {
		in := worker()
		in.Config.AgentConfig.NodeName = name
		out, err := Bootstrap(in)
		if err != nil {
			t.Fatalf("%q: %v", name, err)
		}
		text, failure := render(t, string(out.Data))
		var document, config map[string]any
		if err := yaml.UnmarshalStrict([]byte(text), &document); err != nil || failure != "" {
			t.Fatalf("%q breaks the cloud-config: %s %v", name, failure, err)
		}
		files, err := writtenFiles(document)
		if err != nil {
			t.Fatal(err)
		}
		if err := yaml.UnmarshalStrict(afterScript(files)[configPath], &config); err != nil || config["node-name"] != want {
			t.Errorf("%q becomes %v, want %q: %v", name, config["node-name"], want, err)
		}
	}
}

// FuzzJinjaTemplates checks that a file with statements has the result of Jinja2 for that file alone.
func FuzzJinjaTemplates(f *testing.F) {
	render := startJinja(f)
	for _, seed := range []string{"", "templates", "\x00\x00\x00\x03\x00\x00\x00\x01\x01", "0123456789abcdefghijklmnopqrstuvwxyz"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		c := choices(data[:min(len(data), 100)])
		template := c.body(2) + c.tag("{%", "if v1.region", "%}") + c.body(2) + "{% endif %}" + c.body(2)
		want, failure := render(t, template)
		if failure != "" {
			t.Fatalf("%q is no template: %s", template, failure)
		}
		render.checkFile(t, template, want)
	})
}

// choices builds a valid template from any bytes.
type choices []byte

func (c *choices) of(options ...string) string {
	if len(*c) == 0 {
		return options[0]
	}
	chosen := options[int((*c)[0])%len(options)]
	*c = (*c)[1:]
	return chosen
}

func (c *choices) tag(start, content, end string) string {
	before, after := c.of(" ", "- ", "+ ", "\n"), c.of(" ", " -", " +", "")
	if end == "}}" || content == "raw" {
		after = strings.TrimSuffix(after, "+")
	}
	return start + before + content + after + end
}

func (c *choices) text() string {
	return c.of("a", "\n", " ", "  b\n", "\n\n", "\t", "c: |\n", "- d", "'", "\"", "\\", "# e", "{ ", "}", "}}", "%}", "é", "\u00a0", "🐑", "\r\n")
}

func (c *choices) body(depth int) string {
	out := ""
	statement := func(content string) string { return c.tag("{%", content, "%}") }
	for depth >= 0 {
		switch c.of("end", "text", "text", "text", "expression", "if", "for", "set", "raw", "comment") {
		case "end":
			return out
		case "text":
			out += c.text()
		case "expression":
			out += c.tag("{{", c.expression(), "}}")
		case "if":
			out += statement("if "+c.expression()) + c.body(depth-1) + statement("else") + c.body(depth-1) + statement("endif")
		case "for":
			out += statement("for x in "+c.of("[1, 2]", "[]")) + c.body(depth-1) + statement("endfor")
		case "set":
			out += statement("set x = " + c.expression())
		case "raw":
			out += statement("raw") + c.text() + c.of("", "{{ v1.region }}", "{% if", "{#", "{") + c.text() + statement("endraw")
		case "comment":
			out += c.tag("{#", c.of("why", "it's", "{% if v1.region %}", "{{ v1.region }}", "{% raw %}"), "#}")
		}
	}
	return out
}

func (c *choices) expression() string {
	return c.of("v1.region", "v1.zone", `v1["region"]`, "region | upper", "x", "7 % 4", "'{{'", `"}}"`, "'%}'", "'{# a #}'", "'{% raw %}'",
		`'it\'s'`, `"\"\\"`, `' a\n b\n'`, "' '", `'\t'`, "{'a': 1}", "{'a': {'b': region}}['a']", "[1,\n2]")
}

// ownSyntax matches what is not another tool's alone: a name of cloud-init, a raw block, or a written brace.
var ownSyntax = regexp.MustCompile(`\b(ds|v1|merged_\w+|sys_info|endraw|` + instanceAliases + `)\b|\{\{-?\s*("[^"]*[{}][^"]*"|'[^']*[{}][^']*')\s*-?\}\}`)

// FuzzJinjaBraces checks that the braces of other tools survive Jinja2, beside an expression and in a raw block.
func FuzzJinjaBraces(f *testing.F) {
	render := startJinja(f)
	for _, seed := range []string{
		`{{- range .items }}{{ printf "%s\n" .a }}{{ end -}}`, "{% if a %}{# b #}{{ c }}{% endif %}\n", "${#a} ${b%%c} {{1,2},{3,4}}", `{"a":{"b":"'"}} {`,
	} {
		f.Add(seed, seed)
	}
	f.Fuzz(func(t *testing.T, before, after string) {
		// Other bytes become syntax. FuzzCloudConfig has the bytes that YAML can't carry.
		syntax := func(r rune) rune {
			if r == '\n' || (r >= ' ' && r <= '~') {
				return r
			}
			return rune("{}%#'\"\\-{ \n{\t"[r%13])
		}
		before, after = strings.Map(syntax, before), strings.Map(syntax, after)
		if !strings.Contains(before, "endraw") && !ownSyntax.MatchString(after) {
			render.checkFile(t, "{% raw %}"+before+"{% endraw %}{{ v1.region }}"+after, before+"north"+after)
		}
		if !ownSyntax.MatchString(before + "{{ }}" + after) {
			render.checkFile(t, before+"{{ v1.region }}"+after, before+"north"+after)
		}
	})
}
