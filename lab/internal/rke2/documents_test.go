package rke2

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rancher/wharfie/pkg/registries"
	"gopkg.in/yaml.v2"

	"github.com/drover-project/drover/lab/internal/machine/cloudinit"
)

// notInK3s are the options that only RKE2 has and that the lab ignores. Those of a component follow its name.
var notInK3s = []string{
	"cloud-provider-config", "cloud-provider-name", "cni", "control-plane-probe-configuration", "control-plane-resource-limits",
	"control-plane-resource-requests", "enable-servicelb", "helm-controller-arg", "ingress-controller", "kubelet-path",
	"node-name-from-cloud-provider-metadata", "prime", "profile", "runtime-image", "write-kubeconfig-name",
}

// TestConfigurationsAreKnown finds a key of Drover's config.yaml that RKE2 would ignore.
func TestConfigurationsAreKnown(t *testing.T) {
	known := slices.Clone(notInK3s)
	for _, command := range newApp(&node{}).Commands {
		for _, flag := range command.Flags {
			known = append(known, flag.Names()...)
		}
	}
	for path, files := range documents(t) {
		var keys map[string]any
		if err := yaml.UnmarshalStrict(files["/etc/rancher/rke2/config.yaml"], &keys); err != nil || len(keys) == 0 {
			t.Fatalf("%s: config.yaml: %d keys, %v", path, len(keys), err)
		}
		for key := range keys {
			ofComponent := strings.HasSuffix(key, "-image") || strings.HasSuffix(key, "-extra-mount") || strings.HasSuffix(key, extraEnv)
			if !ofComponent && !slices.Contains(known, key) {
				t.Errorf("%s: RKE2 has no option %q", path, key)
			}
		}
	}
}

// TestRegistries reads Drover's registries.yaml with the types that RKE2 uses, by their names in YAML: those in JSON differ.
func TestRegistries(t *testing.T) {
	for path, files := range documents(t) {
		content, there := files["/etc/rancher/rke2/registries.yaml"]
		if !there {
			continue
		}
		var registry registries.Registry
		if err := yaml.UnmarshalStrict(content, &registry); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		for name, config := range registry.Configs {
			if config.Auth == nil && config.TLS == nil {
				t.Errorf("%s: nothing was read for %s", path, name)
			}
		}
		if !strings.HasSuffix(path, "everything.golden") {
			continue
		}
		if got := registry.Configs["other.example"].Auth; got == nil || got.IdentityToken != "t" {
			t.Errorf("the token: %+v", got)
		}
		mirror := registries.Mirror{Endpoints: []string{"https://mirror.example:5000"}, Rewrites: map[string]string{"^(.*)$": "hub/$1"}}
		if diff := cmp.Diff(mirror, registry.Mirrors["docker.io"]); diff != "" {
			t.Errorf("the mirror:\n%s", diff)
		}
	}
}

// documents returns the files that Drover's cloud-config documents write, by the documents' paths.
func documents(t *testing.T) map[string]map[string][]byte {
	t.Helper()
	const testdata = "../../../internal/render/testdata"
	paths, err := filepath.Glob(testdata + "/truth/*-cloud-config-*.golden")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no documents: %v", err)
	}
	out := map[string]map[string][]byte{}
	for _, path := range append(paths, testdata+"/everything.golden") {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		document, err := cloudinit.Parse(data, "host")
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		out[path] = map[string][]byte{}
		for _, file := range document.Files {
			out[path][strings.TrimPrefix(file.Path, "/etc/rancher/rke2-bootstrap/files")] = file.Content
		}
	}
	return out
}
