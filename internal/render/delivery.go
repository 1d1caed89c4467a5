package render

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"slices"
	"strconv"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// anyContent stands in place of the digest of a file that the script does not compare.
const anyContent = "-"

// tinkerbellPlaceholder is text that Tinkerbell's infrastructure provider replaces in the data.
const tinkerbellPlaceholder = "PROVIDER_ID"

// isStaged reports whether the file reaches the host in StagingDir, because the file could change the RKE2 of another
// Machine. Ignition runs only with a new /etc, and units of users edit RKE2's files before the script runs. There, only
// the keys on a data disk need protection.
func (f *file) isStaged(in *Input) bool {
	isIn := func(dir string) bool { return strings.HasPrefix(f.path, dir+"/") }
	if in.Config.AgentConfig.Format == bootstrapv1.Ignition {
		return f.fixed && isIn(in.dataPath("server"))
	}
	ofRKE2 := []string{configDir, in.dataPath(), defaultDataDir, dropInDir(FirstServer), dropInDir(Worker)}
	isScript := f.path == ScriptPath || f.path == CleanupPath
	// Without cloud-init, nothing needs a file before the script, which then creates the directories itself.
	return !isScript && (in.Infrastructure == remoteMachine || slices.ContainsFunc(ofRKE2, isIn))
}

// delivered returns the file with the path that the bootstrap data name.
func (f *file) delivered(in *Input) *file {
	out := *f
	if f.isStaged(in) {
		out.path = StagingDir + f.path
	}
	return &out
}

// receiveFiles adds the step that checks the files, and moves staged files to their paths. Ignition writes every file as
// intended, or the machine does not boot.
func receiveFiles(b *strings.Builder, in *Input, files []file) {
	var needed, others []string
	for i := range files {
		f := &files[i]
		switch {
		case in.Config.AgentConfig.Format == bootstrapv1.Ignition:
			if f.isStaged(in) {
				needed = append(needed, f.path, anyContent)
			}
		case f.fixed:
			needed = append(needed, f.path, f.digest())
		default:
			others = append(others, f.path, f.digest())
		}
	}
	if len(needed) > 0 {
		part(b, "files", values{"needed": strconv.Itoa(len(needed) / 2)}, append(needed, others...)...)
	}
}

// digest returns the digest of the file's content on the host.
func (f *file) digest() string {
	hasPlaceholder := f.encoding == "" && isPlain(f.content) && bytes.Contains(f.content, []byte(tinkerbellPlaceholder))
	if hasPlaceholder || isMarked(string(f.content)) {
		return anyContent
	}
	// Content that can't be decoded was refused when the file was looked at.
	content, _ := f.decoded()
	if f.encoding == bootstrapv1.Gzip || f.encoding == bootstrapv1.GzipBase64 {
		if packed, err := gzip.NewReader(bytes.NewReader(content)); err == nil {
			return digestOf(packed)
		}
	}
	return digest(content)
}

func digest(content []byte) string { return digestOf(bytes.NewReader(content)) }

// digestOf returns what bootstrap_digest prints on the host. The digest finds accidents, and is short because some
// infrastructure providers accept only 16 KiB.
func digestOf(content io.Reader) string {
	sum := sha256.New()
	_, _ = io.CopyN(sum, content, maxUnpacked) // The content is in memory, and usually ends earlier.
	return hex.EncodeToString(sum.Sum(nil)[:4])
}

// undoEscapes adds what a template needs on a host without Jinja. The renderer escapes the braces of the comment.
func undoEscapes(b *strings.Builder, in *Input) {
	if in.instanceData == nil || len(in.instanceData.expressions) == 0 {
		return
	}
	b.WriteString("#{{\n")
	part(b, "jinja", nil)
}
