package bootstrap

import (
	"net"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/input/script"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// SharedAddresses warns about the address of one host in the settings of several machines. registration is the
// registration address of a control plane.
func SharedAddresses(l *finding.List, at *field.Path, config *bootstrapv1.RKE2ConfigSpec, server *controlplanev1.RKE2ServerConfig, registration string) {
	read := render.Effective(render.Input{Role: render.JoiningServer, Config: *config, Server: *server})
	scripts := script.Of(config, read)
	check := func(key, advice string) {
		for _, item := range read.List(key) {
			ip := net.ParseIP(address.Bare(strings.TrimSpace(item.Text)))
			isOfOneHost := ip != nil && !ip.IsUnspecified() && !ip.IsLoopback()
			if isOfOneHost && !scripts.Set(key) && !scripts.Replace(item.Text) {
				l.Warn(at.Child(item.Field), "all machines receive the address %s, but only one machine can have the address: %s", ip, advice)
				return
			}
		}
	}
	const advice = "remove the value, or use an expression of cloud-init such as {{ ds.meta_data.local_ipv4 }}"
	for _, key := range []string{"bind-address", "node-external-ip", "node-ip"} {
		check(key, advice)
	}
	// A virtual address also occurs in the certificate, the registration, or the manifest of a program such as kube-vip.
	texts := slices.Concat(effective.Texts(read.Items("tls-san")), scripts, []string{registration})
	for i := range config.Files {
		if f := &config.Files[i]; !slices.Contains(read.Files, path.Clean("/"+f.Path)) {
			texts = append(texts, f.Content)
		}
	}
	if !script.HasWord(strings.Join(texts, "\n"), read.Value("advertise-address").Text) {
		check("advertise-address", advice+"; add a virtual address to tlsSan")
	}
}
