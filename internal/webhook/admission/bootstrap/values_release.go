package bootstrap

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/drover-project/drover/internal/input/etcdarg"
	"github.com/drover-project/drover/internal/input/script"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// releaseValues reports the settings that the release does not have. The version of a worker is in its MachineDeployment,
// so the result for an unknown version is a warning.
func releaseValues(root value) {
	m := root.machine
	for _, f := range release.Find(m.node) {
		if f.Area != release.Settings {
			continue
		}
		v, part := root.ofRelease(f)
		switch {
		case m.node.Version.IsZero():
			v.warn(part, "%s before you use that version", f.Text())
		case f.Effect == release.Unprotected:
			m.unprotected.Add(v.refusal(part, f.Text()))
		default:
			v.refuse(part, "%s", f.Text())
		}
	}
}

// ofRelease returns the value that causes a finding, and the part that a command would have to change.
func (v value) ofRelease(f release.Finding) (cause value, part string) {
	f.Item.Field = f.Location()
	f.Item.Doubtful = f.Doubtful
	cause = v.item(f.Key, f.Item)
	cause.shown = field.OmitValueType{}
	part, _, _ = strings.Cut(strings.TrimLeft(f.Item.Text, "-"), "=")
	return cause, part
}

// Release reports what an update of a machine's release or settings brings, beyond the settings that Settings refuses:
// changed defaults, charts, and demands on the host. before is nil for a machine that does not run yet.
func Release(path *field.Path, before, after *render.Input) finding.List {
	node := render.Node(*after)
	root := value{path: path, machine: &valueContext{node: node, scripts: script.Of(&after.Config, node.Config)}}
	found := slices.DeleteFunc(release.Find(node), func(f release.Finding) bool { return f.Area == release.Settings || !f.IsCertain() })
	if before != nil {
		found = append(found, slices.DeleteFunc(release.Between(render.Node(*before), node), func(f release.Finding) bool {
			isLasting := !f.AtUpgrade && f.IsCertain()
			isSilentUntilKnown := !f.IsCertain() && f.If == ""
			return isLasting || isSilentUntilKnown
		})...)
	}
	for _, f := range found {
		v, part := root.ofRelease(f)
		setsException := slices.ContainsFunc(f.Unless, func(c release.Condition) bool { return slices.ContainsFunc(c.Keys, root.machine.scripts.Set) })
		switch {
		case !f.IsCertain():
			v.warn("", "%s; kubectl drover check reports whether this applies", f.Text())
		case f.Effect.Refuses() && !setsException:
			v.refuse(part, "%s", f.Text())
		default:
			v.warn("", "%s", f.Text())
		}
	}
	return root.machine.found
}

// etcdArgument validates name=value. RKE2 skips other items, and etcd ignores unknown names.
func etcdArgument(v value) {
	v.shown = field.OmitValueType{}
	etcd := v.machine.etcd
	flag, text, ok := strings.Cut(v.text, "=")
	switch fatal, gone := etcd.Fatal(v.text), etcd.Removed(v.text); {
	case !ok || !flagName.MatchString(strings.TrimLeft(flag, "-")):
		v.warn(flag, "has no effect: use name=value, also for true and false")
	case fatal != "":
		v.refuse(text, "%s", fatal)
	case gone != "":
		v.warn(flag, "%s. No upgrade in place starts with the argument", gone)
	case etcdarg.SetsClientURL(v.text):
		v.warn(flag, "with advertise-client-urls, Drover can't tell whether a server has another address: remove the argument")
	case !etcd.Knows(v.text):
		v.warn(flag, "has no effect, because the configuration file of this version of etcd has no key %q", strings.TrimLeft(flag, "-"))
	}
}
