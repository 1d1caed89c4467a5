package conflict

import (
	"cmp"
	"maps"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/input/effective"
)

const (
	httpProxy  = "HTTP_PROXY"
	httpsProxy = "HTTPS_PROXY"
	noProxy    = "NO_PROXY"
	// NoProxyField is the field whose list the bootstrap data extend by the addresses of the cluster.
	NoProxyField = "agentConfig.proxy.noProxy"
)

// environmentFiles returns the files that a service reads, in its order (rancher/rke2: bundle/lib/systemd/system). Their
// variables override those of drop-ins. The last files belong to the installations from a tarball and from RPMs.
func environmentFiles(service string) []string {
	return []string{
		"/etc/default/" + service, "/etc/sysconfig/" + service,
		"/usr/local/lib/systemd/system/" + service + ".env", "/usr/lib/systemd/system/" + service + ".env",
	}
}

var (
	// assignment matches a variable for proxies in a line of an environment file, and setting one in a line of a unit.
	assignment = regexp.MustCompile(`^\s*(export\s+)?((?i:https?|no)_(?i:proxy))\s*=\s*(.*?)\s*$`)
	setting    = regexp.MustCompile(`[=\s"']((?i:https?|no)_(?i:proxy))=("[^"]*"|[^\s"']*)`)
)

// environment contains the variables of a service by name. The field of a variable from a file is that of the file.
type environment map[string]effective.Item

// get returns a variable as Go reads it: the name in upper case comes first.
func (e environment) get(name string) effective.Item {
	if item := e[name]; item.Text != "" {
		return item
	}
	return e[strings.ToLower(name)]
}

func (e environment) set(f File, name, value string) {
	e[name] = effective.Item{Text: strings.Trim(value, `"'`), Field: f.Field, File: f.Path}
}

// environment returns the variables of RKE2. The second result is false if a file is unknown.
func (c *checker) environment(services []string) (environment, bool) {
	env, known := environment{}, true
	maps.Copy(env, c.Environment)
	for _, service := range services {
		for _, f := range c.Files {
			if path.Dir(f.Path) != "/etc/systemd/system/"+service+".service.d" || path.Ext(f.Path) != ".conf" {
				continue
			}
			known = known && !f.Unknown && !strings.Contains(f.Text, "EnvironmentFile")
			env.readUnit(f)
		}
		for _, name := range environmentFiles(service) {
			if f, exists := c.file(name); exists {
				known = known && !f.Unknown
				c.readVariables(env, f)
			}
		}
	}
	return env, known
}

func (e environment) readUnit(f File) {
	for line := range strings.Lines(f.Text) {
		if strings.HasPrefix(strings.TrimSpace(line), "Environment") {
			for _, match := range setting.FindAllStringSubmatch(line, -1) {
				e.set(f, match[1], match[2])
			}
		}
	}
}

func (c *checker) readVariables(env environment, f File) {
	exports := false
	for line := range strings.Lines(strings.ReplaceAll(f.Text, "\\\n", "")) {
		if match := assignment.FindStringSubmatch(line); match != nil && match[1] == "" {
			env.set(f, match[2], match[3])
		} else if match != nil {
			exports = true
		}
	}
	if exports {
		c.reading().warn(f.Field, "systemd ignores the lines of %s that begin with export: write NAME=value", f.Path)
	}
}

// proxy warns if connections between nodes would use a proxy. RKE2 passes its variables to etcd and to the other static
// pods (rancher/rke2: pkg/podtemplate), and excludes only pods and Services (k3s-io/k3s: pkg/server, setNoProxyEnv).
func (c *checker) proxy() {
	services := []string{"rke2-server", "rke2-agent"}
	if c.Server != c.Agent {
		if c.Agent {
			slices.Reverse(services)
		}
		c.otherService(services[0], services[1])
		services = services[:1]
	}
	env, known := c.environment(services)
	commandsExclude := c.Scripts.Mention(strings.ToLower(noProxy)) || c.Scripts.Mention(noProxy)
	if !known || (commandsExclude && slices.ContainsFunc(services, c.Scripts.Mention)) {
		return
	}
	plain, secure, excluded := env.get(httpProxy), env.get(httpsProxy), env.get(noProxy)
	if plain.Text == "" && secure.Text == "" {
		return
	}
	if own := c.Environment[noProxy]; own.Field == NoProxyField && own.Text != "" && excluded.File != "" {
		c.reading().warn(NoProxyField, "has no effect on RKE2, because %s sets %s: keep the list in one place", excluded.File, noProxy)
	}
	proxy, connections := secure, "connections between nodes"
	switch {
	case secure.Text == "":
		proxy = plain
		connections = "plain HTTP connections between nodes"
	case c.isServer() && !c.Config.Has("datastore-endpoint"):
		connections = "connections between etcd members, and to other nodes,"
	}
	if excluded.Text == "" {
		excluded.Field = proxy.Field
		if own := c.Environment[noProxy]; proxy.File == "" && own.Field != "" {
			excluded.Field = own.Field
		}
	}
	if c.isServer() && env[noProxy].Text != "" {
		excluded.Text += "," + env["no_proxy"].Text // A server joins both lists.
	}
	c.excludesHosts(excluded, connections)
}

// otherService warns about variables in the environment file of the service that the node does not run.
func (c *checker) otherService(own, other string) {
	exists := func(name string) bool { _, found := c.file(name); return found }
	if slices.ContainsFunc(environmentFiles(own), exists) {
		return // Servers and workers often share their files.
	}
	for _, name := range environmentFiles(other) {
		if f, found := c.file(name); found {
			c.reading().warn(f.Field, "%s has no effect, because the node runs %s: use %s", name, own, environmentFiles(own)[0])
		}
	}
}

// addressPattern matches the patterns for addresses that other programs accept, such as 10.* and 10.0.0.1-9.
var addressPattern = regexp.MustCompile(`^\d+\.[\d.]*[*-][\d.*-]*$|^\d+\.(\d+\.){0,2}$`)

// excludesHosts warns unless an entry can match a host. Nodes reach each other by address, so names do not count
// (golang.org/x/net/http/httpproxy).
func (c *checker) excludesHosts(list effective.Item, connections string) {
	if list.Expression || strings.Contains(list.Text, "{{") {
		return
	}
	quiet := &checker{Node: c.Node} // The rules for networks report invalid ranges.
	n := quiet.network()
	inner := slices.Concat(n.pods.list, n.services.list, []netip.Prefix{netip.MustParsePrefix(defaultPods), netip.MustParsePrefix(defaultServices)})
	var hosts ranges
	for entry := range strings.SplitSeq(list.Text, ",") {
		entry = strings.TrimSpace(entry)
		p, err := netip.ParsePrefix(entry)
		if address, invalid := netip.ParseAddr(entry); invalid == nil {
			p, err = netip.PrefixFrom(address, address.BitLen()), nil
		}
		isInner := func(other netip.Prefix) bool { return other.Contains(p.Addr()) && other.Bits() <= p.Bits() }
		switch {
		case entry == "*":
			return
		case addressPattern.MatchString(entry):
			c.reading().warn(list.Field, "RKE2 ignores the entry %s: use a range such as 10.0.0.0/8", entry)
		case err == nil && isHostAddress(p.Addr()) && !slices.ContainsFunc(inner, isInner):
			hosts.list = append(hosts.list, p)
		case err == nil && p.Bits() == 0:
			return
		}
	}
	missing := ""
	if at := slices.IndexFunc(n.node.list, func(p netip.Prefix) bool { return !hosts.contains(p.Addr()) }); at >= 0 {
		missing = "the node's address " + n.node.list[at].Addr().String()
	}
	if missing != "" || len(hosts.list) == 0 {
		c.reading().warn(list.Field, "%s use the proxy, because noProxy (%s) lacks %s: add the network of the hosts, such as 192.168.0.0/24",
			connections, noProxy, cmp.Or(missing, "the addresses of the hosts"))
	}
}

// isHostAddress reports whether other nodes can reach a node at an address.
func isHostAddress(a netip.Addr) bool {
	return !a.IsLoopback() && !a.IsUnspecified() && !a.IsLinkLocalUnicast()
}
