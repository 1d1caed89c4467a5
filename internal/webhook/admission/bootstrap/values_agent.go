package bootstrap

import (
	"math"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// agentValues validates the fields that are no key of config.yaml.
func agentValues(v value, agent *bootstrapv1.RKE2AgentConfig) {
	for _, key := range sorted(agent.NodeAnnotations) {
		annotationKey(v.child("nodeAnnotations").entry(key).with(key, ""))
	}
	if agent.NTP != nil {
		v.child("ntp", "servers").checkEach(agent.NTP.Servers, "", timeServer)
	}
	if agent.Kubelet != nil {
		for _, name := range sorted(agent.Kubelet.ExtraEnv) {
			systemdVariable(v.child("kubelet", "extraEnv").entry(name).with(name, ""))
		}
	}
	if agent.AirGapped {
		v.child("airGappedChecksum").check(agent.AirGappedChecksum, "", checksum)
	}
	if install := agent.Install; install != nil {
		v.child("install", "artifactURL").check(install.ArtifactURL, "", download)
		if !agent.AirGapped {
			v.child("install", "scriptURL").check(install.ScriptURL, "", download)
			v.child("install", "channelURL").check(install.ChannelURL, "", download)
		}
	}
}

var variableName = regexp.MustCompile(`^[A-Za-z_]\w*$`)

// systemdVariable validates the name of a variable of the kubelet, which is not a static Pod.
func systemdVariable(v value) {
	if !variableName.MatchString(v.text) {
		v.warn(v.text, "systemd ignores the variable: use letters, digits and underscores")
	}
}

// port leaves other texts to the rules for the types of keys.
func port(v value) {
	if number, err := strconv.Atoi(v.text); err == nil && (number < 0 || number > math.MaxUint16) {
		v.shown = number
		v.refuse(v.text, "not a port: use a number from 1 to 65535")
	}
}

// timeServer validates the first word. cloud-init copies options after the host to the configuration of the daemon.
func timeServer(v value) {
	if host, _, _ := strings.Cut(v.text, " "); host != "" && !IsHost(host) {
		v.warn(host, "the clock is not synchronized with this server: use one host name or address, without a scheme and a port")
	}
}

// runtimeEndpoint validates a socket. RKE2 adds unix:// to every other value. Windows has named pipes.
func runtimeEndpoint(v value) {
	if scheme, _, ok := strings.Cut(v.text, "://"); ok && scheme != "unix" && scheme != "npipe" {
		v.refuse(scheme, "the kubelet connects only to a local socket: use a path such as unix:///run/containerd/containerd.sock")
	} else if scheme != "npipe" && !path.IsAbs(strings.TrimPrefix(v.text, "unix://")) {
		v.warn(v.text, "the kubelet may not find the socket: use an absolute path such as unix:///run/containerd/containerd.sock")
	}
}

// snapshotter only warns, because a host can have plugins for containerd.
func snapshotter(v value) {
	builtIn := []string{"overlayfs", "native", "fuse-overlayfs", "stargz", "btrfs", "zfs", "devmapper", "blockfile", "erofs"}
	if !slices.Contains(builtIn, v.text) {
		v.warn(v.text, "no container starts unless containerd has a plugin with this name: the usual names are %s", strings.Join(builtIn, ", "))
	}
}

func absolute(v value) {
	if !path.IsAbs(v.text) {
		v.warn(v.text, "a static Pod may not find a relative path: use an absolute path")
	}
}

// image validates a reference with the parser of RKE2 (rancher/rke2: pkg/images). That parser takes a scheme for a host.
func image(v value) {
	if _, err := name.ParseReference(strings.TrimSpace(v.text), name.WeakValidation); err != nil || strings.Contains(v.text, "://") {
		v.refuse(v.text, "not an image: use a reference such as registry.example.com/team/name:tag, with the name in lower case and without a scheme")
	}
}

// defaultRegistry validates a registry. Newer releases accept a path after the host.
func defaultRegistry(v value) {
	host, repository, _ := strings.Cut(v.text, "/")
	_, err := name.NewRegistry(host)
	if err == nil && repository != "" {
		_, err = name.NewRepository("registry.example.com/" + repository + "/rancher")
	}
	if err != nil || strings.Contains(v.text, "://") {
		v.refuse(v.text, "not a registry: use a host with an optional port, such as registry.example.com:5000, without a scheme")
	}
}

var sha256Sum = regexp.MustCompile(`^\s*[[:xdigit:]]{64}\s*$`)

func checksum(v value) {
	if !sha256Sum.MatchString(v.text) {
		v.refuse(v.text, "no file has this checksum: use the 64 hexadecimal digits that sha256sum prints")
	}
}

// download validates a URL. Findings do not contain the URL, which can contain a password.
func download(v value) {
	v.shown = field.OmitValueType{}
	if u, err := url.Parse(v.text); err != nil || u.Hostname() == "" {
		v.refuse(v.text, "not a URL: use a value such as https://mirror.example.com/rke2")
	}
}

var userAndGroup = regexp.MustCompile(`^\s*[^\s:,/]*(?::[^:,/]*)?\s*$`)

func owner(v value) {
	if !userAndGroup.MatchString(v.text) {
		v.warn(v.text, "the owner of the file can't be set: use user or user:group")
	}
}

func rewrite(v value) {
	if _, err := regexp.Compile(v.text); err != nil {
		v.warn(v.text, "no image name is rewritten: use a regular expression in the syntax of Go: %v", err)
	}
}
