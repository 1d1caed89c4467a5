package bootstrap

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/input/etcdarg"
	"github.com/drover-project/drover/internal/input/script"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// Values validates the syntax of the values that the renderer passes to other programs. An error means that a node
// can't start. These rules are not part of the renderer, because stored objects must keep their bootstrap data.
// template means that patches of a ClusterClass can replace placeholders.
func Values(path *field.Path, machine *render.Input, template bool) finding.List {
	if why := render.Oversize(*machine); why != "" {
		return finding.List{Errors: field.ErrorList{field.Invalid(path, field.OmitValueType{}, why)}}
	}
	return values(path, machine, template).found
}

func values(path *field.Path, machine *render.Input, template bool) *valueContext {
	node := render.Node(*machine)
	root := value{path: path, machine: &valueContext{
		node: node, template: template, scripts: script.Of(&machine.Config, node.Config),
		expressions: machine.Config.AgentConfig.Format != bootstrapv1.Ignition, etcd: render.Etcd(node),
	}}
	keyValues(root)
	dropIns(root, machine)
	releaseValues(root)
	agentValues(root.child("agentConfig"), &machine.Config.AgentConfig)
	bucketValues(root.child("serverConfig", "etcd", "backupConfig", "s3"), address.InServer(machine.Server).Etcd.BackupConfig.S3)
	for i := range machine.Config.Files {
		root.child("files").index(i).child("owner").check(machine.Config.Files[i].Owner, "", owner)
	}
	mirrors := machine.Config.PrivateRegistriesConfig.Mirrors
	for _, name := range sorted(mirrors) {
		for _, pattern := range sorted(mirrors[name].Rewrite) {
			root.child("privateRegistriesConfig", "mirrors").entry(name).child("rewrite").entry(pattern).check(pattern, "", rewrite)
		}
	}
	return root.machine
}

// valueContext is what all values of a machine have in common.
type valueContext struct {
	found finding.List
	// unprotected are the errors with which a node starts.
	unprotected finding.List
	node        release.Node
	template    bool
	// expressions reports whether cloud-init replaces expressions.
	expressions bool
	scripts     script.All
	// searched is how much of the scripts was searched for the edits of faulty values.
	searched int
	etcd     etcdarg.Config
}

// value is one field, or one item of a field.
type value struct {
	machine *valueContext
	path    *field.Path
	// text is the value with masked expressions. Findings show shown instead, which contains nothing secret.
	text  string
	shown any
	// key is the key of config.yaml, if there is one.
	key string
	// unused is the reason why no program reads the value, if there is one.
	unused string
	// doubtful is true if a file in config.yaml.d with unknown content may replace the value.
	doubtful bool
}

// item returns the value of an item of the effective configuration. v is the root of the settings.
func (v value) item(key string, item effective.Item) value {
	v = v.child(item.Field).with(item.Text, key)
	v.unused = v.machine.node.Config.Unused(key)
	v.doubtful = item.Doubtful
	return v
}

func (v value) child(name string, more ...string) value {
	v.path = v.path.Child(name, more...)
	return v
}

func (v value) index(i int) value {
	v.path = v.path.Index(i)
	return v
}

func (v value) entry(key string) value {
	v.path = v.path.Key(key)
	return v
}

// with returns the value with its text and its key of config.yaml.
func (v value) with(text, key string) value {
	v.text = mask(text)
	v.shown = text
	v.key = key
	return v
}

// check applies a rule to a text that is set.
func (v value) check(text, key string, rule func(value)) {
	if text != "" {
		rule(v.with(text, key))
	}
}

// checkEach applies a rule to the items of a list. The renderer omits empty items, and RKE2 removes the whitespace around an item.
func (v value) checkEach(items []string, key string, rule func(value)) {
	for i, item := range items {
		v.index(i).check(strings.TrimSpace(item), key, rule)
	}
}

// warn reports a fault with which the node runs. part is the wrong part of the text.
func (v value) warn(part, format string, args ...any) {
	if v.isReplaced(part) {
		return
	}
	text := fmt.Sprintf(format, args...)
	if shown, ok := v.shown.(string); ok {
		text = fmt.Sprintf("%q: %s", shown, text)
	}
	v.machine.found.Warn(v.path, "%s", text)
}

// refuse reports a fault with which the node can't start. part is the wrong part of the text. If the program may
// receive another value, the result is a warning.
func (v value) refuse(part, format string, args ...any) {
	v.machine.found.Add(v.refusal(part, fmt.Sprintf(format, args...)))
}

// refuseNew is refuse for a fault with which the node starts, but without a protection that the user has asked for. A
// stored value holds no rollout.
func (v value) refuseNew(part, format string, args ...any) {
	v.machine.unprotected.Add(v.refusal(part, fmt.Sprintf(format, args...)))
}

func (v value) refusal(part, text string) finding.List {
	if v.isReplaced(part) {
		return finding.List{}
	}
	found := finding.List{Errors: field.ErrorList{field.Invalid(v.path, v.shown, text)}}
	switch scripts := v.machine.scripts; {
	case v.unused != "":
		found = found.Soften("accepted because " + v.unused)
	case len(scripts) > 0 && (marker.MatchString(part) || script.IsCapitals(part)):
		found = found.Soften("accepted because your commands may replace the placeholder")
	case scripts.Set(v.key):
		found = found.Soften("accepted because your files or commands also set " + v.key)
	case v.doubtful:
		found = found.Soften("accepted because a file in config.yaml.d may set " + v.key)
	case scripts.MayReplace(v.key, part):
		found = found.Soften("accepted because your commands may change the configuration")
	}
	return found
}

// isReplaced reports whether cloud-init, a patch or a command replaces a part of the text.
func (v value) isReplaced(part string) bool {
	m := v.machine
	if m.expressions && (strings.Contains(part, "{{") || strings.Contains(v.text, "{%")) {
		return true
	}
	if m.template {
		awaitsPatch := marker.MatchString(part) || patched.MatchString(part) || placeholder.MatchString(v.text)
		if awaitsPatch {
			return true
		}
	}
	for _, text := range m.scripts {
		m.searched += len(text)
	}
	if m.searched > maxSearched {
		m.scripts = nil
	}
	return m.scripts.Replace(part)
}

// maxSearched limits the work for many faults beside long scripts. The scripts excuse no further fault.
const maxSearched = 16 << 20

func sorted[V any](m map[string]V) []string {
	return slices.Sorted(maps.Keys(m))
}
