// Package cloudinit processes a cloud-config on a machine of the lab, as cloud-init does on a real machine. Only
// the modules that bootstrap data needs are supported: write_files and runcmd. cloud-init continues after some faults
// with a warning (unknown encoding, invalid permissions, invalid document). This package fails instead, so that tests
// find the fault.
//
// The format: https://docs.cloud-init.io/en/latest/reference/modules.html
package cloudinit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/machine/userdata"
)

const (
	jinjaHeader  = "## template: jinja"
	configHeader = "#cloud-config"
)

// Config contains the supported parts of a cloud-config document.
type Config struct {
	// Files are in the order in which they are written.
	Files []File
	// Commands are the entries of runcmd as lines of shell script.
	Commands []string
	// Ignored are the top-level keys that have no effect, sorted.
	Ignored []string
}

// Parse reads user data: a cloud-config document, optionally compressed with gzip, and optionally a Jinja2 template.
// hostname is the value of the template's expressions for the host name.
func Parse(data []byte, hostname string) (Config, error) {
	return parse(data, Instance{Hostname: hostname})
}

func parse(data []byte, instance Instance) (Config, error) {
	// gzip's magic number
	if bytes.HasPrefix(data, []byte{0x1f, 0x8b}) {
		var err error
		if data, err = userdata.Gunzip(data); err != nil {
			return Config{}, err
		}
	}
	text, err := render(string(data), instance)
	if err != nil {
		return Config{}, err
	}
	if first, _, _ := strings.Cut(text, "\n"); strings.TrimRight(first, " \t\r") != configHeader {
		return Config{}, fmt.Errorf("user data: the first line must be %q (after an optional %q), but it is %.60q", configHeader, jinjaHeader, first)
	}
	document := map[string]json.RawMessage{}
	if err := yaml.UnmarshalStrict([]byte(text), &document); err != nil {
		return Config{}, fmt.Errorf("user data is not valid YAML: %w", err)
	}
	return read(document)
}

func read(document map[string]json.RawMessage) (Config, error) {
	var config Config
	var err error
	for _, key := range slices.Sorted(maps.Keys(document)) {
		switch key {
		case "write_files":
			config.Files, err = parseFiles(document[key])
		case "runcmd":
			config.Commands, err = parseCommands(document[key])
		default:
			config.Ignored = append(config.Ignored, key)
		}
		if err != nil {
			return Config{}, err
		}
	}
	return config, nil
}
