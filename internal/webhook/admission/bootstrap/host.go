package bootstrap

import (
	"net/netip"
	"regexp"
	"strings"

	"github.com/drover-project/drover/internal/input/address"
)

// hostName accepts more than DNS names, because names with underscores or
// capital letters are resolvable in many networks.
var hostName = regexp.MustCompile(`^[A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9_])?(\.[A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9_])?)*\.?$`)

// IsHost reports whether s is an IP address or a valid host name, without a
// port. An IPv6 address can have brackets.
func IsHost(s string) bool {
	if _, err := netip.ParseAddr(address.Bare(s)); err == nil {
		return true
	}
	// Only digits with dots are a wrong address, not a name.
	isWrongAddress := strings.Contains(s, ".") && strings.Trim(s, "0123456789.") == ""
	return len(s) <= 253 && hostName.MatchString(s) && !isWrongAddress
}
