package tag

import (
	"runtime/debug"
	"testing"
)

func TestOnlyABuildOfATagHasAName(t *testing.T) {
	for _, c := range []struct{ build, linked, module, want string }{
		{"release", "v1.2.3", "(devel)", "v1.2.3"},
		{"go install of a tag", "", "v1.2.3", "v1.2.3"},
		{"go install of a pre-release", "", "v1.2.3-rc.1", "v1.2.3-rc.1"},
		{"go install of a commit", "", "v0.0.0-20260101000000-0123456789ab", ""},
		{"commit after a tag", "", "v1.0.1-0.20260101000000-0123456789ab", ""},
		{"commit after a pre-release", "", "v1.0.1-rc.1.0.20260101000000-0123456789ab", ""},
		{"changed checkout of a tag", "", "v1.2.3+dirty", ""},
		{"go build without git", "", "(devel)", ""},
		{"test", "", "", ""},
	} {
		if got := from(c.linked, &debug.BuildInfo{Main: debug.Module{Version: c.module}}); got != c.want {
			t.Errorf("%s: got %q, want %q", c.build, got, c.want)
		}
	}
	if got := from("", nil); got != "" {
		t.Errorf("build without a module: got %q", got)
	}
}
