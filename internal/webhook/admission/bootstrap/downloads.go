package bootstrap

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// downloads warns about the sources of RKE2 that anyone on the network path can replace.
func downloads(l *finding.List, path *field.Path, agent *bootstrapv1.RKE2AgentConfig) {
	from := agent.Install
	if from == nil {
		return
	}
	if agent.AirGapped { // The other URLs have no effect.
		if agent.AirGappedChecksum == "" {
			unverified(l, path.Child("artifactURL"), from.ArtifactURL, "use https://, or set airGappedChecksum")
		}
		return
	}
	if from.ScriptChecksum == "" {
		unverified(l, path.Child("scriptURL"), from.ScriptURL, "use https://, or set scriptChecksum")
	}
	unverified(l, path.Child("artifactURL"), from.ArtifactURL, "use https://, because the checksums of a release come from the same mirror")
	unverified(l, path.Child("channelURL"), from.ChannelURL, "use https://")
}

// unverified warns if a URL without a checksum uses plain HTTP. The warning omits the URL, which can contain a password.
func unverified(l *finding.List, path *field.Path, url, remedy string) {
	if strings.HasPrefix(strings.ToLower(url), "http://") {
		l.Warn(path, "uses http:// without a checksum, so an attacker on the network can replace what hosts download and run: %s", remedy)
	}
}
