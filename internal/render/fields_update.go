package render

import (
	"path"
	"slices"
	"strings"
	"sync"
)

// updates contains the column Update by the path of a field. If the rows of a field differ, the row that is not
// InPlace counts.
var updates = sync.OnceValue(func() map[string]Update {
	out := map[string]Update{}
	for _, row := range Fields() {
		if before, seen := out[row.Path]; !seen || before == InPlace {
			out[row.Path] = row.Update
		}
	}
	return out
})

// UpdateOf returns how a change of a field reaches a running node. The second result is false if no row has the path.
func UpdateOf(field string) (Update, bool) {
	update, ok := updates()[field]
	return update, ok
}

// IsMap reports whether the table has rows for the values of a map with this path.
func IsMap(field string) bool {
	for known := range updates() {
		if strings.HasPrefix(known, field+"{}") {
			return true
		}
	}
	return false
}

// Exception contains names that need a replacement, although their field changes in place.
type Exception struct {
	// Names are keys, arguments or paths. A star matches any text without a slash, and a path includes all files below.
	Names  []string
	Update Update
	Why    string
}

// KeyExceptions returns the keys of config.yaml that have no field and do not change in place. Source: k3s-io/k3s,
// CriticalControlArgs in pkg/daemons/config and configureNode in pkg/agent.
func KeyExceptions() []Exception {
	return []Exception{
		{[]string{"egress-selector-mode", "enable-servicelb"}, Frozen, equalOnServers},
		{[]string{"node-ip", "node-external-ip"}, Replace, ofAddresses},
		{[]string{"node-name-from-cloud-provider-metadata"}, Replace, atRegistration},
		{[]string{"default-runtime"}, Replace, ofContainers},
		{[]string{"write-kubeconfig"}, Replace, "the health check of the host reads the default file"},
	}
}

// fixedArguments are the arguments of components that count only at the registration, or that existing data depend on.
var fixedArguments = map[string][]string{
	"kubelet-arg": fixedKubeletArguments,
	"etcd-arg":    {"data-dir", "initial-advertise-peer-urls", "listen-peer-urls", "name", "wal-dir"},
}

// ArgumentExceptions returns the arguments that do not change in place, by the key of config.yaml.
func ArgumentExceptions() map[string][]string { return fixedArguments }

// FileExceptions returns the paths at which a file never changes in place, not even with extraPaths.
func FileExceptions() []Exception {
	return []Exception{
		{
			[]string{
				"/etc/rancher/node", "/var/lib/drover", "/var/lib/rancher/drover", configPath + ".d/~*", "<data-dir>/server/cred",
				"<data-dir>/server/db", "<data-dir>/server/tls", "<data-dir>/server/*token",
			},
			Replace, "the file belongs to the state of the node",
		},
	}
}

// imageFiles are files that an image usually has. A new Machine has the image's file if the spec has none.
var imageFiles = []string{
	"/etc/chrony*", "/etc/environment", "/etc/group", "/etc/hosts", "/etc/nsswitch.conf", "/etc/pam.d", "/etc/passwd",
	"/etc/profile", "/etc/resolv.conf", "/etc/shadow", "/etc/ssh/ssh*_config", "/etc/sudoers",
}

// ImageFiles returns the paths at which a file changes in place, but is not removed in place.
func ImageFiles() []string { return imageFiles }

// matches reports whether a name, or a directory above the name, matches one of the patterns.
func matches(name string, patterns ...string) bool {
	for ; name != "/" && name != "."; name = path.Dir(name) {
		if slices.ContainsFunc(patterns, func(pattern string) bool { ok, _ := path.Match(pattern, name); return ok }) {
			return true
		}
	}
	return false
}

// keyChangesInPlace reports whether a restart of RKE2 applies a key of config.yaml. The effect of a key that Drover does
// not know is unknown.
func keyChangesInPlace(name string) bool {
	if _, known := keyTable[name]; !known {
		return false
	}
	if field := fieldOf(name, false); field != "" {
		return updates()[field] == InPlace
	}
	if strings.HasPrefix(name, "etcd-s3-") {
		return true
	}
	for _, managed := range managedKeys {
		if matches(name, managed.patterns...) {
			return false
		}
	}
	return !slices.ContainsFunc(KeyExceptions(), func(e Exception) bool { return slices.Contains(e.Names, name) })
}
