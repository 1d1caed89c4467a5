package nodetask

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"embed"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
)

// MaxSize is the most bytes of a compressed change. A Secret holds 1 MiB.
const MaxSize = 1_000_000

const releases = "https://github.com/rancher/rke2/releases/download"

//go:embed sh
var scripts embed.FS

// Longest returns the time after which a host that is on has ended a Switch: a snapshot, and twice an installation of
// packages, a stop of RKE2 and a wait for health. The limits are in the scripts.
func Longest(healthTimeout time.Duration) time.Duration { return 2*healthTimeout + 25*time.Minute }

// ResetTime is what a Switch that replaces the data of etcd may take in addition to Longest.
const ResetTime = 20 * time.Minute

// script joins files of the folder sh.
func script(names ...string) string {
	var text []byte
	for _, name := range names {
		part, err := scripts.ReadFile("sh/" + name)
		if err != nil {
			panic(err)
		}
		text = append(text, part...)
	}
	return string(text)
}

// archive returns the scripts and the data of a Prepare as a compressed tar file. Each value is a file, so that no
// value is ever parsed as shell.
func archive(t Task) ([]byte, error) {
	if err := validate(t); err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	zipper := gzip.NewWriter(&packed)
	writer := tar.NewWriter(zipper)
	files := contents(t)
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(files)) {
		errs = append(errs, writer.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(files[name]))}))
		_, err := writer.Write([]byte(files[name]))
		errs = append(errs, err)
	}
	if err := errors.Join(append(errs, writer.Close(), zipper.Close())...); err != nil {
		return nil, fmt.Errorf("failed to pack the change: %w", err)
	}
	if packed.Len() > MaxSize {
		return nil, Refused{fmt.Sprintf("the changed files have more than %d bytes after compression: change fewer files at once", MaxSize)}
	}
	return packed.Bytes(), nil
}

var (
	keyPattern      = regexp.MustCompile(`^[A-Za-z0-9][-A-Za-z0-9_.]*$`)
	releasePattern  = regexp.MustCompile(`^v[0-9][-+.0-9A-Za-z]*$`)
	variablePattern = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*=`)
	plainPattern    = regexp.MustCompile(`^-?[0-9A-Za-z][-+.0-9A-Za-z]*$`)
)

// validate refuses what the line-based files of the scripts can't hold.
func validate(t Task) error {
	c := t.Change
	control := func(text string) bool { return strings.ContainsFunc(text, unicode.IsControl) }
	badPath := func(p string) bool { return !path.IsAbs(p) || control(p) }
	switch {
	case c.Service != "server" && c.Service != "agent", t.HealthTimeout < time.Second:
		return errors.New("the task has no service or no health timeout")
	case !releasePattern.MatchString(c.From) || !releasePattern.MatchString(c.To):
		return Refused{fmt.Sprintf("%q or %q is not a release of RKE2", c.From, c.To)}
	case badPath(c.DataDir):
		return Refused{fmt.Sprintf("the data directory %q is not absolute, or has a control character", c.DataDir)}
	case c.Purpose == model.ForRestore && badPath(c.Snapshot):
		return Refused{fmt.Sprintf("the path %q of the snapshot is not absolute, or has a control character", c.Snapshot)}
	case control(c.Source.ArtifactURL),
		slices.ContainsFunc(c.Source.Environment, func(v string) bool { return control(v) || !variablePattern.MatchString(v) }):
		return Refused{"the artifact URL or a proxy variable has a control character or an invalid name"}
	}
	for _, s := range c.Settings {
		hasTooManyValues := !s.List && max(len(s.Old), len(s.New)) > 1
		if !keyPattern.MatchString(s.Key) || hasTooManyValues {
			return Refused{fmt.Sprintf("the key %q of config.yaml can't be changed in place", s.Key)}
		}
	}
	for _, f := range c.Files {
		if badPath(f.Path) || control(f.Owner+f.Mode) {
			return Refused{fmt.Sprintf("the path %q is not absolute, or the path, owner or mode has a control character", f.Path)}
		}
	}
	return validateRotation(c)
}

func contents(t Task) map[string]string {
	c := t.Change
	files := map[string]string{
		"task.sh": script("common.sh", "settings.sh", "source.sh", "release.sh", "archives.sh", "images.sh", "runtime.sh", "room.sh",
			"files.sh", "demands.sh", "health.sh", "token.sh", "rotation.sh", "dependents.sh", "recheck.sh", "reboot.sh", "revision.sh",
			"data.sh", "space.sh", "durable.sh", "layers.sh", "boot.sh", "main.sh"),
		"merge.awk": script("merge.awk"), "redact.awk": script("redact.awk"), "demands.awk": script("demands.awk"),
		"node": t.Node, "service": c.Service, "data-dir": path.Clean(c.DataDir), "from": c.From, "to": c.To,
		"health-timeout": strconv.Itoa(int(t.HealthTimeout.Seconds())),
		"url":            releasesURL(c.Source),
		"checksum":       c.Source.Checksum, "environment": lines(c.Source.Environment),
		"settings": settingLines(c.Settings), "secrets": lines(secrets(c)), "new-images": lines(newImages(c.Settings)),
	}
	newRegistry := slices.ContainsFunc(c.Files, func(f hostchange.File) bool { return path.Base(f.Path) == "registries.yaml" }) ||
		slices.ContainsFunc(c.Settings, func(s hostchange.Setting) bool { return strings.HasSuffix(s.Key, "-registry") })
	for name, set := range map[string]bool{
		"reversible": c.Reversible, "air-gapped": c.Source.AirGapped, "new-registry": newRegistry,
		"rolls-back": c.RestoresOnFailure && !c.Reversible,
	} {
		if set {
			files[name] = ""
		}
	}
	if c.Purpose == model.ForRestore {
		files["snapshot"] = c.Snapshot
	}
	if c.Purpose == model.ForRestore || c.RestoresOnFailure {
		files["environment.sh"] = render.EnvironmentScript()
	}
	if c.Purpose == model.ForReboot {
		files["reboot"] = c.Request
		files["reboot-age"] = strconv.Itoa(int(c.Age.Seconds()))
	}
	maps.Copy(files, rotationFiles(c))
	maps.Copy(files, demandFiles(c.Demands))
	for i, f := range c.Files {
		folder := fmt.Sprintf("files/%04d/", i)
		files[folder+"path"] = f.Path
		if !f.Remove {
			files[folder+"content"] = string(f.Content)
			files[folder+"owner"] = cmp.Or(f.Owner, "0:0")
			files[folder+"mode"] = cmp.Or(f.Mode, "0644")
		}
	}
	return files
}

// releasesURL returns the address of the releases, empty for an air-gapped host without a mirror.
func releasesURL(s hostchange.Source) string {
	if s.AirGapped {
		return strings.TrimRight(s.ArtifactURL, "/")
	}
	return strings.TrimRight(cmp.Or(s.ArtifactURL, releases), "/")
}

// newImages returns the images that the changed settings name. The scripts treat the runtime image separately.
func newImages(settings []hostchange.Setting) []string {
	var images []string
	for _, s := range settings {
		if strings.HasSuffix(s.Key, "-image") && s.Key != "runtime-image" {
			images = append(images, s.New...)
		}
	}
	return images
}

func lines(texts []string) string {
	if len(texts) == 0 {
		return ""
	}
	return strings.Join(texts, "\n") + "\n"
}

// settingLines returns the input of merge.awk. Go's escapes in double quotes are a subset of YAML's.
func settingLines(settings []hostchange.Setting) string {
	var out []string
	for _, s := range settings {
		kind := "scalar "
		if s.List {
			kind = "list "
		}
		out = append(out, kind+s.Key)
		if slices.Contains(s.Old, hostchange.Unknown) {
			out = append(out, "any")
		}
		for _, value := range s.Old {
			out = append(out, "old "+strconv.Quote(value))
		}
		for _, value := range s.New {
			if !s.Plain || !plainPattern.MatchString(value) {
				value = strconv.Quote(value)
			}
			out = append(out, "new "+value)
		}
	}
	return lines(out)
}

var credentials = regexp.MustCompile(`://[^/:@\s]*:?([^/\s]*)@`)

// secrets returns the texts that no result may quote from a log: the values of the settings, and passwords in addresses.
// The name of a component's flag stays readable, because an unknown flag is the usual cause of a revert.
func secrets(c hostchange.Change) []string {
	var texts, found []string
	for _, s := range c.Settings {
		for _, value := range slices.Concat(s.Old, s.New) {
			if strings.HasSuffix(s.Key, "-arg") || strings.HasSuffix(s.Key, "-env") {
				_, value, _ = strings.Cut(value, "=")
			}
			texts = append(texts, value)
		}
	}
	for line := range strings.Lines(lines(texts)) {
		// A shorter text, such as a number or "true", would hide unrelated parts of the log.
		line = strings.TrimSpace(line)
		if len(line) >= 6 {
			found = append(found, line)
		}
	}
	for _, match := range credentials.FindAllStringSubmatch(lines(slices.Concat(texts, c.Source.Environment))+c.Source.ArtifactURL, -1) {
		found = append(found, match[1])
	}
	return found
}
