package labclient

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/machine/sandbox"
	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/release"
)

// coreProvider is the directory of Cluster API, relative to the directory of the lab's binaries.
const coreProvider = "providers/cluster-api"

// NoProvider is the value of Options.Provider for a lab without a provider under test.
const NoProvider = "none"

// Options configure a lab.
type Options struct {
	// Arguments configure the host. Start sets Folder and Providers.
	host.Arguments
	// Dir is the run directory.
	Dir string
	// Provider is the provider under test: the name of a directory beside the lab's binaries, the path of a directory,
	// or NoProvider.
	Provider string
	// Step is called before each step of the start.
	Step func(name string)
	// EndWithCaller makes the kernel end the lab when this process ends for any reason.
	EndWithCaller bool
}

// ProviderDirs returns the directories of the providers for the management cluster: Cluster API and the provider under
// test, if there is one.
func ProviderDirs(provider string) ([]string, error) {
	bin, err := beside.Dir()
	if err != nil {
		return nil, err
	}
	dirs := []string{filepath.Join(bin, coreProvider)}
	if provider == NoProvider {
		return dirs, nil
	}
	dir := provider
	if !strings.ContainsRune(provider, filepath.Separator) {
		dir = filepath.Join(bin, "providers", provider)
	}
	if _, err := os.Stat(dir); err != nil {
		return nil, fmt.Errorf("provider %s: %w; give `%s`, a name in %s (`make build` and `make earlier-drover` fill it), or the path of a directory, with a slash in it",
			provider, err, NoProvider, filepath.Join(bin, "providers"))
	}
	dir, err = filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("provider %s: %w", provider, err)
	}
	return append(dirs, dir), nil
}

// checkBinaries returns an error if a binary beside this binary is missing.
func checkBinaries(o Options) error {
	bin, err := beside.Dir()
	if err != nil {
		return err
	}
	needed := []string{"kube", "capi-core", filepath.Join(coreProvider, "provider.yaml"), filepath.Join(coreProvider, "crds")}
	if o.S3 {
		needed = append(needed, management.S3Program)
	}
	var missing []string
	for _, name := range needed {
		if _, err := os.Stat(filepath.Join(bin, name)); err != nil {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("%s lacks %s; run `make build`", bin, strings.Join(missing, ", "))
	}
	return nil
}

// Start starts a lab and returns when the management cluster is ready. After a failure, or if ctx ends, only the
// logs remain.
func Start(ctx context.Context, o Options) (*Lab, error) {
	if err := checkBinaries(o); err != nil {
		return nil, err
	}
	if o.Nodes > 0 && o.Provider != NoProvider {
		return nil, fmt.Errorf("a lab with nodes has no provider: name the provider %s", NoProvider)
	}
	dirs, err := ProviderDirs(o.Provider)
	if err != nil {
		return nil, err
	}
	if o.Nodes == 0 {
		o.Providers = dirs
	}
	if err := checkReleases(&o); err != nil {
		return nil, err
	}
	if o.Folder, err = runfolder.At(o.Dir); err != nil {
		return nil, err
	}
	claim, err := o.Folder.Prepare()
	if err != nil {
		return nil, err
	}
	defer claim.Release()
	if claim.Cleaned {
		o.Step("removed what an earlier lab had left")
	}
	if problems := sandbox.Check(string(o.Folder)); len(problems) > 0 {
		_ = o.Folder.Remove(false)
		return nil, cannotRun(problems)
	}
	lab, err := launch(ctx, o)
	if err != nil {
		return nil, errors.Join(err, o.Folder.Remove(true))
	}
	return lab, nil
}

// checkReleases says at once why machines could not run the releases, if there are any.
func checkReleases(o *Options) error {
	if o.Releases == "" {
		return nil
	}
	var err error
	if o.Releases, err = filepath.Abs(o.Releases); err != nil {
		return fmt.Errorf("directory with releases: %w", err)
	}
	if problems := release.Check(o.Releases); len(problems) > 0 {
		return cannotRun(problems)
	}
	if lowers, err := unix.PrctlRetInt(unix.PR_CAPBSET_READ, unix.CAP_SYS_RESOURCE, 0, 0, 0); err != nil || lowers == 0 {
		o.Step("root has no CAP_SYS_RESOURCE here: no pod starts with a release of RKE2 that is older than March 2026")
	}
	return nil
}

func cannotRun(problems []sandbox.Problem) error {
	var lines []string
	for _, p := range problems {
		lines = append(lines, "- "+p.String())
	}
	return fmt.Errorf("a lab cannot run on this host:\n%s", strings.Join(lines, "\n"))
}

// launch starts the host process and waits until the host is ready. After a failure, all processes have ended.
func launch(ctx context.Context, o Options) (*Lab, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find own binary: %w", err)
	}
	log, err := os.Create(o.Folder.Log(host.Applet))
	if err != nil {
		return nil, fmt.Errorf("make log: %w", err)
	}
	defer func() { _ = log.Close() }()
	args, err := o.CommandLine()
	if err != nil {
		return nil, err
	}
	// The host ends in order on request, and not when ctx ends.
	cmd := exec.CommandContext(context.WithoutCancel(ctx), self, args...)
	cmd.Dir = string(o.Folder)
	cmd.Stderr = log
	// The terminal's Ctrl-C must not reach the host, because this process ends the lab in order.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	// The input stays open as long as the lab may continue; see host.Keep.
	keep, err := cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("make pipe: %w", err)
	}
	defer func() { _ = keep.Close() }()
	progress, output, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("make pipe: %w", err)
	}
	defer func() { _ = progress.Close() }()
	cmd.Stdout = output
	wait, err := sandbox.Start(cmd, o.EndWithCaller)
	_ = output.Close()
	if err != nil {
		return nil, err
	}
	lab, err := follow(ctx, o, cmd.Process.Pid, progress, keep)
	if err != nil {
		// All processes of the sandbox end with the first one.
		_ = cmd.Process.Kill()
		_ = wait()
		return nil, err
	}
	lab.wait = wait
	return lab, nil
}

func follow(ctx context.Context, o Options, pid int, progress io.ReadCloser, keep io.Writer) (*Lab, error) {
	process, err := runfolder.Describe(pid)
	if err != nil {
		return nil, fmt.Errorf("the lab ended at once; see %s: %w", o.Folder.Log(host.Applet), err)
	}
	if err := o.Folder.WriteState(runfolder.State{Process: process}); err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = progress.Close() })
	defer stop()
	if err := host.Follow(progress, o.Step); err != nil {
		if ctx.Err() != nil {
			return nil, fmt.Errorf("the start of the lab was interrupted: %w", context.Cause(ctx))
		}
		return nil, fmt.Errorf("%w (logs are kept in %s)", err, o.Folder.Logs())
	}
	if err := host.Keep(keep); err != nil {
		return nil, err
	}
	return attach(o.Folder, process)
}
