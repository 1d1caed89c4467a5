package render

import (
	"cmp"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/input/yamlsize"
	"github.com/drover-project/drover/internal/version"
)

// Effective returns the configuration that RKE2 reads on a node: the fields, extraConfig, and the files of the spec in
// config.yaml.d. The content of a referenced file is unknown unless Contents has it. A value that Check refuses in
// extraConfig is missing. Texts can be secret.
func Effective(in Input) effective.Config {
	marked := in.withMarks()
	config := effectiveOf(marked)
	config.Edit(func(item *effective.Item) { item.Text = marked.instanceData.restore(item.Text) })
	return config
}

// ServerOf returns the input of a further server of a control plane, as far as the spec shows. An invalid version is zero.
func ServerOf(spec *controlplanev1.RKE2ControlPlaneSpec) Input {
	asked, _ := version.Parse(spec.Version)
	return Input{Role: JoiningServer, Shared: true, Version: asked, Config: spec.RKE2ConfigSpec, Server: spec.ServerConfig}
}

// OfServers returns the effective configuration of the servers of a control plane, as far as the spec shows.
func OfServers(spec *controlplanev1.RKE2ControlPlaneSpec) effective.Config {
	return Effective(ServerOf(spec))
}

// withMarks returns the input as the renderer reads it, without findings.
func (in Input) withMarks() *Input {
	in = in.withinLimits()
	in.found = &findings{}
	in.readAddresses()
	if in.Config.AgentConfig.Format == bootstrapv1.Ignition {
		return &in
	}
	return (&instanceData{}).takeFrom(&in)
}

// effectiveOf is Effective for an input with marks. The texts keep the marks.
func effectiveOf(marked *Input) effective.Config {
	in := *marked
	in.found = &findings{} // Rendering reports the findings.
	if in.Contents.Datastore == nil {
		in.Contents.Datastore = &Datastore{Endpoint: unknownContent}
	}
	var config effective.Config
	for key, value := range nodeSettings(&in) {
		config.Set(key, fieldItems(&in, key, items(value))...)
	}
	for _, e := range extraEntries(&in) {
		if e.appends {
			config.Append(e.name, extraItems(&in, e)...)
		} else {
			config.Set(e.name, extraItems(&in, e)...)
		}
	}
	files := userFiles(&in)
	slices.SortFunc(files, func(a, b file) int { return cmp.Compare(a.path, b.path) })
	var budget yamlsize.Budget
	for _, f := range files {
		if isDropIn(f.path) {
			readDropIn(&config, &f, &budget)
		}
	}
	if in.isKnownWorker() {
		leaveToServers(&in, &config)
	}
	config.Edit(func(item *effective.Item) { item.Expression = isMarked(item.Text) })
	config.KubeletFiles = kubeletFiles(&in, config, files)
	return config
}

// isKnownWorker reports whether the node is certainly a worker. Admission checks an RKE2Config as a single worker without
// a version, although a server may use the config.
func (in *Input) isKnownWorker() bool {
	return in.Role == Worker && (in.Shared || !in.Version.IsZero())
}

// leaveToServers removes the keys that a worker skips. A worker learns from the servers whether kube-proxy runs.
func leaveToServers(in *Input, config *effective.Config) {
	for _, key := range config.Keys() {
		if keyTable[key].serversOnly {
			config.OfServers = append(config.OfServers, config.Items(key)[0])
			config.Set(key)
		}
	}
	if slices.Contains(in.Server.DisableComponents.KubernetesComponents, controlplanev1.DisableKubeProxy) {
		config.Set("disable-kube-proxy", effective.Item{Text: "true", Field: sourceOf("disable-kube-proxy")})
	}
}

func isDropIn(target string) bool {
	extension := strings.ToLower(path.Ext(target))
	return path.Dir(target) == configPath+".d" && (extension == ".yaml" || extension == ".yml")
}

func (f *file) source() effective.File { return effective.File{Field: f.field, Path: f.path} }

// isUnknown reports whether the content of a file is in another object, and was not read.
func (f *file) isUnknown() bool {
	return f.referenced && (f.text() == "" || f.text() == unknownContent)
}

// fieldItems returns the items that the fields give to a key.
func fieldItems(in *Input, key string, texts []string) []effective.Item {
	field := sourceOf(key)
	if key == "resolv-conf" && in.Config.AgentConfig.ResolvConf != nil {
		field = "agentConfig.resolvConf" // two fields have this key
	}
	written := writtenAt(in, field)
	next := 0
	var out []effective.Item
	for i, text := range texts {
		item := effective.Item{Text: strings.TrimSpace(text), Field: field}
		switch value := written.(type) {
		case map[string]string:
			item.Field += "[" + sortedKeys(value)[i] + "]"
		case []string:
			// The renderer omits empty items and repeated names, and adds the hosts of the Cluster to tls-san.
			if at := slices.Index(value[next:], text); at >= 0 {
				item.Field += fmt.Sprintf("[%d]", next+at)
				next += at + 1
			} else if text == in.Cluster.EndpointHost {
				item.Field = endpointField
			} else {
				item.Field = "registrationAddress"
			}
		case string:
			if value == "" && key == "cluster-domain" {
				item.Field = domainField
			}
		}
		part, _, _ := strings.Cut(item.Field, ".")
		item.Added = part != "agentConfig" && part != "serverConfig"
		if item.Text != "" {
			out = append(out, item)
		}
	}
	return out
}

// The fields of the Cluster whose keys also have a field in the spec.
const (
	endpointField = "Cluster spec.controlPlaneEndpoint.host"
	domainField   = "Cluster spec.clusterNetwork.serviceDomain"
)

// writtenAt returns the value of a field of the spec, nil if there is none.
func writtenAt(in *Input, field string) any {
	value := reflect.ValueOf(in.Config)
	if rest, ofServer := strings.CutPrefix(field, "serverConfig."); ofServer {
		value = reflect.ValueOf(in.Server)
		field = rest
	}
	for name := range strings.SplitSeq(field, ".") {
		value = reflect.Indirect(value)
		if value.Kind() != reflect.Struct {
			return nil
		}
		fields := fieldsOf(value.Type())
		at := slices.IndexFunc(fields, func(f reflect.StructField) bool {
			key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			return key == name
		})
		if at < 0 {
			return nil
		}
		value = value.FieldByIndex(fields[at].Index)
	}
	return value.Interface()
}

// extraItems returns the items of a key of extraConfig, each with its position in the spec.
func extraItems(in *Input, e extraEntry) []effective.Item {
	var out []effective.Item
	for i, text := range effective.ExtraItems(in.Config.AgentConfig.ExtraConfig[e.given].Raw) {
		text = extraText(in, text)
		if text != "" {
			out = append(out, effective.Item{Text: text, Field: fmt.Sprintf("%s[%s][%d]", extraConfigField, e.given, i)})
		}
	}
	return out
}

// kubeletFiles returns the files of the spec that the kubelet reads as its configuration. RKE2 copies the file and the
// directory of the arguments into its own directory, where the names decide the order (k3s-io/k3s: pkg/daemons/agent,
// extractConfigArgs).
func kubeletFiles(in *Input, config effective.Config, files []file) []effective.KubeletFile {
	named, _ := config.Argument("kubelet-arg", "config")
	directory, _ := config.Argument("kubelet-arg", "config-dir")
	byName := map[string]effective.KubeletFile{}
	var budget yamlsize.Budget
	for _, f := range files {
		own, isOwn := strings.CutPrefix(f.path, in.dataPath("agent", "etc", "kubelet.conf.d")+"/")
		copied, isCopied := strings.CutPrefix(f.path, path.Clean(directory.Text)+"/")
		var name string
		switch {
		case f.path == path.Clean(named.Text):
			name = "10-cli-config.conf"
		case path.Ext(f.path) != ".conf":
			continue
		case isOwn:
			name = own
		case isCopied:
			name = "20-cli-config-dir/" + copied
		default:
			continue
		}
		read := effective.KubeletFile{File: f.source()}
		if budget.Take(f.text()) != nil || yaml.Unmarshal([]byte(f.text()), &read.Keys) != nil {
			read.Keys = nil
		}
		byName[name] = read
	}
	var out []effective.KubeletFile
	for _, name := range sortedKeys(byName) {
		out = append(out, byName[name])
	}
	return out
}

// visibleFields contains the fields of each struct of the API, because each observation reads them.
var visibleFields sync.Map

func fieldsOf(t reflect.Type) []reflect.StructField {
	fields, isKnown := visibleFields.Load(t)
	if !isKnown {
		fields, _ = visibleFields.LoadOrStore(t, reflect.VisibleFields(t))
	}
	return fields.([]reflect.StructField)
}
