// Package address reads IPv6 addresses that users write with or without brackets. Both forms have the same meaning.
package address

import (
	"encoding/json"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// Bare returns an IPv6 address or network without brackets. Any other text is unchanged, also an address with a port.
func Bare(host string) string {
	rest, opened := strings.CutPrefix(host, "[")
	inner, after, closed := strings.Cut(rest, "]")
	if !opened || !closed {
		return host
	}
	if after == "" && isIPv6(inner) {
		return inner
	}
	if network, err := netip.ParsePrefix(inner + after); err == nil && network.Addr().Is6() {
		return inner + after
	}
	return host
}

var hostName = regexp.MustCompile(`^[\w.-]{1,254}$`)

// IsHost reports whether a text without brackets is a name or an IP address that a certificate can contain.
func IsHost(text string) bool {
	ip, err := netip.ParseAddr(text)
	return (err == nil && ip.Zone() == "") || hostName.MatchString(text)
}

// SameHost reports whether two texts are the same name or IP address, in any notation.
func SameHost(a, b string) bool {
	left, leftErr := netip.ParseAddr(Bare(a))
	right, rightErr := netip.ParseAddr(Bare(b))
	if leftErr == nil && rightErr == nil {
		return left == right
	}
	return strings.EqualFold(a, b)
}

// BareAll returns a new list with Bare of each host, nil for an empty list.
func BareAll(hosts []string) []string {
	var out []string
	for _, host := range hosts {
		out = append(out, Bare(host))
	}
	return out
}

// WithPort returns host:port, with one pair of brackets around an IPv6 address.
func WithPort(host string, port int) string {
	return net.JoinHostPort(Bare(host), strconv.Itoa(port))
}

// InURL returns a host with an optional port as a URL needs the host: an IPv6 address has brackets.
func InURL(host string) string {
	if isIPv6(host) {
		return "[" + host + "]"
	}
	return host
}

func isIPv6(text string) bool {
	ip, err := netip.ParseAddr(text)
	return err == nil && ip.Is6()
}

// InServer returns a copy of the settings with each address in the form that RKE2 needs.
func InServer(config controlplanev1.RKE2ServerConfig) controlplanev1.RKE2ServerConfig {
	out := *config.DeepCopy()
	for i, names := range out.TLSSan {
		out.TLSSan[i] = bareList(names)
	}
	out.BindAddress = Bare(out.BindAddress)
	out.AdvertiseAddress = Bare(out.AdvertiseAddress)
	out.ClusterDNS = bareList(out.ClusterDNS)
	if s3 := out.Etcd.BackupConfig.S3; s3 != nil {
		s3.Endpoint = InURL(s3.Endpoint)
	}
	return out
}

// InAgent returns a copy of the settings with each address in the form that RKE2 needs.
func InAgent(config bootstrapv1.RKE2AgentConfig) bootstrapv1.RKE2AgentConfig {
	out := *config.DeepCopy()
	if out.Proxy != nil {
		for i, hosts := range out.Proxy.NoProxy {
			out.Proxy.NoProxy[i] = bareList(hosts)
		}
	}
	for key, value := range out.ExtraConfig {
		if slices.Contains([]string{"tls-san", "node-ip", "node-external-ip", "bind-address"}, strings.TrimSuffix(key, "+")) {
			value.Raw = bareJSON(value.Raw)
			out.ExtraConfig[key] = value
		}
	}
	return out
}

// bareJSON applies bareList to a string in JSON, or to the strings of a list.
func bareJSON(raw []byte) []byte {
	var text string
	var items []json.RawMessage
	var changed any
	switch {
	case json.Unmarshal(raw, &items) == nil:
		for i := range items {
			items[i] = bareJSON(items[i])
		}
		changed = items
	case json.Unmarshal(raw, &text) == nil:
		changed = bareList(text)
	default:
		return raw
	}
	if out, err := json.Marshal(changed); err == nil {
		return out
	}
	return raw
}

// bareList applies Bare to hosts that are separated by commas.
func bareList(list string) string {
	hosts := strings.Split(list, ",")
	for i, host := range hosts {
		written := strings.TrimSpace(host)
		hosts[i] = strings.Replace(host, written, Bare(written), 1)
	}
	return strings.Join(hosts, ",")
}
