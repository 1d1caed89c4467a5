package bootstrap

import (
	"net"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/input/extra"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// SharedAddresses warns about the address of one host in the settings of several machines. registration is the
// registration address of a control plane.
func SharedAddresses(l *finding.List, at *field.Path, config *bootstrapv1.RKE2ConfigSpec, server *controlplanev1.RKE2ServerConfig, registration string) {
	scripts := scriptsOf(config)
	check := func(at *field.Path, key, advice string, items ...string) {
		for text := range strings.SplitSeq(strings.Join(items, ","), ",") {
			ip := net.ParseIP(address.Bare(strings.TrimSpace(text)))
			if ip != nil && !ip.IsUnspecified() && !ip.IsLoopback() && !scripts.set(key) && !scripts.replace(text) {
				l.Warn(at, "all machines receive the address %s, but only one machine can have the address: %s", ip, advice)
				return
			}
		}
	}
	const advice = "remove the value, or use an expression of cloud-init such as {{ ds.meta_data.local_ipv4 }}"
	for _, given := range sorted(config.AgentConfig.ExtraConfig) {
		if key := strings.TrimSuffix(given, "+"); key == "node-ip" || key == "node-external-ip" || key == "bind-address" {
			check(at.Child("agentConfig", "extraConfig").Key(given), key, advice, extra.Items(config.AgentConfig.ExtraConfig[given].Raw)...)
		}
	}
	s := address.InServer(*server)
	check(at.Child("serverConfig", "bindAddress"), "bind-address", advice, s.BindAddress)
	// A virtual address also occurs in the certificate, the registration, or the manifest of a program such as kube-vip.
	texts := slices.Concat(s.TLSSan, scripts, []string{registration})
	for i := range config.Files {
		texts = append(texts, config.Files[i].Content)
	}
	if !hasWord(strings.Join(texts, "\n"), s.AdvertiseAddress) {
		check(at.Child("serverConfig", "advertiseAddress"), "advertise-address", advice+"; add a virtual address to tlsSan", s.AdvertiseAddress)
	}
}
