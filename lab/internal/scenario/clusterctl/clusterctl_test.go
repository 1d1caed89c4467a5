package clusterctl

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// stub returns a command whose program is a shell script.
func stub(t *testing.T, script string) Command {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "clusterctl")
	if err := os.WriteFile(binary, []byte("#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	return Command{Binary: binary, Home: filepath.Join(t.TempDir(), "home")}
}

func TestRunKeepsToItsHome(t *testing.T) {
	t.Setenv("KUBECONFIG", "/somebody/elses")
	t.Setenv("HTTPS_PROXY", "http://proxy.invalid")
	c := stub(t, `echo "args $*"; pwd; env; cat "$XDG_CONFIG_HOME/cluster-api/clusterctl.yaml"; echo words >&2`)
	config := Config{"providers": []any{map[string]any{"name": "rke2", "type": "BootstrapProvider"}}, "REPLICAS": "3"}
	out := &bytes.Buffer{}
	if err := c.Run(t.Context(), out, config, "move", "--namespace=default"); err != nil {
		t.Fatal(err)
	}
	printed := out.String()
	for _, want := range []string{
		"args move --namespace=default --config=" + c.Home + "/config/cluster-api/clusterctl.yaml\n", c.Home + "\n", "HOME=" + c.Home + "\n",
		"XDG_CONFIG_HOME=" + c.Home + "/config\n", "CLUSTERCTL_DISABLE_VERSIONCHECK=true\n", "words\n",
		"REPLICAS: \"3\"\nproviders:\n- name: rke2\n  type: BootstrapProvider\n",
	} {
		if !strings.Contains(printed, want) {
			t.Errorf("%q is missing in\n%s", want, printed)
		}
	}
	for _, unwanted := range []string{"somebody", "proxy.invalid"} {
		if strings.Contains(printed, unwanted) {
			t.Errorf("%q was passed on:\n%s", unwanted, printed)
		}
	}
}

func TestScriptHasItsOwnConfigurationAndTheVariablesOfTheUser(t *testing.T) {
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	t.Setenv("REPLICAS", "3")
	c := stub(t, `printf '%s\n' "$@" "$REPLICAS"; cat "$XDG_CONFIG_HOME/cluster-api/clusterctl.yaml"`)
	c.Home += " of Jo's $lab"
	script := filepath.Join(t.TempDir(), "clusterctl")
	if err := c.WriteScript(script, Config{"KEY": "value"}); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), script, "init", "two words").CombinedOutput()
	if want := "init\ntwo words\n3\nKEY: value\n"; err != nil || string(out) != want {
		t.Errorf("got %q (%v), want %q", out, err, want)
	}
}

func TestRunFails(t *testing.T) {
	out := &bytes.Buffer{}
	err := stub(t, "echo no such cluster >&2; exit 3").Run(t.Context(), out, Config{}, "move")
	if err == nil || err.Error() != "clusterctl move: exit status 3" || out.String() != "no such cluster\n" {
		t.Errorf("got %v, printed %q", err, out)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if err := stub(t, "exec sleep 60").Run(ctx, out, Config{}, "init"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("one that hangs gave %v", err)
	}
}
