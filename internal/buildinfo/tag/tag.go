// Package tag names the git tag from which the binary was built. Unlike package buildinfo, pure packages may import it:
// the tag is a constant of the binary.
package tag

import (
	"regexp"
	"runtime/debug"
)

// scripts/release.sh sets this variable with -X of the linker, if the checkout is at the tag of its version. The
// version alone proves no tag, because every build of make has a version.
var name string

var (
	// semanticVersion has no suffix such as +dirty.
	semanticVersion = regexp.MustCompile(`^v\d+\.\d+\.\d+(-[\w.-]+)?$`)
	// pseudoVersion matches the version that Go gives to a commit without a tag (go.dev/ref/mod#pseudo-versions).
	pseudoVersion = regexp.MustCompile(`[-.]\d{14}-[0-9a-f]{12}$`)
)

// Name returns the tag, such as v1.0.0, or "" for any other build.
func Name() string {
	recorded, _ := debug.ReadBuildInfo()
	return from(name, recorded)
}

// from prefers the value of the linker to the module version of `go install`. recorded can be nil.
func from(linked string, recorded *debug.BuildInfo) string {
	if linked != "" || recorded == nil {
		return linked
	}
	if version := recorded.Main.Version; semanticVersion.MatchString(version) && !pseudoVersion.MatchString(version) {
		return version
	}
	return ""
}
