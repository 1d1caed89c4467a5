package render

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"io"
	"path/filepath"
	"testing"

	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// TestUserContentIsKept uses content that YAML, templates or encodings could change. TestTextFiles pins the line ends.
func TestUserContentIsKept(t *testing.T) {
	contents := []string{
		"  leading spaces\n\tand a tab\n", "no newline at the end", "", "\n\n", "trailing \n", "a: b # c\n", "{{ not.mine }}\n",
		"{% raw %}${#x}{# #}\n", "crlf\r\n", "\x00binary\xff\xfe", "emoji 🐑, ü, \u2028, \u0085, \ufeff", "%{q} \"quoted\" 'single' \\back\n",
		"- - -\n", "---\nfoo\n...\n", "\"", "'", "~", "null", "1.0", "<&>", "=", "<<", "0x_", "1:30", "yes", "12_3", "2026-01-02", "line\n  indented\n    more\n",
	}
	for _, nodeName := range []string{"", "{{ ds.meta_data.local_hostname }}"} {
		in := worker()
		in.Config.AgentConfig.NodeName = nodeName
		in.Contents.Files = map[int][]byte{}
		in.Config.Files = nil
		for i, content := range contents {
			path := filepath.Join("/x", string(rune('a'+i)))
			in.Config.Files = append(in.Config.Files, bootstrapv1.File{Path: path, ContentFrom: &bootstrapv1.FileSource{}})
			in.Contents.Files[i] = []byte(content)
		}
		files := filesOf(t, in)
		for i, content := range contents {
			got := files[in.Config.Files[i].Path]
			text := []byte(got.Content)
			if got.Encoding == "b64" {
				var err error
				if text, err = base64.StdEncoding.DecodeString(got.Content); err != nil {
					t.Fatal(err)
				}
			}
			if !bytes.Equal(text, textFile([]byte(content))) {
				t.Errorf("%q became %q", content, text)
			}
		}
	}
}

// A megabyte of binary content is preserved, too. The compressed data fits into the Secret.
func TestLargeContentIsKept(t *testing.T) {
	content := bytes.Repeat([]byte("1 MB of\r\n{{ text }}\t\x80"), 1<<20/21+1)
	in := worker()
	in.Config.GzipUserData = ptr.To(true)
	in.Config.Files = []bootstrapv1.File{{Path: "/large", ContentFrom: &bootstrapv1.FileSource{}}}
	in.Contents.Files = map[int][]byte{0: content}
	unpacker, err := gzip.NewReader(bytes.NewReader(mustBootstrap(t, in)))
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(unpacker)
	if err != nil {
		t.Fatal(err)
	}
	kept, err := writtenFiles(parse(t, data))
	if err != nil || !bytes.Equal(kept["/large"], content) {
		t.Errorf("%d bytes became %d (%v)", len(content), len(kept["/large"]), err)
	}
}

func TestUserEncodings(t *testing.T) {
	packed, err := compress([]byte("hi"))
	if err != nil {
		t.Fatal(err)
	}
	inText := base64.StdEncoding.EncodeToString(packed)
	in := worker()
	in.Config.Files = []bootstrapv1.File{
		{Path: "/a", Encoding: bootstrapv1.Base64, Content: "aGk="},
		{Path: "/b", Encoding: bootstrapv1.GzipBase64, Content: inText},
		{Path: "/c", Encoding: bootstrapv1.Gzip, ContentFrom: &bootstrapv1.FileSource{}},
		{Path: "/d", Encoding: bootstrapv1.Base64, Content: "aG\r\nk=\r\n"},
		{Path: "/e", Encoding: bootstrapv1.GzipBase64, Content: inText + "\r\n"},
	}
	in.Contents.Files = map[int][]byte{2: packed}
	files := filesOf(t, in)
	for path, want := range map[string][2]string{
		"/a": {"b64", "aGk="}, "/b": {"gz+b64", inText}, "/c": {"gz+b64", inText}, "/d": {"b64", "aGk="}, "/e": {"gz+b64", inText},
	} {
		if got := files[path]; got.Encoding != want[0] || got.Content != want[1] {
			t.Errorf("%s: %+v", path, got)
		}
	}
}

// TestFilesAsCloudInitTakesThem uses alternative notations that cloud-init accepts.
func TestFilesAsCloudInitTakesThem(t *testing.T) {
	for given, want := range map[bootstrapv1.File]writeFile{
		{Path: "etc/a"}:                                    {Path: "/etc/a"},
		{Path: "/etc//x/../a/"}:                            {Path: "/etc/a"},
		{Path: "/a", Permissions: "644"}:                   {Path: "/a", Permissions: "0644"},
		{Path: "/a", Permissions: "0o600"}:                 {Path: "/a", Permissions: "0600"},
		{Path: "/a", Permissions: " 0755\n"}:               {Path: "/a", Permissions: "0755"},
		{Path: "/a", Permissions: "100755"}:                {Path: "/a", Permissions: "0755"},
		{Path: "/a", Content: "#!/bin/sh\r\nls\r\n"}:       {Path: "/a", Content: "#!/bin/sh\nls\n"},
		{Path: "/a", Content: "a", ContentFrom: nil}:       {Path: "/a", Content: "a\n"},
		{Path: "/a", Content: "a", ContentFrom: &noSource}: {Path: "/a", Content: "a\n"},
		{Path: "/a", Content: "a", Owner: " root:root "}:   {Path: "/a", Content: "a\n"},
	} {
		in := worker()
		in.Config.Files = []bootstrapv1.File{{Content: "without a path"}, given}
		want.Owner = ownerRoot
		if got := filesOf(t, in)[want.Path]; got != want {
			t.Errorf("%+v: got %+v, want %+v", given, got, want)
		}
	}
}

var noSource bootstrapv1.FileSource

// TestConstantNodeName has machines of one config that names a node. The user may add a name to config.yaml later.
func TestConstantNodeName(t *testing.T) {
	for name, c := range map[string]struct {
		in     Input
		shared bool
		want   any
	}{
		"first server":   {firstServer(), false, "a"},
		"joining server": {joiningServer(), false, nil},
		"worker":         {worker(), false, "a"},
		"one of many":    {worker(), true, nil},
	} {
		c.in.Config.AgentConfig.NodeName, c.in.Shared = "a", c.shared
		if got := nodeConfig(t, c.in)["node-name"]; got != c.want {
			t.Errorf("%s: %v", name, got)
		}
		out, err := Bootstrap(c.in)
		if err != nil || (len(out.Warnings) == 1) != (c.want == nil) {
			t.Errorf("%s: %v, %v", name, out.Warnings, err)
		}
	}
}
