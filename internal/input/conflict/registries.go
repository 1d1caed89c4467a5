package conflict

import (
	"cmp"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v2"

	"github.com/drover-project/drover/internal/input/yamlsize"
)

const (
	registriesPath  = "/etc/rancher/rke2/registries.yaml"
	registriesField = "privateRegistriesConfig"
	registriesKey   = "private-registry"
	embeddedKey     = "embedded-registry"
	runtimeKey      = "container-runtime-endpoint"
	noFallbackKey   = "disable-default-registry-endpoint"
)

// Registries is the content of registries.yaml, with the keys of RKE2's parser (rancher/wharfie: pkg/registries).
type Registries struct {
	Mirrors map[string]Mirror `yaml:"mirrors"`
	Configs map[string]Access `yaml:"configs"`
	Auths   map[string]any    `yaml:"auths"`
	// Field is where the user has written the content, as in "files[2].content".
	Field string `yaml:"-"`
}

// Mirror contains the endpoints of one registry.
type Mirror struct {
	Endpoints []string          `yaml:"endpoint"`
	Rewrites  map[string]string `yaml:"rewrite"`
}

// Access contains the credentials and TLS settings for one host. The rules read only whether the host has an entry.
type Access struct {
	Auth *struct {
		Username      string `yaml:"username"`
		Password      string `yaml:"password"`
		Auth          string `yaml:"auth"`
		IdentityToken string `yaml:"identity_token"`
	} `yaml:"auth"`
	TLS *struct {
		CAFile             string `yaml:"ca_file"`
		CertFile           string `yaml:"cert_file"`
		KeyFile            string `yaml:"key_file"`
		InsecureSkipVerify bool   `yaml:"insecure_skip_verify"`
	} `yaml:"tls"`
}

func (r *Registries) isEmpty() bool { return len(r.Mirrors)+len(r.Configs) == 0 }

// RegistriesInFile returns the registries that RKE2 reads from a file of the spec, zero if there are none or if they
// are unknown.
func RegistriesInFile(node Node) Registries {
	if read, _ := (&checker{Node: node}).readRegistries(); read.Field != registriesField {
		return read
	}
	return Registries{}
}

// readRegistries returns what RKE2 reads, and warns about what RKE2 does not read. The second result is false if the
// content is unknown.
func (c *checker) readRegistries() (Registries, bool) {
	named := c.Config.Value(registriesKey)
	target := path.Clean(cmp.Or(named.Text, registriesPath))
	usual, hasUsual := c.file(registriesPath)
	f, exists := c.file(target)
	r := c.reading(registriesKey)
	switch {
	case named.Expression:
		return Registries{}, false
	case target != registriesPath && hasUsual:
		r.warn(named.Field, "RKE2 reads this file instead of %s of %s: remove one of the two", registriesPath, usual.Field)
	case target != registriesPath && !c.Registries.isEmpty():
		r.warn(named.Field, "RKE2 reads this file instead of %s: remove one of the two", registriesField)
	case hasUsual && !c.Registries.isEmpty():
		r.warn(usual.Field, "RKE2 reads this file instead of %s: remove one of the two", registriesField)
	}
	if other, misnamed := c.file(strings.TrimSuffix(registriesPath, "yaml") + "yml"); misnamed && other.Path != target {
		r.warn(other.Field, "%s has no effect: RKE2 reads only %s", other.Path, path.Base(registriesPath))
	}
	switch {
	case c.Scripts.Mention(path.Base(target)) || f.Unknown:
		return Registries{}, false
	case exists:
		return c.parseRegistries(f)
	}
	read := c.Registries
	read.Field = registriesField
	return read, target == registriesPath
}

// parseRegistries uses RKE2's parser. Its errors are not shown, because they quote the content.
func (c *checker) parseRegistries(f File) (Registries, bool) {
	read := Registries{Field: f.Field + ".content"}
	r := c.reading(registriesKey)
	if !yamlsize.Fits(f.Text) {
		return Registries{}, false
	}
	if yaml.Unmarshal([]byte(f.Text), &read) != nil {
		r.refuse(read.Field, "RKE2 does not start, because it can't read %s: use YAML with the maps mirrors and configs, and a list in endpoint", f.Path)
		return Registries{}, false
	}
	if yaml.UnmarshalStrict([]byte(f.Text), &Registries{}) != nil {
		r.warn(read.Field, "RKE2 ignores an unknown or repeated key of %s: a mirror has endpoint and rewrite, and an entry of configs has auth and tls", f.Path)
	}
	return read, true
}

// registries applies the conditions of k3s-io/k3s: pkg/agent (run, startCRI), pkg/agent/containerd and pkg/spegel.
func (c *checker) registries() {
	read, known := c.readRegistries()
	embedded, runtime := c.Config.IsTrue(embeddedKey), c.Config.Value(runtimeKey)
	if embedded && runtime.Text != "" {
		c.reading(embeddedKey, runtimeKey).refuse(runtime.Field, "RKE2 does not start with another container runtime and the embedded registry of %s: "+
			"remove one of the two", c.Config.Value(embeddedKey).Field)
		return
	}
	if !known {
		return
	}
	if runtime.Text != "" && !read.isEmpty() {
		c.reading(runtimeKey, registriesKey).warn(read.Field, "has no effect on the images of pods, because RKE2 does not configure the runtime of %s: "+
			"configure the registries in that runtime", runtime.Field)
		return
	}
	if embedded && len(read.Mirrors) == 0 {
		c.reading(embeddedKey, registriesKey).warn(c.Config.Value(embeddedKey).Field, "the node shares no images, because it has no mirrors: "+
			`list the registries in %s.mirrors, or "*" for all; no endpoint is needed`, registriesField)
	}
	if c.Config.IsTrue(noFallbackKey) && len(read.Mirrors) == 0 {
		c.reading(noFallbackKey, registriesKey).warn(c.Config.Value(noFallbackKey).Field, "has no effect, because it applies only to registries with a mirror: "+
			"add %s.mirrors", registriesField)
	}
	for _, name := range slices.Sorted(maps.Keys(read.Mirrors)) {
		c.mirror(&read, name)
	}
}

func (c *checker) mirror(read *Registries, name string) {
	mirror, field := read.Mirrors[name], read.Field+".mirrors["+name+"]"
	r := c.reading(registriesKey)
	switch {
	case len(mirror.Endpoints) == 0 && len(mirror.Rewrites) > 0:
		r.warn(field+".rewrite", "has no effect, because RKE2 rewrites names only for the endpoints of a mirror: add an endpoint")
	case len(mirror.Endpoints) == 0 && c.isServer() && !c.Config.IsTrue(embeddedKey):
		c.reading(registriesKey, embeddedKey).warn(field, "has no effect without an endpoint: add an endpoint, or set serverConfig.embeddedRegistry")
	}
	if _, hasAccess := read.Configs[name]; hasAccess && c.Config.IsTrue(noFallbackKey) {
		c.reading(registriesKey, noFallbackKey).warn(c.Config.Value(noFallbackKey).Field, "has no effect on %s, because configs has an entry for that registry: "+
			"keep only the entries for the mirror's endpoints", name)
	}
	for _, endpoint := range mirror.Endpoints {
		if !strings.Contains(endpoint, "://") {
			endpoint = "//" + endpoint
		}
		u, err := url.Parse(endpoint)
		if err != nil {
			continue
		}
		_, exact := read.Configs[u.Host]
		if _, withoutPort := read.Configs[u.Hostname()]; withoutPort && !exact {
			r.warn(read.Field+".configs["+u.Hostname()+"]", "does not apply to the endpoint of mirror %s, because the key lacks the port: use %q", name, u.Host)
		}
	}
}
