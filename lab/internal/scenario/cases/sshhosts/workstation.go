package sshhosts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/guide"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
)

// workstation is where the reader types: a shell in the lab's network, with tools that know only the lab.
type workstation struct {
	// clone is the working directory, and tools comes first in PATH.
	clone, tools string
}

// newWorkstation makes the directories, and the tools kubectl, clusterctl and ssh.
func newWorkstation(ctx context.Context, r *harness.Run, releases repository.Repository) workstation {
	w := workstation{clone: filepath.Join(r.Dir, "clone"), tools: filepath.Join(r.Dir, "tools")}
	bin := harness.Must(beside.Dir())
	harness.Require(errors.Join(os.Mkdir(w.clone, 0o700), os.Mkdir(w.tools, 0o700),
		os.Symlink(filepath.Join(bin, "..", "templates", downloaded), filepath.Join(w.clone, downloaded)),
		os.Symlink(filepath.Join(bin, "kube"), filepath.Join(w.tools, "kubectl"))))
	tool := harness.Must(clusterctl.Beside(filepath.Join(w.tools, "home")))
	harness.Require(tool.WriteScript(filepath.Join(w.tools, "clusterctl"), releases.Config()))

	harness.Require(exec.CommandContext(ctx, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", w.ownKey()).Run(), "make the reader's SSH key")
	// ssh uses no configuration, key, agent or known host of the user.
	ssh := fmt.Sprintf(`#!/bin/sh
exec '%s' -F none -i '%s' -o IdentitiesOnly=yes -o IdentityAgent=none -o BatchMode=yes \
	-o StrictHostKeyChecking=accept-new -o UserKnownHostsFile='%s' "$@"
`, harness.Must(exec.LookPath("ssh")), w.ownKey(), filepath.Join(w.tools, "known_hosts"))
	harness.Require(os.WriteFile(filepath.Join(w.tools, "ssh"), []byte(ssh), 0o700))
	return w
}

// ownKey is the key with which the reader logs in to the hosts. The provider gets another key.
func (w workstation) ownKey() string { return filepath.Join(w.tools, "key") }

// openGuide starts the shell.
func (w workstation) openGuide(ctx context.Context, r *harness.Run) *guide.Reader {
	bin := harness.Must(beside.Dir())
	bash := harness.Must(r.Lab.Inside(context.WithoutCancel(ctx), "bash"))
	bash.Dir = w.clone
	bash.Env = append(bash.Env, "HOME="+w.tools, "KUBECONFIG="+runfolder.Folder(r.Dir).Plane("").Kubeconfig(),
		"PATH="+strings.Join([]string{w.tools, bin, os.Getenv("PATH")}, string(os.PathListSeparator)))
	return harness.Must(guide.Open(filepath.Join(bin, "..", "docs", "ssh-hosts.md"), bash, "true", func(line string) { r.Step("%s", line) }))
}
