package jinja

import (
	"encoding/json"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/test/support/need"
)

// Each line of these is a template, in which ¦ separates the tags.
//
//nolint:dupword // Jinja allows a double negation
const (
	valid = `{{ ds.meta_data.local_hostname }}
{{- v1["region"] | default('a', true) | replace("-", '_') -}}
{{+ a.0.1 ~ b[1:] ~ c[::-1] ~ d[:2, 3] ~ 'a' "b" }}
{{ -a ** +2 // 0x1F % 1_000.5e-3 if not not b else c if d else e }}
{{ a is divisibleby 3 and b is not none or c not in [1, (), (2,), {'a': {1: 2},},] }}
{{ f(1, *a, b=2, **c)(3).d | map(attribute='x') | list }}
{{ größe, if, 'it\'s \x41 \u00e4 \d \\U' }}
{% if a: %}¦{% elif b, c %}¦{% else: %}¦{%+ endif +%}
{% for k, (v, w) in a.items() | sort if k recursive %}¦{{ loop(v) }}¦{% else %}¦{%- endfor -%}
{% set ns = namespace(a=1) %}¦{% set ns.a = 2 %}¦{% set a, b = 1, 2 %}¦{% do a.append(1) %}¦{% print a, b %}
{% set a %}¦{% endset %}¦{% set b | indent(width=2) | trim %}¦{% endset %}
{% macro m(a, b=1) %}¦{{ caller(a) }}¦{% endmacro %}¦{% call(x) m(1) %}¦{% endcall %}
{% with a = 1, b = 2 %}¦{% with %}¦{% endwith %}¦{% endwith %}
{% filter upper | trim %}¦{% endfilter %}¦{% autoescape false %}¦{% endautoescape %}¦{% block a scoped %}¦{% endblock a %}
{% raw %}¦{% if %}¦{{ $ }}¦{% endraw %}
{% if a %}¦{{ a | b64encode }}¦{% endif %}¦{{ a | b64encode if b }}
{% include 'a' %}`
	invalid = `{% if a %}
{% endif %}
{% if a %}¦{% endfor %}
{% for a in b %}¦{% if a %}¦{% endfor %}¦{% endif %}
{% if a %}¦{% else %}¦{% else %}¦{% endif %}
{% if a %}¦{% else if b %}¦{% endif %}
{% if a %}¦{% elseif b %}¦{% endif %}
{% if a %}¦{% end if %}
{% if a %}¦{% endif a %}
{% for a in b %}¦{% elif a %}¦{% endfor %}
{% for a in b %}¦{% break %}¦{% endfor %}
{% for a b %}¦{% endfor %}
{% if %}¦{% endif %}
{% if a = 1 %}¦{% endif %}
{% if a && b %}¦{% endif %}
{% if !a %}¦{% endif %}
{% set a = %}
{% set a-b = 1 %}
{% set true = 1 %}
{% set a %}
{% raw %}
{% macro m %}¦{% endmacro %}
{% %}
{{ a | }}
{{ a. }}
{{ a..b }}
{{ a b }}
{{ a + }}
{{ a[0 }}
{{ (a }}
{{ a) }}
{{ a ? b : c }}
{{ a | default 'b' }}
{{ a | default: 'b' }}
{{ a | replace(“a”, “b”) }}
{{ a | b64encode }}
{{ a is match('b') }}
{{ f(a=1, 2) }}
{{ {1} }}
{{ 'C:\Users' }}`
)

func isRefused(template string) bool {
	return slices.ContainsFunc(Check(strings.Split(template, "¦")), func(f Fault) bool { return f.Certain })
}

func TestCheck(t *testing.T) {
	for want, templates := range map[bool]string{false: valid, true: invalid} {
		for template := range strings.SplitSeq(templates, "\n") {
			if isRefused(template) != want {
				t.Errorf("%s: %+v", template, Check(strings.Split(template, "¦")))
			}
		}
	}
}

func TestDeepNestingIsOnlyDoubted(t *testing.T) {
	faults := Check([]string{"{{" + strings.Repeat("(", 10_000) + "1" + strings.Repeat(")", 10_000) + "}}"})
	if len(faults) != 1 || faults[0].Certain {
		t.Errorf("%+v", faults)
	}
}

// compiler says for each template whether Jinja2 compiles it with the options of cloud-init.
const compiler = `
import json, sys, jinja2
jinja = jinja2.Environment(trim_blocks=True, extensions=["jinja2.ext.do"])
def compiles(template):
    try:
        return bool(jinja.compile(template.replace("\u00a6", " ") + " ", raw=True))
    except Exception:
        return False
json.dump([compiles(template) for template in json.load(sys.stdin)], sys.stdout)
`

// The real Jinja2 judges the examples, and thousands of valid ones with a word added, removed or replaced.
func TestNothingIsRefusedThatJinjaCompiles(t *testing.T) {
	examples := strings.Split(valid+"\n"+invalid, "\n")
	templates, seeds := slices.Clone(examples), strings.Split(valid, "\n")
	word, random := regexp.MustCompile(`\{[{%]|[}%]\}|¦|'(?:[^'\\]|\\.)*'|"[^"]*"|[\pL\w]+|.`), rand.New(rand.NewPCG(1, 2))
	isFixed := func(w string) bool { return slices.Contains([]string{"{{", "{%", "}}", "%}", "¦"}, w) }
	words := slices.DeleteFunc(word.FindAllString(strings.Join(seeds, ""), -1), func(w string) bool { return isFixed(w) || w == " " })
	for range 5000 {
		parts := word.FindAllString(seeds[random.IntN(len(seeds))], -1)
		at, other := random.IntN(len(parts)), words[random.IntN(len(words))]
		// Braces would move the ends of tags, which the caller of Check finds.
		if !isFixed(parts[at]) && !strings.ContainsAny(parts[at]+other, "{}") {
			parts[at] = []string{" ", " " + other + " ", parts[at] + " " + other + " "}[random.IntN(3)]
			templates = append(templates, strings.Join(parts, ""))
		}
	}
	input, _ := json.Marshal(templates)
	cmd := exec.CommandContext(t.Context(), need.PythonModule(t, "jinja2", "python3-jinja2"), "-c", compiler)
	cmd.Stdin = strings.NewReader(string(input))
	output, err := cmd.Output()
	var compiles []bool
	if err != nil || json.Unmarshal(output, &compiles) != nil {
		t.Fatalf("%v: %s", err, output)
	}
	missed := 0
	for i, template := range templates {
		switch refused := isRefused(template); {
		case refused && compiles[i]:
			t.Errorf("%s is valid: %+v", template, Check(strings.Split(template, "¦")))
		case !refused && !compiles[i] && i < len(examples):
			t.Errorf("%s is invalid", template)
		case !refused && !compiles[i]:
			missed++
		}
	}
	t.Logf("%d of %d templates are invalid, and not refused", missed, len(templates))
}
