package buildinfo

import (
	"runtime/debug"
	"testing"
)

func TestEachWayToBuildGivesAVersion(t *testing.T) {
	module := func(version string, settings ...debug.BuildSetting) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version}, Settings: settings}
	}
	revision := debug.BuildSetting{Key: "vcs.revision", Value: "0123456789abcdef"}
	for name, c := range map[string]struct {
		version, commit         string
		recorded                *debug.BuildInfo
		wantVersion, wantCommit string
	}{
		"release":                {"v1.2.3", "abc", module("v0.0.0-20260101000000-0123456789ab", revision), "v1.2.3", "abc"},
		"go install of a tag":    {"", "", module("v1.2.3"), "v1.2.3", "unknown"},
		"go install of a commit": {"", "", module("v0.0.0-20260101000000-0123456789ab"), "v0.0.0-20260101000000-0123456789ab", "0123456789ab"},
		"commit after a tag":     {"", "", module("v1.0.1-0.20260101000000-0123456789ab"), "v1.0.1-0.20260101000000-0123456789ab", "0123456789ab"},
		"go build in a clone":    {"", "", module("(devel)", revision), "devel", "0123456789abcdef"},
		"go build without git":   {"", "", module("(devel)"), "devel", "unknown"},
		"build without a module": {"", "", nil, "devel", "unknown"},
	} {
		if got := from(c.version, c.commit, c.recorded); got.Version != c.wantVersion || got.Commit != c.wantCommit {
			t.Errorf("%s: got %s and %s, want %s and %s", name, got.Version, got.Commit, c.wantVersion, c.wantCommit)
		}
	}
}
