package render

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/yamlsize"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/version"
)

// Change returns the difference between two configurations of a running node. Of from, only Version, Config and Server
// count: the previous references are not read, and a value with another reference always counts as changed. Tokens and
// addresses to join at are not needed. The error has the type Problems if to can't be rendered, or if a key or file can't
// change in place. Errors never contain secrets.
func Change(from, to Input) (hostchange.Change, error) {
	was, want, err := renderBoth(from, to)
	if err != nil {
		return hostchange.Change{}, err
	}
	if problems := want.in.found.problems; len(problems) > 0 {
		return hostchange.Change{}, Problems(problems)
	}
	if found := slices.Concat(hostReplacementReasons(was, want), newlyUnsupported(was, want)); len(found) > 0 {
		return hostchange.Change{}, Problems(found)
	}
	change := hostchange.Change{
		Service: to.Role.service(), DataDir: want.dataDir(&to), From: from.Version.String(), To: to.Version.String(),
		Source: source(want.in), Demands: release.Demands(was.node, want.node),
		Reversible: isReversible(&from, &to, was, want),
	}
	for _, name := range keysToWrite(was, want) {
		change.Settings = append(change.Settings, setting(name, was.settings[name], want.settings[name]))
	}
	for _, target := range changedFiles(was, want) {
		f, err := want.hostFile(target)
		if err != nil {
			return hostchange.Change{}, err
		}
		change.Files = append(change.Files, f)
	}
	want.in.checkRestored()
	if len(want.in.found.problems) > 0 {
		return hostchange.Change{}, Problems(want.in.found.problems)
	}
	return change, nil
}

// hostState is a rendered configuration. Its texts have marks in place of expressions for cloud-init.
type hostState struct {
	in *Input
	// settings are the keys of config.yaml itself, and node has what RKE2 reads from all files.
	settings settings
	node     release.Node
	// files has no fixed files.
	files map[string]file
	// yaml limits the files whose keys are compared.
	yaml yamlsize.Budget
}

func renderBoth(from, to Input) (was, want *hostState, err error) {
	// The files of both are compared before they are rendered.
	if why := cmp.Or(Oversize(from), Oversize(to)); why != "" {
		return nil, nil, Problems{{Text: why + ": " + tooLargeRemedy}}
	}
	previous := to
	previous.Version = from.Version
	previous.Config = *from.Config.DeepCopy()
	previous.Server = from.Server
	previous.assumeContents(&to)
	if was, err = renderHost(&previous); err != nil {
		return nil, nil, err
	}
	want, err = renderHost(&to)
	return was, want, err
}

func renderHost(in *Input) (*hostState, error) {
	in.found = &findings{}
	if in.refusesSize() {
		return nil, Problems(in.found.problems)
	}
	in.readAddresses()
	if in.Config.AgentConfig.Format != bootstrapv1.Ignition {
		in = (&instanceData{}).takeFrom(in)
	}
	files, err := machineFiles(in)
	if err != nil {
		return nil, err
	}
	// machineFiles has reported the findings about the settings.
	quiet := *in
	quiet.found = &findings{}
	state := &hostState{in: in, settings: nodeSettings(&quiet), node: releaseNode(in, effectiveOf(in)), files: map[string]file{}}
	state.settings.addExtra(&quiet)
	for _, f := range files {
		if !f.fixed {
			state.files[f.path] = f
		}
	}
	return state, nil
}

// dataDir returns the directory of RKE2's state, which a file may set. in is the input without marks.
func (s *hostState) dataDir(in *Input) string {
	if dir := s.node.Config.Value("data-dir"); dir.File != "" && !dir.Expression {
		return dir.Text
	}
	return in.dataPath()
}

// canonical returns a text that is equal in two states if the text is equal on the host. The numbers of marks are not.
func (s *hostState) canonical(text string) string {
	if isMarked(text) {
		return markStart + s.in.instanceData.restore(text)
	}
	return text
}

// values returns the canonical items of a key.
func (s *hostState) values(name string) []string {
	var out []string
	for _, item := range items(s.settings[name]) {
		out = append(out, s.canonical(item))
	}
	return out
}

func keysOfBoth[V any](a, b map[string]V) []string {
	both := map[string]V{}
	maps.Copy(both, a)
	maps.Copy(both, b)
	return sortedKeys(both)
}

func changedKeys(was, want *hostState) []string {
	return slices.DeleteFunc(keysOfBoth(was.settings, want.settings), func(name string) bool {
		return slices.Equal(was.values(name), want.values(name))
	})
}

// keysToWrite returns the changed keys, sorted. Older servers lack etcd-s3-retention, and with another release or
// retention their RKE2 may ignore the Secret with the bucket (see addS3). The host adds a key that is missing.
func keysToWrite(was, want *hostState) []string {
	const guard = "etcd-s3-retention"
	names := changedKeys(was, want)
	mayIgnoreSecret := was.in.Version != want.in.Version || slices.Contains(names, "etcd-snapshot-retention")
	if want.in.s3FromSecret() && want.settings[guard] != nil && mayIgnoreSecret {
		names = append(names, guard)
		slices.Sort(names)
	}
	return slices.Compact(names)
}

// setting returns the change of a key. Items with an expression are omitted, so that the host keeps their values.
func setting(name string, was, want any) hostchange.Setting {
	constants := func(value any) []string { return slices.DeleteFunc(slices.Clone(items(value)), isMarked) }
	s := hostchange.Setting{Key: name, Old: constants(was), New: constants(want)}
	_, wasList := was.([]string)
	switch want.(type) {
	case []string:
		s.List = true
	case bool, int, json.Number:
		s.Plain = true
	default:
		s.List = wasList
	}
	return s
}

// changedFiles returns the paths of the files to write or remove, sorted.
func changedFiles(was, want *hostState) []string {
	paths := keysOfBoth(was.files, want.files)
	changed := slices.DeleteFunc(slices.Clone(paths), func(target string) bool { return sameFile(was, want, target) })
	// registries.yaml names the TLS files. The host may have other paths or older contents, so all are written together.
	ofRegistries := func(target string) bool {
		f, desired := want.files[target]
		if !desired {
			f = was.files[target]
		}
		return f.field == "" && matches(target, registriesPath, registriesTLSDir)
	}
	if !slices.ContainsFunc(changed, ofRegistries) {
		return changed
	}
	return slices.DeleteFunc(paths, func(target string) bool { return !ofRegistries(target) && !slices.Contains(changed, target) })
}

func sameFile(was, want *hostState, target string) bool {
	a, existed := was.files[target]
	b, desired := want.files[target]
	if !existed || !desired {
		return false
	}
	if was.canonical(hostOwner(a.owner)) != want.canonical(hostOwner(b.owner)) || cmp.Or(a.mode, modePublic) != cmp.Or(b.mode, modePublic) {
		return false
	}
	if a.encoding == b.encoding && !isMarked(string(a.content)) && bytes.Equal(a.content, b.content) {
		return true
	}
	before, errBefore := a.unpacked()
	after, errAfter := b.unpacked()
	return errBefore == nil && errAfter == nil && was.canonical(string(before)) == want.canonical(string(after))
}

func (s *hostState) hostFile(target string) (hostchange.File, error) {
	f, desired := s.files[target]
	if !desired {
		return hostchange.File{Path: target, Remove: true}, nil
	}
	content, err := f.unpacked()
	if err != nil {
		return hostchange.File{}, Problems{{Field: f.field, Text: fmt.Sprintf("(%s) %v", target, err)}}
	}
	return hostchange.File{Path: target, Owner: hostOwner(f.owner), Mode: cmp.Or(f.mode, modePublic), Content: content}, nil
}

// hostOwner returns an owner as "user:group" or "user".
func hostOwner(owner string) string {
	if belongsToRoot(owner) {
		return ownerRoot
	}
	user, group, _ := strings.Cut(owner, ":")
	return strings.TrimSuffix(cmp.Or(user, "root")+":"+group, ":")
}

// maxChangedFile is the size to which a compressed file is unpacked. The files reach the node in a Secret.
const maxChangedFile = 16 << 20

// unpacked returns the content as on the host.
func (f *file) unpacked() ([]byte, error) {
	content, err := f.decoded()
	isCompressed := f.encoding == bootstrapv1.Gzip || f.encoding == bootstrapv1.GzipBase64
	if err != nil || !isCompressed {
		return content, err
	}
	packed, err := gzip.NewReader(bytes.NewReader(content))
	if err == nil {
		content, err = io.ReadAll(io.LimitReader(packed, maxChangedFile+1))
	}
	if err != nil {
		return nil, fmt.Errorf("failed to decompress: %w", err)
	}
	if len(content) > maxChangedFile {
		return nil, fmt.Errorf("the content has more than %d MiB, which is too much for a change in place", maxChangedFile>>20)
	}
	return content, nil
}

// source returns the origin of a release, as the bootstrap script would use it.
func source(in *Input) hostchange.Source {
	agent := &in.Config.AgentConfig
	out := hostchange.Source{ArtifactURL: ptr.Deref(agent.Install, bootstrapv1.Install{}).ArtifactURL}
	if agent.AirGapped {
		out = hostchange.Source{AirGapped: true, Checksum: strings.ToLower(agent.AirGappedChecksum), ArtifactURL: airGapMirror(agent)}
		if out.ArtifactURL == "" {
			return out
		}
	}
	env := proxyEnvironment(in)
	for _, name := range sortedKeys(env) {
		value := env[name]
		if name == "NO_PROXY" {
			value = strings.Join(slices.DeleteFunc(strings.Split(value, ","), isMarked), ",")
		}
		out.Environment = append(out.Environment, name+"="+value, strings.ToLower(name)+"="+value)
	}
	return out
}

// isReversible reports whether a host can return to the previous state. Only a server has data that may prevent this.
func isReversible(from, to *Input, was, want *hostState) bool {
	if to.Role == Worker {
		return true
	}
	return version.Reversible(from.Version, to.Version, to.keepsEtcd()) && !changesDataImage(was, want)
}
