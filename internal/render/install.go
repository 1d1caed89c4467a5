package render

import (
	"cmp"
	"strings"

	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// installScriptURL is the address of RKE2's install script (https://docs.rke2.io/install/quickstart).
const installScriptURL = "https://get.rke2.io"

// airGapMirror returns the address of the releases for an air-gapped machine, empty for none. RKE2's public address is
// no mirror, although a spec may name the address because the field once had no effect with airGapped.
func airGapMirror(agent *bootstrapv1.RKE2AgentConfig) string {
	address := strings.TrimRight(ptr.Deref(agent.Install, bootstrapv1.Install{}).ArtifactURL, "/")
	if strings.HasSuffix(strings.ToLower(address), "://github.com/rancher/rke2/releases/download") {
		return ""
	}
	return address
}

// install installs the release, unless the machine image contains the release. No earlier part of
// nodeSteps may have arguments, because "$@" has to be empty without options.
func install(b *strings.Builder, in *Input) {
	agent, service := &in.Config.AgentConfig, in.Role.service()
	part(b, "release", values{"wanted": in.Version.String(), "also": in.KubernetesVersion, "type": service})
	if agent.AirGapped {
		part(b, "find-artifacts", values{"sum": strings.ToLower(agent.AirGappedChecksum)})
		if mirror := airGapMirror(agent); mirror != "" {
			part(b, "download-artifacts", values{"url": mirror + "/" + strings.ReplaceAll(in.Version.String(), "+", "%2B")})
		}
		part(b, "install-image", nil)
		return
	}
	from := ptr.Deref(agent.Install, bootstrapv1.Install{})
	var options []string
	for _, option := range []struct{ name, value string }{
		{"INSTALL_RKE2_ARTIFACT_URL", from.ArtifactURL}, {"INSTALL_RKE2_CHANNEL_URL", from.ChannelURL},
		{"INSTALL_RKE2_METHOD", string(from.Method)},
	} {
		if option.value != "" {
			options = append(options, option.name+"="+option.value)
		}
	}
	part(b, "install-network", values{"url": cmp.Or(from.ScriptURL, installScriptURL), "sum": strings.ToLower(from.ScriptChecksum)}, options...)
}
