package harness

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestSpeakerSaysWholeLines(t *testing.T) {
	out := &bytes.Buffer{}
	r := &Run{Started: time.Now(), Out: out}
	words, end := r.Speaker("tool")
	for _, part := range []string{"Performing ", "move...\n\n", "done"} {
		_, _ = fmt.Fprint(words, part)
	}
	end()
	for _, want := range []string{"tool: Performing move...\n", "tool: done\n"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q lacks %q", out, want)
		}
	}
	if n := strings.Count(out.String(), "\n"); n != 2 {
		t.Errorf("%d lines: %q", n, out)
	}
}
