package teams

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// user has a client and a shell, both with only the rights of one group.
type user struct {
	client.Client
	r                *harness.Run
	name, kubeconfig string
	// printed is the output of all commands so far.
	printed strings.Builder
}

// homeOf returns the directory of all shells, which also has their kubectl.
func homeOf(r *harness.Run) string { return filepath.Join(r.Dir, "home") }

// newUser returns a member of a group who works in a namespace, or without a group the administrator.
func newUser(r *harness.Run, namespace, group string) *user {
	u := &user{r: r, name: cmp.Or(strings.TrimSuffix(group, "s"), "administrator")}
	config := r.Lab.Management()
	config.WarningHandlerWithContext = rest.NoWarnings{}
	if group != "" {
		config.Impersonate = rest.ImpersonationConfig{UserName: u.name, Groups: []string{group}}
	}
	u.Client = harness.Must(client.New(config, client.Options{Scheme: harness.Scheme}))

	file := harness.Must(clientcmd.LoadFromFile(runfolder.Folder(r.Dir).Plane("").Kubeconfig()))
	current := file.Contexts[file.CurrentContext]
	login := file.AuthInfos[current.AuthInfo]
	current.Namespace, login.Impersonate, login.ImpersonateGroups = namespace, config.Impersonate.UserName, config.Impersonate.Groups
	u.kubeconfig = filepath.Join(homeOf(r), u.name+".kubeconfig")
	harness.Require(clientcmd.WriteToFile(*file, u.kubeconfig))
	return u
}

// shell runs commands in the network of the lab, and returns their output and exit code.
func (u *user) shell(ctx context.Context, commands string) (output string, exitCode int) {
	// A command such as a restore has several steps.
	ctx, cancel := context.WithTimeout(ctx, 2*harness.Patience)
	defer cancel()
	u.r.Step("%s$ %s", u.name, harness.OneLine(commands))
	bash, home := harness.Must(u.r.Lab.Inside(ctx, "bash", "-euo", "pipefail", "-c", commands)), homeOf(u.r)
	path := strings.Join([]string{home, harness.Must(beside.Dir()), os.Getenv("PATH")}, string(os.PathListSeparator))
	bash.Dir, bash.Env, bash.WaitDelay = home, append(bash.Env, "HOME="+home, "KUBECONFIG="+u.kubeconfig, "PATH="+path), time.Minute
	printed, err := bash.CombinedOutput()
	u.printed.Write(printed)
	if bash.ProcessState == nil || ctx.Err() != nil {
		harness.Require(fmt.Errorf("%s: %w: %s", harness.OneLine(commands), cmp.Or(ctx.Err(), err), printed))
	}
	return string(printed), bash.ProcessState.ExitCode()
}

// must is shell for commands that must succeed. Their output is reported as progress.
func (u *user) must(ctx context.Context, commands string) {
	output, code := u.shell(ctx, commands)
	u.r.Step("%s", strings.TrimSpace(output))
	if code != 0 {
		harness.Require(fmt.Errorf("%s of %s ended with exit code %d", harness.OneLine(commands), u.name, code))
	}
}
