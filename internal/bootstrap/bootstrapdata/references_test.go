package bootstrapdata

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/render"
)

func TestOtherNamespacesNeedTheFlag(t *testing.T) {
	reader := fake.NewClientBuilder().WithObjects(&corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shared", Name: "login"},
		Data:       map[string][]byte{"a": []byte("hunter2"), "b": []byte("hunter3")},
	}).Build()
	for name, c := range map[string]struct {
		allowed crossnamespace.Allowed
		keys    []string
		want    string
	}{
		"all keys": {want: "f: Secret shared/login is in another namespace, which is not allowed: copy the object to namespace own and reference the copy, " +
			"or start the managers with --allow-cross-namespace-references"},
		"one key":   {keys: []string{"a"}, want: "f: Secret shared/login (key a) is in another namespace"},
		"some keys": {keys: []string{"a", "b"}, want: "f: Secret shared/login (keys a, b) is in another namespace"},
		"allowed":   {allowed: crossnamespace.All(), keys: []string{"a"}},
		"listed":    {allowed: crossnamespace.Allowed{"registry", "shared"}},
		"not listed": {allowed: crossnamespace.Allowed{"registry"}, want: "f: Secret shared/login is in another namespace, which is not allowed: " +
			"copy the object to namespace own and reference the copy, or add shared to the managers' flag --allow-cross-namespace-references"},
	} {
		t.Run(name, func(t *testing.T) {
			resolver := resolver{reader: reader, namespace: "own", crossNamespace: c.allowed}
			data, err := resolver.secret(t.Context(), "f", "shared", "login", c.keys...)
			if c.want == "" {
				if err != nil || string(data["a"]) != "hunter2" {
					t.Errorf("got %v, %v", data, err)
				}
				return
			}
			if err == nil || !strings.HasPrefix(err.Error(), c.want) {
				t.Errorf("got  %v\nwant %s", err, c.want)
			}
			if data != nil {
				t.Errorf("read %d keys", len(data))
			}
		})
	}
}

// TestEmptyValues has Secrets whose keys exist without a value, as for a registry that needs no password.
func TestEmptyValues(t *testing.T) {
	ref := corev1.ObjectReference{Name: "a"}
	reader := fake.NewClientBuilder().WithObjects(&corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "a"}, Data: map[string][]byte{"username": []byte("robot"), "password": {}, "endpoint": {}},
	}).Build()
	resolver := resolver{namespace: "own", reader: reader}
	in := render.Input{Role: render.FirstServer}
	in.Config.PrivateRegistriesConfig.Configs = map[string]bootstrapv1.RegistryConfig{"r": {AuthSecret: ref}}
	in.Config.Files = []bootstrapv1.File{{ContentFrom: &bootstrapv1.FileSource{Secret: &bootstrapv1.FileSourceRef{Name: "a", Key: "password"}}}}
	got, err := resolver.contents(t.Context(), &in, &controlplanev1.RKE2ControlPlane{})
	if content, ok := got.Files[0]; err != nil || !ok || len(content) > 0 || got.Registries["r"].Username != "robot" {
		t.Errorf("%+v, %v", got, err)
	}
	in.Server.ExternalDatastoreSecret = &ref
	if _, err := resolver.contents(t.Context(), &in, &controlplanev1.RKE2ControlPlane{}); err == nil {
		t.Error("a datastore without an endpoint is accepted")
	}
}

// TestNewlinesOfFiles uses Secrets from files, which have a byte order mark and end with a newline. Single-line
// values must contain neither.
func TestNewlinesOfFiles(t *testing.T) {
	data := map[string][]byte{}
	for _, key := range []string{"endpoint", "username", "password", "aws_access_key_id", "aws_secret_access_key", "aws_session_token", "ca.pem"} {
		data[key] = []byte("\uFEFF" + key + "\r\n")
	}
	ref := corev1.ObjectReference{Name: "a"}
	in := render.Input{Role: render.FirstServer}
	in.Server.ExternalDatastoreSecret = &ref
	in.Server.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{S3CredentialSecret: &ref}
	in.Config.PrivateRegistriesConfig.Configs = map[string]bootstrapv1.RegistryConfig{"r": {AuthSecret: ref}}
	resolver := resolver{namespace: "own", reader: fake.NewClientBuilder().WithObjects(&corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "a"}, Data: data,
	}).Build()}
	got, err := resolver.contents(t.Context(), &in, &controlplanev1.RKE2ControlPlane{})
	if err != nil {
		t.Fatal(err)
	}
	if got.Datastore.Endpoint != "endpoint" || string(got.Datastore.CA) != "ca.pem\n" || got.S3.AccessKey != "aws_access_key_id" ||
		got.S3.SecretKey != "aws_secret_access_key" || got.S3.SessionToken != "aws_session_token" ||
		got.Registries["r"].Username != "username" || got.Registries["r"].Password != "password" {
		t.Errorf("%+v, %+v", got, got.Datastore)
	}
}
