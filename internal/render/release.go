package render

import (
	"slices"
	"strconv"
	"strings"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/input/etcdarg"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/version"
)

// Node returns what the table of releases knows about a node from its spec.
func Node(in Input) release.Node { return releaseNode(&in, Effective(in)) }

func releaseNode(in *Input, config effective.Config) release.Node {
	return release.Node{
		Version: in.Version, Server: in.Role != Worker, Config: config,
		Facts: map[string][]string{release.AirGapped: {strconv.FormatBool(in.Config.AgentConfig.AirGapped)}},
	}
}

// checkRelease refuses the profiles and ingress controllers with which the release does not start. The schema lists
// their values, so no command replaces them. Other settings are left to admission: stored objects must keep their
// bootstrap data.
func checkRelease(in *Input) {
	hasListedValue := in.Config.AgentConfig.CISProfile != "" || len(in.Server.IngressController) > 0
	if in.Version.IsZero() || !hasListedValue {
		return
	}
	for _, f := range release.Find(releaseNode(in, effectiveOf(in))) {
		isOfField := f.Item.File == "" && (f.Key == "profile" || f.Key == "ingress-controller")
		if f.Effect == release.NoStart && isOfField && !f.Doubtful {
			in.refuse(f.Location(), "%s", f.Text())
		}
	}
}

// newlyUnsupported returns the settings that the desired release does not have. A host does not revert a minor upgrade,
// so they must be known before the restart. The host tests what only the host knows.
func newlyUnsupported(was, want *hostState) []Finding {
	var found []Finding
	for _, f := range release.Between(was.node, want.node) {
		dependsOnHost := !f.IsCertain() || f.Doubtful
		if f.Effect.Refuses() && !dependsOnHost && want.node.Config.Unused(f.Key) == "" {
			found = append(found, Finding{Field: f.Location(), Text: f.Text()})
		}
	}
	before := was.faultsOfEtcd()
	for _, f := range want.faultsOfEtcd() {
		if !slices.ContainsFunc(before, func(other Finding) bool { return other.Text == f.Text }) {
			found = append(found, f)
		}
	}
	return found
}

// Etcd returns the settings that the etcd of a server receives.
func Etcd(n release.Node) etcdarg.Config {
	n.Version.Pre = ""
	etcd := version.EtcdIn(n.Version)
	if image, _, _ := strings.Cut(n.Config.Value("etcd-image").Text, "@"); image != "" {
		etcd = version.ParseEtcd(strings.TrimPrefix(image[strings.LastIndex(image, ":")+1:], "v"))
	}
	known := slices.DeleteFunc(slices.Clone(n.Config.Items("etcd-arg")), func(item effective.Item) bool { return item.Expression })
	return etcdarg.New(effective.Texts(known), etcd.Minor)
}

// faultsOfEtcd returns the arguments with which etcd does not start, or that etcd has removed.
func (s *hostState) faultsOfEtcd() []Finding {
	if s.node.Config.Unused("etcd-arg") != "" {
		return nil
	}
	var found []Finding
	etcd := Etcd(s.node)
	for _, item := range s.node.Config.Items("etcd-arg") {
		for _, why := range []string{etcd.Fatal(item.Text), etcd.Removed(item.Text)} {
			if why != "" && !item.Expression {
				found = append(found, Finding{Field: item.Field, Text: why})
			}
		}
	}
	return found
}
