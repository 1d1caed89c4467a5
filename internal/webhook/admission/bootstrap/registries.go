package bootstrap

import (
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/internal/webhook/admission/reference"
)

func registries(l *finding.List, path *field.Path, registry *bootstrapv1.Registry, policy reference.Policy) {
	for _, name := range slices.Sorted(maps.Keys(registry.Mirrors)) {
		at := path.Child("mirrors").Key(name)
		registryName(l, at, name)
		for i, endpoint := range registry.Mirrors[name].Endpoint {
			mirrorEndpoint(l, at.Child("endpoint").Index(i), endpoint)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(registry.Configs)) {
		config, at := registry.Configs[name], path.Child("configs").Key(name)
		registryName(l, at, name)
		secret := config.TLS.TLSConfigSecret
		if config.AuthSecret == (corev1.ObjectReference{}) && secret == (corev1.ObjectReference{}) && !config.TLS.InsecureSkipVerify {
			l.Refuse(field.Required(at, "the entry has no settings: set authSecret, tls.tlsConfigSecret or tls.insecureSkipVerify: true, or remove the entry"))
		}
		policy.Value(l, at.Child("authSecret"), reference.Secret, config.AuthSecret)
		policy.Value(l, at.Child("tls", "tlsConfigSecret"), reference.Secret, secret)
	}
}

// registryName warns about a key that is not the name of a registry. The key *
// applies to all other registries
// (https://docs.rke2.io/install/private_registry).
func registryName(l *finding.List, path *field.Path, name string) {
	if name == "*" {
		return
	}
	scheme, rest, hasScheme := strings.Cut(name, "://")
	if !hasScheme {
		rest = name
	}
	host, rest, hasPath := strings.Cut(rest, "/")
	hasOtherScheme := hasScheme && !isHTTP(scheme)
	hasPath = hasPath && rest != "" // A slash at the end is no path.
	if !IsHost(withoutPort(host)) || hasOtherScheme {
		l.Warn(path, "has no effect, because the key is not a registry: use the host name or address of the registry, with a port if necessary, for example registry.example.com:5000")
	} else if hasScheme || hasPath {
		l.Warn(path, "RKE2 identifies registries by host and port only: use %q", host)
	}
}

// mirrorEndpoint warns about an endpoint that RKE2 ignores. If the scheme is
// missing, RKE2 uses https.
func mirrorEndpoint(l *finding.List, path *field.Path, endpoint string) {
	full := endpoint
	if !strings.Contains(full, "://") {
		full = "https://" + full
	}
	u, err := url.Parse(full)
	if err != nil || !isHTTP(u.Scheme) || !IsHost(withoutPort(u.Host)) {
		l.Warn(path, "has no effect, because the endpoint is invalid: use a host, or a URL such as https://mirror.example.com:5000")
		return
	}
	unverified(l, path, endpoint, "use https://, with tls.tlsConfigSecret in configs for a private CA")
	if _, secret := u.User.Password(); secret {
		l.Warn(path, "contains a password, which everyone who can read this object can read: store the password in a Secret and reference the Secret in configs, authSecret")
	}
}

// withoutPort removes the port from a host, and the brackets from an IPv6
// address. The result is empty if the port is invalid.
func withoutPort(host string) string {
	if address, port, ok := strings.Cut(host, "]"); ok {
		hasInvalidPort := port != "" && !isPort(strings.TrimPrefix(port, ":"))
		if !strings.HasPrefix(address, "[") || hasInvalidPort {
			return ""
		}
		return address[1:]
	}
	if name, port, ok := strings.Cut(host, ":"); ok {
		if !isPort(port) {
			return ""
		}
		return name
	}
	return host
}

func isPort(s string) bool {
	n, err := strconv.ParseUint(s, 10, 16)
	return err == nil && n > 0
}

func isHTTP(scheme string) bool { return scheme == "http" || scheme == "https" }
