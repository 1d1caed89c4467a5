//go:build host

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/user"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"
)

// config has the keys that the tests use. RKE2 ignores an unknown key; the stand-in refuses it, to show a wrong name.
type config struct {
	Server      string   `json:"server"`
	Token       string   `json:"token"`
	AgentToken  string   `json:"agent-token"`
	DataDir     string   `json:"data-dir"`
	NodeName    string   `json:"node-name"`
	NodeIP      string   `json:"node-ip"`
	NodeLabel   []string `json:"node-label"`
	TLSSan      []string `json:"tls-san"`
	Profile     string   `json:"profile"`
	Debug       bool     `json:"debug"`
	SnapshotDir string   `json:"etcd-snapshot-dir"`
	Compress    bool     `json:"etcd-snapshot-compress"`

	APIServerArgs []string `json:"kube-apiserver-arg"`
	SchedulerArgs []string `json:"kube-scheduler-arg"`
	KubeletArgs   []string `json:"kubelet-arg"`
	KubeletPath   string   `json:"kubelet-path"`

	Registry     string `json:"system-default-registry"`
	RuntimeImage string `json:"runtime-image"`
}

// readConfig reads config.yaml and then config.yaml.d, where the last value of a key counts.
func readConfig() (*config, error) {
	const path = "/etc/rancher/rke2/config.yaml"
	dropIns, err := filepath.Glob(path + ".d/*.y*ml")
	if err != nil {
		return nil, err
	}
	merged := map[string]any{}
	for _, name := range append([]string{path}, dropIns...) {
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		var values map[string]any
		if err := yaml.UnmarshalStrict(text, &values); err != nil {
			return nil, fmt.Errorf("failed to parse %s: %w", name, err)
		}
		maps.Copy(merged, values)
	}
	// A restore reads a local file in place of the bucket.
	maps.DeleteFunc(merged, func(key string, _ any) bool { return strings.HasPrefix(key, "etcd-s3") || key == "log" })
	text, err := json.Marshal(merged)
	if err != nil {
		return nil, err
	}
	hostname, err := os.Hostname()
	if err != nil {
		return nil, err
	}
	c := &config{DataDir: "/var/lib/rancher/rke2", NodeName: hostname, Registry: "docker.io"}
	return c, yaml.UnmarshalStrict(text, c)
}

// checkProfile checks what RKE2 requires for a CIS profile (https://docs.rke2.io/security/hardening_guide).
func checkProfile(profile, role string) error {
	if profile == "" {
		return nil
	}
	if profile != "cis" {
		return fmt.Errorf("unknown profile %q", profile)
	}
	var problems []error
	for name, want := range map[string]string{
		"vm/overcommit_memory": "1", "vm/panic_on_oom": "0", "kernel/panic": "10", "kernel/panic_on_oops": "1",
	} {
		if value, err := os.ReadFile("/proc/sys/" + name); err != nil || strings.TrimSpace(string(value)) != want {
			problems = append(problems, fmt.Errorf("kernel setting %s is %q, not %s", name, value, want), err)
		}
	}
	if role == "server" {
		_, noUser := user.Lookup("etcd")
		_, noGroup := user.LookupGroup("etcd")
		problems = append(problems, noUser, noGroup)
	}
	return errors.Join(problems...)
}
