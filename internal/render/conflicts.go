package render

import (
	"cmp"
	"slices"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/conflict"
	"github.com/drover-project/drover/internal/input/effective"
	userscript "github.com/drover-project/drover/internal/input/script"
)

// FatalConflicts returns the settings with which a server certainly does not start. They are no error of Bootstrap,
// because a cluster that runs must keep its bootstrap data: its hosts may have files that the spec does not show.
func FatalConflicts(in Input) []Finding {
	if in.Role == Worker {
		return nil
	}
	var fatal []Finding
	for _, f := range conflictsOf(in) {
		if f.Fatal {
			fatal = append(fatal, Finding{Field: f.Field, Text: f.Text})
		}
	}
	return fatal
}

// PossibleStartFailures returns the settings with which a server may not start, the fatal conflicts first. They can
// explain a server that does not come up, but the host decides about those that FatalConflicts does not return.
func PossibleStartFailures(in Input) []Finding {
	var fatal, possible []Finding
	for _, f := range conflictsOf(in) {
		if f.Fatal {
			fatal = append(fatal, Finding{Field: f.Field, Text: f.Text})
		} else if f.MayBeFatal {
			possible = append(possible, Finding{Field: f.Field, Text: f.Text})
		}
	}
	return append(fatal, possible...)
}

// RegistriesInFile returns the registries that RKE2 reads from one of the user's files, zero if there are none.
func RegistriesInFile(in Input) conflict.Registries {
	if len(in.Config.Files) == 0 {
		return conflict.Registries{}
	}
	return conflict.RegistriesInFile(nodeOf(in))
}

// warnAboutConflicts adds a warning for each conflict that FatalConflicts does not return.
func warnAboutConflicts(in *Input) {
	for _, f := range conflictsOf(*in) {
		if !f.Fatal || in.Role == Worker {
			in.warn(f.Field, "%s", f.Text)
		}
	}
}

func conflictsOf(in Input) []conflict.Finding { return conflict.Find(nodeOf(in)) }

// nodeOf returns what the rules for conflicts read.
func nodeOf(in Input) conflict.Node {
	in = in.withinLimits()
	marked := in.withMarks()
	if in.ClusterUnknown {
		// A file can add to the values of the Cluster, or replace them.
		in.Cluster = Cluster{PodCIDRs: []string{"unknown"}, ServiceCIDRs: []string{"unknown"}, EndpointHost: "unknown"}
	}
	node := conflict.Node{
		Config: Effective(in), Server: !in.isKnownWorker(), Agent: in.Role == Worker, Minor: in.Version.Minor, Patch: in.Version.Patch,
		Cluster:     conflict.Cluster{EndpointHost: marked.Cluster.EndpointHost, Domain: in.Cluster.Domain, APIServerPort: in.Cluster.APIServerPort},
		Environment: environmentOf(&in), Registries: registriesOf(&in),
	}
	if in.Role == Worker {
		// A worker receives these keys from the servers, whose files may replace them.
		node.Config.Set("cluster-cidr", ofServers("cluster-cidr", in.Cluster.PodCIDRs...)...)
		node.Config.Set("service-cidr", ofServers("service-cidr", in.Cluster.ServiceCIDRs...)...)
		node.Config.Set("embedded-registry")
		if in.Server.EmbeddedRegistry {
			node.Config.Set("embedded-registry", effective.Item{Text: "true", Field: sourceOf("embedded-registry")})
		}
	}
	node.Config.Edit(func(item *effective.Item) {
		item.Expression = item.Expression || (in.ClusterUnknown && conflict.IsOfCluster(item.Field))
	})
	node.Files = filesForConflicts(marked)
	node.Scripts = scriptsForConflicts(in.Config, node)
	return node
}

func ofServers(key string, texts ...string) []effective.Item {
	var out []effective.Item
	for _, text := range texts {
		out = append(out, effective.Item{Text: text, Field: sourceOf(key), Doubtful: true})
	}
	return out
}

func filesForConflicts(marked *Input) []conflict.File {
	var files []conflict.File
	for _, f := range userFiles(marked) {
		files = append(files, conflict.File{File: f.source(), Text: f.text(), Unknown: f.isUnknown() || isMarked(f.text())})
	}
	slices.SortFunc(files, func(a, b conflict.File) int { return cmp.Compare(a.Path, b.Path) })
	return files
}

// scriptsForConflicts returns the scripts of a spec, with the files as the node has them: decoded, and with the content of
// references. The files that the rules read as data are no scripts.
func scriptsForConflicts(config bootstrapv1.RKE2ConfigSpec, node conflict.Node) userscript.All {
	config.Files = nil
	for _, f := range node.Files {
		isData := f.Path == registriesPath || f.Path == node.Config.Value("private-registry").Text ||
			isDropIn(f.Path) || strings.HasPrefix(f.Path, "/etc/default/rke2-")
		if !isData {
			config.Files = append(config.Files, bootstrapv1.File{Path: f.Path, Content: f.Text})
		}
	}
	return userscript.Of(&config, node.Config)
}

// environmentOf returns the variables that the fields give to the service. The list of hosts without a proxy has only
// the user's entries: those that Drover adds do not cover servers that join later.
func environmentOf(in *Input) map[string]effective.Item {
	env, agent := map[string]effective.Item{}, &in.Config.AgentConfig
	if proxyEnvironment(in) != nil {
		env["HTTP_PROXY"] = effective.Item{Text: agent.Proxy.HTTPProxy, Field: "agentConfig.proxy.httpProxy"}
		env["HTTPS_PROXY"] = effective.Item{Text: agent.Proxy.HTTPSProxy, Field: "agentConfig.proxy.httpsProxy"}
		// Admission refuses an entry that is a list, and the user's correction is unknown.
		isInvalid := slices.ContainsFunc(agent.Proxy.NoProxy, func(entry string) bool { return strings.Contains(entry, ",") })
		env["NO_PROXY"] = effective.Item{Text: strings.Join(agent.Proxy.NoProxy, ","), Field: conflict.NoProxyField, Expression: isInvalid}
	}
	if agent.Kubelet != nil {
		for name, value := range agent.Kubelet.ExtraEnv {
			env[name] = effective.Item{Text: value, Field: "agentConfig.kubelet.extraEnv[" + name + "]"}
		}
	}
	return env
}

func registriesOf(in *Input) conflict.Registries {
	given := &in.Config.PrivateRegistriesConfig
	out := conflict.Registries{Mirrors: map[string]conflict.Mirror{}, Configs: map[string]conflict.Access{}}
	for name, mirror := range given.Mirrors {
		out.Mirrors[name] = conflict.Mirror{Endpoints: mirror.Endpoint, Rewrites: mirror.Rewrite}
	}
	for name := range given.Configs {
		out.Configs[name] = conflict.Access{}
	}
	return out
}
