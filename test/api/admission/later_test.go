package admission_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestResolvConfPath(t *testing.T) {
	for _, version := range []string{"v1beta1", "v1beta2"} {
		t.Run(version, func(t *testing.T) {
			namespace := space(t, nil)
			manifest := func(agent string) string {
				return "{apiVersion: bootstrap.cluster.x-k8s.io/" + version + ", kind: RKE2Config, metadata: {name: c}, spec: {agentConfig: {" + agent + "}}}"
			}
			create := func(agent string) error {
				return kube.Create(t.Context(), parse(t, namespace, manifest(agent)), client.FieldValidation("Strict"))
			}
			refused(t, create("resolvConfPath: resolv.conf"), "spec.agentConfig.resolvConfPath")
			refused(t, create("resolvConfPath: /a, resolvConf: {name: a}"), "only one of resolvConf or resolvConfPath may be set")
			refused(t, create("extraConfig: {resolv-conf: /a}"), "use agentConfig.resolvConfPath")
			if err := create("resolvConfPath: /a"); err != nil {
				t.Fatal(err)
			}
			if got := stored(t, parse(t, namespace, manifest(""))); !strings.Contains(got, `"resolvConfPath":"/a"`) {
				t.Errorf("the stored object lacks the field: %s", got)
			}
		})
	}
}

func TestGatewayAPIChartCanBeDisabled(t *testing.T) {
	namespace := space(t, nil)
	older := oldControlPlane(namespace)
	set(t, older, []any{"rke2-gateway-api-crd"}, "spec", "serverConfig", "disableComponents", "pluginComponents")
	newer := parse(t, namespace, controlPlane+"  serverConfig: {disableComponents: {pluginComponents: [rke2-gateway-api-crd]}}\n")
	for _, object := range []client.Object{older, newer} {
		if err := kube.Create(t.Context(), object); err != nil {
			t.Error(err)
		}
	}
}
