// Package buildinfo identifies the build of a program of Drover.
package buildinfo

import (
	"cmp"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
)

// A release sets these variables with -X of the linker.
var version, commit string

const (
	development = "devel"
	unknown     = "unknown"
)

// pseudoVersion matches the version that Go gives to a commit without a tag (go.dev/ref/mod#pseudo-versions).
var pseudoVersion = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{12})(\+dirty)?$`)

// Info identifies a build.
type Info struct {
	// Version is the release, the module version of `go install`, or "devel".
	Version string `json:"version"`
	// Commit is the git commit, or "unknown".
	Commit string `json:"commit"`
	// GoVersion is the release of Go that compiled the program.
	GoVersion string `json:"goVersion"`
	// Platform is the operating system and the architecture, such as linux/amd64.
	Platform string `json:"platform"`
}

// Get returns the build of the running program.
func Get() Info {
	recorded, _ := debug.ReadBuildInfo()
	return from(version, commit, recorded)
}

// from prefers the values of the linker to those that Go recorded, which can be nil.
func from(version, commit string, recorded *debug.BuildInfo) Info {
	if recorded != nil {
		if recorded.Main.Version != "(devel)" {
			version = cmp.Or(version, recorded.Main.Version)
		}
		for _, setting := range recorded.Settings {
			if setting.Key == "vcs.revision" {
				commit = cmp.Or(commit, setting.Value)
			}
		}
		if match := pseudoVersion.FindStringSubmatch(recorded.Main.Version); match != nil {
			commit = cmp.Or(commit, match[1])
		}
	}
	return Info{
		Version:   cmp.Or(version, development),
		Commit:    cmp.Or(commit, unknown),
		GoVersion: runtime.Version(),
		Platform:  runtime.GOOS + "/" + runtime.GOARCH,
	}
}

// Text returns one line for people.
func (i Info) Text() string {
	return fmt.Sprintf("Drover %s (commit %s, %s, %s)\n", i.Version, i.Commit, i.GoVersion, i.Platform)
}
