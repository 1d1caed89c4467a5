package sshhosts

import (
	"context"
	"encoding/base64"
	"os"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "sigs.k8s.io/cluster-api/util/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// The files of the reader. The provider neither decodes a file nor renders Jinja.
const (
	passwordFile, password = "/etc/demo/private/password", "p{{a}}ss\n\x01word"
	templateFile, template = "/etc/demo/greeting.tmpl", "Hello {{ .Name }} {% raw %} {# 1 #}\n"
	// withVariable makes the bootstrap data a Jinja template, in which Drover escapes all other braces.
	variableFile, withVariable = "/etc/demo/host", "{{ v1.local_hostname }}\n"
)

// editManifest adds the reader's files and the CA of the bucket, as the guide suggests. The Secret has the CA.
func editManifest(file, caSecret string) {
	objects := harness.Must(utilyaml.ToUnstructured(harness.Must(os.ReadFile(file))))
	for _, o := range objects {
		if o.GetKind() != harness.ControlPlaneKind.Kind {
			continue
		}
		harness.Require(unstructured.SetNestedSlice(o.Object, []any{
			map[string]any{"path": passwordFile, "permissions": "0600", "encoding": "base64", "content": base64.StdEncoding.EncodeToString([]byte(password))},
			map[string]any{"path": templateFile, "content": template},
			map[string]any{"path": variableFile, "content": withVariable},
		}, "spec", "files"))
		harness.Require(unstructured.SetNestedField(o.Object, caSecret, "spec", "serverConfig", "etcd", "backupConfig", "s3", "endpointCAsecret", "name"))
	}
	harness.Require(os.WriteFile(file, harness.Must(utilyaml.FromUnstructured(objects)), 0o600))
}

// checkFiles records that the files are on a host as the reader wrote them, or that its Node names the file.
func checkFiles(ctx context.Context, c *harness.Cluster, name string) {
	r := c.Run
	_, node := serverOn(ctx, c, name)
	faults := node.Annotations[bootstrapv1.FaultsAnnotation]
	onlyVariable := strings.HasPrefix(faults, variableFile+" ") && !strings.Contains(faults, "\n")
	r.Check(name, "its Node names only the file with a variable", onlyVariable, "%q", faults)
	for _, want := range []struct{ rule, command, output string }{
		{"a base64 file is decoded", "cat " + passwordFile, password},
		{"text with braces is unchanged", "cat " + templateFile, template},
		{"the user can enter a new directory", "/usr/bin/sudo -u admin cat " + templateFile, template},
		{"a private file keeps its mode", "stat -c %a " + passwordFile, "600\n"},
	} {
		output, _, err := r.Lab.Exec(ctx, name, "/bin/sh", "-c", want.command)
		harness.Require(err)
		r.Check(name, want.rule, output == want.output, "%q", output)
	}
}
