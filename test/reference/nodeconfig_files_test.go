package reference

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/render"
)

const modesHead = `
## Files on the machine

Drover writes these files as root if the spec needs them. Your commands can edit them before RKE2 starts.

| Mode | Files |
|---|---|
`

const layoutText = `
In 'config.yaml', the keys are sorted, and 'tls-san' is last. Items of lists are indented by two spaces, and values have quotes only where YAML needs them.
In 'registries.yaml', the keys are sorted, and items of lists are not indented. Without 'privateRegistriesConfig', Drover writes no such file, and a file of the machine image applies.

Text in these files and in 'files' gets Unix line ends and exactly one newline at the end. Drover removes byte order marks, also from 'additionalUserData'.
Content with an 'encoding', and binary content, does not change. Content is binary if it is not UTF-8, or has control characters such as null. A script ('#!') without null bytes is always text.
`

// everyFile is the input of a server that gets every file. Names in angle brackets are the notation of the page.
const everyFile = `
Token: sample
MemberSuffix: sample
CAs:
  Server: &pair {Cert: &content eA==, Key: *content}
  Client: *pair
  EtcdServer: *pair
  EtcdPeer: *pair
Config:
  agentConfig:
    resolvConf: &reference {name: sample}
    imageCredentialProviderConfigMap: *reference
    kubelet: {extraEnv: {A: b}}
    proxy: {httpProxy: "http://proxy.example.org"}
  privateRegistriesConfig:
    configs:
      <registry>: {tls: {tlsConfigSecret: *reference}}
Server:
  auditPolicySecret: *reference
  cloudProviderName: external
  cloudProviderConfigMap: *reference
  externalDatastoreSecret: *reference
  secretsEncryption: {encryptionKeySecret: *reference}
  etcd: {backupConfig: {s3: {endpoint: s3.example.org, endpointCAsecret: *reference}}}
Contents:
  CredentialProviderBinaries: /sample
  EncryptionKey: LS0tLS0tLS0tLS0tLS0tLQ==
  Datastore: {Endpoint: sample, CA: *content, Cert: *content, Key: *content}
  Manifests: {<key>: *content}
  Registries:
    <registry>: {CA: *content, Cert: *content, Key: *content}
`

// modes returns the paths of Drover's files by their mode, as the bootstrap data has them.
func modes() (map[string][]string, error) {
	in := render.Input{Role: render.FirstServer}
	if err := yaml.UnmarshalStrict([]byte(everyFile), &in); err != nil {
		return nil, fmt.Errorf("failed to read the sample: %w", err)
	}
	in.Version.Major, in.Version.Minor = 1, 36
	out, err := render.Bootstrap(in)
	if err != nil {
		return nil, fmt.Errorf("failed to render the sample: %w", err)
	}
	var document struct {
		Files []struct{ Path, Permissions string } `json:"write_files"`
	}
	if err := yaml.Unmarshal(out.Data, &document); err != nil {
		return nil, fmt.Errorf("failed to read the bootstrap data: %w", err)
	}
	notation := strings.NewReplacer(render.StagingDir, "", "/var/lib/rancher/rke2", "<data-dir>", "rke2-server.service", "rke2-<service>.service")
	paths := map[string][]string{}
	for _, file := range document.Files {
		paths[file.Permissions] = append(paths[file.Permissions], notation.Replace(file.Path))
	}
	return paths, nil
}

// writeFiles writes the section about the modes and the layout of files.
func writeFiles(b *strings.Builder) error {
	paths, err := modes()
	if err != nil {
		return err
	}
	b.WriteString(modesHead)
	for _, mode := range slices.Sorted(maps.Keys(paths)) {
		slices.Sort(paths[mode])
		fmt.Fprintf(b, "| %s | %s |\n", mode, strings.ReplaceAll(quoted(paths[mode]), ", ", "<br />"))
	}
	b.WriteString(markdown(layoutText))
	return nil
}

func TestEveryFileHasAMode(t *testing.T) {
	paths, err := modes()
	if err != nil {
		t.Fatal(err)
	}
	listed := slices.Concat(slices.Collect(maps.Values(paths))...)
	for _, field := range render.Fields() {
		for _, file := range field.Files {
			if !slices.Contains(listed, file) {
				t.Errorf("the page has no mode for %s: set %s in everyFile", file, field.Path)
			}
		}
	}
}
