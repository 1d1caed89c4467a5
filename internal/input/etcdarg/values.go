package etcdarg

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/input/yamlsize"
)

var choices = map[string][]string{
	"auto-compaction-mode": {"periodic", "revision"}, "initial-cluster-state": {"new", "existing"},
	"log-format": {"json", "console"}, "logger": {"zap"},
	"v2-deprecation":  {"not-yet", "write-only", "write-only-skip-check", "write-only-drop-data", "gone"},
	"log-level":       {"debug", "info", "warn", "warning", "error", "dpanic", "panic", "fatal"},
	"tls-min-version": {"TLS1.2", "TLS1.3"}, "tls-max-version": {"TLS1.2", "TLS1.3"},
}

// wrongValue returns advice for a value of the right type that etcd refuses (embed/config.go, Validate).
func (c Config) wrongValue(name, value string) string {
	if name == "log-level" {
		value = strings.ToLower(value)
	}
	if allowed := choices[name]; allowed != nil && !slices.Contains(allowed, value) {
		return "use one of " + strings.Join(allowed, ", ")
	}
	switch {
	case name == "auto-compaction-retention":
		if _, err := time.ParseDuration(value); err != nil {
			return "use a duration with the units h, m or s, such as 24h"
		}
	case name == "heartbeat-interval" || name == "election-timeout":
		return c.timing()
	case name == "cipher-suites":
		return c.ciphers(value)
	case name == "tls-min-version" && value == "TLS1.3" && c.values["tls-max-version"] == "TLS1.2":
		return "use no higher version than tls-max-version"
	case name == "auth-token" && !slices.Contains([]string{"simple", "jwt"}, strings.Split(value, ",")[0]):
		return "begin the value with simple or jwt"
	case name == "enable-log-rotation" && strings.EqualFold(value, "true") && !strings.Contains(c.values["log-outputs"], "/"):
		return "etcd rotates only a file: set log-outputs to one file, or remove the argument"
	case name == "discovery" || name == "discovery-srv":
		return "RKE2 sets initial-cluster, which excludes discovery: remove the argument"
	case name == "feature-gates":
		return c.featureGates(value)
	case strings.HasSuffix(name, "-urls"):
		return urls(value, strings.HasPrefix(name, "listen-"))
	case c.minor == 6 && settings[experimental+name].kind != 0 && c.values[experimental+name] != "":
		return "RKE2 or another argument sets " + experimental + name + ": use only that name"
	}
	return ""
}

func (c Config) timing() string {
	heartbeat, errHeartbeat := strconv.Atoi(c.values["heartbeat-interval"])
	election, errElection := strconv.Atoi(c.values["election-timeout"])
	if errHeartbeat != nil || errElection != nil {
		return ""
	}
	if heartbeat > 0 && election >= 5*heartbeat && election <= 50000 {
		return ""
	}
	return "election-timeout (5000 in RKE2) must be at most 50000, and at least 5 times heartbeat-interval (500 in RKE2), which must not be 0"
}

func (c Config) ciphers(value string) string {
	var names []string
	if !yamlsize.Fits(value) || yaml.Unmarshal([]byte(value), &names) != nil || len(names) == 0 {
		return ""
	}
	if c.values["tls-min-version"] == "TLS1.3" {
		return "TLS1.3 has fixed cipher suites: remove the argument"
	}
	known := slices.Concat(tls.CipherSuites(), tls.InsecureCipherSuites())
	for _, name := range names {
		// etcd also accepts the previous names of the ChaCha20 suites.
		if strings.HasSuffix(name, "_CHACHA20_POLY1305") {
			name += "_SHA256"
		}
		if !slices.ContainsFunc(known, func(s *tls.CipherSuite) bool { return s.Name == name }) {
			return "use the names of Go, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
		}
	}
	return ""
}

func (c Config) featureGates(value string) string {
	for pair := range strings.SplitSeq(value, ",") {
		name, enabled, _ := strings.Cut(pair, "=")
		name = strings.TrimSpace(name)
		g, known := gates[name]
		switch _, err := strconv.ParseBool(strings.TrimSpace(enabled)); {
		case pair == "":
		case err != nil:
			return "use Name=true or Name=false"
		case c.minor != 0 && (!known || c.minor < g.since):
			return fmt.Sprintf("etcd 3.%d has no feature gate %.64q", c.minor, name)
		case c.minor == 6 && g.previous != "" && c.values[g.previous] != "":
			return fmt.Sprintf("RKE2 or another argument sets %s: remove the feature gate %s", g.previous, name)
		}
	}
	return ""
}

func urls(value string, listens bool) string {
	for item := range strings.SplitSeq(value, ",") {
		u, err := url.Parse(strings.TrimSpace(item))
		if err == nil && (u.Scheme == "unix" || u.Scheme == "unixs") {
			continue
		}
		if err != nil || !isHTTPEndpoint(u) {
			return "use URLs with a scheme and a port, and without a path, such as http://127.0.0.1:2381"
		}
		if host := u.Hostname(); listens && host != "localhost" && net.ParseIP(host) == nil {
			return "etcd listens only at an IP address or localhost"
		}
	}
	return ""
}

// isHTTPEndpoint reports whether a URL has the form http://host:port or https://host:port.
func isHTTPEndpoint(u *url.URL) bool {
	isHTTP := u.Scheme == "http" || u.Scheme == "https"
	return isHTTP && u.Port() != "" && u.Path == ""
}
