package render

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/input/effective"
)

// extraPathsField is the field with which users extend KnownPaths.
const extraPathsField = "spec.rollout.inPlace.extraPaths of the RKE2ControlPlane"

// KnownPath contains paths at which a changed file takes effect by itself, or with a restart of RKE2.
type KnownPath struct {
	// Names are patterns as in Exception.
	Names []string
	// What describes the files.
	What string
	// Fixed are the names of settings in the files that do not change in place. A star matches the rest of a name.
	Fixed []string
}

// KnownPaths returns the paths at which files change in place.
func KnownPaths() []KnownPath {
	return []KnownPath{
		{Names: []string{configPath + ".d/*.yaml", configPath + ".d/*.yml"}, What: "settings of RKE2, except [some keys](#keys)"},
		{Names: []string{registriesPath, registriesTLSDir}, What: "registries"},
		{
			Names: []string{auditPolicyPath, cloudProviderConfigPath, credentialConfigPath, resolvConfPath, s3CAPath, configDir + "/datastore-*"},
			What:  "files that Drover generates from other fields",
		},
		{
			Names: []string{"<data-dir>/server/manifests", "<data-dir>/agent/pod-manifests", "<data-dir>/agent/images"},
			What:  "manifests, static pods and images",
		},
		{Names: []string{"<data-dir>/agent/etc/kubelet.conf.d/*.conf"}, What: "settings of the kubelet, except [some keys](#arguments)"},
		{
			Names: []string{"<data-dir>/agent/etc/containerd/config*.toml.tmpl", "<data-dir>/agent/etc/containerd/config*.toml.d"},
			What:  "settings of containerd", Fixed: []string{"SystemdCgroup", "default_runtime_name", "enable_selinux", "root", "snapshotter", "state"},
		},
		{
			Names: []string{"/etc/systemd/system/rke2-<service>.service.d/*.conf", "/etc/default/rke2-<service>", "/etc/sysconfig/rke2-<service>"},
			What:  "the service of RKE2 and its environment", Fixed: []string{"ExecStart", "RKE2_*"},
		},
		{Names: []string{"/etc/hosts", "/etc/motd"}, What: "files that need no restart"},
	}
}

// pathKeys are the keys of config.yaml that name a file which RKE2 or a component reads at each start.
var pathKeys = []string{
	"audit-policy-file", "cloud-provider-config", "datastore-cafile", "datastore-certfile", "datastore-keyfile",
	"etcd-s3-endpoint-ca", "image-credential-provider-config", "kubelet-path", "pod-security-admission-config-file",
	"private-registry", "resolv-conf",
}

// argumentKeys are the keys of config.yaml with the arguments of components.
var argumentKeys = []string{
	"etcd-arg", "kube-apiserver-arg", "kube-cloud-controller-manager-arg", "kube-controller-manager-arg", "kube-proxy-arg",
	"kube-scheduler-arg", "kubelet-arg",
}

// trustStores contain CAs that only a command makes the host trust, even if a setting also names the file.
var trustStores = []string{"/usr/local/share/ca-certificates", "/usr/share/ca-certificates", "/usr/share/pki", "/etc/pki/ca-trust", "/etc/pki/trust"}

// reads reports whether a setting names a file. RKE2 restarts a static pod if a file in its arguments has changed
// (rancher/rke2: pkg/podtemplate, FILE_HASH). etcd receives no arguments.
func (s *hostState) reads(target string) bool {
	for _, key := range slices.Concat(pathKeys, argumentKeys) {
		for _, a := range s.node.Config.Items(key) {
			value := a.Text
			if slices.Contains(argumentKeys, key) {
				_, value = effective.Split(value)
			}
			if key != "etcd-arg" && path.Clean(value) == target {
				return !matches(target, trustStores...)
			}
		}
	}
	return false
}

// isAt reports whether a file is at or below one of the patterns, which may contain <data-dir> and <service>. A worker
// ignores the files of the other service, so both services count.
func (s *hostState) isAt(target string, patterns ...string) bool {
	rest, isData := strings.CutPrefix(target, s.in.dataPath()+"/")
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		if isData && strings.HasPrefix(pattern, "<data-dir>") && matches("<data-dir>/"+rest, pattern) {
			return true
		}
		return matches(target, strings.Replace(pattern, "<service>", "server", 1), strings.Replace(pattern, "<service>", "agent", 1))
	})
}

// fileReplacementReason returns why a changed file needs a replacement, empty if the file changes in place.
func fileReplacementReason(was, want *hostState, target string, commands map[string]string) string {
	before, after := was.files[target], want.files[target]
	if isMarked(target + before.owner + after.owner + string(before.content) + string(after.content)) {
		return hasExpression
	}
	for _, exception := range FileExceptions() {
		if want.isAt(target, exception.Names...) {
			return exception.Why
		}
	}
	if after.path == "" && matches(target, imageFiles...) {
		return "the file of the image can't be restored"
	}
	if why := contentReplacementReason(was, want, target); why != "" {
		return why
	}
	if slices.ContainsFunc(want.in.ExtraPaths, func(pattern string) bool { return matches(target, path.Clean(pattern)) }) {
		return ""
	}
	const advice = ": if a restart of RKE2 is enough, add the path to " + extraPathsField
	known := slices.ContainsFunc(KnownPaths(), func(k KnownPath) bool { return want.isAt(target, k.Names...) })
	if !known {
		isRemoved := after.path == ""
		isNamedBySetting := want.reads(target) || (isRemoved && was.reads(target))
		if !isNamedBySetting {
			return "Drover does not know what applies the file" + advice
		}
	}
	for _, field := range sortedKeys(commands) {
		if mentions(commands[field], target) {
			return fmt.Sprintf("spec.%s uses the file %s at the first boot", field, target) + advice
		}
	}
	return ""
}

// contentReplacementReason returns why a setting in a changed file needs a replacement, or nothing.
func contentReplacementReason(was, want *hostState, target string) string {
	if isDropIn(target) {
		return dropInReplacementReason(was, want, target)
	}
	if was.isKubeletFile(target) || want.isKubeletFile(target) {
		return kubeletFileReplacementReason(was, want, target)
	}
	before, after := was.files[target], want.files[target]
	for _, known := range KnownPaths() {
		if !want.isAt(target, known.Names...) {
			continue
		}
		for _, name := range known.Fixed {
			assignment := regexp.MustCompile(`(?m)(?:^|[\s"'=])(` + strings.ReplaceAll(name, "*", `\w*`) + `)[ \t]*=[ \t]*(.*)`)
			values := func(f *file) (out []string) {
				for _, match := range assignment.FindAllStringSubmatch(commentLine.ReplaceAllString(f.text(), ""), -1) {
					out = append(out, match[1]+"="+strings.TrimSpace(match[2]))
				}
				return out
			}
			if !slices.Equal(values(&before), values(&after)) {
				return "the setting " + name + " does not change in place"
			}
		}
	}
	return ""
}

// changedKeysOfFile returns the keys of a file in YAML before and after the change, or why the keys are unknown.
func changedKeysOfFile(was, want *hostState, target, reader string) (keys [2]map[string]any, why string) {
	for i, s := range []*hostState{was, want} {
		f := s.files[target]
		for _, spec := range s.in.Config.Files {
			if path.Clean("/"+spec.Path) == target && isReferenced(&spec) {
				return keys, "a referenced file may set any key of " + reader
			}
		}
		if s.yaml.Take(f.text()) != nil || yaml.Unmarshal([]byte(f.text()), &keys[i]) != nil {
			return keys, "the keys of the file can't be read"
		}
	}
	return keys, ""
}

// dropInReplacementReason returns why a changed file in config.yaml.d needs a replacement, empty if all its keys change in place.
func dropInReplacementReason(was, want *hostState, target string) string {
	keys, why := changedKeysOfFile(was, want, target, "RKE2")
	if why != "" {
		return why
	}
	for _, given := range keysOfBoth(keys[0], keys[1]) {
		name := effective.KeyOf(given)
		before, after := was.effectiveValues(name), want.effectiveValues(name)
		if slices.Equal(before, after) {
			continue
		}
		if why, blocked := was.keyReplacementReason(name, before, after); blocked {
			return cmp.Or(why, fmt.Sprintf("the key %.64s does not change in place", given))
		}
	}
	return ""
}

// effectiveValues returns the canonical items of a key, as RKE2 reads the key from all files.
func (s *hostState) effectiveValues(key string) []string {
	var out []string
	for _, item := range s.node.Config.Items(key) {
		out = append(out, s.canonical(item.Text))
	}
	return out
}
