package render

import (
	"fmt"
	"strings"
	"testing"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// TestWhoseBraces has cloud-init render commands, and compares the output of the commands.
func TestWhoseBraces(t *testing.T) {
	const (
		set     = "{% set r = v1.region %}"
		ansible = "{% set port = 80 %}\n{# why #}listen {{ port }} {{ ansible_host }} {{ 2 * 3 }}\n"
		hosts   = "{% for h in machine.hosts %}{{ h }}{% endfor %}\n"
		goText  = `{{range .items}}{{.name}}{{"\n"}}{{end}}` + "\n"
		lines   = `{{ [v1.region, '"b\\', ''] | join('\n') }}`
	)
	here := func(text string) string { return "cat <<'X'\n" + text + "X" }
	cases := []struct {
		pre   []string
		want  string
		warns bool
	}{
		{pre: []string{set, "{# disabled", "echo RAN", "#}"}},
		{pre: []string{"{# old: echo a; echo RAN #}", "echo {{ v1.region }}"}, want: "north\n"},
		{pre: []string{"{% if false %}", "echo RAN", "{% endif %}"}},
		{pre: []string{"{% if ds is defined %}", "echo A", "{% else %}", "echo B", "{% endif %}"}, want: "A\n"},
		{pre: []string{"echo {{ v1.region }} {# why #}"}, want: "north\n"},
		{pre: []string{"{# {% if a %} {% raw %} #}", "x=abc; echo ${#x} {#- it's -#} b{# c #}{# d #}"}, want: "3b\n"},
		{pre: []string{set, "echo '{% raw %}{# a #}{% endraw %}' '{{ '{#' }} b #}'"}, want: "{# a #} {# b #}\n"},
		{pre: []string{"echo a {%- raw -%} b {%- endraw -%} c"}, want: "abc\n"},
		{pre: []string{"echo '{# a #}'"}, want: "{# a #}\n", warns: true},
		{pre: []string{"echo a{% if not v1.region %}", "echo RAN", "echo RAN{% endif %}"}, want: "a\n"},

		{pre: []string{here(ansible)}, want: ansible},
		{pre: []string{set, here(ansible), "echo {{ r }}"}, want: ansible + "north\n"},
		{pre: []string{"{% if v1.region %}", here(ansible), "{% endif %}"}, want: ansible},
		{pre: []string{here(hosts)}, want: hosts, warns: true},
		{pre: []string{"echo '{% set p = 80 %}'", "echo '{{ p }} {{ ansible_host }}'"}, want: "{% set p = 80 %}\n{{ p }} {{ ansible_host }}\n"},
		{pre: []string{"echo '{% if a %}'", "echo '{% endif %}'", "echo '{% endfor %}'"}, want: "{% if a %}\n{% endif %}\n{% endfor %}\n"},
		{pre: []string{set, here(goText), "echo '{{1,2},{3,4}}'"}, want: goText + "{{1,2},{3,4}}\n"},
		{pre: []string{"{% if true %}echo '{{ .Id }}'{% endif %}"}, want: "{{ .Id }}\n"},
		{pre: []string{here("{% set port = 80 %}listen {{ port }}\n")}, want: "listen 80\n", warns: true},
		{pre: []string{"{% if typo %}", "echo RAN", "{% endif %}"}, warns: true},

		{pre: []string{here(" " + lines + ".\n")}, want: " north\n\"b\\\n.\n"},
		{pre: []string{"true ", here(lines + ".\n")}, want: "north\n\"b\\\n.\n"}, // With a space at the end of a line, YAML needs quotes.
		{pre: []string{`{% set k = 'a\nb' %}`, `echo "{{ k }}"`}, want: "a\nb\n"},
		{pre: []string{"{% macro m(a) %}", here("{{ a }}\n"), "{% endmacro %}", `{{ m('a\nb') }}`}, want: "a\nb\n"},

		{pre: []string{"echo {{ 'n-' ~ local_hostname }} '{{ .Id }}'"}, want: "n-host-1 {{ .Id }}\n"},
		{pre: []string{"echo {{ 'a' if region == 'north' else 'b' }}"}, want: "a\n"},
		{pre: []string{set, "echo {{ 2 * 3 }}"}, want: "6\n"},
		{pre: []string{"echo '{{ 2 * 3 }} {{ if region }} {{#region}}'"}, want: "{{ 2 * 3 }} {{ if region }} {{#region}}\n"},
		{pre: []string{"echo '{{ a ~ region }} {{ 1 ~ region }} {{ machine.name }}'"}, want: "{{ a ~ region }} {{ 1 ~ region }} {{ machine.name }}\n", warns: true},
	}
	var documents [][]byte
	for _, c := range cases {
		in := worker()
		in.Config.PreRKE2Commands = c.pre
		documents = append(documents, mustBootstrap(t, in))
		_, warnings := Check(in)
		if got := Problems(warnings).Error(); (got != "") != c.warns || (c.warns && !strings.Contains(got, "{% raw %}")) {
			t.Errorf("%q: warnings: %s", c.pre, got)
		}
	}
	for i, read := range cloudInit(t, documents...) {
		_, text, found := strings.Cut(read.Files[ScriptPath], "\nfi\nreadonly ")
		if !found {
			t.Errorf("%q: no shell of the user", cases[i].pre)
		} else if got, _, _ := runText(t, "sh", "readonly "+text); got != cases[i].want {
			t.Errorf("%q: %q, want %q", cases[i].pre, got, cases[i].want)
		}
	}
}

// TestValuesWithLines checks blocks of several depths, and that simple expressions stay as providers expect them.
func TestValuesWithLines(t *testing.T) {
	const lines, simple = `{{ [region, 'b'] | join('\n') }}`, "{{ ds.meta_data.local_hostname }}"
	in := worker()
	in.Config.Files = []bootstrapv1.File{{Path: "/a", Content: "a: |\n  " + lines + " " + simple + "\n"}}
	in.Config.AgentConfig.AdditionalUserData.Config = "own: |-\n  " + lines + "\n"
	data := mustBootstrap(t, in)
	read := cloudInit(t, data)[0]
	if read.Files["/a"] != "a: |\n  north\nb host-1\n" || read.Document["own"] != "north\nb" || !strings.Contains(string(data), " "+simple+"\n") {
		t.Errorf("file %q, own %q", read.Files["/a"], read.Document["own"])
	}
}

// TestBlocksThatBeginWithWhitespace checks each place of a block in YAML.
func TestBlocksThatBeginWithWhitespace(t *testing.T) {
	const line = "{% if v1.region %} a{% endif %}"
	in := worker()
	in.Config.AgentConfig.AdditionalUserData.Config = strings.ReplaceAll(`own: [X, [X], {k: X}, "`+line+`"]`, "X", `"`+line+`\nb"`)
	if got := fmt.Sprintf("%q", cloudInit(t, mustBootstrap(t, in))[0].Document["own"]); got != `[" a\nb" [" a\nb"] map["k":" a\nb"] "a"]` {
		t.Error(got)
	}
}
