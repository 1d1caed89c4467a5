package render

import (
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/test/support/need"
)

// posixPieces and bashPieces are complete statements that show their effect in the output.
var (
	posixPieces = []string{
		"false", "true", "(exit 3)", "! true", "false && echo never", `echo "status $?"`, "", "# a comment \\", "  # it's a comment",
		"if false\nthen\necho then\nelse\necho \"else $?\"\nfi", "for m in a b\ndo\necho $m\ndone",
		"i=0\nwhile [ $i -lt 2 ]\ndo i=$((i+1))\ndone\necho $i", "case $? in\n0)\necho zero\n;;\n*) echo other ;;\nesac",
		"cat <<X\nfi\n$?\n\nX", "cat <<-'A' - <<B\n\tone\n\tA\ntwo\nB", "cat <<X |\nlower\nX\ntr a-z A-Z", "echo 'two\nlines' \"and\nmore\"",
		"echo a \\\nb", "echo a; \\\necho b", "echo a |\n\ncat", "false ||\n# why\necho or", "f()\n{\necho \"f $?\"\n}\nfalse || :\nf",
		"{\necho group\nfalse\n}", "(\necho sub\nexit 2\n)", "v=$(\necho inner\n)\necho $v", "v=`echo a\necho b`\necho $v", "set -e", "set +e", "set -u",
		"(exit 5) &\nwait \"$!\" || echo \"waited $?\"", "set -- x y\necho $# $1", "echo $#", "alias say='echo said'\nsay it", "IFS=013", "set -fC",
		"trap 'echo \"trap $?\"' EXIT", "echo $((1<<2))", "false\nexit", "cd /\npwd", "umask 027\numask",
	}
	bashPieces = []string{
		"false | true\necho \"${PIPESTATUS[@]}\"", "echo last word\necho \"$_\"", "trap 'echo \"ERR $?\"' ERR", "set -E -o pipefail",
		"a=(\none\ntwo\n)\necho ${#a[@]}", "[[ a == b ||\nc == c ]]", "function g {\necho \"${PIPESTATUS[*]}\"\n}\ntrue | false | true\ng",
		"cat <(\necho process\n)", "shopt -s expand_aliases", "((\n0\n))", "echo $'it\\'s\nhere'",
	}
)

// runText runs a script as the user's shell, and returns the output, the calls of Drover's processes and the exit code.
func runText(t *testing.T, shell, text string) (output, notes string, code int) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "script")
	const processes = `if [ "$1" = next ]; then shift 2; echo "$*" >>"$0.notes"; exit; fi; set --` + "\n"
	if err := errors.Join(os.WriteFile(path, []byte(processes+text), 0o600), os.WriteFile(path+".notes", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), shell, path, "commands")
	out, err := cmd.Output()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	noted, err := os.ReadFile(path + ".notes")
	if err != nil {
		t.Fatal(err)
	}
	return string(out), string(noted), cmd.ProcessState.ExitCode()
}

func usersShell(in *Input) string {
	var b strings.Builder
	commands(&b, in)
	return b.String()
}

// TestCommandsAreOneScript cuts scripts into entries at any line, and compares with the plain script.
func TestCommandsAreOneScript(t *testing.T) {
	need.Time(t)
	for name, shell := range shells(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pieces, random := posixPieces, rand.New(rand.NewPCG(1, 2))
			if name == "bash" {
				pieces = slices.Concat(posixPieces, bashPieces, bashPieces)
			}
			for round := range 2 * len(pieces) {
				var plain [2]string
				var lists [2][]string
				for i := range lists {
					for n := range 3 {
						piece := pieces[random.IntN(len(pieces))]
						if i == 0 && n == 1 {
							piece = pieces[round/2]
						}
						plain[i] += piece + "\n"
					}
					for _, line := range strings.Split(strings.TrimSuffix(plain[i], "\n"), "\n") {
						if last := len(lists[i]) - 1; last >= 0 && round%2 == 1 && random.IntN(2) == 0 {
							lists[i][last] += "\n" + line
						} else {
							lists[i] = append(lists[i], line)
						}
					}
				}
				in := worker()
				in.Config.PreRKE2Commands, in.Config.PostRKE2Commands = lists[0], lists[1]
				got, _, gotCode := runText(t, shell, usersShell(&in))
				want, _, wantCode := runText(t, shell, plain[0]+":\n"+plain[1]+":\n")
				if got != want || gotCode != wantCode || in.found != nil {
					t.Errorf("%q: exit code %d, want %d, findings %v\n%s", lists, gotCode, wantCode, in.found, cmp.Diff(want, got))
				}
			}
		})
	}
}

func TestCommands(t *testing.T) {
	for title, c := range map[string]struct {
		pre, post      []string
		format         bootstrapv1.Format
		output, warned string
		// notes has a line for each call: the exit code of the command before, and the next step.
		notes string
	}{
		"each statement is a step": {
			pre: []string{"# why", "if true", "then false", "fi", "(exit 2)"}, post: []string{"(exit 3)"},
			notes: "0 pre[0]\n0 pre[1]\n1 pre[4]\n2\n0 post[0]\n3 done\n",
		},
		"a checked status is no fault": {
			pre: []string{"false", "echo $?", "false", "true; echo $?"}, output: "1\n0\n",
			notes: "0 pre[0]\n0 pre[1]\n0 pre[2]\n1 pre[3]\n0\n0 done\n",
		},
		"a statement spans the lists": {
			pre: []string{"if true; then", "echo a"}, post: []string{"echo b", "fi"}, output: "a\nb\n", notes: "0 pre[0-1]\n0\n0 post[0-1]\n0 done\n",
		},
		"CRLF":                       {pre: []string{"echo a\r\nif true; then\r\n echo 'b\r\nc'\r\nfi\r\n"}, output: "a\nb\nc\n"},
		"CRLF, cut at LF":            {pre: []string{"cat <<X\r", "a\r", "X\r", "echo b \\\r", "c\r"}, output: "a\nb c\n"},
		"CR":                         {pre: []string{"# why\recho a\recho b"}, output: "a\nb\n"},
		"byte order mark":            {pre: []string{"\ufeff#!/bin/sh\r\necho a", "\ufeffecho b"}, format: bootstrapv1.Ignition, output: "a\nb\n"},
		"returns in quotes":          {pre: []string{"printf 'a\r\nb\r'", "cat <<X\nc\r\nX"}, output: "a\r\nb\rc\r\n"},
		"returns in quotes, ignited": {pre: []string{"printf 'a\r\nb\r'"}, format: bootstrapv1.Ignition, output: "a\nb\r"},
		"a here-document to the end": {post: []string{"true", "cat <<X", "a"}, output: "a\n\n", warned: "postRKE2Commands[1]: line 1 "},
		"a quoted one to the end":    {post: []string{"cat <<'X'", "a"}, output: "a\n\n", warned: "postRKE2Commands[0]: line 1 "},
		"an escaped one to the end":  {post: []string{"cat 0<<-\\X", "a"}, output: "a\n\n", warned: "postRKE2Commands[0]: line 1 "},
		"an indented end":            {post: []string{"cat <<X", " X"}, output: " X\n\n", warned: "postRKE2Commands[0]: line 1 "},
		"no fi":                      {pre: []string{"true", "true\nif true; then", "echo hunter2"}, warned: "preRKE2Commands[1]: line 2 "},
		"too deep for the parser":    {pre: []string{"echo a # " + strings.Repeat("(", 5000), "echo b"}, output: "a\nb\n", notes: "0 pre[0-1]\n0\n0 done\n"},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				in := worker()
				in.Config.PreRKE2Commands, in.Config.PostRKE2Commands, in.Config.AgentConfig.Format = c.pre, c.post, c.format
				_, warnings := Check(in)
				if got := Problems(warnings).Error(); !strings.HasPrefix(got, c.warned) || (got == "") != (c.warned == "") || strings.Contains(got, "hunter2") {
					t.Errorf("warnings: %s", got)
				}
				output, notes, _ := runText(t, shell, usersShell(&in))
				notes = strings.ReplaceAll(notes, "RKE2Commands", "")
				if output != c.output || (c.notes != "" && notes != c.notes) {
					t.Errorf("output %q, want %q\nnotes:\n%s", output, c.output, notes)
				}
			})
		}
	}
}

// TestTemplatesInCommands has cloud-init evaluate variables and blocks that span texts.
func TestTemplatesInCommands(t *testing.T) {
	cases := []struct {
		file      string
		pre, post []string
		want      string
	}{
		{pre: []string{"{% set r = v1.region %}echo {{ r }}", "echo {{ r | upper }} {{ .r }}"}, post: []string{"echo {{ r }}"}, want: "north\nNORTH {{ .r }}\nnorth\n"},
		{pre: []string{"{% set a, b = 1, 2 %}", "{# why #}", "x=abc; echo {{ a + b }} ${#x}"}, want: "3 3\n"},
		{pre: []string{"{% if region == 'south' %}", "echo south", "{% else %}", "echo other", "{% endif %}", "echo end"}, want: "other\nend\n"},
		{pre: []string{"{% for d in ['a', 'b'] -%}", "echo {{ loop.index }}{{ d }}", "{%- endfor %}"}, want: "1a\n2b\n"},
		{pre: []string{"echo {% if v1.region %}a{% endif %}\necho b"}, want: "a\nb\n"},
		{pre: []string{"{% raw %}", "echo {{ v1.region }}", "{% endraw %}", "echo {{ local_hostname.split('-')[0] }}"}, want: "{{ v1.region }}\nhost\n"},
		{file: "{% set r = v1.region %}\n", pre: []string{"echo {{ r }}"}, want: "north\n"},
		{file: "{% set n = 7 %}\n", post: []string{"{% if n > 1 %}echo {{ n }}{% endif %}"}, want: "7\n"},
		{file: "{% set n = 7 %}\n", pre: []string{"echo '{% if a %}{{ b }}{% endif %}'"}, want: "{% if a %}{{ b }}{% endif %}\n"},
	}
	var documents [][]byte
	for _, c := range cases {
		in := worker()
		in.Config.Files = []bootstrapv1.File{{Path: "/a", Content: c.file}}
		in.Config.PreRKE2Commands, in.Config.PostRKE2Commands = c.pre, c.post
		documents = append(documents, mustBootstrap(t, in))
	}
	for i, read := range cloudInit(t, documents...) {
		_, text, found := strings.Cut(read.Files[ScriptPath], "\nfi\nreadonly ")
		if !found {
			t.Fatalf("%v: no shell of the user:\n%s", cases[i], read.Files[ScriptPath])
		}
		if got, _, _ := runText(t, "sh", "readonly "+text); got != cases[i].want {
			t.Errorf("%v: %q", cases[i], got)
		}
	}
}
