//go:build host

package host

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os/exec"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// releasedScript returns the task.sh of the release 40c0df65. A host runs a task with the script of its preparation.
func releasedScript(t *testing.T) []byte {
	t.Helper()
	const parts = "common settings source release archives images runtime room files demands health token rotation dependents recheck reboot revision data main"
	args := []string{"show"}
	for part := range strings.FieldsSeq(parts) {
		args = append(args, "40c0df65:internal/workload/nodetask/sh/"+part+".sh")
	}
	script, err := exec.CommandContext(t.Context(), "git", args...).Output()
	if err != nil {
		t.Fatalf("the test needs the history of the repository: %v", err)
	}
	return script
}

// withScript returns the archive of a task with another task.sh.
func withScript(t *testing.T, archive, script []byte) []byte {
	t.Helper()
	unzipper, err := gzip.NewReader(bytes.NewReader(archive))
	must(t, err)
	var out bytes.Buffer
	zipper := gzip.NewWriter(&out)
	reader, writer := tar.NewReader(unzipper), tar.NewWriter(zipper)
	for {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			must(t, errors.Join(writer.Close(), zipper.Close()))
			return out.Bytes()
		}
		must(t, err)
		content, err := io.ReadAll(reader)
		must(t, err)
		if header.Name == "task.sh" {
			content, header.Size = script, int64(len(script))
		}
		must(t, writer.WriteHeader(header))
		_, err = writer.Write(content)
		must(t, err)
	}
}

func TestATaskOfTheLastReleaseEnds(t *testing.T) {
	t.Parallel()
	for _, m := range []maintenance{patchUpgrade, rollback, restoreOnHost, renewal} {
		for _, state := range []string{"prepared", "begun"} {
			t.Run(m.name+" "+state, func(t *testing.T) {
				t.Parallel()
				n := m.newNode(t, oneDisk, nil)
				n.script = releasedScript(t)
				n.wantResult(m.prepare(n, "released"), nodetask.Succeeded)
				n.want("grep -c sync_disks "+stateDir+"/current/work/task.sh", "0")
				n.script = nil
				if state == "begun" {
					n.hold("phase.restart phase.check")
					n.start(nodetask.Task{ID: "released", Verb: nodetask.Switch})
					n.Await("[ -e /run/held ]")
					n.Shutdown()
					n.Boot()
					n.awaitRKE2()
					n.do(nodetask.Read, "released", m.result)
				} else {
					n.do(nodetask.Switch, "released", m.result)
				}
				m.wantOutcome(n)

				next := renewal
				next.change = upgrade(m.release, func(c *hostchange.Change) { c.From, c.Settings, c.Rotation.Certificates = m.release, nil, true })
				next.carryOut(n, "next")
				m.wantOutcome(n)
			})
		}
	}
}
