package render

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// FuzzCloudConfig renders arbitrary files, commands and user data. The result is an error, or one valid YAML document
// with the unchanged file, command and user keys.
func FuzzCloudConfig(f *testing.F) {
	const nodeExpression = "{{ ds.meta_data.name }}"
	for _, seed := range [][6]string{
		{"/etc/motd", "root:root", "0644", "  {{ x }}\r\n\x80", "users: [{name: a}]", "timezone: UTC"},
		{"/a b%/ü", "1000", "0o7", "", "{}", "{{ v1.local_hostname }}"},
		{"/x", "a:b", "4755", "\x00\t- a\n", "a: &x [b]\nc: *x\n", "{a: 'it''s'}"},
		{"/\n", ":", "", "\ufeff\u2028#cloud-config", "runcmd: [false]\nwrite_files: []", "|\n  x\n"},
		{"/…", "\xff", "1", "'\"", "\"\": 1", "0x1F"},
		{"etc//rancher/rke2/../rke2/a", "", "", "staged", "", "1"},
		{configPath, "", "", "token: own", "", "1"},
		{"", "", "", "no path", "", "1"},
	} {
		for _, node := range []string{"", nodeExpression} {
			f.Add(seed[0], seed[1], seed[2], []byte(seed[3]), seed[4], seed[5], "echo "+seed[3], node)
		}
	}
	f.Fuzz(func(t *testing.T, path, owner, mode string, content []byte, config, value, command, node string) {
		in := worker()
		in.Config.Files = []bootstrapv1.File{{Path: path, Owner: owner, Permissions: mode, ContentFrom: &bootstrapv1.FileSource{}}}
		in.Contents.Files = map[int][]byte{0: content}
		in.Config.PreRKE2Commands = []string{command}
		in.Config.AgentConfig.NodeName = node
		in.Config.AgentConfig.AdditionalUserData = bootstrapv1.AdditionalUserData{Config: config, Data: map[string]string{"own": value}}
		for _, given := range []string{path, owner, mode, string(content), config, value, command} {
			if (&instanceData{}).takeFromText(given) != given || strings.ContainsAny(given, markStart+markEnd) {
				return // meant for cloud-init, which TestInstanceData has do its work
			}
		}
		out, err := Bootstrap(in)
		if err != nil {
			return
		}
		ofNode := &instanceData{}
		if bytes.HasPrefix(out.Data, []byte("## template: jinja\n")) != isMarked(ofNode.takeFromText(node)) {
			t.Fatalf("the mark of a template: node name %q", node)
		}
		if slices.ContainsFunc(ofNode.expressions, func(e string) bool { return e != nodeExpression }) {
			// Other expressions are YAML only after Jinja2, which TestNodeNameWithJinja runs.
			in.Config.AgentConfig.NodeName = nodeExpression
			if out, err = Bootstrap(in); err != nil {
				return
			}
		}
		text := string(out.Data)
		if rest, ok := strings.CutPrefix(text, "## template: jinja\n"); ok {
			text = string(afterJinja([]byte(rest)))
		}
		if !strings.HasPrefix(text, "#cloud-config\n") {
			t.Fatalf("no cloud-config: %.40q", text)
		}
		var document map[string]any
		if err := yaml.UnmarshalStrict([]byte(text), &document); err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		kept, err := writtenFiles(document)
		if err != nil {
			t.Fatal(err)
		}
		checkFileArrives(t, afterScript(kept), out.Warnings, path, content)
		// TestCommands has the changes of line ends and byte order marks.
		if !strings.ContainsAny(command, "\r\ufeff") && !bytes.Contains(kept[ScriptPath], []byte("\n"+command+"\n")) {
			t.Errorf("the command is not in the script:\n%s", kept[ScriptPath])
		}
		var own any
		if err := yaml.Unmarshal(textFile([]byte(value)), &own); err != nil || !reflect.DeepEqual(document["own"], own) {
			t.Errorf("the user's key: %v, wanted %v (%v)", document["own"], own, err)
		}
	})
}

// checkFileArrives checks the user's only file on the host of a worker, which resolves a path from the root directory.
func checkFileArrives(t *testing.T, onHost map[string][]byte, warnings []Finding, path string, content []byte) {
	t.Helper()
	target := filepath.Join("/", path)
	switch {
	case path == "":
		return
	case target == ScriptPath || target == configPath:
		namesDropIns := func(f Finding) bool { return f.Field == "files[0]" && strings.Contains(f.Text, configPath+".d") }
		if !slices.ContainsFunc(warnings, namesDropIns) {
			t.Errorf("no warning says where to write instead of %s: %v", target, warnings)
		}
		return
	}
	if got, isWritten := onHost[target]; !isWritten {
		t.Errorf("%q is not written", target)
	} else if !bytes.Equal(got, textFile(content)) {
		t.Errorf("%q became %q", content, got)
	}
}

// afterScript does what the script does with staged files: it moves those that it lists with a fitting digest.
func afterScript(written map[string][]byte) map[string][]byte {
	lists := func(path, sum string) bool {
		return bytes.Contains(written[ScriptPath], []byte(" "+quote(path)+" "+quote(sum)))
	}
	onHost := map[string][]byte{}
	for path, content := range written {
		target, isStaged := strings.CutPrefix(path, StagingDir)
		if isStaged && (lists(target, digest(content)) || lists(target, anyContent)) {
			path = target
		}
		onHost[path] = content
	}
	return onHost
}

// writtenFiles does what cloud-init does with write_files.
func writtenFiles(document map[string]any) (map[string][]byte, error) {
	kept := map[string][]byte{}
	for _, item := range document["write_files"].([]any) {
		file := item.(map[string]any)
		content := []byte(file["content"].(string))
		switch file["encoding"] {
		case nil:
		case "b64":
			decoded, err := base64.StdEncoding.DecodeString(string(content))
			if err != nil {
				return nil, fmt.Errorf("%v: %w", file["path"], err)
			}
			content = decoded
		default:
			return nil, fmt.Errorf("%v: encoding %v", file["path"], file["encoding"])
		}
		kept[file["path"].(string)] = content
	}
	return kept, nil
}
