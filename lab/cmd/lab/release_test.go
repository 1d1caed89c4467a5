package main

import (
	"debug/elf"
	"encoding/binary"
	"os"
	"strings"
	"testing"
)

// program returns a minimal ELF file with one segment.
func program(t *testing.T, segment elf.ProgType) string {
	t.Helper()
	data, err := binary.Append(nil, binary.LittleEndian, struct {
		elf.Header64
		elf.Prog64
	}{
		elf.Header64{Ident: [16]byte{0x7f, 'E', 'L', 'F', 2, 1, 1}, Version: 1, Phoff: 64, Phentsize: 56, Phnum: 1},
		elf.Prog64{Type: uint32(segment)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestMistypedReleaseIsRefusedBeforeTheStart(t *testing.T) {
	t.Chdir(t.TempDir())
	const deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: m}\n" +
		"spec: {template: {spec: {containers: [{image: 'example.com:5000/p:v1'}]}}}\n"
	for name, content := range map[string]string{
		"bootstrap-components.yaml": deployment, "control-plane-components.yaml": deployment,
		"metadata.yaml": "releaseSeries: [{major: 0, minor: 3}]",
		"static":        program(t, elf.PT_LOAD), "other": program(t, elf.PT_LOAD), "private": program(t, elf.PT_LOAD),
		"dynamic": program(t, elf.PT_INTERP), "script": "#!/bin/sh\n",
	} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if name != "private" {
			if err := os.Chmod(name, 0o755); err != nil {
				t.Fatal(err)
			}
		}
	}
	refused := func(line, want string) {
		t.Helper()
		if _, _, err := execute(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("lab %s: got %v, want %q", line, err, want)
		}
	}
	const good = "--components . --image example.com:5000/p:v2=static"
	for flags, want := range map[string]string{
		"--image static":                       "expected NAME=BINARY",
		"--image =static":                      "expected NAME=BINARY",
		"--image p=":                           "expected NAME=BINARY",
		"--image p=missing":                    "failed to find the binary",
		"--image p=.":                          "is not a file",
		"--image p=private":                    "chmod a+rx",
		"--image p=script":                     "is not a compiled binary",
		"--image p=dynamic":                    "CGO_ENABLED=0",
		"--image p=static --image p:v1=other":  "image p already has the binary",
		"--components missing":                 "must contain bootstrap-components.yaml",
		"--components .":                       "add --image example.com:5000/p=BINARY",
		good + " --image example.com/q=static": "--image example.com/q: the release in . does not use this image",
	} {
		refused("up "+flags, want)
		refused("scenario run takeover "+flags, want)
	}
	refused("scenario run takeover --image p=static", "add --components")
	refused("scenario run kube-vip", "add --image ghcr.io/kube-vip/kube-vip=BINARY")
	refused("up --provider drover "+good, "can't be combined")
	refused("scenario run manager-killed "+good, "does not run with --components, only takeover")
}
