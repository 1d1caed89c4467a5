package bootstrapdata

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/render/hostchange"
)

func stateOf(t *testing.T, text string) desired.State {
	t.Helper()
	state := desired.State{Version: "v1.36.3+rke2r1"}
	if err := yaml.UnmarshalStrict([]byte("{"+text+"}"), &state); err != nil {
		t.Fatal(err)
	}
	return state
}

// outline returns the new values of the keys, and the paths of the files.
func outline(change hostchange.Change) []string {
	out := []string{change.Service}
	for _, s := range change.Settings {
		out = append(out, fmt.Sprint(s.Key, s.New))
	}
	for _, f := range change.Files {
		out = append(out, fmt.Sprintf("%s %t", strings.TrimPrefix(f.Path, "/etc/rancher/rke2/"), !f.Remove))
	}
	return out
}

// TestChange has only the Secrets a and b, with the same content, and neither tokens nor other servers.
func TestChange(t *testing.T) {
	data := map[string][]byte{"jinja": []byte("{{ ds.s3cret }}")}
	for _, key := range []string{"x", "audit-policy.yaml", "ca.crt", "username", "password", "aws_access_key_id", "aws_secret_access_key"} {
		data[key] = []byte("s3cret")
	}
	r := Renderer{Reader: fake.NewClientBuilder().WithObjects(
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "a"}, Data: data},
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "b"}, Data: data}).Build()}
	audit := func(name string) string { return "server: {auditPolicySecret: {name: " + name + "}}" }
	file := func(name, key string) string {
		return "config: {files: [{path: /f, contentFrom: {secret: {name: " + name + ", key: " + key + "}}}]}"
	}
	registry := func(auth string) string {
		return "config: {privateRegistriesConfig: {configs: {r: {authSecret: {name: " + auth + "}, tls: {tlsConfigSecret: {name: a}}}}}}"
	}
	bucket := func(name, secret string) string {
		return "server: {etcd: {backupConfig: {s3: {endpoint: e, bucket: " + name + ", s3CredentialSecret: {name: " + secret + "}}}}}"
	}
	for name, c := range map[string]struct {
		from, to        string
		worker, adopted bool
		want            []string
		wait            string
	}{
		"deleted source":    {from: audit("gone"), to: audit("a"), want: []string{"server", "audit-policy.yaml true"}},
		"edited source":     {from: audit("b"), to: audit("a"), want: []string{"server", "audit-policy.yaml true"}},
		"removed reference": {from: audit("gone"), want: []string{"server", "audit-policy-file[]", "audit-policy.yaml false"}},
		"same reference":    {from: audit("a"), to: audit("a"), want: []string{"server"}},
		"missing source":    {from: audit("a"), to: audit("gone"), wait: "serverConfig.auditPolicySecret: Secret own/gone does not exist"},
		"file":              {from: file("gone", "x"), to: file("a", "x"), worker: true, want: []string{"agent", "/f true"}},
		"lost file":         {from: file("gone", "x"), to: file("gone", "x"), want: []string{"server"}},
		"same expression":   {from: file("a", "jinja"), to: file("a", "jinja"), want: []string{"server"}},
		"new expression": {
			from: file("a", "x"), to: file("a", "jinja"),
			wait: "files[/f]: needs a replacement, because only cloud-init evaluates the expression in the value",
		},
		"registry": {from: registry("gone"), to: registry("a"), want: []string{"server", "registries.yaml true", "tls/ca.crt true", "tls/r/ca.crt true"}},
		"bucket":   {from: bucket("one", "gone"), to: bucket("two", "a"), want: []string{"server"}},
		"adopted bucket": {from: bucket("one", "gone"), to: bucket("two", "a"), adopted: true, want: []string{
			"server", "etcd-s3-access-key[s3cret]", "etcd-s3-bucket[two]", "etcd-s3-secret-key[s3cret]", "etcd-s3-session-token[]",
		}},
		"wrong value": {to: "config: {agentConfig: {extraConfig: {debug: loud}}}", wait: "agentConfig.extraConfig[debug]: RKE2 requires true or false: correct the value"},
		"worker without a release": {
			from: "version: v1.36.3, config: {agentConfig: {airGapped: true}}", to: "version: v1.36.3, config: {agentConfig: {airGapped: true, kubeletPath: /k}}",
			worker: true, want: []string{"agent", "kubelet-path[/k]"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "m"}}
			if !c.worker {
				m.Labels = map[string]string{clusterv1.MachineControlPlaneLabel: ""}
			}
			if !c.adopted {
				m.Annotations = map[string]string{controlplanev1.MadeByAnnotation: controlplanev1.MadeByDrover}
			}
			cp := &controlplanev1.RKE2ControlPlane{Spec: controlplanev1.RKE2ControlPlaneSpec{Version: "v1.36.3+rke2r1"}}
			cp.Spec.Rollout.InPlace.ExtraPaths = []string{"/f"}
			change, err := r.Change(t.Context(), &Target{Machine: m, Cluster: &clusterv1.Cluster{}}, cp, stateOf(t, c.from), stateOf(t, c.to))
			var wait *Wait
			switch {
			case c.wait != "":
				if !errors.As(err, &wait) || wait.Message != c.wait {
					t.Errorf("got %v", err)
				}
			case err != nil:
				t.Error(err)
			default:
				if diff := cmp.Diff(c.want, outline(change)); diff != "" {
					t.Error(diff)
				}
			}
		})
	}
}

// A host refuses a restart for another release than its own, and no rollout corrects the Machine during a rotation.
func TestRestartNamesTheReleaseThatRuns(t *testing.T) {
	m := &clusterv1.Machine{Spec: clusterv1.MachineSpec{Version: "v1.36.3+rke2r2"}}
	for kubelet, want := range map[string]string{"v1.36.3+rke2r1": "v1.36.3+rke2r2", "v1.37.0+rke2r1": "v1.37.0+rke2r1", "": "v1.36.3+rke2r2"} {
		node := &corev1.Node{Status: corev1.NodeStatus{NodeInfo: corev1.NodeSystemInfo{KubeletVersion: kubelet}}}
		change, err := (&Renderer{}).Restart(t.Context(), &Target{Machine: m, Config: &bootstrapv1.RKE2Config{}}, node, desired.Restart{Certificates: true})
		if err != nil || change.From != want || change.To != want {
			t.Errorf("kubelet %q: from %s to %s, %v", kubelet, change.From, change.To, err)
		}
	}
}
