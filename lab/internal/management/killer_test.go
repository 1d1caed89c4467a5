package management

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	. "github.com/onsi/gomega"
)

// The program begins its writes again after each kill. A line of the log arrives in two parts.
func TestProgramIsKilledOnceAfterEachWrite(t *testing.T) {
	g, dir := NewWithT(t), t.TempDir()
	p := newProgram("sample", filepath.Join(dir, "sample.log"), []string{"PLACE=" + dir}, "/bin/sh", "-c", `
		answer() { printf '"Response" verb="%s" ' $1 >&2; printf 'url="https://a/%s" status="%s"\n' $2 $3 >&2; }
		answer GET pods/p 200; answer POST events 201; answer PATCH machines/m/status 200; answer PATCH 'machines/m?dryRun=All' 200
		answer DELETE pods/p 404; answer POST pods/p/portforward 101
		answer POST 'pods?timeout=5s' 201; answer PATCH machines/m 200; answer PATCH machines/m 200; answer DELETE pods/p 200
		echo end; exec sleep 600`)
	p.killer = &killer{met: map[string]bool{}}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		p.keep(ctx)
	}()
	defer func() { cancel(); <-done }()

	log := func() string {
		text, _ := os.ReadFile(p.logFile)
		return string(text)
	}
	g.Eventually(log, "2m").Should(MatchRegexp(`(?s)killed after DELETE.*status="404".*end\n`))
	g.Expect(regexp.MustCompile(`lab: .*`).FindAllString(log(), -1)).To(HaveExactElements(
		KilledAfter+"POST https://a/pods (1)", KilledAfter+"PATCH https://a/machines/m (1)",
		KilledAfter+"PATCH https://a/machines/m (2)", KilledAfter+"DELETE https://a/pods/p (1)"))
}
