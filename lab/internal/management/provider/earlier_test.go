package provider

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// checkout returns a directory with the script for earlier builds, and the files that the script takes from a commit.
func checkout(t *testing.T) string {
	t.Helper()
	files := fstest.MapFS{
		"go.mod":                  {Data: []byte("module example.com/m\n")},
		"cmd/drover/main.go":      {Data: []byte("package main\nfunc main() { print(\"first\") }\n")},
		"config/crd/bases/a.yaml": {},
		"config/webhook/bootstrap/manifests.yaml":     {},
		"config/webhook/control-plane/manifests.yaml": {},
	}
	for _, name := range []string{"scripts/earlier-drover.sh", "lab/providers/drover/provider.yaml"} {
		data, err := os.ReadFile(filepath.Join("../../../..", name))
		if err != nil {
			t.Fatal(err)
		}
		files[name] = &fstest.MapFile{Data: data, Mode: 0o755}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestEarlierDroverIsTheProgramOfTheCommit(t *testing.T) {
	dir := checkout(t)
	shell := func(script, want string, succeeds bool) {
		t.Helper()
		cmd := exec.Command("sh", "-ec", script)
		cmd.Dir = dir
		// Variables of a git hook would name another repository.
		for _, variable := range os.Environ() {
			if !strings.HasPrefix(variable, "GIT_") {
				cmd.Env = append(cmd.Env, variable)
			}
		}
		cmd.Env = append(cmd.Env, "GIT_CONFIG_GLOBAL=/dev/null", "GOWORK=off")
		if out, err := cmd.CombinedOutput(); (err == nil) != succeeds || !strings.Contains(string(out), want) {
			t.Fatalf("%s: %v, want %q in:\n%s", script, err, want, out)
		}
	}
	const commit = "git add -A; git -c user.name=t -c user.email=t@example.com commit -qm m; "
	shell("scripts/earlier-drover.sh first bin", "has no git history", false)
	shell("git init -q; "+commit+"git tag first; sed -i s/first/second/ cmd/drover/main.go; "+commit, "", true)
	shell("git clone -q --depth 1 file://$PWD shallow; shallow/scripts/earlier-drover.sh first bin", "git fetch --unshallow", false)
	shell("scripts/earlier-drover.sh first bin", "", true)

	p, err := Load(filepath.Join(dir, "bin/providers/earlier"))
	if err != nil {
		t.Fatal(err)
	}
	process, err := p.Expand(p.Processes[0], Variables{"KUBECONFIG": "", "CERTDIR": "", "ADDRESS": "", "LOG": ""})
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command(process.Argv[0]).CombinedOutput(); err != nil || string(out) != "first" {
		t.Errorf("%s printed %q, %v", process.Argv[0], out, err)
	}

	// With this flag, another build would fail.
	shell("GOFLAGS=-unknown scripts/earlier-drover.sh first bin; test -x bin/providers/earlier/drover", "", true)
	shell("scripts/earlier-drover.sh frist bin", "no such commit", false)
	shell("test ! -e bin/providers/earlier", "", true)
}
