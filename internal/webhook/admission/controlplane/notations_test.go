package controlplane

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// notation is a value in YAML for a key. field is empty for a key without a field, and inField is the value there if
// it differs. extra is the key in extraConfig, empty if extraConfig refers to the field.
type notation struct{ key, value, field, inField, extra string }

// documents returns each way to write the value, by the field that findings name.
func (n notation) documents() map[string]string {
	content := n.key + ": " + n.value
	all := map[string]string{
		"spec.files[0]": fmt.Sprintf("files: [{%scontent: %q}]", dropIn, content),
		"spec.files[1]": fmt.Sprintf("files: [{path: /etc/motd}, {%sencoding: base64, content: %s}]", dropIn, base64.StdEncoding.EncodeToString([]byte(content))),
	}
	if n.inField == "" {
		n.inField = n.value
	}
	if n.field != "" {
		all["spec."+n.field] = nested(n.field, n.inField)
	}
	if n.extra != "" {
		all["spec.agentConfig.extraConfig["+n.extra+"]"] = "agentConfig: {extraConfig: {" + n.extra + ": " + n.value + "}}"
	}
	return all
}

func inField(key, field, value string) notation {
	return notation{key: key, value: value, field: field}
}

func inList(key, field, value string) notation {
	return notation{key: key, value: value, field: field, extra: key + "+"}
}

func inExtra(key, value string) notation { return notation{key: key, value: value, extra: key} }

// texts returns the findings that contain a part, each with its kind.
func texts(found finding.List, part string) []string {
	var all []string
	for _, err := range found.Errors {
		if strings.Contains(err.Error(), part) {
			all = append(all, "refused "+err.Error())
		}
	}
	for _, warning := range found.Warnings {
		if strings.Contains(warning, part) {
			all = append(all, "warning "+warning)
		}
	}
	return all
}

func TestEachRuleGivesOneResultInEveryNotation(t *testing.T) {
	const agent, server, kubelet = "agentConfig.", "serverConfig.", "agentConfig.kubelet.extraArgs"
	const plugins = server + "disableComponents.pluginComponents"
	for _, c := range []struct {
		notation
		with, result, part string
	}{
		{inField("node-label", agent+"nodeLabels", "[kubernetes.io/role=a]"), "", "refused", "must not set this label"},
		{inField("node-taint", agent+"nodeTaints", "[a=b]"), "", "refused", "without an effect"},
		{inField("node-taint", agent+"nodeTaints", `["a:NoSchedule,b:NoSchedule"]`), "", "refused", "several taints"},
		{inField("node-name", agent+"nodeName", "a_b"), "", "refused", "refuses a Node with this name"},
		{inField("container-runtime-endpoint", agent+"containerRuntimeEndpoint", "tcp://a"), "", "refused", "local socket"},
		{inField("snapshotter", agent+"snapshotter", "overlay2"), "", "warning", "containerd has a plugin"},
		{inField("pod-security-admission-config-file", agent+"podSecurityAdmissionConfigFile", "a"), "", "warning", "relative path"},
		{inField("system-default-registry", agent+"systemDefaultRegistry", "https://a"), "", "refused", "not a registry"},
		{inField("system-default-registry", agent+"systemDefaultRegistry", "a.example/b"), "version: v1.34.5+rke2r1", "refused", "a path in"},
		{inField("runtime-image", agent+"runtimeImage", "A"), "", "refused", "not an image"},
		{inField("lb-server-port", agent+"loadBalancerPort", "65536"), "", "refused", "not a port"},
		{inField("profile", agent+"cisProfile", "cis-1.6"), "", "refused", "do not support the profiles"},
		{inField("profile", agent+"cisProfile", "etcd"), "version: v1.32.5+rke2r1", "refused", "the profile etcd"},
		{inField("bind-address", server+"bindAddress", "eth0"), "", "refused", "not an IP address"},
		{inField("bind-address", server+"bindAddress", "10.0.0.1"), "", "warning", "only one machine can have"},
		{inField("advertise-address", server+"advertiseAddress", "127.0.0.1"), "", "warning", "can't reach the API server"},
		{inField("advertise-address", server+"advertiseAddress", "10.0.0.1"), "", "warning", "only one machine can have"},
		{inField("service-node-port-range", server+"serviceNodePortRange", "2-1"), "", "refused", "range of ports"},
		{inField("cluster-dns", server+"clusterDNS", "dns"), "", "refused", "not an IP address"},
		{inField("cluster-domain", server+"clusterDomain", "a b"), "", "refused", "can't be resolved"},
		{inField("cloud-provider-name", server+"cloudProviderName", "openstack"), "", "warning", "the usual names"},
		{inField("pause-image", server+"pauseImage", "A"), "", "refused", "not an image"},
		{inField("etcd-image", server+"etcd.customConfig.overrideImage", "A"), "", "refused", "not an image"},
		{inField("etcd-arg", server+"etcd.customConfig.extraArgs", "[log-level=verbose]"), "", "refused", "etcd does not start"},
		{inField("etcd-snapshot-schedule-cron", backupConfig+"scheduleCron", "daily"), "", "warning", "takes no snapshots"},
		{inField("etcd-snapshot-name", backupConfig+"snapshotName", "a/b"), "", "warning", "part of a file name"},
		{inField("etcd-snapshot-retention", backupConfig+"retention", `"-1"`), "", "warning", "deletes no snapshots"},
		{inField("etcd-snapshot-retention", backupConfig+"retention", "7d"), "", "refused", "a whole number"},
		{inField("etcd-s3-bucket", backupConfig+"s3.bucket", "ab"), "", "refused", "name of the bucket"},
		{inField("ingress-controller", server+"ingressController", "[ingress-nginx]"), "version: v1.37.0+rke2r1", "refused", "only in combination"},
		{inField("secrets-encryption-provider", server+"secretsEncryption.provider", "secretbox"), "version: v1.32.3+rke2r1", "refused", "secretbox"},
		{inList("disable", plugins, "[rke2-ingress-nginx]"), "version: v1.36.3+rke2r1", "warning", "ingressController: [none]"},
		{inList("tls-san", server+"tlsSan", "[ä.example]"), "", "refused", "Punycode"},
		{inList("kubelet-arg", kubelet, "[max-pods 1]"), "", "refused", "use name=value"},
		{inList("kubelet-arg", kubelet, "[node-labels=a b]"), "", "refused", "label key"},
		{inList("kubelet-arg", kubelet, "[pod-infra-container-image=a]"), "", "refused", "has removed the flag"},
		{inList("kubelet-arg", kubelet, "[feature-gates=NodeSwap=false]"), "", "refused", "is locked to true"},
		{inList("kube-proxy-arg", agent+"kubeProxy.extraArgs", "[a b]"), "serverConfig: {disableComponents: {kubernetesComponents: [kubeProxy]}}", "warning", "use name=value"},
		{inList("kube-apiserver-arg", server+"kubeAPIServer.extraArgs", "[runtime-config=networking.k8s.io/v1alpha1]"), "", "refused", "has removed the API"},
		{notation{"etcd-extra-env", "[=a]", server + "etcd.customConfig.extraEnv", `{"": a}`, "etcd-extra-env+"}, "", "refused", "with this variable"},
		{notation{"etcd-extra-mount", `["/a:"]`, server + "etcd.customConfig.extraMounts", `{/a: ""}`, "etcd-extra-mount+"}, "", "refused", "with this mount"},
		{inExtra("node-ip", "eth0"), "", "refused", "not an IP address"},
		{inExtra("node-ip", "10.0.0.5"), "", "warning", "only one machine can have"},
		{inExtra("node-external-ip", `"{{ ds.meta_data.ip }}"`), "serverConfig: {cloudProviderName: external}", "refused", "and a cloud provider"},
		{inExtra("control-plane-resource-limits", "etcd-memory"), "", "refused", "has no value"},
		{inExtra("control-plane-probe-configuration", "etcd-startup-period-seconds=1s"), "", "refused", "a whole number"},
		{inExtra("egress-selector-mode", "all"), "", "refused", "agent, cluster, pod or disabled"},
		{inExtra("debug", "maybe"), "", "refused", "true or false"},
		{inExtra("node-ips", "a"), "", "warning", "the nearest key is node-ip"},
		{inExtra("prime", "true"), "version: v1.34.5+rke2r1", "warning", "ignores this key"},
		{inExtra("secrets-encryption", "false"), "", "warning", "always encrypts"},
	} {
		for field, document := range c.documents() {
			g := gomega.NewWithT(t)
			object := written(t, c.with, document)
			g.Expect(texts(Validate(nil, object, nil), c.part)).To(gomega.HaveExactElements(gomega.And(gomega.HavePrefix(c.result+" "), gomega.ContainSubstring(" "+field))), document)
			g.Expect(Validate(object, object, nil).Errors).To(gomega.BeEmpty(), "a stored value: %s", document)
		}
	}
}

func TestAFileThatReplacesAKeyDecides(t *testing.T) {
	g := gomega.NewWithT(t)
	found := Validate(nil, written(t, "version: v1.37.0+rke2r1", "serverConfig: {ingressController: [ingress-nginx]}",
		"files: [{"+dropIn+"content: 'ingress-controller: traefik'}]"), nil)
	g.Expect(texts(found, "")).To(gomega.HaveExactElements(gomega.HavePrefix("warning spec.serverConfig.ingressController: has no effect, because /etc/rancher")))

	found = Validate(nil, written(t, "files: [{"+dropIn+"content: 'token: [hunter2'}]"), nil)
	g.Expect(texts(found, "")).To(gomega.HaveExactElements(gomega.And(gomega.MatchRegexp(`^refused spec.files\[0\]: .* is not a YAML map`), gomega.Not(gomega.ContainSubstring("hunter2")))))
}

func TestKeysThatAFileShouldNotHave(t *testing.T) {
	for content, want := range map[string]string{
		"write-kubeconfig-mode: 0600":   "^warning .* put the mode in quotes",
		"write-kubeconfig-mode: 0644":   "^warning .* put the mode in quotes",
		`write-kubeconfig-mode: "0400"`: "",
		`write-kubeconfig-mode: "0680"`: "^warning .* is not a file mode",
		`write-kubeconfig-mode: "0o64"`: "^warning .* is not a file mode",
		"profile: cis":                  "^warning .* agentConfig.cisProfile",
		"cluster-reset: true":           "^refused .* exits at each start",
		"disable-apiserver: true":       "^warning .* Drover manages disable-apiserver",
		"disable-apiserver: false":      "",
		"token: hunter2":                `^warning \S+ Drover manages token`,
		"etcd-s3-timeout: 1m":           "",
		"tls-san: [a.example]":          `^warning .* write tls-san\+`,
	} {
		found := texts(Validate(nil, written(t, fmt.Sprintf("files: [{%scontent: %q}]", dropIn, content)), nil), "")
		matches := gomega.BeEmpty()
		if want != "" {
			matches = gomega.HaveExactElements(gomega.MatchRegexp(want))
		}
		gomega.NewWithT(t).Expect(found).To(matches, content)
	}
}

func TestAnAgreedValueMayChangeItsNotationOnly(t *testing.T) {
	g := gomega.NewWithT(t)
	for _, c := range []struct{ was, now notation }{
		{inField("cluster-dns", "serverConfig.clusterDNS", "10.43.0.10"), inField("cluster-dns", "serverConfig.clusterDNS", "10.43.0.11")},
		{inField("embedded-registry", "serverConfig.embeddedRegistry", "false"), inField("embedded-registry", "serverConfig.embeddedRegistry", "true")},
		{inExtra("egress-selector-mode", "pod"), inExtra("egress-selector-mode", "cluster")},
	} {
		for _, was := range c.was.documents() {
			stored := written(t, was)
			running(stored.Spec.Version)(stored)
			for _, same := range c.was.documents() {
				g.Expect(texts(Validate(stored, written(t, same), nil), "must be equal")).To(gomega.BeEmpty(), "%s to %s", was, same)
			}
			for field, other := range c.now.documents() {
				g.Expect(texts(Validate(stored, written(t, other), nil), "must be equal")).To(
					gomega.HaveExactElements(gomega.HavePrefix("refused "+field)), "%s to %s", was, other)
			}
		}
	}
}

func TestWhatAnUpgradeBrings(t *testing.T) {
	const noNginx = "serverConfig: {disableComponents: {pluginComponents: [rke2-ingress-nginx]}}"
	const external = "serverConfig: {cloudProviderName: external}"
	for _, c := range []struct {
		from, to, with, then string
		want                 []string
	}{
		{"v1.34.9", "v1.35.7", "", "", []string{"warning spec.version: if a host has cgroup v1"}},
		{"v1.34.9", "v1.35.7", "", "agentConfig: {kubelet: {extraArgs: [fail-cgroupv1=false]}}", nil},
		{"v1.35.7", "v1.36.3", noNginx, "", []string{"warning spec.serverConfig.disableComponents.pluginComponents: with rke2-ingress-nginx disabled"}},
		{"v1.35.7", "v1.36.3", noNginx, "serverConfig: {ingressController: [none]}", nil},
		{"v1.35.7", "v1.36.3", external, "", []string{"refused spec.serverConfig.cloudProviderName: Invalid value: from RKE2 1.36 on"}},
		{"v1.35.7", "v1.36.3", external, "serverConfig: {disableComponents: {kubernetesComponents: [cloudController]}}", nil},
		{"v1.36.2", "v1.36.3", external, "", nil},
		{"v1.36.3", "v1.37.0", "", "", []string{"warning spec.serverConfig.ingressController: if the cluster runs ingress-nginx"}},
		{"v1.36.3", "v1.37.0", noNginx, "serverConfig: {ingressController: [none]}", nil},
		{"v1.37.1", "v1.38.0", "", "", []string{"warning spec.serverConfig.ingressController: if the cluster runs", "warning spec.version: Drover knows"}},
		{"v1.32.2", "v1.32.3", "serverConfig: {secretsEncryption: {provider: secretbox}}", "", []string{"warning accepted because the stored object"}},
		{"v1.32.3", "v1.32.3", "serverConfig: {secretsEncryption: {provider: secretbox}}", "serverConfig: {secretsEncryption: {provider: aescbc}}", nil},
	} {
		stored := written(t, c.with, "version: "+c.from+"+rke2r1")
		running(stored.Spec.Version)(stored)
		got := texts(Validate(stored, written(t, c.with, c.then, "version: "+c.to+"+rke2r1"), nil), "")
		var want []any
		for _, prefix := range c.want {
			want = append(want, gomega.HavePrefix(prefix))
		}
		gomega.NewWithT(t).Expect(got).To(gomega.HaveExactElements(want...), "%v", c)
		gomega.NewWithT(t).Expect(FatalValues(stored)).To(gomega.BeEmpty(), "%v", c)
	}
}
