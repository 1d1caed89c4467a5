package render

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/yamlsize"
)

const (
	cloudConfigHeader = "#cloud-config\n"
	// templateHeader makes cloud-init evaluate template expressions before parsing the document.
	templateHeader = "## template: jinja\n"
)

// writeFile is an item of write_files (https://cloudinit.readthedocs.io/en/latest/reference/modules.html).
type writeFile struct {
	Path        string `json:"path"`
	Owner       string `json:"owner,omitempty"`
	Permissions string `json:"permissions,omitempty"`
	Encoding    string `json:"encoding,omitempty"`
	Content     string `json:"content"`
}

// ntpConfig is the ntp key.
type ntpConfig struct {
	Enabled bool     `json:"enabled"`
	Servers []string `json:"servers,omitempty"`
}

// scriptCommand is the only item of runcmd. The script ignores the argument. The Elemental provider creates the sentinel
// file itself unless a command contains the path of the file.
const scriptCommand = "/bin/sh " + ScriptPath + " " + SentinelPath

// cloudConfig returns the machine's bootstrap data as a cloud-config. Some infrastructure providers (Docker, Elemental,
// BYOH) run the document without cloud-init. They need write_files before runcmd, and every command as a string.
func cloudConfig(in *Input) ([]byte, error) {
	warnAboutOpenTags(in)
	expressions := &instanceData{}
	in = expressions.takeFrom(in)
	files, err := machineFiles(in)
	if err != nil {
		return nil, err
	}
	checkPaths(in, files)
	files = expressions.inTemplateOrder(files)
	document := additionalUserData(in)
	if ntp := in.Config.AgentConfig.NTP; ntp != nil {
		document["ntp"] = ntpConfig{Enabled: ntpEnabled(ntp), Servers: ntp.Servers}
	}
	writes := make([]writeFile, 0, len(files))
	for i := range files {
		writes = append(writes, files[i].delivered(in).cloudInit(expressions))
	}
	var body strings.Builder
	for _, part := range []map[string]any{{"write_files": writes}, document, {"runcmd": []string{scriptCommand}}} {
		text, err := marshalYAML(part, cloudConfigLayout)
		if err != nil {
			return nil, fmt.Errorf("marshal the cloud-config: %w", err)
		}
		if len(part) > 0 {
			body.Write(text)
		}
	}
	data := []byte(expressions.complete(body.String()))
	in.checkRestored()
	checkJinja(in, body.String())
	if in.isCompressed() {
		return compress(data)
	}
	return data, nil
}

func ntpEnabled(ntp *bootstrapv1.NTP) bool {
	if ntp.Enabled != nil {
		return *ntp.Enabled
	}
	return len(ntp.Servers) > 0
}

// cloudInit returns the file as an item of write_files. All files belong to root first, because cloud-init stops
// writing files after an unknown owner, and creates custom users only later. The script sets the owners. Content that
// YAML could change is encoded as base64, so that every byte is preserved.
func (f *file) cloudInit(expressions *instanceData) writeFile {
	w := writeFile{Path: f.path, Owner: ownerRoot, Permissions: f.mode, Encoding: cloudInitEncoding(f.encoding), Content: string(f.content)}
	hasExpressions := isMarked(w.Content) && utf8.Valid(f.content)
	if isPlain(f.content) || hasExpressions {
		return w
	}
	// Content that can't be decoded was refused when the file was looked at.
	content, _ := f.decoded()
	w.Content = base64.StdEncoding.EncodeToString([]byte(expressions.restore(string(content))))
	w.Encoding = "b64"
	if f.encoding == bootstrapv1.Gzip || f.encoding == bootstrapv1.GzipBase64 {
		w.Encoding = "gz+b64"
	}
	return w
}

func cloudInitEncoding(encoding bootstrapv1.Encoding) string {
	switch encoding {
	case bootstrapv1.Base64:
		return "b64"
	case bootstrapv1.Gzip:
		return "gz"
	case bootstrapv1.GzipBase64:
		return "gz+b64"
	default:
		return ""
	}
}

// isPlain reports whether the content is readable text that a YAML document preserves.
func isPlain(content []byte) bool {
	return utf8.Valid(content) && !bytes.ContainsFunc(content, func(r rune) bool {
		switch r {
		case '\n', '\t':
			return false
		case '\u2028', '\u2029', '\ufeff':
			return true
		default:
			return r < ' ' || (r >= 0x7f && r < 0xa0) // control characters
		}
	})
}

// providedKeys are the keys of a cloud-config that only Drover writes, with the corresponding fields.
var providedKeys = map[string]string{
	"write_files": "files", "runcmd": "preRKE2Commands and postRKE2Commands", "ntp": "agentConfig.ntp",
}

// additionalUserData returns the user's own keys of the cloud-config. Errors do not contain invalid content, because
// the content may be secret.
func additionalUserData(in *Input) map[string]any {
	extra := &in.Config.AgentConfig.AdditionalUserData
	document := map[string]any{}
	var budget yamlsize.Budget
	err := budget.Take(unixText(extra.Config))
	for _, text := range extra.Data {
		err = cmp.Or(err, budget.Take(string(textFile([]byte(text)))))
	}
	if err != nil {
		in.refuse("agentConfig.additionalUserData", "%v", err)
		return document
	}
	if err := yaml.Unmarshal([]byte(unixText(extra.Config)), &document); err != nil {
		in.refuse(userConfigField, "is not a YAML map: use a complete cloud-config document")
	}
	if document == nil {
		document = map[string]any{}
	}
	if extra.Strict {
		in.warn("agentConfig.additionalUserData.strict", "has no effect without format: ignition")
	}
	for _, key := range sortedKeys(extra.Data) {
		var value any
		field := fmt.Sprintf("agentConfig.additionalUserData.data[%s]", key)
		if err := yaml.Unmarshal(textFile([]byte(extra.Data[key])), &value); err != nil {
			in.refuse(field, "is not YAML: use the value of the key as YAML text")
		}
		document[key] = value
	}
	for _, key := range sortedKeys(providedKeys) {
		if _, given := document[key]; !given {
			continue
		}
		delete(document, key)
		field := userConfigField
		if _, inData := extra.Data[key]; inData {
			field = "agentConfig.additionalUserData.data"
		}
		in.warn(field, "the key %s has no effect, because Drover generates the key: use %s", key, providedKeys[key])
	}
	return document
}

// isText reports whether s is valid text for a document and for file and user names on a machine.
func isText(s string) bool { return utf8.ValidString(s) && !strings.Contains(s, "\x00") }

// belongsToRoot reports whether the owner of a file is root, or not set.
func belongsToRoot(owner string) bool {
	return slices.Contains([]string{"", "root", ownerRoot, "0", "0:0"}, owner)
}
