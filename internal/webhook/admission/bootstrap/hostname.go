package bootstrap

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/script"
	"github.com/drover-project/drover/internal/input/yamlsize"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

const hostnameFile = "/etc/hostname"

var (
	// setHostname matches a command that sets a constant host name.
	setHostname = regexp.MustCompile(`(?m)\bhostnamectl(?: +--\S+)* +(?:set-)?hostname(?: +--\S+)* +["']?[\w][\w.-]*["']?(?: +--\S+)*[ \t]*(?:$|[;&|])|` +
		`\becho +["']?[\w][\w.-]*["']? *> */etc/hostname\b`)
	// ownHostname matches a command that gives each machine its own host name.
	ownHostname = regexp.MustCompile("\\bhostnamectl\\b.*hostname .*(?:[$`]|\\{\\{)|(?:[$`]|\\{\\{|\\bsed\\b).*/etc/hostname\\b")
)

// SharedHostname warns about settings that give several machines the same host name, and so their Nodes the same name.
func SharedHostname(l *finding.List, at *field.Path, config *bootstrapv1.RKE2ConfigSpec) {
	agent, read := &config.AgentConfig, render.Effective(render.Input{Role: render.JoiningServer, Config: *config})
	scripts := script.Of(config, read)
	const fromCloud = "node-name-from-cloud-provider-metadata"
	name := read.Value("node-name")
	mayDiffer := name.Doubtful || read.IsTrue("with-node-id") || scripts.Replace(name.Text) || scripts.Set("node-name")
	if name.File != "" && isFixed(name.Text) && !mayDiffer {
		l.Warn(at.Child(name.Field), "all machines receive the same node name, so only one machine can join: "+
			"remove the name, or use an expression of cloud-init such as {{ ds.meta_data.local_hostname }}")
	}
	hasOwnName := name.Text != "" || read.IsTrue("with-node-id") || read.IsTrue(fromCloud)
	if hasOwnName || slices.ContainsFunc([]string{"node-name", "with-node-id", fromCloud}, scripts.Set) ||
		slices.ContainsFunc(scripts, ownHostname.MatchString) {
		return
	}
	warn := func(at *field.Path) {
		l.Warn(at, "all machines receive the same host name, but node names must be unique, so only one machine can join: "+
			"remove the name, or use an expression of cloud-init such as {{ ds.meta_data.local_hostname }}")
	}
	for i := range config.Files {
		f := &config.Files[i]
		if path.Clean("/"+f.Path) == hostnameFile && (f.ContentFrom != nil || isFixed(f.Content)) {
			warn(at.Child("files").Index(i))
		}
	}
	for i, command := range config.PreRKE2Commands {
		if setHostname.MatchString(command) {
			warn(at.Child("preRKE2Commands").Index(i))
		}
	}
	extra, at := &agent.AdditionalUserData, at.Child("agentConfig", "additionalUserData")
	if userDataSetsHostname(extra.Config, agent.Format) {
		warn(at.Child("config"))
	}
	for _, key := range []string{"hostname", "fqdn"} {
		if agent.Format != bootstrapv1.Ignition && isFixed(extra.Data[key]) {
			warn(at.Child("data").Key(key))
		}
	}
}

// isFixed reports whether a text is set, and contains no placeholder.
func isFixed(text string) bool {
	return strings.TrimSpace(text) != "" && !marker.MatchString(text) && !strings.Contains(text, "{%")
}

// userDataSetsHostname reports whether a cloud-config, Butane or Ignition document has a constant host name.
func userDataSetsHostname(text string, format bootstrapv1.Format) bool {
	var document struct {
		Hostname         string `json:"hostname"`
		FQDN             string `json:"fqdn"`
		PreserveHostname bool   `json:"preserve_hostname"`
		Storage          struct {
			Files []struct {
				Path     string
				Contents struct{ Inline, Source string }
			}
		}
	}
	// Without quotes, an expression is not YAML. The renderer reports invalid documents.
	text = expression.ReplaceAllLiteralString(text, "$name")
	if !yamlsize.Fits(text) || yaml.Unmarshal([]byte(text), &document) != nil {
		return false
	}
	if format != bootstrapv1.Ignition {
		name := cmp.Or(document.Hostname, document.FQDN)
		return !document.PreserveHostname && isFixed(name)
	}
	for _, f := range document.Storage.Files {
		// A server can answer each machine with another name.
		if f.Path == hostnameFile && (isFixed(f.Contents.Inline) || strings.HasPrefix(f.Contents.Source, "data:")) {
			return true
		}
	}
	return false
}
