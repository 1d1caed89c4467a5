package admission_test

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestExtraConfigIsStored applies values of every type server-side, in both versions and from two owners.
func TestExtraConfigIsStored(t *testing.T) {
	for _, version := range []string{"v1beta1", "v1beta2"} {
		t.Run(version, func(t *testing.T) {
			namespace := space(t, nil)
			manifest := func(keys string) string {
				return "{apiVersion: bootstrap.cluster.x-k8s.io/" + version + ", kind: RKE2Config, metadata: {name: c}, spec: {agentConfig: {extraConfig: {" + keys + "}}}}"
			}
			apply := func(owner, keys string) error {
				return kube.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(parse(t, namespace, manifest(keys))), client.FieldOwner(owner))
			}
			const keys = `debug: false, v: 4, node-ip: [192.0.2.1], enable-servicelb: true`
			for _, step := range [][2]string{{"a", keys + ", selinux: null, vmodule: a=1"}, {"a", keys + ", selinux: null"}, {"a", keys + ", selinux: null"}, {"b", "nodeIP: a"}} {
				if err := apply(step[0], step[1]); err != nil {
					t.Fatal(step, err)
				}
			}
			warnings(t, "spec.agentConfig.extraConfig[nodeIP]: is no key")
			want := fromYAML(t, "agentConfig: {format: cloud-config, extraConfig: {nodeIP: a, "+keys+"}}")
			if got := stored(t, parse(t, namespace, manifest(""))); got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
			refused(t, apply("b", "token: a"), "extraConfig[token]: Invalid value: Drover manages token")
		})
	}
}

func TestFlannelIsAccepted(t *testing.T) {
	namespace := space(t, nil)
	for _, object := range []client.Object{parse(t, namespace, controlPlane+"  serverConfig: {cni: flannel}\n"), func() client.Object {
		o := oldControlPlane(namespace)
		set(t, o, "flannel", "spec", "serverConfig", "cni")
		return o
	}()} {
		if err := kube.Create(t.Context(), object); err != nil {
			t.Error(err)
		}
	}
}
