package provider

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
)

func write(t *testing.T, dir, name, content string) {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
}

const valid = `
name: demo
processes:
- name: demo-manager
  argv: ["${BIN}/demo", "--kubeconfig=${KUBECONFIG}", "--webhook-cert-dir=${CERTDIR}", "--trace=${LOG}-trace"]
  readyURL: http://${ADDRESS}:9000/readyz
  webhook: {port: 9443, admission: true, conversionGroups: [demo.example.com]}
`

func TestCommandReplacesVariables(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "provider.yaml", valid)
	p, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	variables := Variables{"KUBECONFIG": "/k", "LOG": "/r/logs/demo", "CERTDIR": "/c", "BIN": "/b", "ADDRESS": "10.77.0.2"}
	process, err := p.Expand(p.Processes[0], variables)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := strings.Join(process.Argv, " "), "/b/demo --kubeconfig=/k --webhook-cert-dir=/c --trace=/r/logs/demo-trace"; got != want {
		t.Errorf("argv %q, want %q", got, want)
	}
	if process.ReadyURL != "http://10.77.0.2:9000/readyz" {
		t.Errorf("ready URL %q", process.ReadyURL)
	}
	if p.Processes[0].Argv[0] != "${BIN}/demo" {
		t.Error("the provider itself was changed")
	}
	for _, unknown := range []Process{{ReadyURL: "${PORT}"}, {Argv: []string{"${PORT}"}}} {
		if _, err := p.Expand(unknown, variables); err == nil || !strings.Contains(err.Error(), "${PORT}") {
			t.Errorf("an unknown variable in %+v gave %v", unknown, err)
		}
	}
}

func TestLoadRefuses(t *testing.T) {
	for name, test := range map[string]struct{ content, want string }{
		"unknown field": {"name: a\nprocess: []\n", "unknown field"},
		"no name":       {"processes: []\n", "name is missing"},
		"no argv":       {"name: a\nprocesses: [{name: x}]\n", "processes[0] needs"},
		"name twice":    {"name: a\nprocesses: [{name: x, argv: [a]}, {name: x, argv: [a]}]\n", "is taken"},
		"the lab's own": {"name: a\nprocesses: [{name: etcd, argv: [a]}]\n", "is taken"},
		"bad port":      {"name: a\nprocesses: [{name: x, argv: [a], webhook: {port: 0}}]\n", "is not a port"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write(t, dir, "provider.yaml", test.content)
			if _, err := Load(dir); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got %v, want an error with %q", err, test.want)
			}
		})
	}
	if _, err := Load(t.TempDir()); err == nil || !strings.Contains(err.Error(), "does not exist") {
		t.Errorf("an empty directory gave %v", err)
	}
}

const crd = `---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: things.demo.example.com}
spec:
  group: demo.example.com
  names: {kind: Thing, plural: things}
  scope: Namespaced
  versions: [{name: v1, served: true, storage: false}, {name: v2, served: true, storage: true}]
`

const webhook = `---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: validating-webhook-configuration}
webhooks:
- name: thing.demo.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {name: s, namespace: n, path: /validate-thing}}
`

func TestObjectsPointToTheProcess(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "provider.yaml", valid)
	write(t, dir, "crds/thing.yaml", crd)
	write(t, dir, "webhooks/all.yaml", webhook)
	write(t, dir, "webhooks/more.yaml", strings.ReplaceAll(webhook, "thing.demo", "another.demo"))
	p, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	crds, err := p.CRDs("10.77.0.1", []byte("CA"))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := *crds[0].Spec.Conversion.Webhook.ClientConfig.URL, "https://10.77.0.1:9443/convert"; got != want {
		t.Errorf("conversion at %s, want %s", got, want)
	}
	hooks, err := p.Webhooks("10.77.0.1", []byte("CA"))
	if err != nil {
		t.Fatal(err)
	}
	if len(hooks) != 1 {
		t.Fatalf("got %v, want both files' webhooks in one configuration", hooks)
	}
	var config admissionv1.ValidatingWebhookConfiguration
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(hooks[0].Object, &config); err != nil {
		t.Fatal(err)
	}
	if config.Name != "demo-validating-webhook-configuration" || len(config.Webhooks) != 2 {
		t.Fatalf("unexpected configuration %+v", config)
	}
	client := admissionv1.WebhookClientConfig{URL: ptr.To("https://10.77.0.1:9443/validate-thing"), CABundle: []byte("CA")}
	if diff := cmp.Diff(client, config.Webhooks[0].ClientConfig); diff != "" {
		t.Error(diff)
	}
}
