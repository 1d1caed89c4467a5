package bench

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/management/provider"
)

// Computer describes where and when measurements were made.
type Computer struct {
	Hardware string `json:"hardware"`
	Kernel   string `json:"kernel"`
	Date     string `json:"date"`
	// ClusterAPI is the version of Cluster API and KubeadmControlPlane.
	ClusterAPI string `json:"clusterAPI"`
}

// Here describes this computer.
func Here() Computer {
	c := Computer{Kernel: first("/proc/sys/kernel/osrelease", ""), Date: time.Now().UTC().Format(time.DateOnly)}
	c.Hardware = fmt.Sprintf("%d cores (%s), %.0f GiB of memory", runtime.NumCPU(), first("/proc/cpuinfo", "model name"), bytesIn("/proc/meminfo", "MemTotal:")/(1<<30))
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, module := range info.Deps {
			if module.Path == "sigs.k8s.io/cluster-api" {
				c.ClusterAPI = module.Version
			}
		}
	}
	return c
}

// Load returns the mean number of other threads that need a processor during the next two
// seconds. The load average of Linux would include the build and the measurement itself.
func Load() float64 {
	const samples = 40
	tick := time.NewTicker(2 * time.Second / samples)
	defer tick.Stop()
	others := 0
	for range samples {
		<-tick.C
		running, _ := strconv.Atoi(first("/proc/stat", "procs_running"))
		others += max(0, running-1)
	}
	return float64(others) / samples
}

// Commit returns the commit of the current folder, with "-dirty" if files outside of docs are changed, or "unknown"
// without git.
func Commit(ctx context.Context) string {
	out, err := exec.CommandContext(ctx, "git", "describe", "--always", "--exclude=*").Output()
	if err != nil {
		return "unknown"
	}
	commit := strings.TrimSpace(string(out))
	if exec.CommandContext(ctx, "git", "diff", "--quiet", "HEAD", "--", ":!docs").Run() != nil {
		return commit + "-dirty"
	}
	return commit
}

// memoryOf returns a field of /proc/PID/status for the process of a provider, in bytes.
func memoryOf(p *provider.Provider, field string) float64 {
	// Both providers of Drover have the same binary, and differ in the first argument.
	argv := p.Processes[0].Argv
	flag, _, _ := strings.Cut(argv[1], "$")
	folders, _ := filepath.Glob("/proc/[0-9]*")
	for _, folder := range folders {
		program, args, _ := strings.Cut(first(filepath.Join(folder, "cmdline"), ""), "\x00")
		if filepath.Base(program) == filepath.Base(argv[0]) && strings.HasPrefix(args, flag) {
			return bytesIn(filepath.Join(folder, "status"), field)
		}
	}
	return 0
}

// bytesIn returns the amount of memory in the first line that begins with a prefix.
func bytesIn(file, prefix string) float64 {
	kilobytes, _ := strconv.ParseFloat(strings.TrimSuffix(first(file, prefix), " kB"), 64)
	return kilobytes * 1024
}

// first returns the rest of the first line that begins with a prefix.
func first(file, prefix string) string {
	text, _ := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			return strings.Trim(rest, ": \t\n")
		}
	}
	return ""
}
