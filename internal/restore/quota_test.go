package restore

import (
	"testing"

	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestQuota(t *testing.T) {
	const field = "serverConfig: {etcd: {customConfig: {extraArgs: [--quota-backend-bytes=100]}}}\n"
	for spec, want := range map[string]int64{
		"{}":  2 << 30,
		field: 100,
		field + "files: [{path: /etc/rancher/rke2/config.yaml.d/a.yaml, content: 'etcd-arg+: quota-backend-bytes=300'}]": 300,
		field + "files: [{path: /etc/rancher/rke2/config.yaml.d/a.yaml, content: 'etcd-arg+: quota-backend-bytes=0'}]":   2 << 30,
	} {
		cp := &controlplanev1.RKE2ControlPlane{}
		if err := yaml.UnmarshalStrict([]byte(spec), &cp.Spec); err != nil {
			t.Fatal(err)
		}
		if got := Quota(cp); got != want {
			t.Errorf("%s: got %d, want %d", spec, got, want)
		}
	}
}
