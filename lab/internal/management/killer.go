package management

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// logRequests makes client-go log each response, of any API server, before the caller receives the response.
const logRequests = "--v=6"

// KilledAfter begins the line that a killer adds to the log of a program.
const KilledAfter = "lab: killed after "

var (
	written   = regexp.MustCompile(`"Response".* verb="(POST|PUT|PATCH|DELETE)" url="([^"]+)" status="20\d`)
	onlyTells = regexp.MustCompile(`/(events|status)($|[/?])|dryRun=`)

	errKilled = errors.New("killed after a write")
)

// killer kills a program after each write that the log shows, except for events and status. A program may begin a
// sequence of writes again after a kill, and would never reach the end. So each write causes only one kill.
type killer struct{ met map[string]bool }

// life is the output of one process.
type life struct {
	*killer
	log    io.Writer
	kill   func()
	killed bool
	rest   []byte
	writes map[string]int
}

func (k *killer) watch(log io.Writer, kill func()) *life {
	return &life{killer: k, log: log, kill: kill, writes: map[string]int{}}
}

func (l *life) Write(data []byte) (int, error) {
	lines := append(l.rest, data...) //nolint:gocritic // the rest is cut from these lines
	end := bytes.LastIndexByte(lines, '\n') + 1
	lines, l.rest = lines[:end], lines[end:]
	for line := range bytes.Lines(lines) {
		if write := l.newWrite(line); write != "" {
			l.kill()
			l.killed = true
			line = fmt.Appendf(bytes.Clone(line), "%s%s\n", KilledAfter, write)
		}
		if _, err := l.log.Write(line); err != nil {
			return 0, err
		}
	}
	return len(data), nil
}

// newWrite returns the write in a line, if no process was killed there before. Equal requests of a process are counted.
func (l *life) newWrite(line []byte) string {
	found := written.FindSubmatch(line)
	if l.killed || found == nil || onlyTells.Match(found[2]) {
		return ""
	}
	url, _, _ := strings.Cut(string(found[2]), "?")
	request := string(found[1]) + " " + url
	l.writes[request]++
	write := fmt.Sprintf("%s (%d)", request, l.writes[request])
	if l.met[write] {
		return ""
	}
	l.met[write] = true
	return write
}
